package models_test

import (
	"cmp"
	"encoding/csv"
	"html"
	"math"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/testing/shippedtest"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// These tests read a report as a user does: the heights of a line against the numbers on its axis.

func TestEveryPlottedCountIsTheRecordedOne(t *testing.T) {
	for _, example := range scenarios.All() {
		t.Run(example.Name, func(t *testing.T) { checkPlottedCounts(t, loadSmall(t, example.Name)) })
	}
}

func TestPlottedCountsOfWholeScenariosAreTheRecordedOnes(t *testing.T) {
	tier.Full(t)
	for _, name := range []string{"emergency", "dispatch", "job-shop", "epidemic-town", "harbour", "grid-rts79"} {
		loaded, err := scenario.Load(filepath.Join("..", "scenarios", name+".yaml"), scenario.Options{Models: models.All()})
		if err != nil {
			t.Fatal(err)
		}
		t.Run(name, func(t *testing.T) { shippedtest.ExpectNoBias(t, checkPlottedCounts(t, loaded).Warnings) })
	}
}

func checkPlottedCounts(t *testing.T, loaded *scenario.Scenario) *summary.Summary {
	dir := t.TempDir()
	s := writeOutputs(t, loaded, dir)
	counts, binSeconds := recordedCounts(t, loaded.Program, dir)
	page, err := os.ReadFile(filepath.Join(dir, summary.Page))
	if err != nil {
		t.Fatal(err)
	}
	lines := plottedCounts(t, string(page))
	if len(lines) == 0 && len(counts) > 0 {
		t.Errorf("none of %d counts is plotted", len(counts))
	}
	for _, line := range lines {
		// The length of a bin is written with three digits.
		share := cmp.Or(line.perSeconds, binSeconds) / binSeconds
		if math.Abs(share-1) < 0.005 {
			share = 1
		}
		if share > 1 {
			t.Errorf("%s: the counts of %g s are scaled up to %g s", line.title, binSeconds, line.perSeconds)
		}
		if !slices.ContainsFunc(counts, func(c recordedCount) bool { return line.shows(c, share) }) {
			t.Errorf("%s: no column of the timeline has the values %.4g", line.title, line.values)
		}
	}
	return s
}

func writeOutputs(t *testing.T, loaded *scenario.Scenario, dir string) *summary.Summary {
	t.Helper()
	rec, err := record.New(loaded.Program, record.Options{Dir: dir, Level: record.Statistical})
	if err != nil {
		t.Fatal(err)
	}
	out, err := node.Run(t.Context(), loaded.Program, node.Options{Regions: 1, Workers: 1, Sink: rec})
	if err != nil {
		t.Fatal(err)
	}
	if err := rec.Complete(out.Final(rec)); err != nil {
		t.Fatal(err)
	}
	loaded.Record.Report = true
	run := summary.Run{Scenario: loaded, Recorder: rec, Outcome: out, Dir: dir, Level: record.Statistical}
	s, err := run.Write()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// recordedCount is a column of timeline.csv for a counter or a table, or for one of its labels.
type recordedCount struct {
	unit   string
	values []float64
}

func recordedCounts(t *testing.T, p *sim.Program, dir string) (counts []recordedCount, binSeconds float64) {
	t.Helper()
	if len(p.Series) == 0 {
		return nil, 0
	}
	data, err := os.ReadFile(filepath.Join(dir, "timeline.csv"))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(data))).ReadAll()
	if err != nil || len(rows) < 3 {
		t.Fatalf("the timeline has %d rows: %v", len(rows), err)
	}
	const times = 2 // the columns before those of the series
	for i, s := range p.Series {
		if s.Kind != sim.CounterSeries && s.Kind != sim.TableSeries {
			continue
		}
		for column, name := range rows[0] {
			isOfLabel := column >= times+len(p.Series) && strings.HasPrefix(name, s.Name+"_")
			if column != times+i && !isOfLabel {
				continue
			}
			c := recordedCount{unit: s.Unit}
			for _, row := range rows[1:] {
				c.values = append(c.values, number(row[column]))
			}
			counts = append(counts, c)
		}
	}
	return counts, number(rows[2][0])
}

// number returns NaN for a text that is no number.
func number(text string) float64 {
	x, err := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
	if err != nil {
		return math.NaN()
	}
	return x
}

