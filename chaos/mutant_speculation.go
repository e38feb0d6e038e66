package chaos

import "github.com/simnode/simnode/internal/protocol/control"

func roundMutants() []*Mutant {
	return []*Mutant{
		{
			Name: "a takeover forgets what rounds have committed",
			send: changes(func(_ *process, m *control.Full) { m.Speculated.Reached = 0 }),
		},
		{Name: "a takeover leaves the rounds running", lie: "rounds left running"},
		{Name: "rounds pass the end of their window", lie: "long rounds"},
	}
}
