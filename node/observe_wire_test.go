package node

import (
	"errors"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestObservationsSurviveAFrame(t *testing.T) {
	p := new(sim.Program)
	p.Kinds, p.Series = slices.Grow(p.Kinds, 2)[:2], slices.Grow(p.Series, 2)[:2]
	random := rand.New(rand.NewPCG(1, 2))
	word := func() uint64 { return random.Uint64() >> random.IntN(65) }
	rarely := func() uint16 { return uint16(random.IntN(6) / 5) }
	want := make([]sim.Observation, 60)
	for i := range want {
		want[i] = sim.Observation{
			Time: sim.Time(word() >> 1), Key: word(), Seq: word(), Entity: sim.EntityID(word()),
			Value: []float64{0, 7, math.Inf(-1), random.NormFloat64()}[i%4],
			Index: uint32(rarely()), Series: rarely(), Kind: rarely(),
		}
		if rarely() == 1 {
			want[i].Op, want[i].Row = sim.OpRow, le.AppendUint64(nil, word())
		}
	}
	frame, m := appendBlock(nil, unordered, want), NewMerger(p, 1, nil)
	for n := 1; n < len(frame); n++ {
		if NewMerger(p, 1, nil).Take(0, 1, frame[:n]) == nil {
			t.Fatalf("the first %d of %d bytes are accepted", n, len(frame))
		}
	}
	if err := m.Take(0, 1, frame); err != nil {
		t.Fatal(err)
	}
	if got := m.collect.waitingOf(unordered); m.Waiting() != len(want) || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// timerObservations returns a region's observations of events that entities send to themselves.
// Each event observes a value in each of some series.
func timerObservations(region, events, series int, value func() float64) (obs []sim.Observation) {
	random := rand.New(rand.NewPCG(uint64(region), 0))
	var o sim.Observation
	for range events {
		o.Time += sim.Time(1 + random.IntN(4000))
		o.Entity = sim.EntityID(region<<20 + random.IntN(1<<20))
		o.Key = sim.MakeKey(sim.Planned, o.Entity)
		o.Seq = random.Uint64N(30) << 16
		for i := range series {
			o.Index = uint32(i)
			o.Series = uint16(i)
			o.Value = value()
			obs = append(obs, o)
		}
	}
	return obs
}

func programWithSeries(n int) *sim.Program {
	return &sim.Program{Kinds: make([]*sim.KindInfo, 1), Series: make([]*sim.SeriesInfo, n)}
}

func TestFramesOfIncrementsAreShortAndDecodeTogether(t *testing.T) {
	var frames []ObservationFrame
	var got, want listSink
	for member := range 3 {
		obs := timerObservations(member, 400, 5, func() float64 { return 1 })
		want = append(want, obs...)
		for i, half := range [][]sim.Observation{obs[:1002], obs[1002:]} {
			data := appendBlock(appendBlock(nil, member, half[:7]), member, half[7:])
			if len(data) > 4*len(half) {
				t.Errorf("%d increments take %d bytes", len(half), len(data))
			}
			frames = append(frames, ObservationFrame{member, uint64(i + 1), data})
		}
	}
	takeAll := func(frames []ObservationFrame) error {
		got = nil
		m := NewMerger(programWithSeries(5), 3, &got)
		m.collect.team.Workers = 4
		return errors.Join(m.Floor(sim.Never, []uint64{2, 2, 2}), m.TakeAll(frames))
	}
	unknownSeries := appendBlock(nil, 0, []sim.Observation{{Series: 5}})
	for _, bad := range []ObservationFrame{frames[0], {0, 3, unknownSeries}} {
		if takeAll(append(slices.Clone(frames), bad)) == nil {
			t.Fatalf("frame %d is accepted", bad.Number)
		}
	}
	if err := takeAll(frames); err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(want, compareObs)
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %d observations, want %d in event order", len(got), len(want))
	}
}

// The observations take many steps, and many of them share a time, also across the ends of blocks.
func TestStepsOfAMergerKeepTheOrderOfEvents(t *testing.T) {
	const regions, each = 9, 6000
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 3))
		grain := []sim.Time{1, 50_000, 4_000_000}[seed%3]
		var got, want listSink
		var frames [][]byte
		for region := range regions {
			obs := timerObservations(region, each, 1, random.Float64)
			for i := range obs {
				obs[i].Time -= obs[i].Time % grain
			}
			want = append(want, obs...)
			for len(obs) > 0 {
				n := min(1+random.IntN(900), len(obs))
				frames = append(frames, appendBlock(nil, region, obs[:n]))
				obs = obs[n:]
			}
		}
		slices.SortFunc(want, compareObs)
		m := NewMerger(programWithSeries(1), 1, &got)
		m.collect.team.Workers = 1 + int(seed/3)
		var err error
		for i, frame := range frames {
			err = errors.Join(err, m.Take(0, uint64(i+1), frame))
		}
		for _, floor := range []sim.Time{want[5].Time, want[len(want)/2].Time, sim.Never} {
			err = errors.Join(err, m.Floor(floor, []uint64{uint64(len(frames))}))
			due := countBefore(want, &sim.Observation{Time: floor})
			if err != nil || !reflect.DeepEqual(got, append(listSink(nil), want[:due]...)) || m.Waiting() != len(want)-due {
				t.Fatalf("seed %d: got %d observations and the error %v, want %d in event order", seed, len(got), err, due)
			}
		}
	}
}

