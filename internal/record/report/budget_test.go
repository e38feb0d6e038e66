package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestHugeReportStaysSmallAndSaysWhatIsMissing(t *testing.T) {
	picture := func(name string, size int) sim.Picture {
		return sim.Picture{Name: name, SVG: []byte("<svg><desc>" + strings.Repeat("x", size) + "</desc></svg>")}
	}
	for _, text := range []string{"short", strings.Repeat("/<", 50_000)} {
		r := full()
		r.Title, r.Scenario, r.Files = text, text, []string{"series.parquet", "timeline.parquet"}
		r.Warnings = slices.Repeat([]string{text}, 100)
		r.Series = slices.Repeat([]Series{{Name: text, Unit: text, Doc: text, Kind: sim.GaugeSeries, Stats: r.Series[0].Stats}}, 20_000)
		r.Pictures = append([]sim.Picture{picture("huge", 6e6)}, slices.Repeat([]sim.Picture{picture("small", 50_000)}, 999)...)
		r.Pictures[1].Caption = text
		r.RegionEvents = make([]uint64, 60_000)
		wide := map[string]any{}
		for i := range 20_000 {
			wide[fmt.Sprint(i)] = i
		}
		r.Results = map[string]any{"a": text, "b": []any{wide, map[string]any{text: 1}}, "c": []any{[]any{wide}}, "d": wide, "e": "the last result"}
		page := write(t, r)
		if len(page) >= 5_000_000 {
			t.Errorf("the page has %d bytes", len(page))
		}
		for _, want := range []string{"huge.svg", "<desc>", "of 1,000 pictures", "of 20,000 plots", "timeline.parquet", "of 20,000 series", "series.parquet", "summary.json", "the last result"} {
			if !strings.Contains(page, want) {
				t.Errorf("the page lacks %q", want)
			}
		}
	}
}

func TestNestedResultsStayWithinTheirBudget(t *testing.T) {
	var results any = strings.Repeat("/", 50)
	for range 7 {
		results = map[string]any{"a": results, "b": []any{results, 1}, "c": []any{map[string]any{"x": results, "y": results}}}
	}
	if page := write(t, Report{Results: results}); len(page) > int(resultBudget)+50_000 || !strings.Contains(page, "summary.json") {
		t.Errorf("the page has %d bytes, or does not name summary.json", len(page))
	}
}
