package sweep

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// harbour has a queue that refuses ships, labels that occur only in some runs, and a sample that is
// empty at times.
const harbour = `
model: platforms
end: 6 h
warm_up: 1 h
params: {berths: 1, labels: 0}
templates:
  port:
    parts: {berths: {is: resource, capacity: params.berths}}
    rules:
      - {rate: 3/h, do: spawn(ship)}
      - {at: 2 h, do: "for i in range(params.labels): observe(sizes, i, label=i)"}
      - {rate: 0.2/h, do: "observe(repair, exponential(1 h))"}
  ship:
    parts: {berth: {is: ticket, for: berths}}
    process: |
      kind = choice(1, 2, 3, weights=[10, 5, 1])
      came = now
      count(calls, label=kind)
      gauge(present, by=1, label=kind)
      if wait(berth.request(patience=20 min)):
        wait(exponential(30 min))
        observe(stay, now - came, label=kind)
      gauge(present, by=-1, label=kind)
      remove()
platforms: [{template: port}]
`

// heldFormulas read only what every whole row of harbour holds.
func heldFormulas() []string {
	return []string{
		"calls", "calls.total / 7", "calls.of(3) / calls", "calls.of(9)", "stay.of(3).mean in min", "stay.of(2).count",
		"stay.sum / stay.of(3).count in h", "repair.mean in h", "repair.max > 1 h", "1 / repair.count > 0.4",
		"present.mean * params.berths", "params.berths * 5000", "calls / (end - warm_up) in 1/h", "platforms.ship",
		"port.berths.busy.mean / params.berths in %", "port.berths.refused", "true", "max(present.max, present.last)",
	}
}

// otherFormulas need more in some runs, or make a run warn.
func otherFormulas() []string {
	return []string{
		"stay.p90 in min", "stay.of(1).median", "repair.sd", "present.of(3).mean", "present.sd",
		"port.berths.wait.mean in min", "sizes.of(1).mean", "sizes.of(70).count",
	}
}

// withResults loads a scenario with entries such as "a: calls". The file is the same each time.
func withResults(t *testing.T, dir, text string, entries []string, set ...string) *Sweep {
	t.Helper()
	if len(entries) > 0 {
		text = "results:\n  " + strings.Join(entries, "\n  ") + "\n" + text
	}
	file := filepath.Join(dir, "s.yaml")
	check(t, os.WriteFile(file, []byte(text), 0o600))
	s, err := Load(t.Context(), Spec{Name: file, Set: set}, testModels())
	check(t, err)
	return s
}

func drawEntries(random *rand.Rand, formulas []string, n int) (entries []string) {
	for _, name := range random.Perm(6)[:n] {
		entries = append(entries, fmt.Sprintf("r%d: %s", name, formulas[random.IntN(len(formulas))]))
	}
	return entries
}

// rewritten returns a run of was as s takes it over, and fails unless s computes the same row.
func rewritten(t *testing.T, was, s *Sweep, point, replication int) (_ Row, obstacle string) {
	t.Helper()
	if s.openEdition(was.Spec) == nil && s.id != was.id {
		t.Fatal("the stored sweep is no edition")
	}
	encoded := func(r Row) []byte {
		data, err := json.Marshal(r)
		check(t, err)
		return data
	}
	var stored Row
	check(t, json.Unmarshal(encoded(was.Replicate(t.Context(), point, replication, 1)), &stored))
	if stored.Error != "" {
		t.Fatal(stored.Error)
	}
	got, obstacle := s.newRewriter(t.Context(), point, &edition{Sweep: was}, stored).rewrite(stored)
	if obstacle != "" {
		return got, obstacle
	}
	want := s.Replicate(t.Context(), point, replication, 1)
	for name := range got.Outputs {
		if _, isKept := want.Outputs[name]; !isKept && !s.shows(name) && len(s.Outputs) > 0 {
			delete(got.Outputs, name) // A row may hold more than the sweep names.
		}
	}
	for _, r := range []*Row{&got, &want} { // The type of an output that a row lacks has no effect.
		r.NullBooleans = slices.DeleteFunc(r.NullBooleans, func(name string) bool { return !s.has(*r, name) })
	}
	if a, b := encoded(got), encoded(want); string(a) != string(b) {
		t.Errorf("got the row\n%s\nwant\n%s", a, b)
	}
	return got, ""
}

