package nodeloop

import (
	"reflect"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// quietHost accepts everything and holds a job in epoch 7.
type quietHost struct{}

func (quietHost) Send(string, []byte) error { return nil }
func (quietHost) Boot(string) string        { return "" }
func (quietHost) SendFailed(string, error)  {}
func (quietHost) Propose(control.Command)   {}
func (quietHost) Note(control.Note)         {}
func (quietHost) ExecutorEpoch() uint64     { return 7 }
func (quietHost) BacklogEnded()             {}

// fakeMachine records its inputs and returns reply from its next step.
type fakeMachine struct {
	got   []control.Input
	reply []control.Output
}

func (m *fakeMachine) Step(now time.Duration, in control.Input) []control.Output {
	return m.StepAll(now, []control.Input{in})
}

func (m *fakeMachine) StepAll(_ time.Duration, ins []control.Input) []control.Output {
	reply := m.reply
	m.got, m.reply = append(m.got, ins...), nil
	return reply
}

func TestTurnRoutesInputsInOrder(t *testing.T) {
	report := control.Heard{From: "a", Boot: "a.1", Message: &control.Report{}}
	grants := control.Heard{From: "a", Boot: "a.1", Message: &control.Grants{}}
	agent := &fakeMachine{reply: []control.Output{control.Send{To: "a", Message: report.Message}}}
	coord := &fakeMachine{reply: []control.Output{control.Send{To: "a", Message: grants.Message}}}
	loop := New(Config{Self: "a", Boot: "a.1", Agent: agent, Coordinator: coord, Host: quietHost{}})

	older, newer := control.Applied{State: &control.State{}}, control.Applied{State: &control.State{NextJob: 2}}
	tick, lead, saved := control.Tick{}, control.Lead{Term: 1}, control.Saved{}
	var inbox Inbox
	for _, in := range []control.Input{tick, older, lead, saved, newer, tick} {
		inbox.Add(in)
		inbox.Wake()
	}
	loop.Turn(0, &inbox)

	if want := []control.Input{newer, saved, control.Progress{Epoch: 7}, tick, grants}; !reflect.DeepEqual(agent.got, want) {
		t.Errorf("agent got %#v, want %#v", agent.got, want)
	}
	if want := []control.Input{newer, lead, tick, report}; !reflect.DeepEqual(coord.got, want) {
		t.Errorf("coordinator got %#v, want %#v", coord.got, want)
	}
	if !inbox.Empty() {
		t.Errorf("inbox still holds %+v", inbox)
	}
}

func TestTurnDoesNotAllocate(t *testing.T) {
	frame := make([]byte, control.FrameRoom+1000)
	batch := &control.Batch{Room: frame[:control.FrameRoom], Data: frame[control.FrameRoom:]}
	reply := []control.Output{control.Send{To: "b", Message: batch}}
	ins := []control.Input{control.Heard{From: "b", Message: batch}, control.Heard{From: "b", Message: &control.Report{}}}
	m := &fakeMachine{}
	loop := New(Config{Self: "a", Agent: m, Coordinator: m, Host: quietHost{}})
	var inbox Inbox
	allocs := testing.AllocsPerRun(100, func() {
		m.got, m.reply = m.got[:0], reply
		for _, in := range ins {
			inbox.Add(in)
		}
		inbox.Wake()
		loop.Turn(0, &inbox)
	})
	if allocs > 0 {
		t.Errorf("%v allocations per turn, want 0", allocs)
	}
}
