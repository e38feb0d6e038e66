package chaos

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestParticipantsInChaos(t *testing.T) {
	t.Parallel()
	o := Options{Seeds: 20, Again: 10, Participants: true}
	if tier.IsReduced() {
		o.Seeds = 2
	}
	r := Campaign(context.Background(), o)
	check(t, r)
	if c := r.Counts.Inputs; !tier.IsReduced() && min(c.Accepted, c.Repeats, c.Released, c.Endings, c.RollOvers) == 0 {
		t.Errorf("the seeds do not bring about all of %+v", c)
	}
}

func TestCorpusWithParticipants(t *testing.T) {
	runCorpus(t, "testdata/corpus-participants.txt", Options{Participants: true})
}

// runCorpus runs each seed of a file with some options.
func runCorpus(t *testing.T, name string, o Options) {
	tier.Full(t)
	t.Parallel()
	if testing.Short() {
		t.Skip("a seed takes long under the race detector")
	}
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	seeds, err := readCorpus(f)
	if err != nil || len(seeds) == 0 {
		t.Fatalf("%d seeds, %v", len(seeds), err)
	}
	for _, seed := range seeds {
		o.Seed, o.Seeds = seed, 1
		check(t, Campaign(context.Background(), o))
	}
}

// This seed has participants and a queue of jobs, and births that are on their way just before a cut.
func TestBirthsOnTheirWayBeforeACut(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	if testing.Short() {
		t.Skip("a seed takes long under the race detector")
	}
	check(t, Campaign(context.Background(), Options{Seed: 316, Seeds: 1, Participants: true, Queue: true}))
}

// Inputs reach spawned entities, and change what a program does.
func TestScriptsAreReal(t *testing.T) {
	t.Parallel()
	spawned, changed := 0, 0
	for seed := range uint64(8) {
		scripts, err := drawScripts(newStream(seed, streamParticipants), seed)
		if err != nil {
			t.Fatal(err)
		}
		x := &wanted{participants: []*participant{{script: scripts[0]}}}
		var births []birth
		with, err := runProgram(seed, -1, false, x.journal(), &births)
		if err != nil {
			t.Fatal(err)
		}
		without, err := runReference(seed, -1, false)
		if err != nil {
			t.Fatal(err)
		}
		if with.entities != without.entities {
			changed++
		}
		for _, in := range x.journal().All() {
			for _, b := range births {
				if b.id == in.Entity && b.at < in.Time {
					spawned++
				}
			}
		}
	}
	if spawned < 8 || changed < 2 {
		t.Errorf("%d inputs go to spawned entities, and %d programs end with other entities", spawned, changed)
	}
}

// Each mutant is caught by the check that is meant for it, in a seed that passes without it.
func TestInputMutantsAreCaught(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	checks := map[string]string{
		"a member loses an input":                               "where the undisturbed run has",
		"a member takes an input twice":                         "where the undisturbed run has",
		"simultaneous inputs keep the order of the log":         "where the undisturbed run has",
		"a member is a tick ahead of the fence":                 "beyond its fence",
		"a member moves its fence only with an input":           "nothing has gone on",
		"the log acknowledges an input that it drops":           "that it has acknowledged",
		"the log takes a repeat for new inputs":                 "that it has acknowledged",
		"a roll-over loses its segment":                         "were not kept",
		"a coordinator grants beyond the fence":                 "is granted a bound",
		"a coordinator does not wait for participants to leave": "have not left",
		"the floor at the fence is left out":                    "nothing has gone on",
	}
	first := map[string]uint64{"a coordinator does not wait for participants to leave": 41}
	refs := newReferences()
	for _, m := range inputMutants() {
		if tier.IsReduced() && m.take == nil {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			for seed := first[m.Name]; seed < first[m.Name]+100; seed++ {
				r := runSeed(seed, &Options{Participants: true, Mutant: m}, refs)
				if !strings.Contains(r.Wrong, checks[m.Name]) {
					continue
				}
				t.Logf("seed %d: %.200s", seed, r.Wrong)
				if r = runSeed(seed, &Options{Participants: true}, refs); r.Wrong != "" {
					t.Errorf("seed %d goes wrong without the mutant: %s", seed, r.Wrong)
				}
				return
			}
			t.Errorf("no seed went wrong with %q", checks[m.Name])
		})
	}
}