func TestAMergerRefusesALateBlockAtOnce(t *testing.T) {
	m := NewMerger(programWithSeries(1), 1, discard{})
	if err := m.Floor(9, []uint64{0}); err != nil {
		t.Fatal(err)
	}
	if m.Take(0, 1, appendBlock(nil, 0, []sim.Observation{{Time: 8}})) == nil {
		t.Error("an observation before the floor is accepted")
	}
}

func TestUnorderedBlocksJoinTheOrderOfEvents(t *testing.T) {
	var got listSink
	want := timerObservations(0, 900, 2, rand.Float64)
	shuffled := slices.Clone(want[600:])
	rand.Shuffle(len(shuffled), func(i, k int) { shuffled[i], shuffled[k] = shuffled[k], shuffled[i] })
	m := NewMerger(programWithSeries(2), 1, &got)
	err := errors.Join(
		m.Take(0, 1, appendBlock(appendBlock(nil, 0, want[:600]), unordered, shuffled[:500])),
		m.Floor(want[300].Time, []uint64{1}),
		m.Take(0, 2, appendBlock(nil, unordered, shuffled[500:])),
		m.Floor(sim.Never, []uint64{2}))
	if err != nil || !reflect.DeepEqual([]sim.Observation(got), want) {
		t.Errorf("got %d observations and the error %v, want %d in event order", len(got), err, len(want))
	}
}

// BenchmarkObservationFrames measures the way of a flock's observations from 128 regions to a sink.
func BenchmarkObservationFrames(b *testing.B) {
	const regions, each = 128, 2000
	var lists [][]sim.Observation
	for region := range regions {
		obs := timerObservations(region, each, 1, func() float64 { return float64(rand.IntN(20)) })
		lists = append(lists, obs)
	}
	encode := func(frame []byte) []byte {
		for region, obs := range lists {
			frame = appendBlock(frame, region, obs)
		}
		return frame
	}
	frame := encode(nil)
	report := func(b *testing.B) {
		b.ReportMetric(float64(b.Elapsed())/float64(b.N*regions*each), "ns/observation")
		b.ReportMetric(float64(len(frame))/(regions*each), "B/observation")
	}
	b.Run("encode", func(b *testing.B) {
		for b.Loop() {
			frame = encode(frame[:0])
		}
		report(b)
	})
	b.Run("merge", func(b *testing.B) {
		m := NewMerger(programWithSeries(1), 1, discard{})
		for n := uint64(1); b.Loop(); n++ {
			m.floor, m.done = 0, 0
			if err := errors.Join(m.Take(0, n, frame), m.Floor(sim.Never, []uint64{n})); err != nil {
				b.Fatal(err)
			}
		}
		report(b)
	})
}
