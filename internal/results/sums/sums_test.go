package sums

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// counting is a Recording whose partial sums only count values. Package record tests the arithmetic.
type counting []Series

type countTable struct{ count int }

// bytesEach is what a countTable claims for each value.
const bytesEach = 1 << 10

func (c counting) Series() []Series              { return c }
func (counting) Accepts(o *sim.Observation) bool { return !math.IsNaN(o.Value) }
func (counting) NewTable() Table                 { return new(countTable) }

func (t *countTable) Add(values []Value) int {
	t.count += len(values)
	return bytesEach * len(values)
}

func (counting) Merge(tables []Table, _ parallel.Team) [][]sim.Observation {
	sum := sim.Observation{Op: Op}
	for _, t := range tables {
		sum.Value += float64(t.(*countTable).count)
	}
	return [][]sim.Observation{{sum}}
}

func newSums(series ...Series) *Sums {
	return New(counting(series), Process{Regions: 4, IsLocal: func(region int) bool { return region < 3 },
		Workers: 2, LeastRanks: make([]atomic.Uint32, len(series))})
}

// valuesAt returns a value of series 0 for each time in a range.
func valuesAt(from, to sim.Time) (obs []sim.Observation) {
	for t := from; t < to; t++ {
		obs = append(obs, sim.Observation{Time: t, Value: 1})
	}
	return obs
}

// take returns the number of values in partial sums, and the other observations.
func take(s *Sums, all bool) (summed int, single []sim.Observation) {
	for _, o := range slices.Concat(s.Take(all, parallel.Team{Workers: 2})...) {
		if o.Op == Op {
			summed += int(o.Value)
		} else {
			single = append(single, o)
		}
	}
	return summed, single
}

func TestValuesAreSummedOnlyBehindTheFloor(t *testing.T) {
	s := newSums(Series{IsSummed: true})
	s.Keep(0, valuesAt(10, 30))
	s.Keep(2, valuesAt(15, 50))
	for _, step := range []struct {
		floor, first   sim.Time
		all, isAllSafe bool
		summed, single int
	}{
		{floor: 10, first: 10},
		{floor: 20, first: 20, summed: 15},
		{floor: 5, first: 20},
		{floor: 40, first: sim.Never, all: true, summed: 30, single: 10},
		{floor: 50, first: sim.Never, isAllSafe: true},
	} {
		s.Raise(step.floor)
		summed, single := take(s, step.all)
		if summed != step.summed || len(single) != step.single || s.First() != step.first || s.IsAllSafe() != step.isAllSafe {
			t.Errorf("%+v: %d summed, %d single, first %v, all safe %t", step, summed, len(single), s.First(), s.IsAllSafe())
		}
	}
}

func TestValuesThatAreNotSummedComeBackAsTheyWere(t *testing.T) {
	s := newSums(Series{IsSummed: true}, Series{IsSummed: true, Labels: 9}, Series{IsSummed: true, Keys: new(Keys)})
	random := rand.New(rand.NewPCG(1, 2))
	var want []sim.Observation
	for i := range 300 {
		o := sim.Observation{Time: sim.Time(i), Key: random.Uint64(), Seq: random.Uint64(), Entity: sim.EntityID(random.Uint32()),
			Index: random.Uint32(), Kind: uint16(random.IntN(9)), Series: uint16(i % 3), Op: sim.Op(random.IntN(2)), Value: random.NormFloat64()}
		if o.Series > 0 {
			o.Row = binary.LittleEndian.AppendUint64([]byte{0, 0, 0, 0, byte(o.Op)}, math.Float64bits(o.Value))
			o.Op, o.Value = sim.OpRow, 0
		}
		if o.Series == 1 {
			o.Row[0] = byte(random.IntN(9))
		} else if o.Series == 2 {
			o.Row = binary.LittleEndian.AppendUint64(o.Row, random.Uint64N(20)<<50)
		}
		want = append(want, o)
	}
	if rest := s.Keep(1, slices.Clone(want)); len(rest) > 0 {
		t.Errorf("%d values are left", len(rest))
	}
	if _, got := take(s, true); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v\nwant %v", got, want)
	}
}

