package report

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"testing"
)

func TestLabelsOfAnAxisDifferAndDoNotOverlap(t *testing.T) {
	text := regexp.MustCompile(`<text x="([^"]+)" y="([^"]+)"[^>]*>([^<]+)<`)
	style := newPlot("", "").X.Tick.Label
	for _, c := range []struct {
		axis      Axis
		low, high float64
	}{
		{Axis{}, -8e6, -1e6}, {Axis{}, 1e9, 1e9 + 7}, {Axis{}, 1, 1.00007}, {Axis{}, -7e-5, 1e-9},
		{Axis{Log: true}, 1e9, 5e11},
		{Axis{Names: []string{"AWWWWWWWWWWWWWWWWW", "BWWWWWWWWWWWWWWWWW", "CWWWWWWWWWWWWWWWWW"}}, 0, 2},
	} {
		f := Chart{X: c.axis, Curves: []Curve{{Marks: []Mark{{X: c.low}, {X: c.high}}}}}.Figure()
		var labels []string
		all, right := text.FindAllStringSubmatch(string(f.SVG), -1), 0.0
		for _, m := range all {
			if m[2] != all[0][2] { // the horizontal axis is drawn first
				break
			}
			x, _ := strconv.ParseFloat(m[1], 64)
			half := float64(style.Width(m[3])) / 2
			if x-half < right || slices.Contains(labels, m[3]) {
				t.Errorf("%v: %q overlaps or repeats %q", c, m[3], labels)
			}
			labels, right = append(labels, m[3]), x+half
		}
		if len(labels) < max(2, len(c.axis.Names)) {
			t.Errorf("%v: the labels are %q", c, labels)
		}
	}
}

func TestZeroHasNoSign(t *testing.T) {
	zero := math.Copysign(0, -1)
	for i, text := range []string{Number(zero), tickLabel(zero, 0.001), jsonNumber("-0")} {
		if text != "0" {
			t.Errorf("case %d: got %s", i, text)
		}
	}
}
