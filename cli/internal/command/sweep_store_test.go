//go:build unix && !nocloud

package command

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// storeThat returns the URL of a store that lets answer handle a request first.
func storeThat(t *testing.T, answer func(http.ResponseWriter, *http.Request) (handled bool)) string {
	var objects sync.Map
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		key := strings.TrimPrefix(r.URL.Path, "/bucket/")
		content, exists := objects.Load(key)
		switch {
		case answer(w, r):
		case r.URL.Query().Has("list-type"):
			fmt.Fprint(w, "<ListBucketResult>")
			for key, content := range objects.Range {
				if strings.HasPrefix(key.(string), r.URL.Query().Get("prefix")) {
					fmt.Fprintf(w, "<Contents><Key>%s</Key><Size>%d</Size></Contents>", key, len(content.([]byte)))
				}
			}
			fmt.Fprint(w, "</ListBucketResult>")
		case r.Method == http.MethodPut:
			objects.Store(key, body)
		case r.Method == http.MethodDelete:
			objects.Delete(key)
		case exists:
			w.Header().Set("Content-Length", fmt.Sprint(len(content.([]byte))))
			_, _ = w.Write(content.([]byte))
		default:
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(store.Close)
	return "s3://bucket/name?endpoint=" + store.URL
}

func fakeCredentials(tmp string) []string {
	return []string{"AWS_ACCESS_KEY_ID=fake", "AWS_SECRET_ACCESS_KEY=fake", "AWS_EC2_METADATA_DISABLED=true", "TMPDIR=" + tmp}
}

func TestASignalEndsASweepWhoseStoreHangs(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for _, args := range []string{"--replications 6 --part 0/2", "--replications 1 --part 0/2 --merge"} {
		var hangs atomic.Bool
		out := storeThat(t, func(_ http.ResponseWriter, r *http.Request) bool {
			if !hangs.Load() && !strings.HasSuffix(r.URL.Path, ".rows") {
				return false
			}
			hangs.Store(true)
			<-r.Context().Done()
			return true
		})
		runs := 3
		if strings.Contains(args, "--merge") {
			runs = 1
		}
		dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
		cmd, _, errs := process(t, dir, fakeCredentials(dir), append(strings.Fields("sweep s.yaml "+args), "--out", out)...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		kept := func() int {
			dirs, _ := filepath.Glob(filepath.Join(dir, "simnode-sweep-*"))
			return rowsStored(strings.Join(dirs, ""))
		}
		eventually(t, func() bool { return hangs.Load() && kept() == runs })
		_ = cmd.Process.Signal(syscall.SIGTERM)
		code := exitCode(cmd.Wait())
		if code != Stopped || !strings.Contains(errs.String(), fmt.Sprint(runs, " finished runs are not stored")) || kept() != runs {
			t.Errorf("%s: exit %d, %d rows kept: %s", args, code, kept(), errs)
		}
		if strings.Contains(errs.String(), "has stopped responding") {
			t.Errorf("%s: it has waited for a request to give up: %s", args, errs)
		}
	}
}

func TestAPartGivesUpOnAStoreThatKeepsNothing(t *testing.T) {
	t.Parallel()
	out := storeThat(t, func(_ http.ResponseWriter, r *http.Request) bool { return r.Method == http.MethodPut })
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	cmd, _, errs := process(t, dir, fakeCredentials(dir), "sweep", "s.yaml", "--part", "0/2", "--merge", "--out", out)
	if code := exitCode(cmd.Run()); code != DiskHangs || !strings.Contains(errs.String(), "does not show") {
		t.Errorf("exit %d: %s", code, errs)
	}
}

func TestAPartWhoseStoreFailsHasItsOwnExitCode(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	for _, c := range []struct{ args, refused string }{
		{"sweep s.yaml --out STORE", "list-type"},
		{"sweep s.yaml --out STORE", "summary.json"},
		{"sweep s.yaml --part 0/2 --merge --out STORE", ".beat"},
		{"sweep s.yaml --part 0/2 --merge --out STORE", ".done"},
		{"sweep merge STORE", "list-type"},
		{"sweep STORE --part 0/2", "name"},
	} {
		store := storeThat(t, func(w http.ResponseWriter, r *http.Request) bool {
			refuse := strings.Contains(r.RequestURI, c.refused)
			if refuse {
				w.WriteHeader(http.StatusInsufficientStorage)
			}
			return refuse
		})
		cmd, _, errs := process(t, dir, fakeCredentials(dir), strings.Fields(strings.Replace(c.args, "STORE", store, 1))...)
		want := Failed
		if strings.Contains(c.args, "--part") {
			want = DiskHangs
		}
		if code := exitCode(cmd.Run()); code != want {
			t.Errorf("%s, refusing %s: exit %d: %s", c.args, c.refused, code, errs)
		}
	}
}
