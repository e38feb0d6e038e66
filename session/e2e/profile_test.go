package e2e

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const withProfile = "record.profile=true"

// runInBubble runs on the clock of synctest, where only sleeping takes time.
func runInBubble(t *testing.T, o session.Options) (s *summary.Summary) {
	synctest.Test(t, func(t *testing.T) {
		var err error
		s, err = session.Start(t.Context(), o).Wait(t.Context())
		check(t, err)
	})
	return s
}

// dozers has 4 entities, each with a quick and a slow event in every second.
func dozers(b *sim.Builder, _ *struct{}) error {
	b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
	kind := sim.DefineKind[int](b, "dozer", "")
	define := func(name string, takes time.Duration) sim.Event[sim.None] {
		e := sim.DefineEvent[sim.None](b, name, sim.Planned)
		sim.Handle(kind, e, func(c *sim.Context, n *int, _ sim.None) {
			time.Sleep(takes)
			*n++
			c.Again(sim.Second)
		})
		return e
	}
	quick := define("quick", time.Microsecond)
	slow := define("slow", time.Millisecond)
	for range 4 {
		id := sim.Add(kind, sim.Vec{}, 0)
		quick.Init(b, id, 0, sim.None{})
		slow.Init(b, id, 0, sim.None{})
	}
	return nil
}

func dozing(t *testing.T) session.Options {
	return session.Options{
		Models: []sim.Model{sim.Define(sim.Model{Name: "dozers"}, dozers)},
		File:   scenarioFile(t, "{model: dozers, end: 10 s}"),
		Out:    t.TempDir(),
	}
}

