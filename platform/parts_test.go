package platform_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// The tests use small parts of their own, so that they show what this package does.

func scenarioOf(t testing.TB, text string, files ...string) *platformtest.Case {
	return platformtest.New(t, model(), text, files...)
}

func model() sim.Model {
	return platform.NewModel(sim.Model{Name: "platforms"}, legs(), eye(), voice())
}

// legs go along a course for ever.
func legs() platform.Part {
	type settings struct {
		Speed platform.Number `unit:"m/s" min:"0"`
	}
	type course struct {
		Course float64 `param:"course" unit:"deg"`
	}
	type carrier struct {
		ID sim.EntityID `param:"carrier"`
	}
	return platform.DefinePart(platform.About{Name: "legs", Role: platform.MoverRole}, func(s *platform.Slot, set *settings) {
		s.Moves(set.Speed.Highest())
		platform.Command(s, "head", "", func(p *platform.Platform, a course) {
			p.Move(p.World().Heading(p.Position(), a.Course, set.Speed.Of(p), p.Now()))
		})
		platform.Command(s, "board", "", func(p *platform.Platform, a carrier) {
			if seen, ok := p.See(a.ID); ok {
				p.Board(&seen)
			}
		}).OnUse(func(platform.Use) { s.Looks(1000) })
	})
}

// eye tells the exact times at which others come and go.
func eye() platform.Part {
	type settings struct {
		Range float64            `unit:"m" above:"0 m"`
		Sees  platform.Selection `optional:"yes"`
	}
	type gone struct {
		ID sim.EntityID `param:"id"`
	}
	return platform.DefinePart(platform.About{Name: "eye"}, func(s *platform.Slot, set *settings) {
		found, lost := platform.DefineSignal[platform.Contact](s, "found", ""), platform.DefineSignal[gone](s, "lost", "")
		watch := s.Watch(platform.Zone{Whom: set.Sees, Radius: set.Range,
			Entered: func(p *platform.Platform, other *sim.Seen) { found.Raise(p, p.Contact(other)) },
			Left:    func(p *platform.Platform, id sim.EntityID, _ *sim.Seen) { lost.Raise(p, gone{id}) }})
		platform.Attribute(s, "held", "", "", func(p *platform.Platform) (list []gone) {
			for id := range watch.Inside(p) {
				list = append(list, gone{id})
			}
			return list
		})
		platform.Function(s, "near", "", "", func(p *platform.Platform, _ sim.None) int { return len(p.Near(set.Range, set.Sees)) })
	})
}

// voice sends a message to one platform, which must have the same template.
func voice() platform.Part {
	type call struct {
		Message platform.Message `param:"message"`
		To      sim.EntityID     `param:"to"`
	}
	return platform.DefinePart(platform.About{Name: "voice"}, func(s *platform.Slot, _ *struct{}) {
		arrive := platform.DefineEvent(s, "arrive", sim.Interaction, s.Inbox().Deliver)
		s.Delays(50 * sim.Millisecond)
		platform.Command(s, "say", "", func(p *platform.Platform, a call) { arrive.Send(p.Context(), a.To, 50*sim.Millisecond, a.Message) })
	})
}
