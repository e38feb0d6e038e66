package claims

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/wait"
)

func inBubble(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}

func every(d time.Duration) func(run) time.Duration { return func(run) time.Duration { return d } }

// hundredfold gives each run a cost from least to 100 times that, evenly on a logarithmic scale. It
// is that of its point, unless byRun is set.
func hundredfold(least time.Duration, byRun bool) func(run) time.Duration {
	return func(r run) time.Duration {
		if !byRun {
			r.replication = 0
		}
		u := float64(rand.NewPCG(uint64(r.point), uint64(r.replication)).Uint64()>>11) / (1 << 53)
		return time.Duration(float64(least) * math.Pow(100, u))
	}
}

// overIdeal runs n parts, of which a tenth take three times as long, and of which a tenth are killed
// in each period. It returns their time over that of machines that never idle and lose nothing.
func (w *world) overIdeal(tb testing.TB, n int, period time.Duration) float64 {
	began, speed := time.Now(), 0.0
	for i := range n {
		slowness := 1.0
		if i%10 == 5 {
			slowness = 3
		}
		speed += float64(w.workers) / slowness
		w.schedule(tb, i, n, slowness, func(p *process) {
			if period > 0 && p.lasts(time.Duration(rand.ExpFloat64()*10*float64(period))) {
				p.kill()
			}
		})
	}
	w.parts.Wait()
	_, work := w.total()
	return w.ended.Sub(began).Seconds() * speed / work.Seconds()
}

// The figures of PERFORMANCE.md. A request takes 30 ms, and a killed part starts again after 30 s.
func TestFiguresOfSixtyFourParts(t *testing.T) {
	tier.Slow(t)
	for _, c := range []struct {
		name           string
		points, each   int
		cost           func(run) time.Duration
		workers        int
		killsEvery     time.Duration
		time, requests float64
	}{
		{"1 to 100 min, by point", 100, 100, hundredfold(time.Minute, false), 1, time.Hour, 1.1, math.Inf(1)},
		{"1 to 100 min, by run", 1, 10_000, hundredfold(time.Minute, true), 1, time.Hour, 1.1, math.Inf(1)},
		{"6 s to 10 min, 10,000 points", 10_000, 1, hundredfold(6*time.Second, false), 1, time.Hour, 1.2, math.Inf(1)},
		{"10 ms, one point", 1, 1_000_000, every(10 * time.Millisecond), 1, 0, 1.1, 0.01},
		{"10 ms, 1,000 points", 1000, 1000, every(10 * time.Millisecond), 1, 0, 1.1, 0.01},
		{"100 ms, 8 workers", 1, 1_000_000, every(100 * time.Millisecond), 8, 0, 1.1, 0.01},
		{"100 ms", 1, 1_000_000, every(100 * time.Millisecond), 1, 0, 1.1, 0.02},
	} {
		inBubble(t, c.name, func(t *testing.T) {
			w := newWorld(c.workers, c.cost, grid(c.points, 0, c.each))
			ratio := w.overIdeal(t, 64, c.killsEvery)
			runs, _ := w.total()
			requests := float64(w.requests.Load()) / float64(runs)
			t.Logf("%s: %.3f of the ideal time, %.4f requests for a run, %d runs twice", c.name, ratio, requests, w.computed-runs)
			if ratio > c.time || requests > c.requests {
				t.Errorf("%s: expected at most %v and %v", c.name, c.time, c.requests)
			}
		})
	}
}

