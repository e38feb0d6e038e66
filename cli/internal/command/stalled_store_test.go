//go:build !nocloud

package command

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// emptyStore returns the URL of a store that accepts all writes and keeps nothing. It never answers
// a request whose path and query contain stallsAt.
func emptyStore(t *testing.T, stallsAt string) string {
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		switch {
		case strings.Contains(r.RequestURI, stallsAt):
			<-r.Context().Done()
		case r.URL.Query().Has("list-type"):
			fmt.Fprint(w, "<ListBucketResult/>")
		case r.Method != http.MethodPut:
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(store.Close)
	return "s3://bucket/name?endpoint=" + store.URL
}

//simnode:race stores
func TestUnfitStoreEndsACommandWithItsReason(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	const stalled, overwrites = "the store has stopped responding", "ignores conditional writes"
	sweep := []string{"sweep", "epidemic-town", "--replications", "2", "--no-progress"}
	run := []string{"run", "boids", "--data", "data", "--no-progress"}
	for _, c := range []struct {
		args     []string
		stallsAt string
		code     int
		want     string
	}{
		{append(sweep, "--out"), "/", DiskHangs, stalled},
		{append(sweep, "--out"), "summary.json", DiskHangs, stalled},
		{append(sweep, "--part", "0/2", "--out"), ".rows", DiskHangs, stalled},
		{append(run, "--archive"), "/", DiskHangs, stalled},
		{append(run, "--archive"), "never", BadUsage, overwrites},
		{[]string{"node", "--job", "boids", "--data", "data", "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0", "--archive"}, "never", BadUsage, overwrites},
	} {
		t.Run(c.args[0]+" "+c.stallsAt, func(t *testing.T) {
			t.Parallel()
			env := []string{"AWS_ACCESS_KEY_ID=fake", "AWS_SECRET_ACCESS_KEY=fake", "AWS_EC2_METADATA_DISABLED=true"}
			where := emptyStore(t, c.stallsAt)
			if c.want == stalled {
				where += "&stall_timeout=300ms"
			}
			cmd, _, stderr := process(t, t.TempDir(), env, append(slices.Clone(c.args), where)...)
			if code := exitCode(cmd.Run()); code != c.code || !strings.Contains(stderr.String(), c.want) {
				t.Errorf("exit %d: %s", code, stderr)
			}
		})
	}
}
