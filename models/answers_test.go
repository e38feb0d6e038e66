package models_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// These tests read what the report of a user's own study opens with.

// study runs a scenario, given more files as pairs of name and text.
func study(t *testing.T, text string, set []string, files ...string) (s *summary.Summary, page string) {
	t.Helper()
	dir := t.TempDir()
	for file := range slices.Chunk(append(files, "s.yaml", "model: platforms\n"+text), 2) {
		if err := os.WriteFile(filepath.Join(dir, file[0]), []byte(file[1]), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	loaded, err := scenario.Load(filepath.Join(dir, "s.yaml"), scenario.Options{Models: models.All(), Set: set})
	if err != nil {
		t.Fatal(err)
	}
	out := t.TempDir()
	writeOutputs(t, loaded, out)
	read := func(name string) []byte {
		data, err := os.ReadFile(filepath.Join(out, name))
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	if s, err = summary.Parse(read(summary.File)); err != nil {
		t.Fatal(err)
	}
	return s, string(read(summary.Page))
}

func answerTitles(s *summary.Summary) (list []string) {
	for _, path := range titles.Answers(s.Titles) {
		list = append(list, titles.Find(s.Titles, path).Title)
	}
	return list
}

const shop = `
end: 10 h
lookahead: 0
params: {gap: 10 min}
templates:
  shop: {parts: {tills: resource}, rules: [{every: params.gap, do: spawn(customer)}]}
  customer:
    parts: {turn: {is: ticket, for: tills}}
    process: wait(turn.request(hold=5 min)); count(happy_customers, label=now > 5 h); observe(pH_value, 7); remove()
platforms: [{template: shop}]
`

func TestAStudyOpensWithItsOwnAnswersOrElseWithThoseOfItsParts(t *testing.T) {
	for more, want := range map[string][]string{
		"": {"Happy customers", "pH value, mean", "Wait (tills), mean", "Length of the queue (tills), mean",
			"Capacity in use (tills), mean", "Not served (tills)"},
		"results: {share_happy: happy_customers / 100}": {"Share happy"},
		"titles: {shop.tills.busy.max: {rank: 1}}":      {"Capacity in use (tills), max"},
		"titles: {pH_value: {title: Acidity, rank: 1}}": {"Acidity, mean"},
	} {
		if s, _ := study(t, shop+more, nil); !slices.Equal(answerTitles(s), want) {
			t.Errorf("with %q, the answers are %q, want %q", more, answerTitles(s), want)
		}
	}
}

func TestARoadStudyOpensWithItsTripTimeAndDoesNotPlotItByArrival(t *testing.T) {
	s, page := study(t, "services: {city: {is: roads, file: links.csv, trips: 300}}", nil,
		"links.csv", "from,to,length (m)\na,b,1000\nb,c,1000\nc,d,1000\n")
	if got := answerTitles(s); len(got) == 0 || got[0] != "Mean trip time" {
		t.Errorf("the answers are %q", got)
	}
	if strings.Contains(page, "<h3>Trip time</h3>") || !strings.Contains(page, "<h3>Vehicles under way</h3>") {
		t.Error("the report should plot the vehicles under way, but not the trip time")
	}
}

func TestOnlyARandomRunIsCalledOneDraw(t *testing.T) {
	const command = "--set &#39;params.gap=9 min&#39;</code>"
	set := []string{"seed=5", "params.gap=9 min"}
	for _, c := range []struct {
		old, edited string
		isRandom    bool
	}{
		{"", "", false},
		{"every: params.gap", "rate: 1 / params.gap", true},
		{"hold=5 min", "hold=exponential(5 min)", true}, // only removed platforms draw
	} {
		s, page := study(t, strings.Replace(shop, c.old, c.edited, 1), set)
		text, _ := s.Text()
		for _, says := range []bool{s.Random, strings.Contains(page, command), strings.Contains(string(text), "one random draw")} {
			if says != c.isRandom {
				t.Errorf("with %q, the summary or the report says that the run is random: %t", c.edited, says)
			}
		}
		if strings.Contains(page, "--set seed") {
			t.Error("the command for a sweep repeats the seed")
		}
	}
}

func TestOnlyWarningsThatCanBiasStandAboveTheAnswers(t *testing.T) {
	s, page := study(t, strings.Replace(shop, "hold=5 min", "hold=50 min", 1)+"titles: {nothing: Nothing}", nil)
	answers := strings.Index(page, `<div class="opening`)
	var sides []bool
	for _, w := range s.WarningDetails {
		mark := "[" + w.Code
		if strings.Count(page, mark) != 1 || (strings.Index(page, mark) < answers) != w.CanBias {
			t.Errorf("%v is on the wrong side of the answers, or is not there once", w)
		}
		sides = append(sides, w.CanBias)
	}
	if !slices.Contains(sides, true) || !slices.Contains(sides, false) {
		t.Errorf("want warnings of both kinds, got %v", s.WarningDetails)
	}
}

func TestAResultThatRepeatsAnotherIsBetterTheSameWay(t *testing.T) {
	s, _ := study(t, `
end: 1 h
templates:
  shop:
    parts: {till: {is: resource, capacity: 1}}
    rules: [{every: 1 min, do: "observe(sale, 3); observe(stock, 2)"}]
platforms: [{template: shop}]
results:
  slow: shop.till.wait.p90 in min
  served: shop.till.wait.count
  spread: shop.till.wait.sd
  slack: 1 h - shop.till.wait.mean
  busy: shop.till.busy.mean
  queue: shop.till.waiting.mean
  takings: sale.sum
  held: stock.mean
titles:
  sale: {better: higher}
  queue: {better: neither}`, nil)
	want := map[string]sim.Better{"slow": sim.LowerIsBetter, "takings": sim.HigherIsBetter}
	for _, name := range s.OwnResults {
		if got := titles.Find(s.Titles, name).Better; got != want[name] {
			t.Errorf("%s: better is %q, want %q", name, got, want[name])
		}
	}
}

func TestTheReportListsEachParameterOnce(t *testing.T) {
	_, page := study(t, `
end: 1 s
params: {tills: 2, speed: 8 km/h, motto: <b>}
templates: {shop: {}}
platforms: [{template: shop}]`, []string{"params.tills=3"})
	top, _, _ := strings.Cut(page, "</header>")
	for _, row := range []string{"tills</th><td>", "tills</th><td>3<", "speed</th><td>8 km/h<", "&lt;b&gt;"} {
		if strings.Count(top, row) != 1 {
			t.Errorf("the header does not have %s once", row)
		}
	}
}