func TestRewrittenRowsEqualFreshOnes(t *testing.T) {
	dir, kept := t.TempDir(), 0
	seeds := tier.Sizes(2, 4, 100)
	for seed := range seeds {
		random := rand.New(rand.NewPCG(uint64(seed), 1))
		all := slices.Concat(heldFormulas(), otherFormulas())
		isPromised := seed%2 == 0
		before, after := drawEntries(random, all, random.IntN(5)), drawEntries(random, all, random.IntN(5))
		set := []string{fmt.Sprint("seed=", seed)}
		if isPromised {
			// With the refusals among the results, no run warns of them. The quantile is only renamed.
			before = append(before, "slow: stay.p90")
			after = append(drawEntries(random, heldFormulas(), random.IntN(5)), "lost: port.berths.refused", "long: stay.p90")
		} else {
			set = append(set, []string{"params.labels=2", "params.labels=60"}[random.IntN(2)])
			if random.IntN(2) == 0 || len(before)*len(after) == 0 {
				set = append(set, "sweep.outputs=[calls.total, sizes.count, stay.count]")
			}
		}
		text := harbour + "sweep: {replications: 2, vary: {params.berths: [1, 4]}}"
		was, s := withResults(t, dir, text, before, set...), withResults(t, dir, text, after, set...)
		for i := range 2 {
			if _, obstacle := rewritten(t, was, s, random.IntN(2), i); obstacle == "" {
				kept++
			} else if isPromised {
				t.Errorf("a run is computed again: %s", obstacle)
			}
		}
		if t.Failed() {
			t.Fatalf("seed %d: from %q to %q, with %q", seed, before, after, set)
		}
	}
	t.Logf("%d of %d rows were kept", kept, 2*seeds)
}

func TestEditsThatNeedNewRunsSayWhy(t *testing.T) {
	const crowd = `
model: platforms
end: 1 s
templates: {shop: {parts: {till: {is: resource}}}}
platforms: [{template: shop, count: 1000}, {template: shop, name: last}]
`
	stops := strings.Replace(harbour, "    rules:\n", "    rules:\n      - {rate: 0.1/h, do: stop()}\n", 1)
	many := []string{"params.labels=60", "sweep.outputs=[b, sizes.count]"}
	dir := t.TempDir()
	for _, c := range []struct {
		text, before, after, want string
		set                       []string
	}{
		{harbour, "a: calls", "b: stay.p90", "results.b needs a quantile of stay", nil},
		{harbour, "b: stay.p90", "b: 2 * stay.p90", "quantile of stay, which they hold at most within another formula", nil},
		{harbour, "a: calls", "b: stay.sd", "results.b needs stay.sd", nil},
		{harbour, "a: calls", "b: stay.mean", "may warn of port.berths", nil},
		{harbour, "b: calls", "b: sizes.of(5).count", "results.b needs sizes.of.5.count", many},
		{stops, "a: calls", "b: end", "results.b needs the time at which each run has ended", nil},
		{crowd, "a: shop.till.busy.of(last).mean", "b: 1", "has the label last", nil},
	} {
		text := c.text + "sweep: {replications: 2}"
		was, s := withResults(t, dir, text, []string{c.before}, c.set...), withResults(t, dir, text, []string{c.after}, c.set...)
		_, obstacle := rewritten(t, was, s, 0, 0)
		mentions(t, obstacle, c.want)
	}
}

