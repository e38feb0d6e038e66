package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

// To judge a change of the choice, time simnode run SCENARIO --record off with and without
// --regions. On two EPYC cores, these are the best seconds of up to three runs, which differ by up
// to a third:
//
//	                                  chosen  default  1 region  2     4
//	5,000 traders, lookahead of 1 ns  1       0.34     0.33      1.33  1.63
//	phold                             4       0.09     0.13      0.08  0.09
//	airspace-us, 10 h                 4       0.86     0.98      0.86  0.87
//	crowd, 15 s                       4       1.34     2.29      1.47  1.32
//	epidemic-world                    1       1.24     1.70      1.32  1.09
//	life                              4       0.59     0.43      0.51  0.56
//	queue-network                     1       0.05     0.05      0.07  0.09
//
// The worst case found is a million entities with a lookahead of 1 ns and 8 events each. That run
// is too short to repay a change, and takes twice as long as in one region.
func TestARunChoosesItsRegionsUnlessTheyAreGiven(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "thin.yaml")
	check(t, os.WriteFile(file, []byte("model: phold\nend: 200 s\nparams: {entities: 100, lookahead: 1 ns}\n"), 0o600))
	run := func(o session.Options) (*summary.Summary, string) {
		o.Models, o.Workers = models.All(), 2
		s, err := session.Start(t.Context(), o).Wait(t.Context())
		check(t, err)
		text, err := s.Text()
		check(t, err)
		return s, string(text)
	}
	given, text := run(session.Options{File: file, Out: filepath.Join(dir, "a"), Regions: 4})
	if given.Regions != 4 || given.Workers != 2 || strings.Contains(text, "layout") {
		t.Errorf("with 4 regions:\n%s", text)
	}
	chosen, text := run(session.Options{File: file, Out: filepath.Join(dir, "c"), Sync: "conservative"})
	said := strings.Contains(text, "limited by its one region (") && strings.Contains(text,
		"1 region, because a lookahead of 1ns holds only 1 event, and --sync conservative forbids speculation; more workers would not help\n")
	if chosen.Digest != given.Digest || chosen.Regions != 1 || chosen.Workers != 1 || !said {
		t.Errorf("by default, want digest %s:\n%s", given.Digest, text)
	}
}

func TestScalingSaysWhichMethodItHasTimed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "thin.yaml")
	check(t, os.WriteFile(file, []byte("model: phold\nend: 20 s\nparams: {entities: 100, lookahead: 1 ns}\n"), 0o600))
	for _, sync := range []string{"conservative", "speculative"} {
		o := session.Options{Models: models.All(), File: file, Out: t.TempDir(), Scaling: 4, Sync: sync}
		s, err := session.Start(t.Context(), o).Wait(t.Context())
		check(t, err)
		if s.Scaling.Sync != sync || (s.Limit.Sync.Rounds > 0) != (sync == "speculative") {
			t.Errorf("got %q and %+v, want %s", s.Scaling.Sync, s.Limit.Sync, sync)
		}
	}
}
