package roads

import (
	"math"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func demandOf(seed uint64, scale float64) *Demand {
	return &Demand{Scale: scale, Profile: []float64{1}, Rand: new(sim.NewRand(seed, 1))}
}

func TestScaleTreatsAlternatingRowsAlike(t *testing.T) {
	home, work := []int32{0}, []int32{1}
	for _, scale := range []float64{0.1, 0.25, 0.5, 0.9, 1.5} {
		table, matrix := demandOf(1, scale), demandOf(2, scale)
		for range 2000 {
			table.AddRow(home, work, 0)
			table.AddRow(work, home, 0)
			matrix.Add(home, work, 1, ByProfile)
			matrix.Add(work, home, 1, ByProfile)
		}
		for _, d := range []*Demand{table, matrix} {
			back := 0.0
			copies := map[int32]float64{}
			for _, trip := range d.Trips {
				back += float64(trip.From)
				copies[trip.Number]++
				if copies[trip.Number] > math.Ceil(scale) {
					t.Fatalf("scale %g: row %d has too many trips", scale, trip.Number)
				}
			}
			if math.Abs(float64(len(d.Trips))-4000*scale) > 0.5 || math.Abs(back-2000*scale) > 80 {
				t.Errorf("scale %g: %g of %d trips lead back, want about %g of %g",
					scale, back, len(d.Trips), 2000*scale, 4000*scale)
			}
		}
	}
}

func TestTripsHaveTheNumbersOfTheirRows(t *testing.T) {
	d := demandOf(1, 2)
	d.AddRow([]int32{0}, []int32{1}, 0)
	d.AddRow([]int32{0}, []int32{0}, 0)
	d.AddRow([]int32{1}, []int32{2}, 0)
	d.Add([]int32{1}, []int32{2}, 1, ByProfile)
	var got []int32
	for _, trip := range d.Trips {
		got = append(got, trip.Number)
	}
	if want := []int32{1, 1, 3, 3, 4, 5}; !slices.Equal(got, want) || d.Circular != 2 {
		t.Errorf("got the numbers %v and %g circular trips, want %v and 2", got, d.Circular, want)
	}
}

func TestOtherJunctionsInOneZoneChangeNoOtherTrip(t *testing.T) {
	tripsWith := func(village []int32) []Trip {
		d := demandOf(3, 0.7)
		d.Add(village, []int32{1, 2}, 50, ByProfile)
		d.Add([]int32{1, 2, 3}, []int32{2, 3}, 50, ByProfile)
		return d.Trips
	}
	before, after := tripsWith([]int32{1, 2, 7}), tripsWith([]int32{7})
	for i, trip := range before {
		if trip.From == trip.To || trip.Depart != after[i].Depart || i >= 35 && trip != after[i] {
			t.Fatalf("trip %d is %v, and %v in the other network", i, trip, after[i])
		}
	}
}

func TestFlowCountsOnlyTheHoursWithDepartures(t *testing.T) {
	for _, c := range []struct {
		minutes []int64
		profile []float64
		want    int
	}{
		{nil, nil, 1},
		{[]int64{420, 479}, nil, 1},
		{[]int64{450, 509}, nil, 1},
		{[]int64{420, 480}, nil, 2},
		{[]int64{420, 1020, 479}, nil, 2},
		{nil, []float64{0, 0, 1, 0, 1, 1}, 3},
	} {
		d := demandOf(1, 1)
		for _, minute := range c.minutes {
			d.AddRow([]int32{0}, []int32{1}, sim.Time(sim.Minute.Mul(minute)))
		}
		if c.profile != nil {
			d.Profile = c.profile
			d.Add([]int32{0}, []int32{1}, 1, ByProfile)
		}
		if got := d.BusyHours(); got != c.want {
			t.Errorf("%v has %d hours, want %d", c, got, c.want)
		}
	}
}
