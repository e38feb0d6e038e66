package main

import (
	"testing"

	"github.com/simnode/simnode/simtest"
)

// small is a tumour that is so hungry that its core dies early.
var small = simtest.Scenario{End: "10 d", Params: simtest.Params{"side": "0.4 mm", "uptake": 0.004}}

func TestOneAnswerInAnyLayout(t *testing.T) {
	young := simtest.Scenario{End: "6 d", Params: small.Params}
	simtest.Same(t, model(), young.File(t, model()), 1, 4)
}

func TestCellsDoubleWhileTheyHaveRoomAndOxygen(t *testing.T) {
	got := simtest.Run(t, model(), simtest.Scenario{
		End:    "48 h",
		Params: simtest.Params{"side": "0.4 mm", "cycle": 1, "crowding": 1000},
	})
	if cells := got.Number("cells"); cells != 256 {
		t.Errorf("there are %g cells after eight steps, want 256", cells)
	}
}

func TestOnlyATumourThatLacksOxygenHasADeadCore(t *testing.T) {
	hungry := simtest.Run(t, model(), small)
	if dead, cells := hungry.Number("dead"), hungry.Number("cells"); dead == 0 || dead == cells {
		t.Errorf("%g of %g cells are dead, want some", dead, cells)
	}
	frugal := simtest.Run(t, model(), simtest.Scenario{
		End: small.End, Params: simtest.Params{"side": "0.4 mm", "uptake": 1e-6},
	})
	if dead := frugal.Number("dead"); dead > 0 {
		t.Errorf("%g cells have died with plenty of oxygen", dead)
	}
}
