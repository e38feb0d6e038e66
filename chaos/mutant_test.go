package chaos

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// firstSeeds gives, for some mutants, a starting seed from which they are caught quickly. Two of
// them need programs that fail or that an entity stops. The other mutants start from seed 0.
var firstSeeds = map[string]uint64{
	"what is for one process goes to the one before it": 268,
	"members take messages of other epochs":             259,
	"grants forget what they need":                      24,
	"regions run while they are held":                   204,
	"reports state what has not come":                   24,
	"a takeover leaves the window open":                 24,
	"a takeover forgets the bounds that are held":       13,
	"a takeover takes a cut for complete":               850,
	"what is read of a checkpoint is not checked":       49,
	"a failure leaves the windows open":                 361,
	"a takeover leaves the rounds running":              103,
	"a takeover forgets what rounds have committed":     467,
	"windows forget what they need":                     24,
	"reports forget failures":                           36,
	"reports forget that an entity asked for the end":   192,
}

// hardScenes returns scenes for the mutants that random seeds seldom catch.
func hardScenes() map[string]scene {
	elections := func(r *stream, p *plan) { p.again(r, 60, 3*time.Second, fault{kind: elect}) }
	// A stopped job ends at the largest bound that was granted.
	slow := func(_ *stream, s *settings) { s.timeSlice, s.sliceEvents = 50*time.Millisecond, 1 }
	stopped := func(r *stream, p *plan) {
		at := r.in(100*time.Millisecond, time.Second)
		p.faults = append(p.faults, fault{kind: stop, at: at})
		for k := range 6 {
			p.faults = append(p.faults, fault{kind: elect, at: at + time.Duration(1+k)*20*time.Millisecond})
		}
	}
	return map[string]scene{
		"rounds pass the end of their window":             {settings: speculative},
		"a takeover forgets what rounds have committed":   {settings: slowRounds, plan: stopped},
		"a takeover leaves the rounds running":            {settings: slowRounds, plan: stopped},
		"gaps are not recomputed for a new map":           {settings: balanced(16, 3, "every=300ms")},
		"an entity that a new map moves is kept twice":    {settings: balanced(6, 3, "every=300ms")},
		"a member keeps the old map":                      {settings: balanced(6, 3, "every=300ms")},
		"a takeover forgets the bounds that are held":     {settings: slow, plan: stopped},
		"a takeover leaves the window open":               {settings: slow, plan: stopped},
		"a takeover does not wait for what is on the way": {plan: elections},
		"a takeover forgets the end":                      {plan: func(_ *stream, p *plan) { p.faults = append(p.faults, fault{kind: ambush, lasts: time.Minute}) }},
		"what is read of a checkpoint is not checked":     {settings: frequentCheckpoints, plan: flips},
		"an older checkpoint is restored":                 {settings: frequentCheckpoints, plan: shots(plainNode, inRunning)},
		"what is for one process goes to the one before it": {
			settings: func(_ *stream, s *settings) {
				s.gossipEvery, s.link.HelloEvery = 20*time.Millisecond, 300*time.Millisecond
			},
			plan: func(r *stream, p *plan) {
				for range 8 {
					p.again(r, 1, 2*time.Second, fault{kind: crash, a: sceneLeaders + r.n(sceneWorkers), lasts: 5 * time.Millisecond})
				}
			},
		},
		"the floor at a checkpoint is left out":                      {settings: frequentCheckpoints},
		"a relay drops the reports that it holds for a newer letter": {settings: oneRelay},
		"a relay hands out grants to one member only":                {settings: oneRelay},
		"a coordinator waits for ever for who is lost": {
			settings: func(_ *stream, s *settings) { s.jobs[0].nodes = sceneWorkers - 1 },
			plan: func(r *stream, p *plan) {
				p.again(r, 1, 300*time.Millisecond, fault{kind: crash, a: sceneLeaders + r.n(sceneWorkers)})
			},
		},
	}
}

// TestMutantsAreCaught shows that the checks can fail: each mutant is caught by some seed, and that
// seed passes without the mutant.
func TestMutantsAreCaught(t *testing.T) {
	t.Parallel()
	refs := newReferences()
	hard := hardScenes()
	for i, m := range Mutants() {
		if i%tier.Sizes(16, 4, 1) > 0 {
			continue // mutants are slow, and test only the checks
		}
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			const seeds = 1000
			first := firstSeeds[m.Name]
			for seed := first; seed < first+seeds; seed++ {
				s := drawSettings(seed)
				build := func(m *Mutant) *world { return newWorld(seed, s, drawPlan(seed, s), m, refs) }
				if x, ok := hard[m.Name]; ok {
					build = func(m *Mutant) *world {
						w := x.world(seed, refs)
						w.mutant = m
						return w
					}
				}
				w := build(m)
				w.run()
				if w.wrong == "" {
					continue
				}
				t.Logf("seed %d, step %d: %.200s", seed, w.wrongStep, w.wrong)
				w = build(nil)
				if w.run(); w.wrong != "" {
					t.Errorf("seed %d goes wrong without the mutant: %s", seed, w.wrong)
				}
				return
			}
			t.Errorf("%d seeds from %d on, none went wrong", seeds, first)
		})
	}
}
