package platforms

import (
	"math"
	"slices"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/effects"
	"github.com/simnode/simnode/models/platforms/internal/sensing"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type interactionSettings struct {
	Kinds []string `enum:"detected,lost,told,affected" optional:"yes" doc:"the kinds of rows to write; all by default"`
}

type interaction struct {
	Kind     platform.Text `param:"kind"`
	Who      sim.EntityID  `param:"who"`
	Whom     sim.EntityID  `param:"whom"`
	Part     platform.Text `param:"part"`
	What     platform.Text `param:"what"`
	Distance float64       `param:"distance" unit:"m"`
	Amount   float64       `param:"amount"`
}

func interactionsService() platform.Part {
	return platform.DefineService(platform.About{
		Name:    "interactions",
		Author:  builtin.Author,
		Version: 1,
		Example: "{is: interactions, kinds: [told, affected]}",
		Summary: "writes the interactions table, which records who detected, lost, sent messages to and affected whom",
	}, installInteractions)
}

func installInteractions(slot *platform.Slot, set *interactionSettings) {
	w := slot.World()
	table := platform.DefineTable[interaction](slot, "interactions")
	none := math.NaN()
	detected := w.Text("detected")
	lost := w.Text("lost")
	told := w.Text("told")
	affected := w.Text("affected")
	write := func(p *platform.Platform, row interaction) {
		if len(set.Kinds) == 0 || slices.Contains(set.Kinds, w.String(row.Kind)) {
			table(p, row)
		}
	}
	slot.Guests(slot.Name(), func(guest *platform.Slot) {
		for _, part := range guest.Parts("") {
			name := w.Text(part.Name())
			if s, ok := part.Provided().(platform.Sensor); ok {
				sensing.Found(s).Overhear(part, func(p *platform.Platform, c *platform.Contact) {
					write(p, interaction{detected, p.ID(), c.ID, name, 0, c.Distance, none})
				})
				s.Lost().Overhear(part, func(p *platform.Platform, c *platform.Contact) {
					write(p, interaction{lost, p.ID(), c.ID, name, 0, none, none})
				})
			} else if r, ok := part.Provided().(platform.Radio); ok {
				for _, t := range w.Messages() {
					what := w.Text(t.Name)
					r.Inbox().Signal(t).Overhear(part,
						func(p *platform.Platform, m *platform.Message) {
							write(p, interaction{told, m.Sender, p.ID(), name, what, none, none})
						})
				}
			}
		}
	})
	effects.Witness(slot, func(p *platform.Platform, part, what platform.Text, amount float64) {
		write(p, interaction{affected, p.Context().Source(), p.ID(), part, what, none, amount})
	})
}
