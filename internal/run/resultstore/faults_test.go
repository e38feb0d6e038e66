//go:build !nocloud

package resultstore_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/run/resultstore"
	"github.com/simnode/simnode/internal/testing/s3test"
	"github.com/simnode/simnode/usage"
)

// upload stores files, of which the summary comes last, as a run or a sweep does.
func upload(t *testing.T, where string, extent written.Extent, files map[string]string) error {
	names := slices.Sorted(maps.Keys(files))
	to, err := resultstore.Open(t.Context(), where, extent, names)
	if err != nil {
		return err
	}
	defer to.Close()
	file, err := os.Create(filepath.Join(t.TempDir(), "file"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	for _, name := range names {
		if name == "summary.json" {
			if err := to.RemoveEarlier(t.Context(), nil); err != nil {
				return err
			}
		}
		_, err := file.WriteAt([]byte(files[name]), 0)
		if err := errors.Join(err, file.Truncate(int64(len(files[name])))); err != nil {
			t.Fatal(err)
		}
		if err := resultstore.Put(t.Context(), to.Archive, name, file); err != nil {
			return err
		}
	}
	return nil
}

// drawResults returns the files of a run, which all differ from those of other steps.
func drawResults(r *rand.Rand, step int) (files map[string]string, extent written.Extent) {
	files = map[string]string{}
	for range 2 {
		files[fmt.Sprintf("%c.csv", 'a'+r.IntN(4))] = fmt.Sprint("of step ", step)
	}
	extent = []written.Extent{written.Complete, written.Incomplete}[r.IntN(2)]
	files["summary.json"] = fmt.Sprintf(`{"digest": "%d", "interrupted": %v, "outputs": ["%s"]}`,
		step, extent == written.Incomplete, strings.Join(slices.Sorted(maps.Keys(files)), `", "`))
	return files, extent
}

// Users add and edit objects, and one request of most uploads is throttled or forbidden.
//
//simnode:race stores
func TestAFailingStoreCostsNoObjectAndBlamesNoUser(t *testing.T) {
	bucket := s3test.Start(t)
	for seed := range uint64(tier.Pick(4, 12)) {
		r := rand.New(rand.NewPCG(seed, 1))
		bucket.SetObjects(map[string]string{})
		for step := range 12 {
			before := bucket.Objects()
			if r.IntN(6) == 0 {
				before[fmt.Sprintf("out/%c.csv", 'a'+r.IntN(4))] = "mine"
				bucket.SetObjects(before)
			}
			status := []int{http.StatusServiceUnavailable, http.StatusForbidden}[r.IntN(2)]
			left := r.IntN(30)
			failed := make(chan s3test.Request, 1)
			bucket.SetFault(func(q s3test.Request) int {
				if left--; left != -1 {
					return 0
				}
				failed <- q
				return status
			})
			files, extent := drawResults(r, step)
			err := upload(t, bucket.URL("out"), extent, files)
			var fault s3test.Request
			if len(failed) > 0 {
				fault = <-failed
			}
			wrong := judge(before, bucket.Objects(), extent, fault, err)
			if fault.Method != "" && errors.Is(err, archive.ErrUnavailable) != (status == http.StatusServiceUnavailable) {
				wrong = "a failure for the moment is confused with a lasting one"
			}
			if wrong != "" {
				t.Fatalf("seed %d, step %d, status %d for %v: %s: %v", seed, step, status, fault, wrong, err)
			}
		}
	}
}

// judge says what is wrong with an upload, in which the request fault, unless zero, has failed.
func judge(before, after map[string]string, extent written.Extent, fault s3test.Request, err error) string {
	wasComplete := strings.Contains(before["out/summary.json"], "false")
	hasUsers := false
	for name, content := range before {
		hasUsers = hasUsers || content == "mine"
		isProtected := wasComplete && extent < written.Complete && !strings.Contains(name, written.Aside)
		if (content == "mine" || isProtected) && after[name] != content {
			return name + " is lost"
		}
	}
	isUnchecked := slices.Contains([]string{"GET", "HEAD", "LIST"}, fault.Method)
	switch {
	case fault.Method != "" && (err == nil || usage.Is(err)):
		return "the failure is not reported as one"
	case fault.Method == "" && err != nil && !(usage.Is(err) && hasUsers):
		return "the upload is refused for no reason"
	case (isUnchecked || usage.Is(err)) && !maps.Equal(before, after):
		return "the store has changed before all was checked"
	}
	return ""
}
