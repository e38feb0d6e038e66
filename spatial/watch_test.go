package spatial

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/condition"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// patrol is a scene whose entities repeat their queries, with a plain copy of what is visible.
type patrol struct {
	*Scene
	random  *rand.Rand
	visible map[sim.EntityID]sim.Seen
	// size is about the width of the area in which the entities start.
	size float64
	// middle is that of the area on the earth.
	middle sim.Vec
}

func (p *patrol) motion(now sim.Time) *sim.Motion {
	r, bounds := p.random, p.space.spec.Bounds
	m := &sim.Motion{Start: now, Stop: sim.Never}
	speed := p.size / 300 * []float64{0, 0.01, 1, 1, 1, 1, 1, 3}[r.IntN(8)]
	for i := range 3 {
		set(&m.From, i, at(bounds.Min, i)+r.Float64()*(at(bounds.Max, i)-at(bounds.Min, i)))
		set(&m.Vel, i, speed*(2*r.Float64()-1))
	}
	if p.chart.earth {
		m.From = p.middle.Plus(vec(r.Float64()-0.5, r.Float64()-0.5, 0).Times(p.size / 111e3))
		m.Vel.X = 360 * r.Float64()
	}
	if r.IntN(8) == 0 {
		m.Start += sim.Time(r.Int64N(40e9) - 20e9)
	}
	if r.IntN(2) == 0 {
		m.Stop = m.Start + sim.Time(r.Int64N(60e9))
	}
	return m
}

func (p *patrol) change(id sim.EntityID, now sim.Time) {
	delete(p.visible, id)
	switch r := p.random; r.IntN(8) {
	case 0:
		p.Remove(p.Find(id))
	case 1:
		p.Hide(p.Enter(id))
	default:
		s := sim.Seen{ID: id, Motion: p.motion(now), Kind: uint16(r.IntN(2)), Public: sim.Body{B: r.Uint64N(4)}}
		p.Show(p.Enter(id), s.Motion, s.Kind, &s.Public, now)
		p.visible[id] = s
	}
}

// look compares a query with a scan, and reports whether the scene knew that it finds nothing.
func (p *patrol) look(t *testing.T, id sim.EntityID, now sim.Time, variant int) bool {
	q := &Query{Now: now, Radius: p.size / 10, Kinds: sim.AnyKind, Self: p.Find(id), FromSelf: true}
	var where []sim.Condition
	keeps := func(sim.Seen) bool { return true }
	switch variant {
	case 1:
		q.Radius, q.Kinds = p.size/4, 2
		where = []sim.Condition{sim.NotStopped()}
		keeps = func(s sim.Seen) bool { return s.Kind == 1 && now < s.Motion.Stop }
	case 2:
		field := condition.Field{Offset: 8, Kind: uint8(reflect.Uint64)}
		where = []sim.Condition{sim.IDAbove(id), sim.Condition(condition.Between(field, 0, 2))}
		keeps = func(s sim.Seen) bool { return s.ID > id && s.Public.B <= 2 }
	}
	var want []sim.Seen
	centre := p.space.Position(*p.visible[id].Motion, now)
	for _, s := range p.visible {
		s.Distance = p.space.Distance(centre, p.space.Position(*s.Motion, now))
		if s.ID != id && s.Distance <= q.Radius && keeps(s) {
			want = append(want, s)
		}
	}
	finishSort(want)

	var got []sim.Seen
	isQuiet := p.FindsNothing(q.Self, now, q.Radius, q.Kinds, where)
	if !isQuiet && variant == 0 {
		got = p.Near(q)
	} else if !isQuiet {
		got = p.NearWhere(q, where)
	}
	same := func(a, b sim.Seen) bool { return a.ID == b.ID && a.Distance == b.Distance }
	if !slices.EqualFunc(got, want, same) {
		t.Fatalf("query %d of entity %d at %v: got %v, want %v", variant, id, now, got, want)
	}
	if n := len(want); n > 0 && p.random.IntN(4) == 0 {
		p.countAtTheEdge(t, q, where, want[n-1].Distance)
	}
	p.Release()
	return isQuiet
}

