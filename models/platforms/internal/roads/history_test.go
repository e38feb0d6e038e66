package roads

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// randomTally has fields of all sizes, many of them 0.
func randomTally(r *rand.Rand) tally {
	number := func(bits int) int64 { return r.Int64N(2) * r.Int64N(1<<r.IntN(bits)+1) }
	return tally{
		LeftWait: sim.Duration(number(52)),
		CameWait: sim.Duration(number(52)),
		Left:     int32(number(20)),
		Came:     int32(number(20)),
		Longest:  int32(number(30)),
	}
}

func TestPackedTalliesEqualDenseOnes(t *testing.T) {
	for seed, end := tier.Seeds(200); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 5))
		dense := make([][]tally, 1+r.IntN(1<<r.IntN(11)))
		var h history
		now := 0
		for range r.IntN(500) {
			now = min(now+r.IntN(2)*r.IntN(1<<r.IntN(7)), MaxIntervals-1)
			interval := max(now-r.IntN(2)*r.IntN(5), 0)
			n := note{Queue: r.Int32N(int32(len(dense))), Interval: int32(interval), Tally: randomTally(r)}
			for len(dense[n.Queue]) <= interval {
				dense[n.Queue] = append(dense[n.Queue], tally{})
			}
			dense[n.Queue][interval].add(&n.Tally)
			if r.IntN(2) == 0 {
				h.add(&n)
			} else {
				h.open(n.Queue, interval).add(&n.Tally)
			}
			switch r.IntN(20) {
			case 0, 1:
				h.pack()
			case 2: // as the view and the results do
				copied := h.copyToChange()
				copied.add(&n)
				copied.pack()
			}
		}
		h.pack()
		totals := h.Packed.totals([]total{{intervals: 9}}, len(dense))
		var got []tally
		for queue, want := range dense {
			if got = h.Packed.tallies(got, int32(queue)); !slices.Equal(got, want) {
				t.Fatalf("seed %d: queue %d has the tallies %v, want %v", seed, queue, got, want)
			}
			if all := (total{sum(want), len(want)}); totals[queue] != all {
				t.Fatalf("seed %d: queue %d has the total %v, want %v", seed, queue, totals[queue], all)
			}
		}
	}
}

func TestRowsOfLinksAreTheirTalliesInOrder(t *testing.T) {
	for seed, end := tier.Seeds(10); seed < end; seed++ {
		traffic, f, _ := crowdedRun(t, seed, 2)
		all := traffic.tallies(f)
		var want, got [][4]int32
		for interval := range all.intervals {
			for _, link := range slices.Concat(traffic.router.entries...) {
				one := reaching(all.ofLink(nil, link), interval)[interval]
				if one.Left > 0 || one.Longest > 0 {
					want = append(want, [4]int32{int32(interval), link + 1, one.Left, one.Longest})
				}
			}
		}
		for batch := range traffic.finalLinkRows(f) {
			for _, r := range batch {
				interval := traffic.intervalAt(int32(traffic.Iterations-1), r.Time)
				got = append(got, [4]int32{int32(interval), r.Row.Link, r.Row.Vehicles, r.Row.Queue})
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("seed %d: got the rows %v, want %v", seed, got, want)
		}
	}
}

func TestThousandthsAreWrittenAsInJSON(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 6))
	for range 10_000 {
		seconds := float64(r.Int64N(1<<r.IntN(46)+1)) / []float64{1, 10, 1000, 2000, 1e9}[r.IntN(5)] / 1000
		want, _ := json.Marshal(thousandths(seconds))
		if got := string(appendThousandths([]byte("10,"), seconds)); got != "10,"+string(want)+"," {
			t.Fatalf("%v follows 10 as %s, want %s", seconds, got, want)
		}
	}
}
