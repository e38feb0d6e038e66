//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
)

// openAzure opens a container of Azure Blob Storage.
func openAzure(client *httpClient, name string, query url.Values) (store, error) {
	err := checkParameters(query, "storage_account", "domain", "protocol", "localemu")
	if err != nil {
		return nil, err
	}
	client.explain = explainAzure
	connection := azureConnection(query.Get("storage_account"))
	if connection == "" {
		sdk, err := namedAzureContainer(client, name, query)
		return azureStore{client, sdk}, err
	}
	sdk, err := container.NewClientFromConnectionString(connection, name, azureOptions(client))
	if err != nil {
		return nil, fmt.Errorf("AZURE_STORAGE_CONNECTION_STRING is malformed: %w", err)
	}
	return azureStore{client, sdk}, nil
}

// azureOptions makes the SDK send single attempts through client.
func azureOptions(client *httpClient) *container.ClientOptions {
	options := new(container.ClientOptions)
	options.Transport = client
	options.Retry.MaxRetries = -1
	options.Telemetry.Disabled = true
	options.PerCallPolicies = []policy.Policy{azureVersion("2021-12-02")}
	return options
}

// azureVersion is the version of the API that requests ask for. The SDK would ask for its newest,
// which emulators and some of Azure's clouds refuse for months.
type azureVersion string

func (v azureVersion) Do(r *policy.Request) (*http.Response, error) {
	header := r.Raw().Header
	delete(header, "x-ms-version") // the SDK does not use the canonical spelling
	header.Set("X-Ms-Version", string(v))
	return r.Next()
}

// azureConnection returns the connection string, or "" if there is none. If account is not empty, a
// connection string for another account is ignored.
func azureConnection(account string) string {
	connection := os.Getenv("AZURE_STORAGE_CONNECTION_STRING")
	if account == "" || slices.Contains(strings.Split(connection, ";"), "AccountName="+account) ||
		strings.Contains(connection, "BlobEndpoint=https://"+account+".") {
		return connection
	}
	return ""
}

// namedAzureContainer returns a container of the account that the query or the environment names.
func namedAzureContainer(
	client *httpClient, name string, query url.Values,
) (*container.Client, error) {
	account := cmp.Or(query.Get("storage_account"), os.Getenv("AZURE_STORAGE_ACCOUNT"))
	endpoint, err := azureEndpoint(account, query)
	if err != nil {
		return nil, err
	}
	address := endpoint + "/" + url.PathEscape(name)
	if token := os.Getenv("AZURE_STORAGE_SAS_TOKEN"); token != "" {
		address += "?" + strings.TrimPrefix(token, "?")
		return container.NewClientWithNoCredential(address, azureOptions(client))
	}
	if key := os.Getenv("AZURE_STORAGE_KEY"); key != "" {
		credential, err := container.NewSharedKeyCredential(account, key)
		if err != nil {
			return nil, fmt.Errorf("AZURE_STORAGE_KEY is malformed: %w", err)
		}
		return container.NewClientWithSharedKeyCredential(address, credential, azureOptions(client))
	}
	if !strings.HasPrefix(address, "https:") {
		return nil, errors.New("an identity's token cannot be sent without TLS: " +
			"set AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN")
	}
	identity, err := azidentity.NewDefaultAzureCredential(nil)
	if err != nil {
		return nil, err
	}
	return container.NewClient(address, azureIdentity{identity, client}, azureOptions(client))
}

// azureIdentity is a source of tokens that is watched for stalls.
type azureIdentity struct {
	source azcore.TokenCredential
	client *httpClient
}

func (i azureIdentity) GetToken(
	ctx context.Context, o policy.TokenRequestOptions,
) (azcore.AccessToken, error) {
	w := i.client.startWatch(ctx)
	defer w.end()
	token, err := i.source.GetToken(w.ctx, o)
	if err != nil {
		return token, w.failure(credentialsError{err})
	}
	return token, nil
}

var azureAccountName = regexp.MustCompile(`^[\pL\pN]+$`)

// azureEndpoint returns the address of an account. It allows only Azure's own domains and this
// machine, because the URL may come from stored settings and the address receives the user's
// credentials.
func azureEndpoint(account string, query url.Values) (string, error) {
	clouds := []string{
		"blob.core.windows.net", "blob.core.usgovcloudapi.net", "blob.core.chinacloudapi.cn",
		"blob.core.cloudapi.de",
	}
	domain := strings.ToLower(cmp.Or(query.Get("domain"), os.Getenv("AZURE_STORAGE_DOMAIN"),
		clouds[0]))
	protocol := strings.ToLower(cmp.Or(query.Get("protocol"), os.Getenv("AZURE_STORAGE_PROTOCOL"),
		"https"))
	cdn, _ := strconv.ParseBool(os.Getenv("AZURE_STORAGE_IS_CDN"))
	emulated, _ := strconv.ParseBool(os.Getenv("AZURE_STORAGE_IS_LOCAL_EMULATOR"))
	emulated, err := takeSwitch(query, "localemu", emulated)
	switch {
	case err != nil:
		return "", err
	case account == "":
		return "", errors.New("no storage account specified: add ?storage_account=ACCOUNT to the URL, or set " +
			"AZURE_STORAGE_ACCOUNT or AZURE_STORAGE_CONNECTION_STRING")
	case !azureAccountName.MatchString(account):
		return "", fmt.Errorf("the storage account is %q: expected letters and digits", account)
	case emulated && protocol == "http" && isLoopback(domain):
		return "http://" + domain + "/" + account, nil
	case !emulated && protocol == "https" && slices.Contains(clouds, domain):
		return "https://" + onlyIf(!cdn, account+".") + domain, nil
	}
	return "", fmt.Errorf("%s with the domain %q is not allowed: expected https with one of %s, or "+
		"localemu=true&protocol=http&domain=127.0.0.1:PORT", protocol, domain,
		strings.Join(clouds, ", "))
}

// isLoopback reports whether address is a host on this machine, with or without a port.
func isLoopback(address string) bool {
	u, err := url.Parse("http://" + address)
	if err != nil || u.Host != address {
		return false
	}
	host := strings.TrimSuffix(u.Hostname(), ".")
	return host == "localhost" || strings.HasSuffix(host, ".localhost") ||
		net.ParseIP(host).IsLoopback()
}
