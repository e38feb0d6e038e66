package lbts

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestNextCut(t *testing.T) {
	for _, tc := range []struct {
		name                   string
		cuts                   Cuts
		t, migrated, cut, stop sim.Time
	}{
		{"migration", Cuts{2, 100, 10, 0}, 13, 13, 23, sim.Never},
		{"a cut without migration postpones nothing", Cuts{2, 100, 10, 0}, 17, 13, 23, sim.Never},
		{"one region", Cuts{1, 100, 10, 0}, 13, 13, 100, sim.Never},
		{"nothing moves", Cuts{2, 100, sim.Forever, 0}, 13, 13, 100, sim.Never},
		{"stop time", Cuts{2, 100, 10, 7}, 13, 13, 14, 14},
		{"at a stop time", Cuts{2, 100, 10, 7}, 14, 14, 21, 21},
		{"end", Cuts{2, 100, 10, 7}, 98, 98, 100, 105},
	} {
		if cut, stop := tc.cuts.Next(tc.t, tc.migrated); cut != tc.cut || stop != tc.stop {
			t.Errorf("%s: cut at %d and stop at %d, want %d and %d", tc.name, cut, stop, tc.cut, tc.stop)
		}
	}
}
