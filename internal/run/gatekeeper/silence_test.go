package gatekeeper

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
)

// watched runs a test in simulated wall time, with a keeper that watches its participants.
func watched(t *testing.T, terms []gate.Terms, test func(t *testing.T, k *Keeper, run *fakeRun, notices chan string)) {
	synctest.Test(t, func(t *testing.T) {
		k, run := newKeeper(t, terms...)
		notices := make(chan string, 10)
		go k.Watch(t.Context(), func(message string) { notices <- message })
		test(t, k, run, notices)
	})
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func isGone(run *fakeRun, name string) bool { return run.Gate().Find(name).Gone != "" }

//simnode:race
func TestSilenceStopsTheRunOrReleasesTheParticipant(t *testing.T) {
	for _, release := range []bool{false, true} {
		watched(t, []gate.Terms{{Name: "pilot", Silence: time.Second, Release: release}}, func(t *testing.T, _ *Keeper, run *fakeRun, notices chan string) {
			pass(time.Second)
			if isGone(run, "pilot") || len(run.stopped()) > 0 {
				t.Fatal("the participant is lost too early")
			}
			pass(watchEvery)
			if isGone(run, "pilot") != release || slices.Equal(run.stopped(), []string{"participant pilot was silent for 1s at 0s"}) == release {
				t.Fatalf("release %t: got gate %+v and stops %q, "+
					"want pilot gone if released, and otherwise a stop",
					release, run.Gate(), run.stopped())
			}
			pass(time.Minute)
			if release && <-notices != "participant pilot was silent for 1s at 0s; the run continues without it" || len(notices) > 0 {
				t.Errorf("release %t: got a wrong notice or %d extra, want one only for a release",
					release, len(notices))
			}
		})
	}
}

func TestCallsRestartTheSilence(t *testing.T) {
	watched(t, []gate.Terms{{Name: "pilot", Silence: time.Second}}, func(t *testing.T, k *Keeper, run *fakeRun, _ chan string) {
		for range 5 {
			pass(910 * time.Millisecond)
			exchange(t, k, request{Participant: "pilot"})
		}
		if len(run.stopped()) > 0 {
			t.Errorf("got stops %q, want none", run.stopped())
		}
	})
}

// The tower has no limit, and holds the run.
func TestSilenceCountsOnlyWhileTheRunWaitsForTheParticipant(t *testing.T) {
	watched(t, []gate.Terms{{Name: "pilot", Silence: time.Second}, tower}, func(t *testing.T, k *Keeper, run *fakeRun, _ chan string) {
		exchange(t, k, request{Participant: "pilot", Until: second})
		pass(time.Minute)
		exchange(t, k, request{Participant: "tower", Until: 2 * second})
		pass(time.Second)
		if len(run.stopped()) > 0 {
			t.Fatalf("got stops %q, want none", run.stopped())
		}
		pass(2 * watchEvery)
		if !slices.Equal(run.stopped(), []string{"participant pilot was silent for 1s at 1s"}) {
			t.Errorf("got stops %q, want one for the silent pilot at 1s", run.stopped())
		}
	})
}

func TestParticipantInALongCallIsNotSilent(t *testing.T) {
	watched(t, []gate.Terms{{Name: "pilot", Silence: time.Second}}, func(t *testing.T, k *Keeper, run *fakeRun, _ chan string) {
		k.called("pilot", 1)
		pass(time.Minute)
		if len(run.stopped()) > 0 {
			t.Fatalf("got stops %q, want none", run.stopped())
		}
		k.called("pilot", -1)
		pass(2 * time.Second)
		if len(run.stopped()) != 1 {
			t.Errorf("after the call: got stops %q, want 1", run.stopped())
		}
	})
}

func TestCompleteRunIsNotStopped(t *testing.T) {
	watched(t, []gate.Terms{{Name: "pilot", Silence: time.Second}}, func(t *testing.T, k *Keeper, run *fakeRun, notices chan string) {
		exchange(t, k, request{Participant: "pilot", Until: end})
		pass(2 * time.Second)
		if !isGone(run, "pilot") || len(run.stopped()) > 0 || len(notices) != 1 {
			t.Errorf("got gate %+v, stops %q and %d notices, want pilot gone, no stop and 1 notice",
				run.Gate(), run.stopped(), len(notices))
		}
	})
}

//simnode:race
func TestReleaseIsRepeatedUntilItIsStored(t *testing.T) {
	watched(t, []gate.Terms{{Name: "pilot", Silence: time.Second, Release: true}}, func(t *testing.T, _ *Keeper, run *fakeRun, notices chan string) {
		run.locked(func() { run.broken = errors.New("no leader") })
		pass(time.Minute)
		if len(notices) > 0 {
			t.Fatalf("got notice %q, want none without a release", <-notices)
		}
		run.locked(func() { run.broken = nil })
		pass(watchEvery)
		if !isGone(run, "pilot") || len(notices) != 1 {
			t.Errorf("got gate %+v and %d notices, want pilot gone and 1 notice",
				run.Gate(), len(notices))
		}
	})
}

func TestLostParticipantGetsItsTerms(t *testing.T) {
	k, run := newKeeper(t, gate.Terms{Name: "pilot", Release: true}, tower)
	exchange(t, k, request{Participant: "pilot", Lost: true})
	exchange(t, k, request{Participant: "tower", Lost: true})
	if !isGone(run, "pilot") || isGone(run, "tower") || !slices.Equal(run.stops, []string{"participant tower has ended without leaving"}) {
		t.Errorf("got gate %+v and stops %q, want only pilot gone, and a stop for tower",
			run.Gate(), run.stops)
	}
}
