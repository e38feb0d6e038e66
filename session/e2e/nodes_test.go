package e2e

import (
	"testing"

	"github.com/simnode/simnode/session"
)

// With one worker, only the set is a reason for a second region.
func TestSetsReachTheJobOnNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	t.Parallel()
	o := pushedCarts(t, "100 ms")
	o.Nodes = 1
	o.Workers = 1
	o.Regions = 0
	o.Participants = nil
	o.Set = append(o.Set, "apart=[{entities: [1], label: big}]")
	s, err := session.Start(t.Context(), o).Wait(t.Context())
	check(t, err)
	if s.Regions != 2 {
		t.Errorf("got %d regions, want 2", s.Regions)
	}
}