func (p *patrol) countAtTheEdge(t *testing.T, q *Query, where []sim.Condition, distance float64) {
	around := Query{Now: q.Now, Center: p.Position(q.Self, q.Now), Kinds: q.Kinds, Self: q.Self}
	for _, radius := range []float64{distance, distance * (1 - 1e-15), 30 * distance} {
		q.Radius, around.Radius = radius, radius
		if got, want := p.CountNear(q, where), len(p.NearWhere(&around, where)); got != want {
			t.Fatalf("%+v: counted %d, want %d", q, got, want)
		}
	}
}

func TestRepeatedQueriesEqualAScan(t *testing.T) {
	const entities = 24
	for name, spec := range specs() {
		t.Run(name, func(t *testing.T) {
			queries, quiet := 0, 0
			first, end := tier.Seeds(6)
			for seed := first; seed < end; seed++ {
				r := rand.New(rand.NewPCG(seed, 1))
				p := &patrol{Scene: NewScene(mustSpace(t, spec)), random: r, visible: map[sim.EntityID]sim.Seen{}}
				if p.size = min(spec.Bounds.Max.X-spec.Bounds.Min.X, 2*p.chart.halfPeriod); p.chart.earth {
					p.size, p.middle = []float64{3e5, 100, 2e6}[seed%3], vec(180, 80*r.Float64(), 0)
				}
				p.watches.credit = mostCredit
				for id := range sim.EntityID(entities) {
					p.change(id+1, 0)
				}
				for turn := range 200 * entities {
					now := sim.Time(turn) * sim.Time(sim.Second) / entities
					if r.IntN(100) == 0 { // as after events were undone
						now = max(now-sim.Time(r.Int64N(5e9)), 0)
					}
					if r.IntN(40) == 0 {
						p.change(sim.EntityID(1+r.IntN(entities)), now)
					}
					if id := sim.EntityID(1 + turn%entities); p.visible[id].ID != 0 {
						queries++
						if p.look(t, id, now, r.IntN(1+int(id)%3)) {
							quiet++
						}
					}
				}
			}
			if quiet < queries/8 {
				t.Errorf("lists have spared %d of %d queries, want an eighth", quiet, queries)
			}
		})
	}
}

func TestEntitiesThatTurnAtEachLookKeepNoLists(t *testing.T) {
	p := &patrol{Scene: NewScene(mustSpace(t, specs()["torus2"])), random: rand.New(rand.NewPCG(1, 1)), size: 100}
	for turn := range 5000 {
		now, h := sim.Time(turn)*1e7, p.Enter(sim.EntityID(1+turn%50))
		p.Show(h, p.motion(now), 0, &sim.Body{}, now)
		p.Near(&Query{Now: now, Radius: 5, Kinds: sim.AnyKind, Self: h, FromSelf: true})
		p.Release()
	}
	if p.KeepsLists() || p.watches.count > 0 {
		t.Errorf("the scene has %d watches and a credit of %d, want neither", p.watches.count, p.watches.credit)
	}
}

// Lists do not pay for these walkers. The few that are tried must not make all others look for one.
func TestALargeSceneSeldomLooksForListsThatAnswerLittle(t *testing.T) {
	const walkers, side, rounds = 2 * largeScene, 9000, 30
	space := mustSpace(t, sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: vec(side, side, 0)}})
	sc, r := NewScene(space), rand.New(rand.NewPCG(1, 1))
	var motions []*sim.Motion
	for id := range sim.EntityID(walkers) {
		m := &sim.Motion{From: vec(r.Float64(), r.Float64(), 0).Times(side), Stop: sim.Never}
		m.Vel = vec(r.Float64()-0.5, r.Float64()-0.5, 0).Times(14)
		sc.Show(sc.Enter(id+1), m, 0, &sim.Body{}, 0)
		motions = append(motions, m)
	}
	sc.watches.credit = firstCredit
	looks := 0
	for turn := range rounds * walkers {
		now := sim.Time(turn) * sim.Time(sim.Second) / walkers
		q := &Query{Now: now, Radius: 100, Kinds: sim.AnyKind, Self: sc.Find(sim.EntityID(1 + turn%walkers))}
		q.Center = space.Position(*motions[turn%walkers], now)
		q.FromSelf = sc.KeepsLists()
		if q.FromSelf {
			looks++
		}
		sc.Near(q)
		sc.Release()
	}
	if queries := rounds * walkers; looks > queries/4 {
		t.Errorf("%d of %d queries have looked for a list, want at most a quarter", looks, queries)
	}
}
