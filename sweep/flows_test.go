package sweep

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/summary"
)

const (
	// ring is a town whose banks are joined by a bridge and by a longer road.
	ring = `from,to,length,speed_limit,name
a,b,400 m,10 m/s,West Street
b,c,200 m,10 m/s,=Bridge <script>
c,d,400 m,10 m/s,East Street
a,e,500 m,10 m/s,Ring
e,d,600 m,10 m/s,Ring
`
	ringNodes = "name,x (m),y (m)\na,0,0\nb,400,0\nc,600,0\nd,1000,0\ne,450,200\n"
	// twoFiles compares the town with one that lacks the bridge and has a new road.
	twoFiles = "vary: {params.map: [open.csv, closed.csv]}, replications: 6"
)

// townSweep returns a sweep of the ring. settings are those of its service roads.
func townSweep(t *testing.T, settings, section string) *Sweep {
	t.Helper()
	dir := t.TempDir()
	bridge := "b,c,200 m,10 m/s,=Bridge <script>\n"
	for name, text := range map[string]string{
		"open.csv":   ring,
		"closed.csv": strings.Replace(ring, bridge, "", 1) + "b,e,700 m,10 m/s,New Road\n",
		"nodes.csv":  ringNodes,
		"s.yaml": "model: platforms\nparams: {map: open.csv, demand: 1}\n" +
			"services: {town: {is: roads, file: params.map, nodes: nodes.csv, trips: 150, " +
			"scale: params.demand, " + settings + "}}\nsweep: {" + section + "}\n",
	} {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	t.Chdir(dir) // so that summaries name the same scenario
	s, err := Load(t.Context(), Spec{Name: "s.yaml"}, testModels())
	check(t, err)
	return s
}

// vehiclesAlone makes a run by itself, and returns a property of the links in its GeoJSON, by key.
func vehiclesAlone(
	t *testing.T, s *Sweep, point, replication int, property string,
) map[string]float64 {
	t.Helper()
	v, err := s.Template.At(point)
	check(t, err)
	p, err := v.Program(s.Seed(point, replication))
	check(t, err)
	recorder, err := record.New(p, record.Options{})
	check(t, err)
	out, err := node.Run(t.Context(), p, node.Options{Regions: 1, Sink: recorder})
	check(t, err)
	check(t, recorder.Complete(out.Final(recorder)))
	var text bytes.Buffer
	for _, f := range p.OutputFiles() {
		if f.Name == "town_links.geojson" {
			check(t, f.Write(out.Final(recorder), &text))
		}
	}
	byKey := map[string]float64{}
	for _, p := range propertiesIn(t, text.Bytes()) {
		byKey[fmt.Sprint(p["from"], ">", p["to"])] = p[property].(float64)
	}
	return byKey
}

func propertiesIn(t *testing.T, geoJSON []byte) (list []map[string]any) {
	t.Helper()
	var file struct {
		Features []struct{ Properties map[string]any }
	}
	check(t, json.Unmarshal(geoJSON, &file))
	for _, f := range file.Features {
		list = append(list, f.Properties)
	}
	return list
}

func TestDifferencesOfLinksAreThoseOfSingleRuns(t *testing.T) {
	for _, c := range []struct {
		settings, section, property string
		tolerance                   float64
	}{
		{"iterations: 2", "common: true", "vehicles", 1e-9},
		{"iterations: 1", "common: false", "vehicles", 1e-9},
		{"delays: functions", "common: true", "equilibrium_vehicles", 0.02},
	} {
		if !tier.IsFull() && c.settings != "iterations: 2" {
			continue
		}
		s, out := townSweep(t, c.settings, twoFiles+", baseline: 0, "+c.section), t.TempDir()
		ran(t, s, Options{Out: out, Workers: 1})
		var runs [2][]map[string]float64
		for i := range 12 {
			runs[i/6] = append(runs[i/6], vehiclesAlone(t, s, i/6, i%6, c.property))
		}
		links := propertiesIn(t, content(t, out, linksMapFile))
		if len(links) != 12 {
			t.Fatalf("%v: got %d links, want the 12 of both files", c, len(links))
		}
		for _, got := range links {
			var was, now, pairs stats.Moments
			key := got["key"].(string)
			for i := range 6 {
				was.Add(runs[0][i][key])
				now.Add(runs[1][i][key])
				pairs.Add(runs[1][i][key] - runs[0][i][key])
			}
			want := stats.Welch(now, was)
			if s.Common {
				want = stats.Paired(pairs)
			}
			for name, x := range map[string]float64{
				"n": 6, "baseline": was.Mean, "difference": want.Mean, "stderr": want.StdErr,
			} {
				if !(math.Abs(got[name].(float64)-x) <= c.tolerance) {
					t.Errorf("%v: link %s has %s %v, want %v", c, key, name, got[name], x)
				}
			}
			// Skewness only widens Student's interval.
			low, high := want.Interval(0.95)
			if got["low"].(float64) > low+5*c.tolerance || got["high"].(float64) < high-5*c.tolerance {
				t.Errorf("%v: got %v, want an interval around [%v, %v]", c, got, low, high)
			}
		}
	}
}

func TestLinksAreNamedInTextReportAndTable(t *testing.T) {
	s, out := townSweep(t, "", twoFiles+", common: true, baseline: 0"), t.TempDir()
	result, _ := ran(t, s, Options{Out: out, Workers: 1})
	flows := result.Comparison.Flows[0]
	if flows.Losses[0].Name != "=Bridge <script>" || flows.Losses[0].Difference.Mean >= 0 {
		t.Errorf("got the losses %v, want the bridge first", flows.Losses)
	}
	isRing := func(d LinkDifference) bool { return d.Name == "Ring" }
	i := slices.IndexFunc(flows.Gains, isRing)
	if i < 0 || slices.ContainsFunc(flows.Gains[i+1:], isRing) {
		t.Errorf("got the gains %v, want the ring once", flows.Gains)
	}
	// A client of a cluster prints a summary that it has read.
	var read Summary
	check(t, json.Unmarshal(content(t, out, summary.File), &read))
	wantTexts(t, "the text", printed(t, &read), "=Bridge <script>", "Ring", "in 6 runs",
		"lacks 2 of the baseline's links and has 2 others")
	page := string(content(t, out, summary.Page))
	wantTexts(t, "the report", page, "=Bridge &lt;script&gt;", "interval includes 0", "more vehicles")
	wantTexts(t, linksFile, string(content(t, out, linksFile)), ",'=Bridge <script>,",
		"network,key,name,ways,n,baseline,difference,stderr,low,high,margin,within_margin ")
}

func sameFiles(t *testing.T, how string, s *Summary, got, want string) {
	t.Helper()
	if !slices.Contains(s.Files(), linksFile) {
		t.Errorf("%s: got the files %v, want %s too", how, s.Files(), linksFile)
	}
	for _, name := range s.Files() {
		if !bytes.Equal(content(t, got, name), content(t, want, name)) {
			t.Errorf("%s: %s differs", how, name)
		}
	}
}

func TestDifferencesOfLinksDoNotDependOnHowTheSweepRan(t *testing.T) {
	tier.Full(t)
	const section = "vary: {params.demand: [1, 2]}, antithetic: true, common: true, " +
		"replications: "
	s, want := townSweep(t, "", section+"6, baseline: 1"), t.TempDir()
	ran(t, s, Options{Out: want, Workers: 1})

	out := t.TempDir()
	ran(t, s, Options{Out: out, Part: Part{1, 2}, Workers: 2})
	result, _ := ran(t, s, Options{Out: out, Part: Part{0, 2}, Merge: true, Workers: 2})
	sameFiles(t, "in parts", result, out, want)

	ran(t, townSweep(t, "", section+"6"), Options{Out: out})
	if exists(out, "compare_links.*") {
		t.Error("a sweep without a baseline has left files about links")
	}

	out = t.TempDir()
	ran(t, townSweep(t, "", section+"2"), Options{Out: out, Workers: 1})
	result, progress := ran(t, s, Options{Out: out, Workers: 1})
	if sameFiles(t, "with a later baseline", result, out, want); progress.Reused != 4 {
		t.Errorf("%d runs were reused, want 4", progress.Reused)
	}
}

func TestRowsOfAnEarlierProgramAreKeptWithoutAMap(t *testing.T) {
	s, out := townSweep(t, "", twoFiles+", baseline: 0"), t.TempDir()
	ran(t, s, Options{Out: out, Workers: 1})
	files, err := filepath.Glob(filepath.Join(out, ledgerDir, "*.rows"))
	check(t, err)
	var earlier []byte
	for line := range bytes.Lines(content(t, files[0], "")) {
		var r Row
		_, _, data, _ := decodeLine(line)
		check(t, json.Unmarshal(data, &r))
		r.Flows = nil
		line, err = encodeLine(r)
		check(t, err)
		earlier = append(earlier, line...)
	}
	build, _ := thisBuild()
	check(t, os.Remove(files[0]))
	ofOtherBuild := strings.Replace(files[0], build, strings.Repeat("0", 16), 1)
	check(t, os.WriteFile(ofOtherBuild, earlier, 0o600))
	result, progress := ran(t, s, Options{Out: out, Workers: 1})
	warns(t, result, "6 of 6 runs with ", "did not store the traffic", "--fresh")
	if progress.Reused != 12 || result.Comparison.Flows != nil || exists(out, "compare_links.*") {
		t.Errorf("%d runs were reused, and the files are %v", progress.Reused, result.Files())
	}
}

func TestOnlyTheFirstPointsAreMapped(t *testing.T) {
	s := townSweep(t, "", "vary: {params.demand: {from: 0.1, to: 1, count: 10}}, "+
		"replications: 1, baseline: 9")
	result, _ := ran(t, s, Options{Workers: 1, Brief: true})
	warns(t, result, "the first 8 of 9 points")
	if flows := result.Comparison.Flows; len(flows) != maxMapped || len(flows[0].Losses) == 0 {
		t.Errorf("got %v, want 8 points with losses", flows)
	}
}

func TestRowsKeepFlowsWithinTheirLimits(t *testing.T) {
	s := townSweep(t, "", twoFiles)
	v, err := s.Template.At(0)
	check(t, err)
	p, err := v.Program(1, false)
	check(t, err)
	network := networksWithFlows(p)[0].Title
	keeping := maxFlowValues / 10 / 2
	for replication, want := range map[int]bool{keeping - 1: true, keeping: false} {
		row := Row{Replication: replication}
		totals := map[string][]float64{network: make([]float64, 10)}
		check(t, s.setFlows(&row, p, replicate.Result{Flows: totals}))
		if hasTotals(row.Flows) != want {
			t.Errorf("replication %d has %v", replication, row.Flows)
		}
	}

	// These are the counts of a large city, with a mean of 500 vehicles on a link.
	random, totals := rand.New(rand.NewPCG(1, 1)), make([]float64, 100_000)
	for i := range totals {
		totals[i] = math.Floor(500 * random.ExpFloat64())
	}
	f := RunFlows{Links: len(totals), Keys: "k"}
	f.setTotals(totals)
	if len(f.Totals) > maxFlowBytes || !slices.Equal(f.totals(), totals) {
		t.Errorf("100,000 links take %d bytes, or have changed", len(f.Totals))
	}
	var point pointFlows
	point.add(99, &f, s.runsWithFlows([]RunFlows{f}))
	point.add(100, &f, s.runsWithFlows([]RunFlows{f}))
	point.add(0, &f, 0)
	point.add(0, &RunFlows{Links: f.Links, Keys: f.Keys}, 2)
	point.add(0, &RunFlows{Links: f.Links, Keys: f.Keys, Totals: f.Totals[:100], Scale: 1}, 2)
	if len(point.runs) != 1 || point.tooLarge != 2 || point.unkept != 1 {
		t.Errorf("got %d runs, %d too large and %d not kept, want 1, 2 and 1",
			len(point.runs), point.tooLarge, point.unkept)
	}
}
