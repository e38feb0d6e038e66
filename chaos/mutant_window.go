package chaos

import (
	"encoding/binary"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

func windowMutants() []*Mutant {
	return []*Mutant{
		{Name: "promises are for a tick too long", lie: "bold promise"},
		{Name: "windows forget what they need", send: changes(func(_ *process, m *control.Window) { m.Needs = nil })},
		{Name: "windows end later than the coordinator knows", send: changes(func(_ *process, m *control.Window) {
			if m.End > 0 {
				m.End = m.End.Add(sim.Millisecond)
			}
		})},
		{Name: "a takeover leaves the window open", lie: "window left open"},
		{Name: "a failure leaves the windows open", send: func(_ *process, m control.Message) control.Message {
			if w, ok := m.(*control.Window); ok && w.End == 0 {
				return nil
			}
			return m
		}},
	}
}

// promised returns an event frame as the node.Part receives it. One mutant raises the promise at
// its end, which is a kind, a region and a time.
func (m *Mutant) promised(frame []byte) []byte {
	const kind, size = 4, 1 + 2 + 8
	if at := len(frame) - size; m.says("bold promise") && at >= 0 && frame[at] == kind {
		t := frame[len(frame)-8:]
		binary.LittleEndian.PutUint64(t, binary.LittleEndian.Uint64(t)+1)
	}
	return frame
}