// plottedCount is a line whose axis says "UNIT per TIME" or, if perSeconds is 0, "UNIT, running total".
type plottedCount struct {
	title, unit string
	perSeconds  float64
	values      []float64
	// tolerance is the value of a twentieth of a pixel.
	tolerance float64
}

// shows reports whether the line is a part of a column, whose values are multiplied by share.
func (l plottedCount) shows(c recordedCount, share float64) bool {
	if l.unit != c.unit && l.unit != "" {
		shown, _, isShownKnown := units.Read(l.unit)
		recorded, _, isRecordedKnown := units.Read(c.unit)
		if !isShownKnown || !isRecordedKnown {
			return false
		}
		factor, _ := new(big.Rat).Quo(recorded, shown).Float64()
		share *= factor
	}
	agree := func(plotted, recorded float64) bool { return math.Abs(plotted-recorded*share) <= l.tolerance }
	for from := 0; from+len(l.values) <= len(c.values); from++ {
		recorded := slices.Clone(c.values[from : from+len(l.values)])
		for i := 1; i < len(recorded) && l.perSeconds == 0; i++ {
			recorded[i] += recorded[i-1]
		}
		if slices.EqualFunc(l.values, recorded, agree) {
			return true
		}
	}
	return false
}

var (
	figurePattern = regexp.MustCompile(`(?s)<figure><h3>(.*?)</h3>(.*?)</figure>`)
	tickPattern   = regexp.MustCompile(`<text x="[^"]*" y="([^"]*)" text-anchor="end">([^<]*)<`)
	textPattern   = regexp.MustCompile(`<text[^>]*>([^<]*)<`)
	legendPattern = regexp.MustCompile(`</i>([^<]*)<`)
	linePattern   = regexp.MustCompile(`<path d="([^"]*)"[^>]*stroke-width="1.75"`)
	heightPattern = regexp.MustCompile(`[,V]([\d.]+)`)
	totalPattern  = regexp.MustCompile(`\(([^()]*?)(?:, )?running total\)`)
	ratePattern   = regexp.MustCompile(`\(([^()]*?) ?per (second|minute|hour|day|week|year|[\d.,]+ [a-z]+)\)`)
)

func plottedCounts(t *testing.T, page string) (lines []plottedCount) {
	t.Helper()
	for _, figure := range figurePattern.FindAllStringSubmatch(page, -1) {
		title, svg := html.UnescapeString(figure[1]), figure[2]
		var texts []string
		for _, text := range textPattern.FindAllStringSubmatch(svg, -1) {
			texts = append(texts, text[1])
		}
		axes := strings.Join(texts, " ")
		legend := legendPattern.FindAllStringSubmatch(svg, -1)
		for i, path := range linePattern.FindAllStringSubmatch(svg, -1) {
			label := axes
			if strings.Contains(axes, "units in the legend") {
				label = legend[i][1]
			}
			if total := totalPattern.FindStringSubmatch(label); total != nil {
				line := plottedCount{title: title, unit: total[1]}
				line.values, line.tolerance = readHeights(svg, path[1])
				for len(line.values) > 1 && math.Abs(line.values[0]) <= line.tolerance { // it may be the warm-up
					line.values = line.values[1:]
				}
				lines = append(lines, line)
			}
			if rate := ratePattern.FindStringSubmatch(label); rate != nil {
				line := plottedCount{title: title, unit: rate[1], perSeconds: secondsIn(t, rate[2])}
				line.values, line.tolerance = readHeights(svg, path[1])
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// readHeights returns the value of each step of a line.
func readHeights(svg, path string) (values []float64, tolerance float64) {
	const baseline = 4 // pixels from a tick down to its label
	ticks := tickPattern.FindAllStringSubmatch(svg, -1)
	first, last := ticks[0], ticks[len(ticks)-1]
	perPixel := (number(last[2]) - number(first[2])) / (number(first[1]) - number(last[1]))
	for _, height := range heightPattern.FindAllStringSubmatch(path, -1) {
		values = append(values, number(first[2])+(number(first[1])-baseline-number(height[1]))*perPixel)
	}
	return values, perPixel / 20
}

// secondsIn reads a time such as "hour" or "5 min".
func secondsIn(t *testing.T, text string) float64 {
	t.Helper()
	amount, unit, hasAmount := strings.Cut(text, " ")
	if !hasAmount {
		amount, unit = "1", text
	}
	size, _, known := units.Read(unit)
	if !known {
		t.Fatalf("%q is no time", text)
	}
	seconds, _ := size.Float64()
	return number(amount) * seconds
}
