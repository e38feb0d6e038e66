package record

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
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

func TestPlacesKeepTheirValuesAndOpenWithoutThem(t *testing.T) {
	place := func(seq uint64, value float64) []sim.Observation {
		o := places.Of(&sim.Observation{Seq: seq, Series: departures}, sim.Vec{X: value})
		o.Row = places.PutValue(make([]byte, places.ValueSize), value)
		return []sim.Observation{o}
	}
	p := program(t, 100, 2, 50)
	o := Options{Resumable: true, Places: true}
	r, err := New(p, o)
	if err == nil {
		err = r.Observe(place(1, 0.1))
	}
	if err != nil {
		t.Fatal(err)
	}
	state, err := r.Save()
	if err != nil {
		t.Fatal(err)
	}
	// A state without values lacks just these bytes, and the section that announces them.
	value := binary.LittleEndian.AppendUint64(nil, math.Float64bits(0.1))
	section := r.appendPlaces(nil)
	with := appendSection(appendSection(nil, tagPlaces, section), tagPlaceValues, nil)
	without := appendSection(nil, tagPlaces, bytes.Replace(section, value, nil, 1))
	released := bytes.Replace(state[:len(state)-stateSum], with, without, 1)
	for want, state := range map[string][]byte{"[0.1 7]": state, "[NaN 7]": sealState(released)} {
		r, err := Resume(p, o, state)
		if err == nil {
			err = r.Observe(place(2, 7))
		}
		if err != nil {
			t.Fatal(err)
		}
		sample, since := r.Places(departures)
		if got := fmt.Sprint(r.PlaceValues(departures)); got != want || len(sample) != 2 || since != 0 {
			t.Errorf("got the values %s at %v since %v, want %s at two places since 0", got, sample, since, want)
		}
	}
}
