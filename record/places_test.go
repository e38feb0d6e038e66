package record

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

func TestPlacesOutlastAResumeOrSaySinceWhenTheyCount(t *testing.T) {
	var obs []sim.Observation
	for i := range 10_000 {
		obs = append(obs, places.Of(&sim.Observation{Time: sim.Time(i / 200), Seq: uint64(i), Series: departures}, sim.Vec{X: float64(i)}))
	}
	sample := func(before bool, cut int) ([]sim.Vec, sim.Time) {
		p := program(t, 100, 2, 50)
		o := Options{Resumable: true, Places: before}
		r, err := New(p, o)
		if err == nil {
			err = r.Observe(obs[:cut])
		}
		if err != nil {
			t.Fatal(err)
		}
		state, err := r.Save()
		o.Places = true
		if err == nil {
			r, err = Resume(p, o, state)
		}
		if err == nil {
			err = r.Observe(obs[cut:])
		}
		if err != nil {
			t.Fatal(err)
		}
		return r.Places(departures)
	}
	want, _ := sample(true, 0)
	for _, cut := range []int{100, 6000, len(obs)} {
		if got, since := sample(true, cut); !slices.Equal(got, want) || since != 0 || len(got) < places.Most/3 {
			t.Errorf("resumed after %d: %d places since %v, want %d", cut, len(got), since, len(want))
		}
	}
	if got, since := sample(false, 9000); len(got) != 1000 || since != 44 {
		t.Errorf("from a state without places: got %d since %v, want 1000 since 44",
			len(got), since)
	}
}
