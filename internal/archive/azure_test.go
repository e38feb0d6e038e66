//go:build !nocloud

package archive

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
)

// tokenSource is an identity of Azure whose tokens are numbered, and last an hour.
type tokenSource struct {
	issued  int
	failure error
}

func (s *tokenSource) GetToken(_ context.Context, o policy.TokenRequestOptions) (azcore.AccessToken, error) {
	if s.failure != nil {
		return azcore.AccessToken{}, s.failure
	}
	s.issued++
	return azcore.AccessToken{Token: fmt.Sprint(s.issued, o.Claims), ExpiresOn: time.Now().Add(time.Hour)}, nil
}

//simnode:race stores
func TestAzureTokenIsKeptUntilItNearlyExpiresOrIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var valid, challenge string
		client := newHTTPClient(defaultStallTimeout)
		client.explain = explainAzure
		client.send = func(r *http.Request) (*http.Response, error) {
			if body, _ := io.ReadAll(r.Body); string(body) != "x" || r.ContentLength != 1 {
				t.Errorf("got body %q with length %d, want \"x\" with length 1",
					body, r.ContentLength)
			}
			response := &http.Response{StatusCode: http.StatusCreated, Header: http.Header{}, Body: http.NoBody}
			if r.Header.Get("Authorization") != "Bearer "+valid {
				response.StatusCode = http.StatusUnauthorized
				response.Header.Set("WWW-Authenticate", challenge)
			}
			return response, nil
		}
		identity := new(tokenSource)
		sdk, err := container.NewClient("https://account.test/box", azureIdentity{identity, client},
			azureOptions(client))
		must(t, err)
		box := azureStore{client, sdk}
		const plain = "Bearer resource_id=https://storage.azure.com"
		for _, step := range []struct {
			name, valid, challenge string
			after                  time.Duration
			failure                error
			status                 int
		}{
			{name: "first", valid: "1"},
			{name: "kept", valid: "1", after: 50 * time.Minute},
			{name: "early renewal fails", valid: "1", after: 8 * time.Minute, failure: io.ErrClosedPipe},
			{name: "nearly expired", valid: "2", after: time.Minute},
			{name: "revoked", valid: "3", challenge: plain},
			{name: "claims", valid: "4more", challenge: `Bearer error="insufficient_claims", claims="bW9yZQ=="`},
			{name: "always refused", challenge: plain, status: http.StatusUnauthorized},
		} {
			time.Sleep(step.after)
			valid, challenge = step.valid, step.challenge
			identity.failure = step.failure
			err := box.put(t.Context(), target{key: "k"}, []byte("x"))
			if httpStatus(err) != step.status || step.status == 0 && err != nil {
				t.Errorf("%s: got error %v, want status %d", step.name, err, step.status)
			}
		}
	})
}

// namespace is a container with a hierarchical namespace, which can list and delete.
type namespace struct {
	// mark is what a listing says of a directory.
	mark string
	mu   sync.Mutex
	// entries are paths. That of a directory ends with a slash.
	entries []string
}

func (n *namespace) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if r.Method == http.MethodDelete {
		_, key, _ := strings.Cut(r.URL.Path, "/bucket/")
		isSelf := func(entry string) bool { return strings.TrimSuffix(entry, "/") == key }
		isChild := func(entry string) bool { return !isSelf(entry) && strings.HasPrefix(entry, key+"/") }
		if slices.ContainsFunc(n.entries, isChild) {
			refuse("azblob", http.StatusConflict, "DirectoryIsNotEmpty")(w, r)
		} else {
			n.entries = slices.DeleteFunc(n.entries, isSelf)
			w.WriteHeader(http.StatusAccepted)
		}
		return
	}
	fmt.Fprint(w, "<EnumerationResults><Blobs>")
	for _, entry := range n.entries {
		if name, isDir := strings.CutSuffix(entry, "/"); strings.HasPrefix(name, r.FormValue("prefix")) {
			fmt.Fprintf(w, `<Blob><Name Encoded="true">%s</Name>%s</Blob>`, url.QueryEscape(name), onlyIf(isDir, n.mark))
		}
	}
	fmt.Fprint(w, "</Blobs></EnumerationResults>")
}

func TestClearInAHierarchicalNamespace(t *testing.T) {
	for mark, kept := range map[string]string{
		"<Properties><ResourceType>directory</ResourceType></Properties>": "name2/ name2/files/",
		"<Metadata><hdi_isfolder>true</hdi_isfolder></Metadata>":          "name/ name/empty/ name/notes",
	} {
		entries := strings.Fields("name/ name/files/ name/files/a/ name/files/a/1 name/parts/ name/run " + kept)
		slices.Sort(entries)
		store := &namespace{mark: mark, entries: slices.Compact(entries)}
		a := openMocked(t, "azblob", "", store.ServeHTTP)
		if sizes, err := a.List(t.Context(), "files"); !maps.Equal(sizes, map[string]int64{"a/1": 0}) {
			t.Errorf("got listing %v and error %v, want only the empty a/1", sizes, err)
		}
		must(t, a.Clear(t.Context()))
		store.mu.Lock()
		if got := strings.Join(store.entries, " "); got != kept {
			t.Errorf("%q is left, want %q", got, kept)
		}
		store.mu.Unlock()
	}
}
