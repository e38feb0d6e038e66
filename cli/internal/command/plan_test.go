package command

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

func planOf(t *testing.T, args ...string) (p planJSON) {
	t.Helper()
	r := simnode(t.Context(), append([]string{"plan", "-o", "json"}, args...)...)
	if err := json.Unmarshal([]byte(r.stdout), &p); r.code != Done || err != nil {
		t.Fatalf("%v: exit %d, %v\n%s%s", args, r.code, err, r.stdout, r.stderr)
	}
	return p
}

func TestPlanOfAShortRunHasItsEventsAndWritesNothing(t *testing.T) {
	file, _ := probeFile(t, "record: {level: raw}\n")
	t.Chdir(filepath.Dir(file))
	p := planOf(t, file, "--end", "30s", "--sample", "1h", "--workers", "2", "--nodes", "6")
	if got := names(t, "."); !slices.Equal(got, []string{"probe.yaml"}) {
		t.Errorf("the directory holds %q", got)
	}
	s, err := summary.Parse([]byte(simnode(t.Context(), "run", file, "--end", "30s", "-o", "json").stdout))
	if err != nil || p.Events != float64(s.Events) || p.Entities != s.Entities || p.Sampled != 30 {
		t.Errorf("plan %+v\nrun %+v, %v", p, s, err)
	}
	var layouts []string
	for _, l := range p.Layouts {
		layouts = append(layouts, fmt.Sprint(l.Nodes, "x", l.Workers))
	}
	if !slices.Equal(layouts, []string{"1x1", "1x2", "2x2", "4x2", "6x2"}) || p.Layouts[p.Recommended].Nodes != 1 {
		t.Errorf("layouts %v, of which number %d is recommended", layouts, p.Recommended)
	}
}

func TestPlanAddsTheLatencyToNodesOnly(t *testing.T) {
	file, _ := probeFile(t, "")
	p := planOf(t, file, "--sample", "1h", "--workers", "1", "--nodes", "2", "--latency", "10s")
	lookaheads := p.Events / p.EventsPerLookahead
	if one, two := p.Layouts[0].Time, p.Layouts[1].Time; one.Waiting != 0 || two.Waiting < 3*lookaheads || two.Waiting > 15*lookaheads {
		t.Errorf("about %.0f lookaheads: %+v", lookaheads, p.Layouts)
	}
}

func TestPlanSaysWhatItAssumesOrRefuses(t *testing.T) {
	file, _ := probeFile(t, "")
	sweep, _ := probeFile(t, "sweep: {replications: 2, vary: {params.entities: [7, 9]}}\n")
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{file}, Done, "sampled    the whole run, to 10s\n"},
		{[]string{file, "--end", "10000d", "--sample", "1s"}, Done, "stay as they are at the end of the sample"},
		{[]string{file, "--set", "params.lookahead=0s"}, Done, "runs in one region only"},
		{[]string{file, "--pace", "0.01"}, Done, "16.7 min"},
		{[]string{sweep}, Done, "one run of a sweep, at params.entities=7"},
		{[]string{file, "--set", "params.mode=panic"}, Failed, "panicked"},
		{[]string{file, "--latency", "fast"}, BadUsage, "--latency"},
		{[]string{file, "--sample", "0s"}, BadUsage, "--sample"},
		{[]string{file, "--set", "params.lookahead=0s", "--regions", "2"}, BadUsage, "lookahead 0"},
	} {
		r := simnode(t.Context(), append([]string{"plan", "--nodes", "4", "--sample", "1h"}, c.args...)...)
		if r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%v: exit %d, want %d and %q\n%s%s", c.args[1:], r.code, c.code, c.want, r.stdout, r.stderr)
		}
	}
}

func TestPlanGivesTheMemoryOfAModelThatDoesNotFit(t *testing.T) {
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": "model: bulky\nend: 1 s\nparams: {entities: 10000}\n"}), "s.yaml")
	o := session.Options{File: file, Models: []sim.Model{bulky()}}
	fitting := new(sampledRun)
	if sampler, err := fitting.setUp(t.Context(), o); sampler == nil {
		t.Errorf("no sampler where it fits: %v, %v", err, fitting.tooLarge)
	}
	outline, err := session.LoadOutline(t.Context(), o)
	if err != nil || !outline.Program.IsPartial() {
		t.Fatal("no outline: ", err)
	}
	r := sampledRun{plan: outline, outline: outlineOf(outline.Program), layouts: layoutsOf(outline, 8, 1), tooLarge: errors.New("too large")}
	onFour := r.describeMemory(0, 0).Layouts[2].Memory
	for room, advice := range map[uint64]string{math.MaxUint64: "at least 2 nodes", onFour: "at least 4 nodes", 1: "larger machines"} {
		var text strings.Builder
		err := r.describeMemory(0, room).print(&text)
		for _, want := range []string{advice, "nothing: too large", "10,000", "unknown  11.6 MB"} {
			if err != nil || !strings.Contains(text.String(), want) {
				t.Errorf("in %d bytes: %v, want %q in\n%s", room, err, want, &text)
			}
		}
	}
}

