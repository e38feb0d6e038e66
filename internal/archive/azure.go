//go:build !nocloud

package archive

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/streaming"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blockblob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
)

// azureStore is a container of Azure Blob Storage.
type azureStore struct {
	*httpClient
	sdk *container.Client
}

// azureName returns the name of the object with a key.
func azureName(key string) string {
	return escape(key, func(c byte) bool {
		return c < ' ' || strings.IndexByte("\"#%?\\\x7f", c) >= 0
	})
}

func (s azureStore) blob(key string) *blockblob.Client {
	return s.sdk.NewBlockBlobClient(azureName(key))
}

func (s azureStore) head(ctx context.Context, key string) error {
	_, err := s.blob(key).GetProperties(ctx, nil)
	return s.outcome(ctx, err)
}

func (s azureStore) get(ctx context.Context, key string, offset int64) (*download, error) {
	var response *http.Response
	options := &blob.DownloadStreamOptions{Range: blob.HTTPRange{Offset: offset}}
	_, err := s.blob(key).DownloadStream(policy.WithCaptureResponse(ctx, &response), options)
	if err == nil {
		return newDownload(response, offset)
	}
	if response != nil {
		defer response.Body.Close() // the SDK leaves it open if a header is malformed
	}
	return nil, s.outcome(ctx, err)
}

func azureBody(data []byte) io.ReadSeekCloser { return streaming.NopCloser(bytes.NewReader(data)) }

func azureHeaders() *blob.HTTPHeaders {
	return &blob.HTTPHeaders{BlobContentType: new(contentType)}
}

// azureConditions keeps a write from replacing an object, unless it is meant to.
func azureConditions(to target) *blob.AccessConditions {
	if to.replace {
		return nil
	}
	absent := &blob.ModifiedAccessConditions{IfNoneMatch: new(azcore.ETagAny)}
	return &blob.AccessConditions{ModifiedAccessConditions: absent}
}

func (s azureStore) put(ctx context.Context, to target, data []byte) error {
	_, err := s.blob(to.key).Upload(ctx, azureBody(data), &blockblob.UploadOptions{
		HTTPHeaders:      azureHeaders(),
		AccessConditions: azureConditions(to),
	})
	return s.outcome(ctx, err)
}

// begin starts a list of blocks. Azure itself removes blocks that never become part of an object.
func (s azureStore) begin(_ context.Context, to target) (*upload, error) {
	writer := rand.Text()
	send := func(ctx context.Context, p part) (receipt, error) {
		// Block IDs must differ between all writers of an object, but have the same length.
		// The SDK's own uploads use 64 bytes.
		id := base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%32.32s%032d", writer, p.number))
		_, err := s.blob(to.key).StageBlock(ctx, id, azureBody(p.data), nil)
		return receipt{id: id}, s.outcome(ctx, err)
	}
	finish := func(ctx context.Context, receipts []receipt) error {
		var ids []string
		for _, r := range receipts {
			ids = append(ids, r.id)
		}
		_, err := s.blob(to.key).CommitBlockList(ctx, ids, &blockblob.CommitBlockListOptions{
			HTTPHeaders:      azureHeaders(),
			AccessConditions: azureConditions(to),
		})
		return s.outcome(ctx, err)
	}
	return &upload{parallel: 2, send: send, finish: finish}, nil
}

func (s azureStore) delete(ctx context.Context, key string) error {
	_, err := s.blob(key).Delete(ctx, nil)
	return s.outcome(ctx, err)
}

func (s azureStore) list(ctx context.Context, l listing) (page, error) {
	listed, err := s.sdk.NewListBlobsHierarchyPager(l.delimiter, &container.ListBlobsHierarchyOptions{
		Include:    container.ListBlobsInclude{Metadata: true},
		Prefix:     optional(azureName(l.prefix)),
		Marker:     optional(l.token),
		MaxResults: new(int32(l.limit)),
	}).NextPage(ctx)
	if err != nil {
		return page{}, s.outcome(ctx, err)
	}
	if listed.Segment == nil { // the SDK accepts any XML, and an empty response too
		return page{}, garbled("it is not a listing")
	}
	p := page{next: orZero(listed.NextMarker)}
	for _, item := range listed.Segment.BlobItems {
		key := unescape(orZero(item.Name))
		switch {
		case !isAzureDirectory(item):
			p.objects = append(p.objects, object{key, orZero(orZero(item.Properties).ContentLength)})
		case l.delimiter == "": // otherwise the directory is among the prefixes
			p.dirs = append(p.dirs, key+"/")
		}
	}
	for _, prefix := range listed.Segment.BlobPrefixes {
		p.dirs = append(p.dirs, unescape(orZero(prefix.Name)))
	}
	return p, nil
}

// isAzureDirectory reports whether an item is a directory of a hierarchical namespace.
func isAzureDirectory(item *container.BlobItem) bool {
	return orZero(orZero(item.Properties).ResourceType) == "directory" ||
		strings.EqualFold(orZero(item.Metadata["hdi_isfolder"]), "true")
}

// orZero returns the value of a field that a response may lack.
func orZero[T any](field *T) (value T) {
	if field != nil {
		return *field
	}
	return value
}

// outcome turns the result of a call of the SDK into that of the store interface.
func (s azureStore) outcome(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	if known := knownFailure(ctx, err); known != nil {
		return known
	}
	refused, ok := errors.AsType[*azcore.ResponseError](err)
	switch {
	case !ok: // the SDK could not read the response
		return garbled("%v", err)
	case refused.StatusCode/100 == 2:
		return garbled("it has the status %d, which Azure does not use here", refused.StatusCode)
	}
	body, _ := runtime.Payload(refused.RawResponse) // the status is enough
	return s.explain(refusal(refused.StatusCode, refused.RawResponse.Header, body))
}

func explainAzure(e *storeError) *storeError {
	const credentials = "AZURE_STORAGE_CONNECTION_STRING, AZURE_STORAGE_SAS_TOKEN or AZURE_STORAGE_KEY, or az login"
	switch e.code {
	case "BlobAlreadyExists":
		e.status = http.StatusPreconditionFailed
	case "BlobArchived", "BlobBeingRehydrated": // Their status, 409, would have them repeated.
		e.status = http.StatusForbidden
		e.advice = coldObject
	case "ContainerNotFound":
		e.advice = "no such container (create it first)"
	case "InvalidResourceName", "OutOfRangeInput":
		e.advice = "the name is not valid: a container name must have 3 to 63 lower-case letters, digits and dashes"
	case "AuthorizationPermissionMismatch", "InsufficientAccountPermissions":
		e.advice = notAllowed(credentials, "the role Storage Blob Data Contributor, or, for a SAS token, the permissions rcwdl")
	case "AuthorizationFailure":
		e.advice = "access is denied: check the account's network rules, and the credentials from " + credentials
	case "InvalidBlockList": // another writer's commit has discarded our blocks
		e.status = http.StatusConflict
		fallthrough
	default:
		e.advice = commonAdvice(e, credentials)
	}
	if lookup, ok := errors.AsType[*net.DNSError](e); ok && lookup.IsNotFound && !errors.As(e, new(credentialsError)) {
		e.advice = "no such storage account; check its name and the network"
	}
	return e
}
