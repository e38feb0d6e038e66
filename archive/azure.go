//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/bloberror"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
	"gocloud.dev/blob"
	"gocloud.dev/blob/azureblob"
)

// openAzure opens a container of Azure Blob Storage. It makes the client itself, because gocloud's
// takes no transport.
func openAzure(ctx context.Context, name string, query url.Values) (*cloudBucket, error) {
	if err := checkParameters(query, "storage_account", "domain", "protocol", "localemu"); err != nil {
		return nil, err
	}
	transport := newTransport()
	options := new(container.ClientOptions)
	options.Transport, options.Retry.MaxRetries = watch(transport.RoundTrip), sdkAttempts-1
	var b *blob.Bucket
	var err error
	if connection := azureConnection(query.Get("storage_account")); connection != "" {
		b, err = openAzureConnection(ctx, name, connection, options)
	} else {
		b, err = openAzureAccount(ctx, name, query, options)
	}
	return &cloudBucket{blob: b, classify: classifyAzure, release: transport.CloseIdleConnections}, err
}

// azureConnection returns the connection string, or "" if there is none. If the URL names an
// account, a connection string for another one is passed over.
func azureConnection(account string) string {
	connection := os.Getenv("AZURE_STORAGE_CONNECTION_STRING")
	if account == "" || slices.Contains(strings.Split(connection, ";"), "AccountName="+account) ||
		strings.Contains(connection, "BlobEndpoint=https://"+account+".") {
		return connection
	}
	return ""
}

func openAzureConnection(ctx context.Context, name, connection string, options *container.ClientOptions) (*blob.Bucket, error) {
	client, err := container.NewClientFromConnectionString(connection, name, options)
	if err != nil {
		return nil, fmt.Errorf("AZURE_STORAGE_CONNECTION_STRING is malformed: %w", err)
	}
	return azureblob.OpenBucket(ctx, client, nil)
}

func openAzureAccount(ctx context.Context, name string, query url.Values, options *container.ClientOptions) (*blob.Bucket, error) {
	account := cmp.Or(query.Get("storage_account"), os.Getenv("AZURE_STORAGE_ACCOUNT"))
	if account == "" {
		return nil, errors.New("no storage account is named: add ?storage_account=ACCOUNT to the URL, or set " +
			"AZURE_STORAGE_ACCOUNT or AZURE_STORAGE_CONNECTION_STRING")
	}
	opener := azureblob.URLOpener{ServiceURLOptions: *azureblob.NewDefaultServiceURLOptions()}
	service := &opener.ServiceURLOptions
	service.Protocol = os.Getenv("AZURE_STORAGE_PROTOCOL") // not that of another account's connection string
	service.SASToken = strings.TrimPrefix(service.SASToken, "?")
	opener.MakeClient = func(serviceURL azureblob.ServiceURL, _ azureblob.ContainerName) (*container.Client, error) {
		address, err := url.JoinPath(string(serviceURL), name)
		if err != nil {
			return nil, err
		}
		if service.SASToken != "" {
			return container.NewClientWithNoCredential(address, options)
		}
		if key := os.Getenv("AZURE_STORAGE_KEY"); key != "" {
			shared, err := container.NewSharedKeyCredential(account, key)
			if err != nil {
				return nil, fmt.Errorf("AZURE_STORAGE_KEY is malformed: %w", err)
			}
			return container.NewClientWithSharedKeyCredential(address, shared, options)
		}
		identity, err := azidentity.NewDefaultAzureCredential(nil)
		if err != nil {
			return nil, err
		}
		return container.NewClient(address, azureLogin{identity}, options)
	}
	return opener.OpenBucketURL(ctx, &url.URL{Host: name, RawQuery: query.Encode()})
}

// azureLogin marks the errors of a credential, some of whose types the SDK does not export.
type azureLogin struct{ azcore.TokenCredential }

func (l azureLogin) GetToken(ctx context.Context, o policy.TokenRequestOptions) (azcore.AccessToken, error) {
	token, err := l.TokenCredential.GetToken(ctx, o)
	if err != nil {
		return token, credentialsError{err}
	}
	return token, nil
}

func classifyAzure(err error) *storeError {
	const credentials = "AZURE_STORAGE_CONNECTION_STRING, AZURE_STORAGE_SAS_TOKEN or AZURE_STORAGE_KEY, or az login"
	e := newStoreError(err)
	if response, ok := errors.AsType[*azcore.ResponseError](err); ok {
		// The SDK's text is a page that may quote the signature.
		e.status, e.text = response.StatusCode, strings.TrimSpace(fmt.Sprintf("HTTP status %d %s", response.StatusCode, response.ErrorCode))
	}
	switch {
	case bloberror.HasCode(err, bloberror.ContainerNotFound):
		e.advice = "no such container (create it first)"
	case bloberror.HasCode(err, bloberror.InvalidResourceName, bloberror.OutOfRangeInput):
		e.advice = "the name is not valid: that of a container has 3 to 63 lower-case letters, digits and dashes"
	case bloberror.HasCode(err, bloberror.AuthorizationPermissionMismatch, bloberror.InsufficientAccountPermissions):
		e.advice = notAllowed(credentials, "the role Storage Blob Data Contributor, or a SAS token the permissions rcwdl")
	case bloberror.HasCode(err, bloberror.AuthorizationFailure):
		e.advice = "access is denied: check the account's network rules, and the credentials from " + credentials
	case bloberror.HasCode(err, bloberror.InvalidBlockList): // another writer's commit has discarded our blocks
		e.status = http.StatusConflict
		e.advice = commonAdvice(e, credentials)
	case strings.Contains(e.text, "no such host") && !errors.As(err, new(credentialsError)): // as gocloud tells it
		e.advice = "no such storage account; check its name and the network"
	default:
		e.advice = commonAdvice(e, credentials)
	}
	return e
}
