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
func TestTheRunsOfALostPartAreTakenByOthers(t *testing.T) {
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
			check(t, lost.Process.Signal(c.fault))
			startChild(t, part(1), nil).succeeds(t, "part 0/3 has been silent for 1s", "merging")
			sameResults(t, "taken over", out, want)

			if open(); c.fault == syscall.SIGKILL {
				lost = startChild(t, part(0), nil)
			}
			check(t, lost.Process.Signal(syscall.SIGCONT))
			lost.succeeds(t)
			sameResults(t, "after the part came back", out, want)
			if exists(out, crewDir, "*.beat") || exists(out, crewDir, "*.claim") || exists(out, ledgerDir, "merge-*") {
				t.Error("heartbeats, claims or temporary files are left")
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
	merger := startChild(t, order{Spec: s.Spec, Out: out, Part: Part{0, 2}, LostAfter: time.Hour}, nil)
	await(t, "the merge", func() bool { return strings.Contains(merger.said(), "waiting up to") })
	check(t, merger.Process.Signal(syscall.SIGSTOP))
	startChild(t, order{Spec: s.Spec, Out: out, Part: Part{1, 2}, LostAfter: time.Second / 2}, nil).succeeds(t, "has been silent", "merging")
	sameResults(t, "taken over", out, want)

	// A part that finishes last does not wait for that lock for ever either.
	check(t, os.Remove(filepath.Join(out, runsFile)))
	startChild(t, order{Spec: s.Spec, Out: out, Part: Part{1, 2}, LostAfter: time.Second / 2}, nil).succeeds(t, "merging")
	sameResults(t, "past the lock", out, want)
}

func TestAPartLeavesTheResultsToALaterSweep(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	later, want := hogSweep(t, "replications: 3"), t.TempDir()
	ran(t, later, Options{Out: want, Workers: 1})
	for _, isSuspended := range []bool{true, false} {
		out := t.TempDir()
		part := func(s *Sweep, i int) order {
			return order{Spec: s.Spec, Out: out, Part: Part{i, 2}, LostAfter: time.Second / 5}
		}
		old, open := startHeld(t, part(hogSweep(t, "replications: 2"), 0), nil)
		if isSuspended {
			check(t, old.Process.Signal(syscall.SIGSTOP))
			startChild(t, part(later, 1), nil).succeeds(t)
			open()
			check(t, old.Process.Signal(syscall.SIGCONT))
			await(t, "the end of the earlier part", old.hasEnded)
		} else {
			other, open := startHeld(t, part(later, 1), nil)
			await(t, "the end of the earlier part", old.hasEnded)
			open()
			other.succeeds(t)
		}
		if old.ProcessState.Success() || !strings.Contains(old.said(), "has started in") {
			t.Errorf("%v: %s", old.ProcessState, old.said())
		}
		sameResults(t, "the later sweep", out, want)
	}
}
