//go:build !nocloud

package resultstore_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/s3test"
)

// Live runs and others replace each other's results, and a request of some uploads fails.
//
//simnode:race stores
func TestRecordedInputsStayInAStore(t *testing.T) {
	const header = "time,entity,input,participant,sequence\n"
	bucket := s3test.Start(t)
	r := rand.New(rand.NewPCG(1, 1))
	recorded := map[string]bool{}
	for step := range 50 {
		files, extent := drawResults(r, step)
		if r.IntN(3) > 0 {
			files["inputs.csv"] = fmt.Sprintf("%s%d s,ship,report,feed,0\n", header, step)
			files["summary.json"] = strings.Replace(files["summary.json"], `["`, `["inputs.csv", "`, 1)
		}
		left := r.IntN(100)
		bucket.SetFault(func(s3test.Request) int {
			if left--; left != -1 {
				return 0
			}
			return http.StatusForbidden
		})
		err := upload(t, bucket.URL("out"), extent, files)
		contents := slices.Collect(maps.Values(bucket.Objects()))
		for table := range recorded {
			if !slices.Contains(contents, table) {
				t.Fatalf("step %d, which has ended with %v, has lost\n%s", step, err, table)
			}
		}
		if table := files["inputs.csv"]; table != "" && slices.Contains(contents, table) {
			recorded[table] = true
		}
	}
	if len(recorded) < 10 {
		t.Errorf("only %d tables were recorded", len(recorded))
	}
}
