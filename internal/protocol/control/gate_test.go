package control

import (
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/sim"
)

// submitted returns a state with one job that has the participant p.
func submitted(t *testing.T, from *Origin) *State {
	t.Helper()
	c := newToyCluster(&toyModel{}, nil, nil, Config{})
	c.submit(Spec{Participants: []gate.Terms{{Name: "p", Release: true}}}, from)
	if c.job() == nil {
		t.Fatal(c.latest.Keys)
	}
	return c.latest
}

func TestInputsSurviveTheLogAndASnapshot(t *testing.T) {
	in := sim.Input{Time: 7, Participant: "p", Sequence: 1, Entity: 1<<63 + 1, Name: "x", Values: []sim.InputValue{{Number: 0.1}, {Text: "<é>"}}}
	s := submitted(t, nil)
	for _, key := range []string{"first", "repeat"} {
		data, err := MarshalCommand(Command{Key: key, Take: &Take{"job-1", gate.Change{Participant: "p", Inputs: []sim.Input{in}, Next: 2, Bound: 9}}})
		if err != nil || !strings.HasPrefix(string(data), "format 15\n") {
			t.Fatalf("%s, %v", data, err)
		}
		cmd, err := UnmarshalCommand(data)
		if err != nil {
			t.Fatal(err)
		}
		s, _ = s.Apply(cmd)
	}
	data, err := MarshalState(s)
	if err == nil {
		s, err = UnmarshalState(data)
	}
	if err != nil {
		t.Fatal(err)
	}
	if g := s.Job("job-1").Gate; g.Fence() != 9 || !reflect.DeepEqual(g.Since(0), []sim.Input{in}) {
		t.Errorf("the gate is %+v", g)
	}
}

func TestJobOfLogVersion4HasNoFence(t *testing.T) {
	s, err := UnmarshalState([]byte("format 4\n" + `{"next_job":1,"jobs":[{"id":"job-1","phase":"done","spec":{"priority":2}}]}`))
	if err != nil {
		t.Fatal(err)
	}
	if j := s.Job("job-1"); j.Spec.Priority != 2 || j.Gate.Fence() != sim.Never {
		t.Errorf("the job is %+v", j)
	}
}

func TestResumedJobTakesNoInputBeforeItsCheckpoint(t *testing.T) {
	part := CheckpointPart{Root: hashOf(nil), Base: 3, Regions: []int{0}}
	s := submitted(t, NewOrigin("run", Checkpoint{Number: 3, At: 50, Chain: []uint64{3}, Parts: []CheckpointPart{part}}))
	if fence := s.Job("job-1").Gate.Fence(); fence != 50 {
		t.Errorf("the fence is at %v", fence)
	}
	early := gate.Change{Participant: "p", Inputs: []sim.Input{{Time: 49, Participant: "p", Sequence: 1}}, Next: 2}
	if _, answer := s.Apply(Command{Key: "k", Take: &Take{"job-1", early}}); !strings.Contains(answer.Error, "before 50ns") {
		t.Errorf("an input before the checkpoint: %+v", answer)
	}
}