//simnode:race
func TestAFewDearPointsAreSpreadWhereverTheyStand(t *testing.T) {
	for name, isDear := range map[string]func(point int) bool{
		"every fourth of 16": func(p int) bool { return p < 16 && p%4 == 3 },
		"the last 4 of 16":   func(p int) bool { return p >= 12 && p < 16 },
		"4 in a row of 1000": func(p int) bool { return p >= 500 && p < 504 },
	} {
		synctest.Test(t, func(t *testing.T) {
			points := 16
			if isDear(500) {
				points = 1000
			}
			w := newWorld(1, func(r run) time.Duration {
				if isDear(r.point) {
					return 5 * time.Minute
				}
				return 10 * time.Millisecond
			}, grid(points, 0, 1))
			if ratio := w.overIdeal(t, 4, 0); ratio > 1.1 {
				t.Errorf("%s: %.2f of the ideal time", name, ratio)
			}
		})
	}
}

//simnode:race
func TestTheDearestPointsComeFirstOnceTheirCostIsKnown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const points, each = 6, 6
		w := newWorld(1, func(r run) time.Duration { return time.Minute << (r.point * 5 % points) }, grid(points, 0, each))
		w.start(t, 0, 1, 1)
		w.parts.Wait()
		unknown, first := map[int]bool{0: true, 1: true, 2: true, 3: true, 4: true, 5: true}, 0
		for ; len(unknown) > 0; first++ {
			delete(unknown, w.begun[first].point)
		}
		if first > 2*points || !slices.IsSortedFunc(w.begun[first:], func(a, b run) int { return int(w.cost(b) - w.cost(a)) }) {
			t.Error(w.begun)
		}
	})
}

// Whatever happens to the parts and the store, the sweep ends with a row for each run, as
// process.lead checks. Without a fault, no run is done twice.
//
//simnode:race
func TestRandomSweepsEndWithAllRows(t *testing.T) {
	seeds := tier.Pick(20, 60)
	if tier.IsSlow() {
		seeds = 2000
	}
	for seed := range uint64(seeds) {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			least := []time.Duration{time.Millisecond, 100 * time.Millisecond, 2 * time.Second}[r.IntN(3)]
			w := newWorld(1+r.IntN(3), hundredfold(least, r.IntN(2) == 0))
			for i := range 1 + r.IntN(3) {
				round := grid(1+r.IntN(12), 10*i, 10*i+1+r.IntN(6))
				w.rounds = append(w.rounds, slices.DeleteFunc(round, func(s Span) bool { return s.Point > 0 && r.IntN(4) == 0 }))
			}
			runs, work := w.total()
			n, hasFaults := 1+r.IntN(6), seed%3 > 0
			if seed%3 == 2 {
				w.failsEvery.Store(30)
			}
			for i := range n {
				w.schedule(t, i, n, 1+3*r.Float64(), func(p *process) {
					if hasFaults && p.lasts(rand.N(2*work/time.Duration(n)+time.Minute)) {
						[]func(){p.kill, p.stop}[rand.N(2)]()
					}
				})
				time.Sleep(time.Duration(r.IntN(2)) * work / 20)
			}
			if !wait.Within(t.Context(), 20*work+time.Hour, w.end) {
				t.Fatalf("seed %d: no end, with the files %v", seed, slices.Sorted(maps.Keys(w.files)))
			}
			w.parts.Wait()
			if hasFaults {
				return
			}
			if names := slices.Collect(maps.Keys(w.files)); !slices.Equal(names, []string{"crew.ended"}) {
				t.Errorf("seed %d: %v are left", seed, names)
			}
			if w.computed != runs && !w.hasSaid("longer than expected") {
				t.Errorf("seed %d: %d runs in place of %d", seed, w.computed, runs)
			}
		})
	}
}

//simnode:race
func TestTheRunOfALostPartContinuesFromItsCheckpoint(t *testing.T) {
	for victim := range 2 { // the leader, and a follower
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			w := newWorld(1, every(time.Hour), grid(2, 0, 1))
			var parts []*process
			for i := range 8 {
				parts = append(parts, w.start(t, i, 8, 1))
				time.Sleep(time.Second)
			}
			time.Sleep(30 * time.Minute)
			staying := slices.DeleteFunc(slices.Clone(parts[2:]), func(p *process) bool { return wait.IsClosed(p.exited) })
			if len(staying) != standbys {
				t.Errorf("%d parts without work have stayed", len(staying))
			}
			parts[victim].kill()
			w.parts.Wait()
			if took := w.ended.Sub(began); took < time.Hour || took > 65*time.Minute || !w.hasSaid("has been silent for 1m0s") {
				t.Errorf("after %v: %q", took, w.said)
			}
		})
	}
}

