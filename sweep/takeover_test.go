//go:build unix

package sweep

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
)

//simnode:race
func TestTheShareOfALostPartIsTakenOver(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for i, c := range []struct {
		scheme, section string
		fault           syscall.Signal
	}{
		{"", "replications: 60", syscall.SIGSTOP},
		{"file://", "until: {output: x, relative: 0.2}, round: 10", syscall.SIGSTOP},
		{"", "until: {output: x, relative: 0.3}, vary: {params.size: [0, 1, 2, 3]}", syscall.SIGKILL},
		{"file://", "replications: 60, antithetic: true", syscall.SIGKILL},
	} {
		t.Run(fmt.Sprint(i, " ", c.fault), func(t *testing.T) {
			if i%3 != 0 { // the first and the last case have both signals and both kinds of store
				tier.Slow(t)
			}
			t.Parallel()
			s, want, out := hogSweep(t, c.section, "params.every=5"), t.TempDir(), t.TempDir()
			ran(t, s, Options{Out: want, Workers: 1})
			part := func(i int) order {
				return order{Spec: s.Spec, Out: c.scheme + out, Part: Part{i, 3}, LostAfter: time.Second}
			}
			lost, open := startHeld(t, part(0), nil)
			// Part 2 has not started, and may need the place of part 1.
			first := startChild(t, part(1), nil)
			if first.succeeds(t); first.said() != "" {
				t.Fatalf("part 1 did not just end: %s", first.said())
			}
			last := startChild(t, part(2), nil)
			await(t, "part 2 to wait", func() bool { return strings.Contains(last.said(), "is waiting for part 0/3") })
			check(t, lost.Process.Signal(c.fault))
			last.succeeds(t, "part 0/3 (or 3/3) has been silent for 1s: taking over", "merging")
			sameResults(t, "taken over", out, want)

			if open(); c.fault == syscall.SIGKILL {
				lost = startChild(t, part(0), nil)
			}
			check(t, lost.Process.Signal(syscall.SIGCONT))
			lost.succeeds(t, "merging")
			sameResults(t, "after the part came back", out, want)
			if exists(out, aliveDir, "*"+beatSuffix) || exists(out, aliveDir, "*"+watchSuffix) || exists(out, ledgerDir, "merge-*") {
				t.Error("heartbeats or temporary files are left")
			}
		})
	}
}

func TestAMergeThatIsLostWithItsLockIsTakenOver(t *testing.T) {
	t.Parallel()
	s, want, out := hogSweep(t, "replications: 10"), t.TempDir(), t.TempDir()
	ran(t, s, Options{Out: want, Workers: 1})
	lock, err := saved.LockOutput(out)
	check(t, err)
	defer lock.Close()
	merger, open := startHeld(t, order{Spec: s.Spec, Out: out, Part: Part{0, 2}, LostAfter: time.Hour}, nil)
	// The test beats for part 0, whose own beats are too rare for part 1, until it is to be lost.
	c := &crew{Sweep: s, Options: Options{Part: Part{0, 2}, LostAfter: time.Second / 2}.withDefaults()}
	c.store, err = openForWriting(t.Context(), out)
	check(t, err)
	endBeat, err := c.beat(t.Context(), c.beatName(c.Part))
	check(t, err)
	other := startChild(t, order{Spec: s.Spec, Out: out, Part: Part{1, 2}, LostAfter: 2 * time.Second}, nil)
	await(t, "part 1 to wait", func() bool { return strings.Contains(other.said(), "is waiting for part 0/2") })
	open()
	await(t, "the merge", func() bool { return strings.Contains(merger.said(), "waiting up to") })
	check(t, merger.Process.Signal(syscall.SIGSTOP))
	endBeat(false)
	other.succeeds(t, "taking over", "merging")
	sameResults(t, "taken over", out, want)

	// A part that finishes last does not wait for that lock for ever either.
	check(t, os.Remove(filepath.Join(out, runsFile)))
	startChild(t, order{Spec: s.Spec, Out: out, Part: Part{1, 2}, LostAfter: time.Second / 2}, nil).succeeds(t, "merging")
	sameResults(t, "past the lock", out, want)
}
