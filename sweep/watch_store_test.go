//go:build !nocloud

package sweep

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/testing/s3test"
)

//simnode:race stores
func TestAWatcherFetchesEachFileOfAnObjectStoreOnce(t *testing.T) {
	bucket := s3test.Start(t)
	s, out, elsewhere := diarySweep(t, "replications: 4"), bucket.URL("study"), t.TempDir()
	w := watching(t, out, testModels())
	look := func(state State, runs int, newFiles int32) {
		t.Helper()
		var fetched atomic.Int32
		bucket.SetFault(func(q s3test.Request) int {
			if q.Method != http.MethodGet && q.Method != http.MethodHead && q.Method != "LIST" {
				t.Errorf("a look has sent %v", q)
			}
			if q.Method == http.MethodGet && strings.HasSuffix(q.Key, ".rows") {
				fetched.Add(1)
			}
			return 0
		})
		if st := statusOf(t, w); st.State != state || st.Runs != runs || fetched.Load() != newFiles {
			t.Errorf("got %+v after %d files", st, fetched.Load())
		}
		results := t.TempDir()
		_, err := w.WriteResults(t.Context(), results, func(string) {})
		check(t, err)
		wantTablesOfRuns(t, results)
		bucket.SetFault(func(s3test.Request) int { return 0 })
	}
	ran(t, s, Options{Out: out, Part: Part{0, 2}, Workers: 1})
	look(Stopped, 2, 1)
	ran(t, s, Options{Out: elsewhere, Part: Part{1, 2}, Workers: 1})
	parts, err := FindParts(t.Context(), []string{out, elsewhere}, testModels())
	check(t, err)
	defer parts.Close()
	_, err = parts.Merge(t.Context(), Options{Out: out, Workers: 1})
	check(t, err)
	look(Finished, 4, 1)
}