// checkEntries compares the names of entries, and the time that each took for a call.
func checkEntries(t *testing.T, entries []summary.ProfileEntry, want ...string) {
	t.Helper()
	var got []string
	for _, e := range entries {
		got = append(got, fmt.Sprintf("%v %.0f us", e, 1e6*e.Wall/float64(e.Calls)))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

//simnode:race
func TestProfileAndTraceHoldTheTimeOfEachEvent(t *testing.T) {
	plain := runInBubble(t, dozing(t))
	if plain.Profile != nil {
		t.Errorf("got the profile %v, want none", plain.Profile)
	}
	for _, sync := range []string{"conservative", "speculative"} {
		o := dozing(t)
		o.Set = []string{withProfile}
		o.Record, o.Sync = "raw", sync
		o.Regions, o.Workers = 2, 2
		s := runInBubble(t, o)
		if s.Digest != plain.Digest {
			t.Errorf("%s: got the digest %s, want %s", sync, s.Digest, plain.Digest)
		}
		checkEntries(t, s.Profile.Events, "dozer slow 1000 us", "dozer quick 1 us")
		if calls := s.Profile.Kinds[0].Calls; calls < 80 || sync == "conservative" && calls != 80 {
			t.Errorf("%s: got %d calls for 80 events", sync, calls)
		}
		data, err := os.ReadFile(filepath.Join(o.Out, "events.csv"))
		check(t, err)
		rows, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
		check(t, err)
		counts := map[string]int{}
		for _, row := range rows {
			counts[strings.Join(row[6:], " ")]++
		}
		const want = "map[event wall_ns:1 quick 1000:40 slow 1000000:40]"
		if got := fmt.Sprint(counts); got != want {
			t.Errorf("%s: got the rows %s, want %s", sync, got, want)
		}
	}
}

// napper is a part that takes 1 ms for its event, 200 us for its signal and 5 ms for its command.
func napper(s *platform.Slot, _ *struct{}) {
	woke := platform.DefineSignal[sim.None](s, "woke", "")
	nap := platform.DefineEvent(s, "nap", sim.Planned, func(p *platform.Platform, _ sim.None) {
		time.Sleep(time.Millisecond)
		woke.Raise(p, sim.None{})
	})
	s.OnStart(func(p *platform.Platform) { nap.Schedule(p.Context(), sim.Second, sim.None{}) })
	platform.Command(s, "snore", "", func(*platform.Platform, sim.None) {
		time.Sleep(5 * time.Millisecond)
	})
	woke.Listen(s, func(*platform.Platform, *sim.None) { time.Sleep(200 * time.Microsecond) })
}

const busyRules = `model: platforms
end: 10 s
templates:
  clerk:
    vars: {n: 0}
    rules:
      - {every: 1 s, do: n += 1}
      - {when: n > 3, after: 1 s, do: n += 2}
      - {rate: 1/s, do: n += 3}
platforms: [{template: clerk, count: 8}]
`

func TestProfileHoldsTheOwnTimeOfEachPartAndRule(t *testing.T) {
	part := platform.DefinePart(platform.About{Name: "napper", Summary: "naps"}, napper)
	o := session.Options{Models: []sim.Model{platforms.Model(part)}, Record: "off"}
	o.Set = []string{withProfile}
	o.File = scenarioFile(t, `model: platforms
end: 10 s
templates:
  cat:
    parts:
      bed: {is: napper}
    rules:
      - {on: bed.woke, do: count(naps)}
      - {on: bed.woke, do: bed.snore()}
platforms: [{template: cat}]
`)
	p := runInBubble(t, o).Profile
	checkEntries(t, p.Events, "cat cat.bed.nap 6200 us", "cat start 0 us")
	checkEntries(t, p.Parts, "cat bed (s.yaml:6:7) 400 us") // for its start, event and signal
	checkEntries(t, p.Rules, "cat rule-2 (s.yaml:9:10) 5000 us", "cat rule-1 (s.yaml:8:10) 0 us")
}

func TestNodesCountTheSameCallsAsOneProcess(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	t.Parallel()
	run := func(nodes int, sync string, set ...string) (digest string, calls []string) {
		o := session.Options{Models: models.All(), File: scenarioFile(t, busyRules), Record: "off"}
		o.Nodes, o.Sync = nodes, sync
		o.Regions, o.Set = 2, set
		var times []sim.Time
		o.Advanced = func(at sim.Time) { times = append(times, at) }
		s, err := session.Start(t.Context(), o).Wait(t.Context())
		check(t, err)
		checkAdvances(t, times, s.End)
		if p := s.Profile; p != nil {
			for _, e := range slices.Concat(p.Events, p.Rules) {
				calls = append(calls, e.String()+" "+strconv.FormatUint(e.Calls, 10))
			}
		}
		slices.Sort(calls)
		return s.Digest, calls
	}
	plain, _ := run(0, "conservative")
	here, want := run(0, "conservative", withProfile)
	onNodes, got := run(2, "conservative", withProfile)
	speculative, all := run(0, "speculative", withProfile)
	if here != plain || onNodes != plain || speculative != plain {
		t.Errorf("got the digests %s, %s and %s, want %s", here, onNodes, speculative, plain)
	}
	if !slices.Equal(got, want) || !slices.Contains(got, "clerk rule-1 (s.yaml:7:10) 72") {
		t.Errorf("got %q on nodes and %q in one process, want 72 calls of rule-1 in both", got, want)
	}
	if len(all) != len(want) {
		t.Errorf("got %q with speculation, want the entries of %q", all, want)
	}
}

func checkAdvances(t *testing.T, times []sim.Time, end sim.Time) {
	t.Helper()
	distinct := slices.Compact(slices.Clone(times))
	if !slices.IsSorted(times) || len(distinct) != len(times) || slices.Index(times, end) != len(times)-1 {
		t.Errorf("got the times %v, want them to increase up to %v", times, end)
	}
}

func TestAdvancedSeesEachCommittedTime(t *testing.T) {
	o := dozing(t)
	o.Regions, o.Workers = 2, 2
	o.Sync = "conservative"
	plain := runInBubble(t, o)
	var times []sim.Time
	o.Advanced = func(at sim.Time) { times = append(times, at) }
	s := runInBubble(t, o)
	checkAdvances(t, times, s.End)
	// The lookahead is short, so the regions wait for each other at every time that has events.
	for second := range sim.Time(10) {
		if at := (second + 1) * sim.Time(sim.Second); !slices.Contains(times, at) {
			t.Errorf("got the times %v, want %v among them", times, at)
		}
	}
	if s.Digest != plain.Digest {
		t.Errorf("got the digest %s, want %s", s.Digest, plain.Digest)
	}
}