func TestSummaryNamesTheNodeThatOthersWaitFor(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	// Its one entity sleeps in each of its events, so only one node has work.
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 100 s\nparams: {entities: 1, mode: slow, lookahead: 1 s}\n"})
	cmd, out, errs := process(t, dir, nil, "run", "s.yaml", "--nodes", "2", "--record", "off", "--balance", "off", "-o", "json")
	if err := cmd.Run(); err != nil {
		t.Fatalf("%v: %s", err, errs)
	}
	s, err := summary.Parse(out.Bytes())
	if err != nil || s.Limit == nil || len(s.Limit.Nodes) != 2 {
		t.Fatalf("%v: %s", err, out)
	}
	// On a crowded machine, messages may take longer than the handlers.
	a, b := s.Limit.Nodes[0], s.Limit.Nodes[1]
	if a.Handlers < b.Handlers {
		a, b = b, a
	}
	if s.Limit.By == "handlers" || a.Name == b.Name || a.Handlers <= 10*b.Handlers || s.Limit.Node != a.Name && s.Limit.WaitingFor != "messages" {
		t.Errorf("limit %+v", s.Limit)
	}
}

func TestPlanTriesSpeculationWhereALookaheadHoldsFewEvents(t *testing.T) {
	skipIfShort(t)
	for flags, tries := range map[string]bool{"": true, "--sync speculative": true, "--sync conservative": false} {
		p := planOf(t, strings.Fields("phold --set params.entities=4096 --end 60s --sample 1h --workers 4 --nodes 2 "+
			"--set params.lookahead=1us "+flags)...)
		if said := strings.Join(p.Assumptions, "\n"); strings.Contains(said, "Speculation gains as much as in a trial") != tries {
			t.Errorf("%q: it assumes: %s", flags, said)
		}
		process := p.Layouts[1]
		speculates := process.Sync == "speculative"
		if p.Layouts[0].Sync != "" || p.Layouts[2].Sync != "conservative" || speculates != (process.EventsPerRound > 10) ||
			(flags != "" && speculates != tries) {
			t.Errorf("%q: got the layouts %+v", flags, p.Layouts)
		}
	}
}

func TestPlanMeasuresTheEngineInATrial(t *testing.T) {
	skipIfShort(t)
	p := planOf(t, strings.Fields("phold --set params.entities=4096 --end 60s --sample 1h --workers 8 --regions 16 --nodes 1 --sync conservative")...)
	if p.Sampled != 60 || p.Layouts[1].Time.Lock <= 0 {
		t.Errorf("got %+v", p)
	}
	if said := strings.Join(p.Assumptions, "\n"); !strings.Contains(said, "a trial with 16 regions") {
		t.Errorf("it assumes: %s", said)
	}
}

func TestPlanSaysWhenManyWorkersGainLittle(t *testing.T) {
	for wall, want := range map[float64]bool{8: true, 1: false} {
		layouts := []layoutJSON{{Nodes: 1, Workers: 1, Wall: 12}, {Nodes: 1, Workers: 32, Wall: wall}}
		p := planJSON{Lookahead: 1, Layouts: layouts, Recommended: 1}
		if got := p.advice(); strings.Contains(got, "fewer may be enough") != want {
			t.Errorf("for %v s: %s", wall, got)
		}
	}
}

func TestPlanSaysWhatAFasterLayoutWouldSave(t *testing.T) {
	const start = "Use one process with 2 workers. 4 nodes would take 9.4 s instead of 14.8 s"
	for setup, want := range map[float64]string{
		1: ": use them if saving 4.4 s, setup included, is worth the extra machines.",
		6: ", but their setup would take 6 s longer.",
	} {
		p := planJSON{Lookahead: 1, Layouts: []layoutJSON{
			{Nodes: 1, Workers: 2, Wall: 14.8, Setup: setup},
			{Nodes: 4, Workers: 2, Wall: 9.4, Setup: 2 * setup},
		}}
		if got := p.advice(); got != start+want {
			t.Errorf("got %q, want %q", got, start+want)
		}
	}
}

