package spatial

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/condition"
	"github.com/simnode/simnode/sim"
)

func TestNearWhereEqualsAFilteredNearWhileTheFewChange(t *testing.T) {
	globe := sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90, Z: 1}}
	space, err := New(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: globe})
	if err != nil {
		t.Fatal(err)
	}
	r, sc := rand.New(rand.NewPCG(1, 2)), NewScene(space)
	show := func(id sim.EntityID, kind uint16, membership uint64, now sim.Time) {
		m := space.Toward(sim.Vec{X: r.Float64(), Y: r.Float64()}, sim.Vec{}, 50, now)
		sc.Show(sc.Enter(id), &m, kind, &sim.Body{D: membership}, now)
	}
	for id := range sim.EntityID(300) {
		show(id+1, 1, 0, 0)
	}
	shortlisted := 0
	filters := []func(membership uint64) bool{
		func(m uint64) bool { return uint8(m>>32) != 0 },
		func(m uint64) bool { return m&2 != 0 },
	}
	conditions := []condition.Condition{condition.ByteNotIn(28, 1), condition.HasAnyBit(24, 2)}
	for now := sim.Time(0); now < sim.Time(2000*sim.Second); now = now.Add(sim.Second) {
		id := sim.EntityID(1 + r.IntN(8))
		switch r.IntN(100) {
		case 0:
			sc.Remove(sc.Find(id))
		case 1:
			sc.Hide(sc.Enter(id))
		case 2, 3, 4, 5, 6:
			show(id, uint16(r.IntN(2)), r.Uint64N(2)<<32|r.Uint64N(2)<<1, now)
		}
		which := r.IntN(2)
		passes, where := filters[which], []sim.Condition{sim.Condition(conditions[which])}
		q := &Query{Now: now, Radius: 7e4 + 6e4*r.Float64(), Kinds: 2, Self: sc.Find(id)}
		want := slices.DeleteFunc(slices.Clone(sc.Near(q)), func(s sim.Seen) bool { return !passes(s.Public.D) })
		if sc.shortlistFor(q, where) != nil {
			shortlisted++
		}
		same := func(a, b sim.Seen) bool { return a.ID == b.ID && a.Distance == b.Distance }
		if got := sc.NearWhere(q, where); !slices.EqualFunc(got, want, same) {
			t.Fatalf("at %v: %v, want %v", now, got, want)
		}
		sc.Release()
	}
	if shortlisted < 500 {
		t.Errorf("a shortlist has answered only %d queries, want at least 500", shortlisted)
	}
}

func TestALargerCrowdIsNotSearchedMoreOftenForOneEntity(t *testing.T) {
	space, err := New(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000}}})
	if err != nil {
		t.Fatal(err)
	}
	for _, crowd := range []int{2000, 20_000} {
		sc := NewScene(space)
		for i := range crowd {
			m := sim.At(sim.Vec{X: float64(i % 1000), Y: float64(i / 1000)})
			sc.Show(sc.Enter(sim.EntityID(i+1)), &m, uint16(min(i, 1)), &sim.Body{}, 0)
		}
		searches := 0
		for i := 1; i < crowd; i++ {
			q := &Query{Radius: 2000, Kinds: 1, Self: sc.Find(sim.EntityID(i + 1))}
			if sc.shortlistFor(q, nil) == nil {
				searches++
			}
			if seen := sc.NearWhere(q, nil); len(seen) != 1 {
				t.Fatalf("found %v, not the first entity alone", seen)
			}
			sc.Release()
		}
		if searches > 10 {
			t.Errorf("%d entities have searched their whole crowd %d times", crowd, searches)
		}
	}
}
