package rank

import (
	"testing"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/scenario"
)

func TestFailureWithoutACheckpointDoesNotBarACorrectedScenario(t *testing.T) {
	a, err := archive.Open(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	wrong := &store{Archive: a, given: scenario.Identity{Hash: "wrong"}}
	if err := wrong.end(t.Context(), "first", &rankwork.Ending{Failure: "the fuse has blown"}); err != nil {
		t.Fatal(err)
	}
	corrected := &store{Archive: a, given: scenario.Identity{Hash: "corrected"}}
	if e, err := corrected.ending(t.Context(), "first"); err != nil || e.Final {
		t.Errorf("the ending of the earlier cluster is %+v, %v", e, err)
	}
}
