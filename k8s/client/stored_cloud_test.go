//go:build !nocloud

package client

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
)

// objectStore serves files as the bucket "b" of S3, to list, read, write and delete. It returns the
// query of its URLs, and a function that lists the files.
func objectStore(t *testing.T, files fileSet) (query string, left func() []string) {
	for name, value := range map[string]string{"AWS_ACCESS_KEY_ID": "key", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_EC2_METADATA_DISABLED": "true"} {
		t.Setenv(name, value)
	}
	var mu sync.Mutex
	left = func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Sorted(maps.Keys(files))
	}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		names, key := left(), strings.TrimPrefix(r.URL.Path, "/b/")
		mu.Lock()
		defer mu.Unlock()
		switch text, exists := files[key]; {
		case r.FormValue("list-type") != "":
			var entries []string
			for _, name := range names {
				rest, below := strings.CutPrefix(name, r.FormValue("prefix"))
				if dir, _, deeper := strings.Cut(rest, "/"); below && deeper && r.FormValue("delimiter") != "" {
					entries = append(entries, fmt.Sprintf("<CommonPrefixes><Prefix>%s%s/</Prefix></CommonPrefixes>", r.FormValue("prefix"), dir))
				} else if below {
					entries = append(entries, fmt.Sprintf("<Contents><Key>%s</Key><Size>%d</Size><LastModified>2030-01-01T00:00:00Z</LastModified></Contents>", name, len(files[name])))
				}
			}
			fmt.Fprintf(w, "<ListBucketResult>%s</ListBucketResult>", strings.Join(slices.Compact(entries), ""))
		case r.Method == "PUT":
			data, _ := io.ReadAll(r.Body)
			files[key] = string(data)
		case !exists:
			w.WriteHeader(http.StatusNotFound)
		case r.Method == "DELETE":
			delete(files, key)
		default:
			w.Header().Set("Content-Length", fmt.Sprint(len(text)))
			fmt.Fprint(w, text)
		}
	}))
	t.Cleanup(web.Close)
	return "?region=r&endpoint=" + web.URL, left
}

func TestOnlyWhatSimnodeWroteIsListedAndErasedInABucket(t *testing.T) {
	all, _ := sharedStore()
	query, left := objectStore(t, all)
	checkSurveyAndErase(t, func(path string) string { return "s3://b" + path + query }, left)
}

func TestObjectStoreNeedsNoJob(t *testing.T) {
	query, left := objectStore(t, fileSet{"team/town/" + summaryKey: runSummary, "town/" + summaryKey: sweepSummary})
	s := newServer(t)
	access := accessWith("storage.url=s3://b/team"+query, "storage.credentialsSecret=keys")
	if all, err := s.Survey(t.Context(), access); err != nil || len(all) != 1 || all[0].URL != "s3://b/team" || all[0].Path != "town" {
		t.Errorf("%+v, %v", all, err)
	}
	j, dir := s.inspected(access), filepath.Join(t.TempDir(), "out")
	if pod, _ := transferPod(j.place); !j.Gone || j.State != Done || pod.Spec.Containers[0].EnvFrom[0].SecretRef.Name != "keys" {
		t.Errorf("%+v", j)
	}
	if _, err := s.Fetch(t.Context(), j, dir); err != nil {
		t.Error(err)
	}
	wantFiles(t, dir, ".lock", "summary.json")
	if e, err := s.Erase(t.Context(), j, false); err != nil || e.Place != "s3://b/team/town" || !slices.Equal(left(), []string{"town/" + summaryKey}) {
		t.Errorf("%+v, %v; left %q", e, err, left())
	}
}

func TestAPodWithoutAHomeFetchesALargeTableOnce(t *testing.T) {
	o, bundle := largeScenario(t)
	table := scenario.LargeTables(bundle)[0]
	content, err := os.ReadFile(table.Shown)
	must(t, err)
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", "")
	t.Setenv("HOME", "")
	load := func(files fileSet) error {
		files["town/s.simnode"] = string(bundle)
		query, _ := objectStore(t, files)
		o.File = "s3://b/town/s.simnode" + query
		_, err := session.Load(t.Context(), o)
		return err
	}
	if err := load(fileSet{}); err == nil || !strings.Contains(err.Error(), "s3://b/town/tables") {
		t.Errorf("without the table: %v", err)
	}
	must(t, load(fileSet{"town/tables/" + table.SHA256: string(content)}))
	must(t, load(fileSet{}))
}

func TestStudiesInABucketShareATable(t *testing.T) {
	tier.Full(t)
	o, bundle := largeScenario(t)
	table := scenario.LargeTables(bundle)[0]
	query, left := objectStore(t, fileSet{})
	s := newServer(t)
	u := &Upload{Name: "scenario-0123456789/s.simnode", Data: bundle, Tables: scenario.InPlace}
	store := "storage.url=s3://b/team" + query
	must(t, s.Upload(t.Context(), s.release(store, "storage.path=a/day"), u))
	whole := storeInputs(t, o, bundle, "s3://b/team/a/day/results"+query)

	u.Tables = nil // It must not be needed again.
	must(t, s.Upload(t.Context(), s.release(store), u))
	for _, copier := range []string{"checkpoints/town-a-job-1", "results/ledger/inputs"} {
		must(t, tablestore.Put(t.Context(), "s3://b/team/town/"+copier+query, []scenario.LargeTable{table}, nil))
	}

	must(t, os.Remove(table.Shown))
	access, dir := accessWith(store, "storage.path=a/day"), t.TempDir()
	_, err := s.Fetch(t.Context(), s.inspected(access), dir)
	must(t, err)
	if got, _ := os.ReadFile(filepath.Join(dir, asrun.Inputs)); !bytes.Equal(got, whole) {
		t.Errorf("got %d of %d bytes", len(got), len(whole))
	}
	for _, access := range []Access{access, accessWith(store)} {
		if !slices.Contains(left(), "team/.shared/tables/"+table.SHA256) {
			t.Errorf("the table is not among %q", left())
		}
		_, err = s.Erase(t.Context(), s.inspected(access), false)
		must(t, err)
	}
	if len(left()) > 0 {
		t.Errorf("left %q", left())
	}
}