//simnode:race
func TestAPartThatStartsAgainWaitsForNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(2, every(time.Second), grid(3, 0, 10))
		p := w.start(t, 0, 1, 1)
		time.Sleep(8 * time.Second)
		p.kill()
		<-p.exited
		began := time.Now()
		w.start(t, 0, 1, 1)
		if w.parts.Wait(); w.ended.Sub(began) > 15*time.Second {
			t.Error(w.ended.Sub(began))
		}
	})
}

//simnode:race
func TestAPartDoesNotLeaveTheEndToDeadParts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, every(time.Hour), grid(1, 0, 1))
		var parts []*process
		for i := range 3 {
			parts = append(parts, w.start(t, i, 4, 1))
		}
		time.Sleep(10 * time.Minute)
		for _, p := range parts {
			p.kill()
		}
		last := w.start(t, 3, 4, 1)
		if w.parts.Wait(); last.outcome != Leads || last.err != nil {
			t.Error(last.outcome, last.err)
		}
	})
}

//simnode:race
func TestTheRunsOfAStuckPartAreRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		w := newWorld(1, every(time.Minute), grid(1, 0, 40))
		w.start(t, 0, 2, 1e6) // It leads.
		time.Sleep(time.Second)
		w.start(t, 1, 2, 1)
		if w.parts.Wait(); w.ended.Sub(began) > 45*time.Minute || w.computed != 40 {
			t.Error(w.ended.Sub(began), w.computed)
		}
	})
}

//simnode:race
func TestRunsOutlastAStoreThatFailsButAnIdlePartGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, every(time.Hour), grid(1, 0, 1))
		busy := w.start(t, 0, 2, 1)
		time.Sleep(time.Second)
		idle := w.start(t, 1, 2, 1)
		time.Sleep(time.Minute)
		w.failsEvery.Store(1)
		time.Sleep(30 * time.Minute)
		w.failsEvery.Store(0)
		if w.parts.Wait(); busy.err != nil || idle.err != errStore || w.computed != 1 {
			t.Error(busy.err, idle.err, w.computed)
		}
	})
}

func TestTimeWithoutLooksIsNoSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &Crew{Options: Options{Crew: "crew", LostAfter: time.Minute}}
		c.board.sizes = map[string]int64{"crew-0of2-job.beat": 7}
		c.observePulses()
		time.Sleep(time.Hour)
		c.observePulses()
		if p := c.pulses["crew-0of2-job"]; p.silent == 0 || p.silent >= c.LostAfter {
			t.Errorf("%+v", p)
		}
	})
}

// The names and sizes in a listing may be anything.
func FuzzListings(f *testing.F) {
	f.Add("crew-r-3.claim", int64(holderSize+1))
	f.Add("crew-r-3-4-100.ran", int64(0))
	f.Add("crew-r-9223372036854775807.claim", int64(99))
	f.Fuzz(func(t *testing.T, name string, size int64) {
		c := &Crew{Options: Options{Crew: "crew"}, line: newLine("r", Round{Runs: grid(3, 0, 20)})}
		c.board = board{map[string]int64{name: size}, map[string]stretch{}, map[string]mark{}}
		c.readPositions()
		free := 0
		for _, o := range c.offers() {
			free += o.free
		}
		if taken := union(c.line.ran, slices.Collect(maps.Values(c.board.claims))); free+taken.size() != 60 {
			t.Errorf("%d free, and %v", free, taken)
		}
	})
}
