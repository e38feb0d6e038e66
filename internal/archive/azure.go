//go:build !nocloud

package archive

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// azureStore speaks the API of Azure Blob Storage.
type azureStore struct{ *rest }

func (s azureStore) get(ctx context.Context, key string, offset int64) (*download, error) {
	return s.download(ctx, s.objectURL(key), fields{}, offset)
}

func (s azureStore) put(ctx context.Context, to target, data []byte) error {
	header := fields{"X-Ms-Blob-Type": "BlockBlob", "Content-Type": contentType, "If-None-Match": onlyIf(!to.replace, "*")}
	return s.write(ctx, request{http.MethodPut, s.objectURL(to.key), nil, header, data})
}

// write sends a request of an upload. Azure answers with status 201, so any other success must come
// from something else.
func (s azureStore) write(ctx context.Context, q request) error {
	response, _, err := s.call(ctx, q)
	if err == nil && response.StatusCode != http.StatusCreated {
		return garbled("its status is %d instead of 201", response.StatusCode)
	}
	return err
}

// begin starts a list of blocks. Azure itself removes blocks that never become part of an object.
func (s azureStore) begin(_ context.Context, to target) (*upload, error) {
	address, writer := s.objectURL(to.key), rand.Text()
	return &upload{
		parallel: 2,
		send: func(ctx context.Context, p part) (string, error) {
			// Block IDs must differ between all writers of an object, but have the same length.
			// Azure's own library uses 64 bytes.
			id := base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%32.32s%032d", writer, p.number))
			return "<Latest>" + id + "</Latest>", s.write(ctx, request{http.MethodPut, address, fields{"comp": "block", "blockid": id}, nil, p.data})
		},
		finish: func(ctx context.Context, receipts string) error {
			header := fields{"X-Ms-Blob-Content-Type": contentType, "Content-Type": "application/xml", "If-None-Match": onlyIf(!to.replace, "*")}
			blocks := xml.Header + "<BlockList>" + receipts + "</BlockList>"
			return s.write(ctx, request{http.MethodPut, address, fields{"comp": "blocklist"}, header, []byte(blocks)})
		},
	}, nil
}

// azureEntry is an entry of a listing.
type azureEntry struct {
	Name struct {
		Text string `xml:",chardata"`
		// Encoded is set for a name that XML cannot hold.
		Encoded bool `xml:",attr"`
	}
	Size int64 `xml:"Properties>Content-Length"`
	// Type or IsFolder marks a directory of a hierarchical namespace.
	Type     string `xml:"Properties>ResourceType"`
	IsFolder string `xml:"Metadata>hdi_isfolder"`
}

func (e azureEntry) key() string {
	if decoded, err := url.QueryUnescape(e.Name.Text); e.Name.Encoded && err == nil {
		return unescape(decoded)
	}
	return unescape(e.Name.Text)
}

func (s azureStore) list(ctx context.Context, l listing) (p page, err error) {
	var answer struct {
		XMLName    xml.Name     `xml:"EnumerationResults"`
		Blobs      []azureEntry `xml:"Blobs>Blob"`
		Prefixes   []azureEntry `xml:"Blobs>BlobPrefix"`
		NextMarker string
	}
	query := fields{
		"restype":    "container",
		"comp":       "list",
		"include":    "metadata",
		"prefix":     s.escape(l.prefix),
		"delimiter":  l.delimiter,
		"marker":     l.token,
		"maxresults": strconv.Itoa(l.limit),
	}
	err = s.decode(ctx, request{method: http.MethodGet, url: s.base, query: query}, xml.Unmarshal, &answer)
	for _, entry := range answer.Blobs {
		switch {
		case entry.Type != "directory" && !strings.EqualFold(entry.IsFolder, "true"):
			p.objects = append(p.objects, object{entry.key(), entry.Size})
		case l.delimiter == "": // otherwise the directory is among the prefixes
			p.dirs = append(p.dirs, entry.key()+"/")
		}
	}
	for _, entry := range answer.Prefixes {
		p.dirs = append(p.dirs, entry.key())
	}
	p.next = answer.NextMarker
	return p, err
}

func explainAzure(e *storeError) *storeError {
	const credentials = "AZURE_STORAGE_CONNECTION_STRING, AZURE_STORAGE_SAS_TOKEN or AZURE_STORAGE_KEY, or az login"
	switch e.code {
	case "BlobAlreadyExists":
		e.status = http.StatusPreconditionFailed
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