func TestOneRegionStopsTheSumsOfAll(t *testing.T) {
	for name, cause := range map[string]sim.Observation{
		"a fraction":            {Time: 20, Value: 0.5},
		"a large number":        {Time: 20, Value: ExactLimit / 4},
		"an infinite increment": {Time: 20, Value: math.Inf(1)},
		"a rejected level":      {Time: 20, Series: 1, Value: math.NaN()},
	} {
		s := newSums(Series{IsSummed: true, IsCounter: true}, Series{})
		s.Keep(0, valuesAt(0, 50))
		s.Raise(10)
		s.Keep(0, nil)
		rest := s.Keep(1, []sim.Observation{cause})
		s.Raise(50)
		if summed, single := take(s, false); len(rest) != 1 || summed != 10 || len(single) != 40 {
			t.Errorf("%s: %d left, %d summed, %d single", name, len(rest), summed, len(single))
		}
	}
}

func TestTablesAskToBeTakenBeforeTheyAreFull(t *testing.T) {
	s := newSums(Series{IsSummed: true})
	s.Raise(sim.Never)
	const heavy = 2 * heavyTable / bytesEach
	for i, want := range [][2]bool{{false, false}, {true, false}, {true, true}} {
		s.Keep(i, valuesAt(0, heavy))
		s.Keep(i, nil)
		if got := [2]bool{s.IsHeavy(), s.IsFull()}; got != want {
			t.Errorf("after %d regions: heavy and full are %v", i+1, got)
		}
	}
	if take(s, false); s.IsHeavy() {
		t.Error("empty tables are heavy")
	}
}

func TestRegionsSendOnlyPlacesThatCanMatter(t *testing.T) {
	s := newSums(Series{})
	var all []sim.Observation
	for region := range 3 {
		obs := valuesAt(0, 90_000)
		for i := range obs {
			obs[i].Op, obs[i].Entity = places.Op, sim.EntityID(region)
			obs[i].Value = float64(len(all) + i)
		}
		all = append(all, obs...)
		s.Keep(region, obs)
	}
	const floor = 30_000 // the later places must have no effect, since the run may end before them
	sampleOf := func(obs []sim.Observation) (sample []uint64, least uint8) {
		var s places.Sample
		for i := range obs {
			if obs[i].Time < floor {
				s.Add(places.From(&obs[i]))
			}
		}
		for _, p := range s.Places {
			sample = append(sample, p.Bits)
		}
		slices.Sort(sample)
		return sample, s.Least
	}
	s.Raise(floor)
	_, sent := take(s, false)
	got, gotLeast := sampleOf(sent)
	want, least := sampleOf(all)
	if !slices.Equal(got, want) || gotLeast != least || len(sent) > 2*places.Most || s.leastRanks[0].Load() != uint32(least) {
		t.Errorf("%d sent, %d in the sample, want %d; least rank %d, want %d", len(sent), len(got), len(want), s.leastRanks[0].Load(), least)
	}
	isNeedless := func(o sim.Observation) bool { return o.Time < floor || places.Rank(&o)+1 < least }
	if _, rest := take(s, true); !reflect.DeepEqual(rest, slices.DeleteFunc(all, isNeedless)) {
		t.Errorf("%d places are left", len(rest))
	}
}

//simnode:race
func TestNoValueIsLostWhileSumsAreTaken(t *testing.T) {
	s := newSums(Series{IsSummed: true, Unsummed: 100})
	const end = 20_000
	var workers sync.WaitGroup
	var left atomic.Int64
	for region := range 3 {
		workers.Go(func() {
			for from := sim.Time(0); from < end; from += 50 {
				left.Add(int64(len(s.Keep(region, valuesAt(from, from+50)))))
				s.Raise(from)
			}
		})
	}
	count := 0
	add := func(all bool) {
		summed, single := take(s, all)
		count += summed + len(single)
	}
	for range 200 {
		add(false)
	}
	workers.Wait()
	if add(true); left.Load() != 100 || count != 3*end-100 {
		t.Errorf("%d values are left and %d taken, of %d", left.Load(), count, 3*end)
	}
}

//simnode:race
func TestKeysHaveOneNumberEachUpToTheLimit(t *testing.T) {
	var keys Keys
	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() {
			for _, i := range rand.Perm(MaxKeys) {
				key := uint64(i) << (i % 3 * 26)
				if number, ok := keys.Number(key); !ok || keys.Key(number) != key {
					t.Errorf("key %x has the number %d", key, number)
				}
			}
		})
	}
	workers.Wait()
	if number, ok := keys.Number(math.MaxUint64); ok {
		t.Errorf("a key beyond the limit has the number %d", number)
	}
}
