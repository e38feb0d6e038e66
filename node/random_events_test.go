package node_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// appointment is a note that setup schedules.
type appointment struct {
	Entity   sim.EntityID
	At       sim.Time
	Priority sim.Priority
	Small    uint8
}

func setUpWithAppointments(b *sim.Builder, p *recipe) error {
	if p.Appointments == nil {
		return setUpRandom(b, p)
	}
	m := &randomModel{recipe: p}
	err := m.setUp(b)
	for _, a := range p.Appointments {
		m.notes[a.Priority].Init(b, a.Entity, a.At, letter{Small: a.Small})
	}
	return err
}

// drawAppointment often meets the ticks of entities that are in lockstep.
func drawAppointment(r *sim.Rand, p *recipe, id sim.EntityID, from sim.Time) appointment {
	at := from + sim.Time(r.IntN(int64(p.End-from)))
	onStep := max(from, at-at%sim.Time(p.Step))
	return appointment{
		Entity:   id,
		At:       oneOf(r, at, at, onStep, onStep, from, sim.Never),
		Priority: sim.Priority(r.IntN(int64(sim.Statistics + 1))),
		Small:    uint8(r.IntN(3)),
	}
}

// Each edition moves or cancels appointments that are still to come, or gives them another type or
// payload. It must continue exactly as the reference does, which runs it from the start. Entities
// keep their numbers of appointments, since all that the reference observes is numbered after them.
func TestRandomModelsResumeAfterEditsOfEvents(t *testing.T) {
	t.Parallel()
	draws := []func(uint64) *recipe{drawRecipe, drawLayeredRecipe, drawReachRecipe}
	first, end := tier.CostlySeeds(20)
	met := map[string]int{}
	for seed := first; seed < end; seed++ {
		p := draws[seed%uint64(len(draws))](seed)
		p.Faults = nil
		r := new(sim.NewRand(seed, 8))
		for range min(2*p.Entities, 40) {
			id := sim.EntityID(1 + r.IntN(int64(p.Entities)))
			p.Appointments = append(p.Appointments, drawAppointment(r, p, id, 0))
		}
		x := &trial{t: t, recipe: p, rand: r, met: met, got: &tape{}}
		for p.Edition = 1; p.Edition <= 3; p.Edition++ {
			x.sync = oneOf(r, lbts.Conservative, lbts.Speculative)
			from := x.from
			got := x.next()
			if err := x.compareSince(from, got); err != nil {
				t.Errorf("SIMNODE_SEEDS=%d-%d, edition %d, %s: %v", seed, seed+1, p.Edition, got.layout, err)
				break
			}
			if got.failure == "" && strings.Contains(strings.Join(got.out.Warnings, ""), "take effect") {
				t.Errorf("SIMNODE_SEEDS=%d-%d: %q", seed, seed+1, got.out.Warnings)
			}
			if len(x.shelf.taken) == 0 {
				break
			}
			x.from = x.shelf.taken[0]
			for i, a := range p.Appointments {
				if a.At >= x.from.at && a.At != sim.Never && x.from.at < p.End && r.Bernoulli(0.5) {
					p.Appointments[i] = drawAppointment(r, p, a.Entity, x.from.at)
					met["edits"]++
				}
			}
		}
	}
	if t.Log(met); end-first >= 5 && met["edits"] == 0 {
		t.Error("no appointment was edited")
	}
}

// Any visits are added, dropped or changed. If those before the checkpoint stay, the resumed run
// must give what the edited program gives alone. Otherwise it must name the event.
func TestRandomVisitsTakeEffectOrAreNamed(t *testing.T) {
	t.Parallel()
	first, end := tier.Seeds(60)
	for seed := first; seed < end; seed++ {
		r := new(sim.NewRand(seed, 9))
		drawn := 0
		draw := func() visit {
			drawn++
			return visit{sim.EntityID(1 + r.IntN(3)), oneOf(r, 0, 4, 5, 5, 6, 7, 7, 9, 9, 11.0), drawn}
		}
		var was, now []visit
		for range r.IntN(12) {
			was = append(was, draw())
		}
		for _, v := range was {
			edits := [][]visit{{v}, {v}, {v}, {v}, {v, v}, {draw(), v}, {draw()}, nil}
			now = append(now, oneOf(r, edits...)...)
		}
		store := stoppedStreet(t, was...)
		got, out := diariesOf(t, now, store.restore(store.taken[0]))
		want, _ := diariesOf(t, now, nil)
		isNamed := strings.Contains(strings.Join(out.Warnings, ""), "event visit")
		switch {
		case isNamed && slices.Equal(pastVisits(was), pastVisits(now)):
			t.Errorf("seed %d: from %v to %v: %q", seed, was, now, out.Warnings)
		case isNamed:
			want = got // in every layout
		}
		if expectDiaries(t, store, street(now...), want...); t.Failed() {
			t.Fatalf("seed %d: from %v to %v", seed, was, now)
		}
	}
}

func pastVisits(visits []visit) []visit {
	return slices.DeleteFunc(slices.Clone(visits), func(v visit) bool { return secondsIn(v.at) >= editedAt })
}
