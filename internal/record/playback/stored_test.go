package playback_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The file is from frogPond in session/e2e, with record.track_agents at 20.
func TestAStoredRecordingShowsTheAgentsOfSwarms(t *testing.T) {
	f, err := playback.Open("testdata/stored/fb6b626/recording-2.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	held := f.Program.Declared().Agents
	if !slices.Equal(held[1].Kinds, []string{"tadpole", "frog"}) || !held[2].Has("height") {
		t.Errorf("the swarms are %+v and %+v", held[1], held[2])
	}

	frog := sim.EntityID(held.Address(1, 1))
	a, err := f.Look(node.Question{At: sim.Time(3 * sim.Second), Entity: frog, Search: "frog 1",
		Frame: &node.FrameQuestion{Kinds: 7, Limit: 100}})
	if err != nil {
		t.Fatal(err)
	}
	want := node.Brief{ID: frog, Kind: 1, Label: "frog 1", Position: sim.Vec{X: 15, Z: 3}}
	if a.Entity == nil || a.Entity.Brief != want || !slices.Equal(a.Briefs, []node.Brief{want}) {
		t.Errorf("inspected %+v and found %+v, want %+v", a.Entity, a.Briefs, want)
	}
	if counts := []int{1, 0, 0, 0, 1, 297, 3}; len(a.Frame.Dots) != 1+1+20 || !slices.Equal(a.Frame.Kinds, counts) {
		t.Errorf("%d dots and the counts %v, want %v", len(a.Frame.Dots), a.Frame.Kinds, counts)
	}
}