func TestPlanTellsOnlyALongRunOfQueuesWhatALookaheadWouldGain(t *testing.T) {
	long := planOf(t, "dispatch", "--end", "36500d", "--sample", "200ms", "--workers", "2", "--nodes", "1")
	if long.Lookahead != 0 || !strings.Contains(long.Advice, " pay") {
		t.Errorf("got the lookahead %g and the advice %q", long.Lookahead, long.Advice)
	}
	if short := planOf(t, "dispatch", "--end", "1d", "--sample", "1h"); !strings.Contains(short.Advice, "No lookahead was tried") {
		t.Errorf("got the advice %q", short.Advice)
	}
}

// A visit takes two lookaheads longer, and the lookahead has no bearing on the pauses between visits.
func TestPlanTellsWhatALookaheadMovesFromWhatItDoesNot(t *testing.T) {
	const scenario = `model: platforms
end: 100 d
templates:
  depot:
    parts: {docks: {is: resource, capacity: 100}}
    rules: [{on: start, do: "for i in range(20): spawn(van)"}]
  van:
    parts: {dock: {is: ticket, for: docks}}
    process: |
      while true:
        left = now
        wait(exponential(10 min))
        observe(away, now - left)
        came = now
        wait(dock.request(at=parent, hold=1 min))
        observe(stay, now - came)
        if now > 50 d: observe(late, 1)
platforms: [{template: depot, count: 1}]
results: {visit: stay.mean in s, pause: away.mean in s, last: late.mean}
`
	f := planFlags{RunFlags: new(RunFlags)}
	f.File, f.Models = filepath.Join(tempDirWith(t, map[string]string{"s.yaml": scenario}), "s.yaml"), models.All()
	loaded, err := session.Load(t.Context(), f.Options)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range []sim.Duration{sim.Microsecond, 10 * sim.Second, 10 * sim.Minute, sim.Hour} {
		if other, err := session.Load(t.Context(), f.withLookahead(d).Options); err != nil || other.Program.Limits.Lookahead != d {
			t.Errorf("the lookahead %v is not set: %v", d, err)
		}
	}
	sample := &forecast.Sample{Periods: []forecast.Period{{To: sim.Time(6 * sim.Hour)}}}
	l := lookaheadJSON{lookahead: sim.Second}
	l.compareAnswers(t.Context(), f, &sampledRun{plan: loaded, sample: sample})
	var text bytes.Buffer
	if l.print(&text); len(l.Answers) != 3 {
		t.Fatalf("got %s", &text)
	}
	visit, pause := l.Answers[0], l.Answers[1]
	if !visit.IsReal || math.Abs(visit.By-2) > 1e-6 || pause.IsReal || l.Answers[2].Shift != nil {
		t.Errorf("got %s", &text)
	}
}

// Only the depots have ghosts. They are few, although they handle a good share of the events.
func TestPlanCountsGhostsByEntitiesAndNotByEvents(t *testing.T) {
	const scenario = `model: platforms
end: 2 h
lookahead: 1 s
areas: {land: {west: 0 km, east: 500 km, south: 0 km, north: 500 km}}
templates:
  depot:
    parts: {docks: {is: resource, capacity: 100}}
    rules: [{on: start, do: "for i in range(50): spawn(van)"}]
  van:
    parts: {move: {is: mover, speed: 35 km/h}, dock: {is: ticket, for: docks}}
    process: |
      while true:
        wait(move.go(ahead(parent.position, uniform(0 deg, 360 deg), exponential(5 km))))
        wait(dock.request(at=parent, hold=10 min))
platforms: [{template: depot, count: 32, in: land}]
`
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": scenario}), "s.yaml")
	sampler, err := new(sampledRun).setUp(t.Context(), session.Options{File: file, Models: models.All()})
	if err != nil {
		t.Fatal(err)
	}
	l := forecast.Layout{Nodes: 1, Workers: 16, Regions: 16}
	sample, err := sampler.Run(t.Context(), time.Hour)
	if err = cmp.Or(err, sampler.Divide(t.Context(), l)); err != nil {
		t.Fatal(err)
	}
	const want = 32 * 15 / (32 * 51.0) // each depot in all other regions
	if got := sample.Periods[1].Divisions[l].Ghosts; got > 1.01*want {
		t.Errorf("got %.2f ghosts for each entity, want at most %.2f", got, want)
	}
}