func TestAnAddedResultGetsItsMargin(t *testing.T) {
	dir := t.TempDir()
	trips := "depart,from,to\n"
	for i := range 100 {
		trips += fmt.Sprintf("%d s,s,t\n", 2*i)
	}
	for name, content := range map[string]string{
		"links.csv": "from,to,length (m),speed_limit (m/s),capacity (1/h)\ns,t,2000,20,600\ns,b,1300,20,4000\nb,t,1300,20,4000\n",
		"nodes.csv": "name,x (m),y (m)\ns,0,0\nb,60,60\nt,120,0\n",
		"trips.csv": trips,
	} {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	const text = `
model: platforms
params: {toll: 1}
services: {city: {is: roads, file: links.csv, nodes: nodes.csv, trips: trips.csv, iterations: 3}}
sweep: {replications: 2, vary: {params.toll: [1, 2]}}`
	was := withResults(t, dir, text, []string{"a: city.trip_time"})
	s := withResults(t, dir, text, []string{"b: city.trip_time", "cost: city.trip_time * params.toll in min"})
	if r, obstacle := rewritten(t, was, s, 1, 0); obstacle != "" || r.Margins["cost"].Size == 0 {
		t.Errorf("got the margins %v, and the obstacle %q", r.Margins, obstacle)
	}
}

func TestASweepKeepsItsRunsAfterAnEditOfResults(t *testing.T) {
	const grid = "replications: 3, vary: {params.berths: [1, 2]}"
	const fit = "replications: 1, fit: {minimize: lost, survey: 3, rounds: 2}, vary: {end: {from: 4 h, to: 8 h}}"
	const until = "until: {output: lost, relative: 0.01}, fewest: 4, round: 4, most: 12"
	cases := []struct {
		before, after string
		parts, fresh  int
	}{
		{grid, "replications: 3, vary: {params.berths: [3, 2]}", 0, 3},
		{grid, "baseline: 0, " + grid, 0, 0},
		{"replications: 3", "replications: 3", 2, 0},
		{until, until, 0, 0},
		{fit, fit, 0, 0},
	}
	for seed, c := range cases[:tier.Sizes(1, 1, len(cases))] {
		random := rand.New(rand.NewPCG(uint64(seed), 2))
		dir, out := t.TempDir(), t.TempDir()
		entries := []string{"lost: port.berths.refused", "slow: stay.p90"}
		text := harbour + "sweep: {%s}"
		if !tier.IsSlow() { // Each output costs time in the report.
			text = harbour + "sweep: {%s, outputs: [lost, slow, first]}"
		}
		before := append([]string{"first: 0"}, entries...)
		ran(t, withResults(t, dir, fmt.Sprintf(text, c.before), before), Options{Out: out, Workers: 1})
		entries = append(entries, "first: stay.sum / calls in min")
		entries = append(drawEntries(random, heldFormulas(), 3), entries...)
		s := withResults(t, dir, fmt.Sprintf(text, c.after), entries)
		computed := 0
		for i := range max(c.parts, 1) {
			_, p := ran(t, s, Options{Out: out, Workers: 1, Part: Part{i, c.parts}, Merge: c.parts > 0})
			computed += p.Done - p.Reused
		}
		if computed != c.fresh {
			t.Errorf("%s: %d runs were computed, want %d", c.after, computed, c.fresh)
		}
		want := t.TempDir()
		ran(t, s, Options{Out: want, Workers: 1})
		sameDesignResults(t, s, c.after, out, want)
	}
}

func TestRunsThatLackWhatAnEntryReadsAreComputedAgain(t *testing.T) {
	tier.Slow(t)
	const text = harbour + "sweep: {replications: 3, outputs: [lost], vary: {params.berths: [1, 2]}}"
	dir, out := t.TempDir(), t.TempDir()
	entries := []string{"lost: port.berths.refused"}
	beginAsReleased(t, withResults(t, dir, text, entries), Options{Out: out, Workers: 1}, originSuffix, familySuffix)
	var told []string
	o := Options{Out: out, Workers: 1, Notify: func(line string) {
		if strings.Contains(line, "computed again") {
			told = append(told, line)
		}
	}}
	entries = append(entries, "ships: calls")
	if _, p := ran(t, withResults(t, dir, text, entries), o); p.Reused != 6 || told != nil {
		t.Errorf("the runs of a release: got %+v and %q", p, told)
	}
	entries = append(entries, "slow: stay.p90")
	if _, p := ran(t, withResults(t, dir, text, entries), o); p.Reused != 0 || len(told) != 1 {
		t.Errorf("with a quantile: got %+v and %q", p, told)
	}
	mentions(t, told, "results.slow needs a quantile of stay")
}
