package governor

import "testing"

// These tests show the rules that matter only for some kinds of work, each on its own.

// spend adds some seconds of an even load, in a run that lags by all its debt.
func (c *controller) spend(seconds, load float64) *controller {
	const span, anyLag = 1.0 / 8, 1e9
	for range int(seconds / span) {
		c.add(interval{span: span, work: load * span}, anyLag, true)
	}
	return c
}

func atFactor(factor int) *controller { return &controller{most: 100, factor: factor} }

func wantFactor(t *testing.T, when string, c *controller, want int) {
	t.Helper()
	if got := c.choose(0, 0); got != want {
		t.Errorf("%s: got the factor %d, want %d", when, got, want)
	}
}

func TestALargeDebtIsNotRepaidSlowly(t *testing.T) {
	for debt, want := range map[float64]int{0.45: 10, 1: 24} {
		c := atFactor(10)
		c.debt = debt
		wantFactor(t, "just below the full load", c.spend(1, 0.92), want)
	}
}

func TestARiseAllowsForTheDebtUntilItTakesEffect(t *testing.T) {
	atOnce := atFactor(1).spend(0.375, 3).choose(0, 0)
	later := atFactor(1).spend(0.375, 3).choose(0.2, 0)
	if later <= atOnce {
		t.Errorf("got the factor %d for a later rise, want more than %d", later, atOnce)
	}
}

func TestABriefOverloadDoesNotOverwhelm(t *testing.T) {
	c := atFactor(100)
	if c.spend(0.75, 2).isOverwhelmed() || !c.spend(0.75, 2).isOverwhelmed() {
		t.Error("want a report at a lag of 1.5 s, and none at half of that")
	}
}

func TestAFallNeedsALastingAndClearRelief(t *testing.T) {
	wantFactor(t, "in a gap between lumps", atFactor(40).spend(0.5, 0.4), 40)
	wantFactor(t, "for a saving within the noise", atFactor(40).spend(1, 0.8), 40)
	wantFactor(t, "a second after a burst", atFactor(40).spend(5, 0.9).spend(1, 0.4), 19)
}

func TestOnlyASharpOverloadSoonAfterAFallIsALump(t *testing.T) {
	for _, x := range []struct {
		after, load float64
		isLump      bool
	}{{2, 3, true}, {10, 3, false}, {0, 1.4, false}} {
		c := atFactor(2)
		c.fall = fall{from: 4}
		c.spend(x.after, 0.8).spend(1, x.load).choose(0, 0)
		if isLump := c.averaged > 0; isLump != x.isLump {
			t.Errorf("%+v: the load is now averaged over %v s", x, c.averaged)
		}
	}
}

func TestMissedLumpsDelayChangesOnlySoLong(t *testing.T) {
	afterMisses := func() *controller {
		c := atFactor(4)
		for range 10 {
			c.fall = fall{at: c.clock, from: 8}
			c.spend(1, 0.8).raise(3, 0, 0)
		}
		c.follow(8)
		return c
	}
	wantFactor(t, "a minute after the overload", afterMisses().spend(60, 0.1), 1)
	if got := afterMisses().spend(5, 2).choose(0, 0); got <= 8 {
		t.Errorf("got the factor %d at a lag of 5 s, want a rise", got)
	}
}

func TestAnOverloadIsForgottenAfterSeveralQuietCycles(t *testing.T) {
	quietFor := func(seconds float64) *controller {
		c := &controller{most: 100, factor: 1, cycle: 30, averaged: 8, fall: fall{from: 2, trial: 1}}
		return c.spend(seconds, 0.5)
	}
	wantFactor(t, "a lump after two cycles", quietFor(60).spend(0.5, 1.9), 1)
	wantFactor(t, "a burst after ten cycles", quietFor(300).spend(0.5, 1.9), 3)
}

func TestTrialsGoOnWhileTheLoadHardlyFollows(t *testing.T) {
	afterTrial := func(size int) *controller {
		c := atFactor(20)
		c.fall = fall{from: 20 + size, trial: size, load: 0.88}
		return c
	}
	wantFactor(t, "the load has followed", afterTrial(2).spend(2, 0.94), 20)
	wantFactor(t, "most work cannot stretch", afterTrial(2).spend(2, 0.89), 16)
	wantFactor(t, "a trial at most doubles the load", afterTrial(16).spend(2, 0.89), 10)
}

func TestTrialsResumeHoweverManyHaveFailed(t *testing.T) {
	c := atFactor(5)
	for range 10 {
		c.beginRest()
	}
	wantFactor(t, "after six minutes", c.spend(360, 0.9), 4)
}

func TestMeasurementsDoNotPileUp(t *testing.T) {
	if n := len(atFactor(1).spend(3600, 0.5).intervals); n > mostIntervals {
		t.Errorf("got %d intervals after an hour", n)
	}
}
