package sweep

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/version"
)

func TestANodeContinuesOnlyTheCheckpointsOfAdmittedBuilds(t *testing.T) {
	s, this, other := marathonSweep(t, "replications: 1"), version.Build(), buildNamed("a")
	for _, c := range []struct {
		sweep             string
		authors, admitted []string
		want              bool
	}{
		{s.id, []string{this}, nil, true},
		{s.id, []string{other}, nil, false},
		{s.id, []string{this, other}, []string{this}, false},
		{s.id, []string{other}, []string{other}, true},
		{buildNamed("b"), []string{this}, nil, false},
	} {
		pool, task := s.NewPool(1, 1), Row{}.ofThisBuild()
		check(t, pool.TakeCheckpoints(t.Context(), CheckpointOptions{}))
		name := runCheckpoint{
			sweep: c.sweep, key: s.checkpointKey(task), authors: c.authors,
			corrections: len(s.Template.Model.Corrections), rules: s.rules(),
		}.fileName()
		pool.OfferCheckpoints([]string{name, name, "no checkpoint"}, c.admitted)
		if got := pool.checkpoints.newest(task, false) != nil; got != c.want {
			t.Errorf("%+v: the run continues: %v", c, got)
		}
		if got := pool.ReleaseCheckpoints(task); !slices.Equal(got, []string{name}) {
			t.Errorf("%+v: %q are to go with the row", c, got)
		}
		pool.Close()
	}
}
