package summary

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// headings returns the headings of a report's plots and maps.
func headings(page string) (list []string) {
	for _, match := range regexp.MustCompile(`<figure><h3>([^<]*)`).FindAllStringSubmatch(page, -1) {
		list = append(list, match[1])
	}
	return list
}

func TestTheReportCallsSeriesByTheirTitles(t *testing.T) {
	w := smallTown()
	w.space = sim.Space{Kind: sim.Earth}
	w.titles = []sim.ResultTitle{
		{Result: "series.heard <all>.sum", Title: "Heard", Rank: 1},
		{Result: "series.graded", Title: "Wait <b>"},
		{Result: "series.delay", Title: "Wait <b>"},
		{Result: "series.cornered", Title: "At the corner"},
		{Result: "series.delay.max", Rank: 2},
	}
	w.more = func(b *sim.Builder, _ *sim.Network) {
		b.DescribeIterations(sim.Iterations{Count: 2, Period: 50 * sim.Second, Series: map[string]int{"cornered": 1}})
	}
	files, _ := w.mustRun(t, node.Options{Regions: 1, Places: true}, record.Summary)
	want := []string{
		"Map of load over time",
		"Wait &lt;b&gt; (delay)",
		"Wait &lt;b&gt; (graded)",
		"At the corner (iteration 1 of 2)",
		"heard &lt;all&gt;",
		"Results by place",
	}
	convergence := regexp.MustCompile(`(?s)<h2>Iterations</h2>.*?</details>`)
	if got := headings(convergence.ReplaceAllString(files[Page], "")); len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
		t.Errorf("the report has the headings %q, want %q first", got, want)
	}
	if !strings.Contains(mapsIn(files), ">Wait &lt;b&gt; (delay)<") {
		t.Error("the map of delay lacks its title")
	}
	if !strings.Contains(files[Page], ">Series cornered<") {
		t.Error("no caption gives the name of the series cornered")
	}
	if strings.Contains(files[File], "titles: ") || strings.Contains(files["series.csv"], "corner ") {
		t.Errorf("the titles have caused a warning, or changed a file:\n%s\n%s", files[File], files["series.csv"])
	}
}

func TestAModelsPlotKeepsItsTitledSeries(t *testing.T) {
	w := smallTown()
	w.titles = []sim.ResultTitle{{Result: "series.delay", Title: "Wait"}}
	w.more = func(b *sim.Builder, _ *sim.Network) { b.Plot("Both", "delay", "cornered") }
	files, _ := w.mustRun(t, node.Options{Regions: 1}, record.Summary)
	plot := regexp.MustCompile(`(?s)<h3>Both</h3>.*?</figure>`).FindString(files[Page])
	if !strings.Contains(plot, "Wait, mean (min)") || !strings.Contains(plot, "cornered (running total)") {
		t.Errorf("the plot does not name both series: %s", plot)
	}
}
