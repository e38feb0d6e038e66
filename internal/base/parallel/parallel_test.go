package parallel

import (
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

//simnode:race
func TestRangesCoverEachIndexOnce(t *testing.T) {
	for _, team := range []Team{{}, {Workers: 3}, {Workers: 64}, {Ledger: NewLedger(4)}} {
		for _, n := range []int{0, 1, 7, 100} {
			calls := make([]int, n)
			team.Ranges(n, 7, func(from, to int) {
				for i := from; i < to; i++ {
					calls[i]++
				}
			})
			if !slices.Equal(calls, slices.Repeat([]int{1}, n)) {
				t.Errorf("%d workers: got the calls %v, want one of each", team.Workers, calls)
			}
		}
	}
}

//simnode:race
func TestEachEndsAsItsTaskDoes(t *testing.T) {
	for want, abort := range map[any]func(){"broken": func() { panic("broken") }, nil: runtime.Goexit} {
		for aborting := range 3 {
			var caller, started sync.WaitGroup
			started.Add(3)
			caller.Go(func() {
				defer func() {
					if got := recover(); got != want {
						t.Errorf("recovered %v, want %v", got, want)
					}
				}()
				Team{Workers: 3}.Each(3, func(i int) {
					started.Done()
					started.Wait() // so that each task has its own goroutine
					if i == aborting {
						abort()
					}
				})
				t.Error("Each returned, want it to end as its task did")
			})
			caller.Wait()
		}
	}
}

func TestALedgerComputesTheTimeOfATeam(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		tasks := rapid.SliceOf(rapid.IntRange(0, 50)).Draw(r, "tasks")
		cores := rapid.IntRange(1, 9).Draw(r, "cores")
		var got, want time.Duration
		synctest.Test(t, func(*testing.T) {
			work := func(team Team) {
				time.Sleep(time.Second)
				team.Each(len(tasks), func(i int) { time.Sleep(time.Duration(tasks[i])) })
			}
			began := time.Now()
			work(Team{Workers: cores})
			want = time.Since(began)
			ledger := NewLedger(cores)
			work(Team{Ledger: ledger})
			estimates := ledger.Close(0)
			got = estimates[len(estimates)-2].Total()
		})
		if got != want {
			r.Errorf("computed %v, but the team took %v", got, want)
		}
	})
}

func TestTheLockAndTheRecorderLimitARun(t *testing.T) {
	for _, serial := range []Stage{Scheduler, Recording} {
		synctest.Test(t, func(t *testing.T) {
			ledger := NewLedger(8)
			for region := range 8 {
				ledger.Enter(Events)
				time.Sleep(3 * time.Second)
				ledger.EndSlice(region)
				ledger.Enter(serial)
				time.Sleep(time.Second)
			}
			var got []float64
			for _, e := range ledger.Close(0) {
				got = append(got, e.Total().Seconds())
			}
			if want := []float64{32, 16, 8, 8, 8}; !slices.Equal(got, want) {
				t.Errorf("%v: got %v s, want %v s", serial, got, want)
			}
		})
	}
}

// Region 0 is slow in the first window, and region 1 in a later one.
func TestRegionsWaitOnlyForThoseTheyDependOn(t *testing.T) {
	strangers := [][]int{{}, {}}
	for name, c := range map[string]struct {
		neighbours [][]int
		later      int
		endWindow  func(*Ledger)
		want       float64
	}{
		"all are neighbours": {nil, 1, (*Ledger).NextWindow, 2},
		"1 waits for 0":      {[][]int{{}, {0}}, 1, (*Ledger).NextWindow, 2},
		"0 waits for 1":      {[][]int{{1}, {}}, 1, (*Ledger).NextWindow, 1},
		"within the lag":     {strangers, Lag - 1, (*Ledger).NextWindow, 1},
		"beyond the lag":     {strangers, Lag, (*Ledger).NextWindow, 2},
		"a cut between":      {strangers, 1, (*Ledger).EndWindow, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			ledger := NewLedger(2)
			ledger.SetNeighbours(c.neighbours)
			for region := range 2 {
				ledger.Enter(Events)
				time.Sleep(time.Second)
				ledger.EndSlice(region)
				for range c.later {
					c.endWindow(ledger)
				}
			}
			var got []float64
			for _, e := range ledger.Close(0) {
				got = append(got, e.Total().Seconds())
			}
			if want := []float64{2, c.want, c.want}; !slices.Equal(got, want) {
				t.Errorf("%s: got %v s, want %v s", name, got, want)
			}
		})
	}
}
