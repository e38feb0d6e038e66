package sweeps

import (
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sweep"
)

func TestOneBuildWorksUntilThereIsARunToRepeat(t *testing.T) {
	b := newSweepBuilds(&spotcheck.Client{CheckedBy: "right"})
	takers := []control.Node{{Name: "a"}, {Name: "b"}}
	expect := func(when, build string, work, repeat bool) {
		t.Helper()
		if works, run, err := b.next(build, takers); works != work || (run != nil) != repeat || err != nil {
			t.Errorf("%s: %s: got work %t, repeat %v and error %v, want work %t, repeat %t and no error",
				when, build, works, run, err, work, repeat)
		}
	}
	b.setNode(takers[0], "odd")
	expect("before all have answered", "odd", false, false)
	b.setNode(takers[1], "right")
	expect("beside the client's build", "odd", false, false)
	expect("at the start", "right", true, false)
	b.setNode(takers[1], "")
	expect("alone", "odd", true, false)
	b.setNode(takers[1], "right")
	b.addRow(sweep.Row{Build: "odd", Error: "failed"})
	expect("after its return", "right", false, false)
	b.addRow(sweep.Row{Build: "odd"})
	expect("after a success", "right", false, true)
	expect("after a success", "odd", true, false)
}
