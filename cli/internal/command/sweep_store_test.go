//go:build unix && !nocloud

package command

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// storeThat returns the URL of a store that keeps nothing, and lets answer handle a request first.
func storeThat(t *testing.T, answer func(http.ResponseWriter, *http.Request) (handled bool)) string {
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		switch {
		case answer(w, r):
		case r.URL.Query().Has("list-type"):
			fmt.Fprint(w, "<ListBucketResult/>")
		case r.Method != http.MethodPut:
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
	var hangs atomic.Bool
	out := storeThat(t, func(_ http.ResponseWriter, r *http.Request) bool {
		if !hangs.Load() && !strings.HasSuffix(r.URL.Path, ".rows") {
			return false
		}
		hangs.Store(true)
		<-r.Context().Done()
		return true
	})
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	cmd, _, errs := process(t, dir, fakeCredentials(dir), "sweep", "s.yaml", "--replications", "6", "--part", "0/2", "--merge", "--out", out)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kept := func() int {
		dirs, _ := filepath.Glob(filepath.Join(dir, "simnode-sweep-*"))
		return rowsStored(strings.Join(dirs, ""))
	}
	eventually(t, func() bool { return hangs.Load() && kept() == 3 })
	_ = cmd.Process.Signal(syscall.SIGTERM)
	if code := exitCode(cmd.Wait()); code != Stopped || !strings.Contains(errs.String(), "3 finished runs are not stored") || kept() != 3 {
		t.Errorf("exit %d, %d rows kept: %s", code, kept(), errs)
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
