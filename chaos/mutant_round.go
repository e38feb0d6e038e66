package chaos

import (
	"encoding/binary"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

func roundMutants() []*Mutant {
	return []*Mutant{
		{Name: "the edge of a round is too late", lie: "late edge"},
		{Name: "the floor of a round is too late", lie: "late floor"},
		{
			Name: "a takeover forgets what rounds have committed",
			send: changes(func(_ *process, m *control.Full) { m.Speculated.Reached = 0 }),
		},
		{Name: "a takeover leaves the rounds running", lie: "rounds left running"},
		{Name: "rounds pass the end of their window", lie: "long rounds"},
	}
}

// stated returns an event frame as the node.Part receives it. The "late floor" and "late edge"
// mutants raise the time in a floor frame or an edge frame, which holds only a kind and a time.
func (m *Mutant) stated(frame []byte) []byte {
	const (
		floor = 5
		edge  = 6
		size  = 1 + 8
	)
	if len(frame) != size {
		return frame
	}
	if (frame[0] == floor && m.says("late floor")) || (frame[0] == edge && m.says("late edge")) {
		t := sim.Time(binary.LittleEndian.Uint64(frame[1:]))
		binary.LittleEndian.PutUint64(frame[1:], uint64(t.Add(sim.Second)))
	}
	return frame
}
