package report

import (
	"strings"
	"testing"
)

func TestTheOpeningAsDataHasTheFrameThatThePageShows(t *testing.T) {
	svg := func(text string) []byte { return []byte("<svg><text>" + text + "</text></svg>") }
	film := Map{SVG: svg("map"), Shown: 1, Frames: []Frame{
		{Label: "at dawn", SVG: svg("dawn")}, {Label: "at noon", SVG: svg("noon")},
	}}
	data := newView(Report{Title: "a --> b\n<i>", Maps: []Map{film}}).asData()
	figure := data.Sections[0].Figures[0]
	drawn := string(figure.SVG)
	hasFrame := strings.Contains(drawn, "map</text><svg><text>noon</text></svg><style>")
	if !hasFrame || figure.Caption != "at noon" || wellFormed(drawn) != nil {
		t.Errorf("got %s with the caption %q", drawn, figure.Caption)
	}
	if line := data.Line(); strings.Count(line, ">") != 1 || strings.Count(line, "\n") != 1 {
		t.Errorf("the title has left its comment: %s", line)
	}
}

func TestTheOpeningAsDataLeavesOutALargeDrawing(t *testing.T) {
	large := Map{SVG: []byte("<svg><text>" + strings.Repeat("x", 300_000) + "</text></svg>")}
	if data := newView(Report{Maps: []Map{large}}).asData(); data.Sections != nil {
		t.Error("the drawing is there")
	}
}
