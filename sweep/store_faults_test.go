//go:build !nocloud

package sweep

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/testing/s3test"
	"github.com/simnode/simnode/usage"
)

//simnode:race stores
func TestEveryThrottledRequestEndsASweepAsAFailureOfTheStore(t *testing.T) {
	bucket := s3test.Start(t)
	s := diceSweep(t, "replications: 2")
	o := Options{Out: bucket.URL("study"), Workers: 1}
	ran(t, s, o)
	finished := bucket.Objects()
	// With the rows of another build, the sweep also looks for their rules.
	for name, content := range bucket.Objects() {
		if strings.HasSuffix(name, ".rows") {
			finished[strings.Replace(name, version.Build(), buildNamed("a"), 1)] = content
		}
	}
	for request := 0; ; request++ {
		bucket.SetObjects(finished)
		left := request
		failed := make(chan s3test.Request, 1)
		bucket.SetFault(func(q s3test.Request) int {
			if left--; left != -1 {
				return 0
			}
			failed <- q
			return http.StatusServiceUnavailable
		})
		_, err := s.Run(t.Context(), o)
		if len(failed) == 0 {
			check(t, err)
			return
		}
		q := <-failed
		if !errors.Is(err, archive.ErrUnavailable) || usage.Is(err) {
			t.Fatalf("after a 503 for %v, the error is %v", q, err)
		}
		if q.Method == http.MethodPut && strings.Contains(q.Key, ".written") {
			return // Package resultstore tests the upload.
		}
	}
}

//simnode:race stores
func TestAStoppedSweepKeepsCompleteResultsWhoseSummaryIsThrottled(t *testing.T) {
	bucket := s3test.Start(t)
	o := Options{Out: bucket.URL("study"), Workers: 1}
	ran(t, diceSweep(t, "replications: 2"), o)
	before := bucket.Objects()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	o.Progress = func(p Progress) {
		if p.Done > 0 {
			stop()
		}
	}
	bucket.SetFault(func(q s3test.Request) int {
		if ctx.Err() != nil && q == (s3test.Request{Method: http.MethodGet, Key: "study/summary.json"}) {
			return http.StatusServiceUnavailable
		}
		return 0
	})
	if _, err := diceSweep(t, "replications: 100000").Run(ctx, o); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	after := bucket.Objects()
	for name, content := range before {
		if !strings.Contains(name, ledgerDir) && after[name] != content {
			t.Errorf("%s has changed", name)
		}
	}
}

//simnode:race stores
func TestARefusedFreshSweepLeavesAnObjectStoreAlone(t *testing.T) {
	bucket := s3test.Start(t)
	s := diceSweep(t, "replications: 2")
	o := Options{Out: bucket.URL("study"), Workers: 1, Fresh: true}
	ran(t, s, o)
	before := bucket.Objects()
	before["study/points.csv"] = "mine"
	bucket.SetObjects(before)
	for _, status := range []int{0, http.StatusForbidden} {
		bucket.SetFault(func(q s3test.Request) int {
			if q.Key == "study/points.csv" {
				return status
			}
			return 0
		})
		_, err := s.Run(t.Context(), o)
		if err == nil || !strings.Contains(err.Error(), "points.csv") || !maps.Equal(before, bucket.Objects()) {
			t.Errorf("with the status %d, the store has changed, or the error is wrong: %v", status, err)
		}
	}
}

//simnode:race stores
func TestSpentCheckpointsGoWithoutAListingOfTheLedger(t *testing.T) {
	bucket := s3test.Start(t)
	objects := map[string]string{"study/ledger/sent.rows": "x", "study/ledger/a": "", "study/ledger/b": ""}
	for i := range 100 {
		objects[fmt.Sprint("study/ledger/tables/", i)] = ""
	}
	bucket.SetObjects(objects)
	store, err := openForWriting(t.Context(), bucket.URL("study"))
	check(t, err)
	defer store.Close()
	l := &ledgerCheckpoints{store: store, place: inLedger{store}}
	l.spent = map[string]string{"a": "sent.rows", "b": "unsent.rows"}
	l.removeSpent(t.Context())
	delete(objects, "study/ledger/a")
	if cost := bucket.TakeCost(); cost != (s3test.Cost{Requests: 3}) || !maps.Equal(objects, bucket.Objects()) {
		t.Errorf("the cost is %+v, and %v is left", cost, l.spent)
	}
}
