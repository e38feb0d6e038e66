package sweep

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// member returns part i of n on a machine, with the default times.
func member(t *testing.T, out string, i, n int, machine string) *crew {
	store, err := openForWriting(t.Context(), out)
	check(t, err)
	return &crew{Sweep: &Sweep{rule: "rule"}, Options: Options{Part: Part{i, n}}.withDefaults(), store: store, machine: machine}
}

func (c *crew) startShare(t *testing.T) (end func(remove bool)) {
	end, err := c.beat(t.Context(), c.beatName(c.Part))
	check(t, err)
	return end
}

//simnode:race
func TestAShareIsLostAMinuteAfterItsLastBeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out, began := t.TempDir(), time.Now()
		end := member(t, out, 0, 2, "a").startShare(t)
		time.AfterFunc(10*time.Minute+time.Second, func() { end(false) })
		// Neither other sweeps, nor temporary files, nor the times of files count.
		for _, name := range []string{"other-0of2.beat", "rule-0of20.beat", "rule-2of2.beat", "rule-0of2.beat.1.tmp", "rule-0of2-.watch"} {
			check(t, os.WriteFile(filepath.Join(out, aliveDir, name), nil, 0o600))
		}
		c, said := member(t, out, 1, 2, "b"), []string{}
		c.Notify = func(text string) { said = append(said, text) }
		lost, err := c.watch(t.Context())
		if took := time.Since(began); err != nil || lost == nil || *lost != (Part{0, 2}) || took < 11*time.Minute || took > 11*time.Minute+10*time.Second {
			t.Errorf("%v, %v after %v", lost, err, took)
		}
		if len(said) != 2 || !strings.Contains(said[0], "is waiting for part 0/2") {
			t.Errorf("%q", said)
		}
	})
}

func TestTimeWithoutLooksIsNoSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := member(t, t.TempDir(), 1, 2, "a")
		for range 3 {
			c.observe(map[string]int64{"rule-0of2.beat": 7})
			time.Sleep(time.Hour)
		}
		if p := c.shares()[0]; p.silent >= c.LostAfter {
			t.Errorf("%+v", p)
		}
	})
}

//simnode:race
func TestAtMostThreeFinishedPartsStay(t *testing.T) {
	for machines, want := range map[string][]int{"aaaaaa": {0, 1}, "abcabc": {0, 1}, "aaabbc": {0, 1, 3}} {
		synctest.Test(t, func(t *testing.T) {
			out, n := t.TempDir(), len(machines)+1
			end := member(t, out, n-1, n, "z").startShare(t)
			var parts sync.WaitGroup
			left := make([]time.Time, len(machines))
			for i, machine := range slices.Backward([]byte(machines)) {
				parts.Go(func() {
					if lost, err := member(t, out, i, n, string(machine)).watch(t.Context()); lost != nil || err != nil {
						t.Errorf("part %d: %v, %v", i, lost, err)
					}
					left[i] = time.Now()
				})
				time.Sleep(7 * time.Second)
			}
			time.Sleep(20 * time.Second)
			finished := time.Now()
			end(true)
			parts.Wait()
			var stayed []int
			for i, at := range left {
				if at.After(finished) {
					stayed = append(stayed, i)
				}
			}
			if !slices.Equal(stayed, want) || time.Since(finished) > 6*time.Second {
				t.Errorf("%s: parts %v stayed, until %v after the last", machines, stayed, time.Since(finished))
			}
		})
	}
}

//simnode:race
func TestPartsThatDiedWhileWaitingDoNotSendOthersAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := t.TempDir()
		end := member(t, out, 3, 4, "z").startShare(t)
		for i, machine := range []string{"a", "b"} {
			dead := member(t, out, i, 4, machine)
			kill, err := dead.beat(t.Context(), dead.watchName())
			check(t, err)
			kill(false)
		}
		time.AfterFunc(time.Minute, func() { end(false) })
		if lost, err := member(t, out, 2, 4, "c").watch(t.Context()); err != nil || lost == nil || *lost != (Part{3, 4}) {
			t.Errorf("%v, %v", lost, err)
		}
	})
}

//simnode:race
func TestAWaitingPartGivesUpOnAStoreThatFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := t.TempDir()
		member(t, out, 0, 2, "a").startShare(t)(false)
		c := member(t, out, 1, 2, "a")
		time.AfterFunc(time.Second, func() { breakStore(t, out) })
		if _, err := c.watch(t.Context()); !errors.As(err, new(*StoreError)) {
			t.Error(err)
		}
	})
}

// breakStore puts a file in the place of a ledger, which repairStore brings back.
func breakStore(t *testing.T, out string) {
	dir := filepath.Join(out, ledgerDir)
	if err := errors.Join(os.Rename(dir, dir+".aside"), os.WriteFile(dir, nil, 0o600)); err != nil {
		t.Error(err)
	}
}

func repairStore(t *testing.T, out string) {
	dir := filepath.Join(out, ledgerDir)
	if err := errors.Join(os.Remove(dir), os.Rename(dir+".aside", dir)); err != nil {
		t.Error(err)
	}
}

// Others must not wait for a part that failed, nor for one without a heartbeat: it does not merge,
// or is of a release that has none.
func TestOnlyPartsWithAHeartbeatAreWaitedFor(t *testing.T) {
	s := diceSweep(t, "replications: 30", "params.fault=panic")
	for _, merge := range []bool{true, false} {
		out := t.TempDir()
		if _, err := s.Run(t.Context(), Options{Out: out, Part: Part{0, 2}, Merge: merge}); !errors.As(err, new(*Failure)) {
			t.Fatal(err)
		}
		skipping := diceSweep(t, "replications: 30, on_error: skip", "params.fault=panic")
		result, _ := ran(t, skipping, Options{Out: out, Part: Part{1, 2}, Merge: true, Notify: func(text string) { t.Error(text) }})
		if result != nil {
			t.Error("it merged")
		}
	}
}

//simnode:race
func TestRowsThatCannotBeUploadedAreReported(t *testing.T) {
	for _, c := range []struct {
		name           string
		signal, repair bool
		most           time.Duration
	}{{"down", false, false, retryFor + 5*time.Second}, {"signal", true, false, signalGrace}, {"back", true, true, signalGrace}} {
		synctest.Test(t, func(t *testing.T) {
			out, dir := t.TempDir(), filepath.Join(t.TempDir(), ledgerDir)
			check(t, os.Mkdir(dir, 0o700))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			l := newFileLedger(dir, "")
			end := startMirror(ctx, member(t, out, 0, 1, "").store, l, new(ledgerTables), func(string) {})
			for i := range 5 {
				if check(t, l.Append(Row{Replication: i})); i == 1 {
					time.Sleep(uploadEvery + time.Second)
					breakStore(t, out)
				}
			}
			time.Sleep(time.Second)
			check(t, l.flush())
			if c.signal {
				cancel()
			}
			if c.repair {
				time.AfterFunc(3*time.Second, func() { repairStore(t, out) })
			}
			began := time.Now()
			err := end()
			reported := errors.As(err, new(*StoreError)) && strings.HasPrefix(fmt.Sprint(err), "3 finished runs are not stored")
			if time.Since(began) > c.most || !c.repair && !reported || c.repair && (err != nil || rowsIn(t, out) != 5) {
				t.Errorf("%s: after %v: %v", c.name, time.Since(began), err)
			}
		})
	}
}
