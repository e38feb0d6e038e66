//go:build !nocloud

package archive

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
)

// azureAccount is a storage account. Only one of key, sas and identity is set.
type azureAccount struct {
	name, endpoint string
	key            []byte
	sas            string
	identity       azcore.TokenCredential
}

// openAzure opens a container of Azure Blob Storage.
func openAzure(client *rest, container string, query url.Values) (store, error) {
	err := checkParameters(query, "storage_account", "domain", "protocol", "localemu")
	if err != nil {
		return nil, err
	}
	var a *azureAccount
	if connection := azureConnection(query.Get("storage_account")); connection == "" {
		a, err = namedAzureAccount(query)
	} else if a, err = parseAzureConnection(connection); err != nil {
		err = fmt.Errorf("AZURE_STORAGE_CONNECTION_STRING is malformed: %w", err)
	}
	if err != nil {
		return nil, err
	}
	return a.container(client, container), nil
}

// container returns one of the account's containers.
func (a *azureAccount) container(client *rest, name string) azureStore {
	client.base = strings.TrimRight(a.endpoint, "/") + "/" + url.PathEscape(name)
	client.special = func(c byte) bool { return c < ' ' || strings.IndexByte("\"#%?\\\x7f", c) >= 0 }
	client.authorize = a.authorize
	client.explain = explainAzure
	client.pipeline = newAzurePipeline(client, a.identity)
	return azureStore{client}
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

func parseAzureConnection(connection string) (a *azureAccount, err error) {
	set := map[string]string{}
	for setting := range strings.SplitSeq(strings.TrimRight(connection, ";"), ";") {
		name, value, ok := strings.Cut(setting, "=")
		set[name] = value
		if !ok {
			return nil, errors.New("expected NAME=VALUE settings separated by semicolons")
		}
	}
	a = &azureAccount{name: set["AccountName"]}
	protocol := cmp.Or(set["DefaultEndpointsProtocol"], "https")
	suffix := cmp.Or(set["EndpointSuffix"], "core.windows.net")
	usual := protocol + "://" + a.name + ".blob." + suffix
	a.endpoint = cmp.Or(set["BlobEndpoint"], onlyIf(a.name != "", usual))
	switch {
	case a.endpoint == "":
		err = errors.New("it needs AccountName or BlobEndpoint")
	case a.name != "" && set["AccountKey"] != "":
		a.key, err = base64.StdEncoding.DecodeString(set["AccountKey"])
	case set["SharedAccessSignature"] != "":
		a.sas = set["SharedAccessSignature"]
	default:
		err = errors.New("it needs AccountName and AccountKey, or SharedAccessSignature")
	}
	return a, err
}

// namedAzureAccount returns the account specified by the query and the environment.
func namedAzureAccount(query url.Values) (a *azureAccount, err error) {
	a = &azureAccount{
		name: cmp.Or(query.Get("storage_account"), os.Getenv("AZURE_STORAGE_ACCOUNT")),
		sas:  os.Getenv("AZURE_STORAGE_SAS_TOKEN"),
	}
	if a.endpoint, err = azureEndpoint(a.name, query); err != nil || a.sas != "" {
		return a, err
	}
	if key := os.Getenv("AZURE_STORAGE_KEY"); key == "" {
		a.identity, err = azidentity.NewDefaultAzureCredential(nil)
	} else if a.key, err = base64.StdEncoding.DecodeString(key); err != nil {
		err = fmt.Errorf("AZURE_STORAGE_KEY is malformed: %w", err)
	}
	return a, err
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

// authorize adds the account's SAS token or signature. The pipeline adds the token of an identity.
func (a *azureAccount) authorize(r *http.Request, _ []byte) error {
	r.Header.Set("X-Ms-Version", "2021-12-02")
	r.Header.Set("X-Ms-Date", time.Now().UTC().Format(http.TimeFormat))
	switch {
	case a.sas != "":
		r.URL.RawQuery += onlyIf(r.URL.RawQuery != "", "&") + strings.TrimPrefix(a.sas, "?")
	case a.identity == nil:
		r.Header.Set("Authorization", "SharedKey "+a.name+":"+a.signature(r))
	case r.URL.Scheme != "https":
		return credentialsError{errors.New("an identity token cannot be sent without TLS")}
	}
	return nil
}

// signature signs a request with the account's key, as "Authorize with Shared Key" in Azure's
// manual says. The empty lines stand for headers that are never sent.
func (a *azureAccount) signature(r *http.Request) string {
	length := onlyIf(r.ContentLength > 0, strconv.FormatInt(r.ContentLength, 10))
	lines := []string{
		r.Method, "", "", length, "", r.Header.Get("Content-Type"), "", "", "",
		r.Header.Get("If-None-Match"), "", r.Header.Get("Range"),
	}
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		if strings.HasPrefix(name, "X-Ms-") {
			lines = append(lines, strings.ToLower(name)+":"+r.Header.Get(name))
		}
	}
	lines = append(lines, "/"+a.name+r.URL.EscapedPath())
	query := r.URL.Query()
	for _, name := range slices.Sorted(maps.Keys(query)) {
		lines = append(lines, name+":"+query.Get(name))
	}
	mac := hmac.New(sha256.New, a.key)
	mac.Write([]byte(strings.Join(lines, "\n")))
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}
