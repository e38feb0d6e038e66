package summary

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestEachFigureOfARunWithIterationsNamesItsOwn(t *testing.T) {
	w := smallTown()
	w.more = func(b *sim.Builder, _ *sim.Network) {
		b.DescribeIterations(sim.Iterations{
			Count:   3,
			Period:  30 * sim.Second,
			Results: map[string]int{"city": 3, "city.gap": 2},
			Series:  map[string]int{"delay": 3},
		})
		b.Results(func(*sim.Final) (map[string]any, error) {
			city := map[string]any{"trips": 5, "arrived": 4, "gap": 0.5}
			return map[string]any{"city": city, "calls": 7}, nil
		})
	}
	files, _ := w.mustRun(t, node.Options{Regions: 1, Places: true}, record.Summary)
	s, err := Parse([]byte(files[File]))
	if err != nil {
		t.Fatal(err)
	}
	text, _ := s.Text()
	files["text"] = string(text)
	short, _ := s.shortText()
	page, _, _ := strings.Cut(files[Page], "</html>")
	for _, shown := range []string{string(short), page} {
		if n := strings.Count(shown, " of the last iteration"); n != 1 {
			t.Errorf("the last iteration is named %d times, want once:\n%.2000s", n, shown)
		}
	}
	names := []string{"gap (iteration 2 of 3)", "calls (all 3 iterations)"}
	for file, wanted := range map[string][]string{
		File:             {`"city.trips": "iteration 3 of 3"`},
		"text":           append([]string{"\n    trips ", "city (iteration 3 of 3)"}, names...),
		"main-roads.svg": {"iteration 3 of 3, 07:34 to 07:39"},
		Page: append([]string{
			"<h3>delay</h3>", "time in the iteration (s)", "iterations are numbered",
			">all 3 iterations</text>", `cornered</td><td class="word">all 3 iterations`,
		}, names...),
	} {
		for _, want := range wanted {
			if !strings.Contains(files[file], want) {
				t.Errorf("%s lacks %q", file, want)
			}
		}
	}
}

func TestATableThatRepeatsACounterIsDrawnOnce(t *testing.T) {
	type row struct {
		N int32 `col:"n"`
	}
	w := smallTown()
	w.more = func(b *sim.Builder, n *sim.Network) {
		jams := sim.DefineCounter(b, "city.jams", "", "")
		rows := sim.DefineTable[row](b, "city_jams", "")
		rings := sim.DefineKind[int](b, "ring", "")
		sim.OnStart(rings, func(c *sim.Context, _ *int) {
			jams.Add(c, 1)
			rows.Write(c, row{})
		})
		for node := range n.Nodes() {
			sim.Add(rings, n.Position(node), 0)
		}
	}
	files, _ := w.mustRun(t, node.Options{Regions: 1, Places: true}, record.Summary)
	if maps := mapsIn(files); !strings.Contains(maps, "city.jams") || strings.Contains(maps, "city_jams") {
		t.Error("the maps should show the counter, and not the table")
	}
	if n := strings.Count(files[Page], "city_jams"); n != 1 {
		t.Errorf("the report names the table %d times, want only in the list of series", n)
	}
}

func TestTheTextShowsAGroupOfThirteenResultsInFull(t *testing.T) {
	s := Summary{Results: []byte(`{"city": {"a": 1, "b": 1, "c": 1, "d": 1, "e": 1, "f": 1, "g": 1,
		"h": 1, "i": 1, "j": 1, "k": 1, "l": 1, "without_route": 5}}`)}
	if text, err := s.Text(); err != nil || !strings.Contains(string(text), "without_route  5") {
		t.Errorf("the text lacks the last result: %v\n%s", err, text)
	}
}
