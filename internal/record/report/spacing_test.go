package report

import (
	"html"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/picture"
)

// helvetica returns the width of an ASCII text in Helvetica, by the metrics that Adobe publishes,
// and enlarged by 15 % for wider typefaces. Any other character counts as a square.
func helvetica(text string) (width float64) {
	fromSpace := []float64{
		278, 278, 355, 556, 556, 889, 667, 191, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556, 556, 556, 556, 556, 556,
		556, 556, 278, 278, 584, 584, 584, 556, 1015, 667, 667, 722, 722, 667, 611, 778, 722, 278, 500, 667, 556, 833, 722, 778,
		667, 778, 722, 667, 611, 722, 667, 944, 667, 667, 611, 278, 278, 278, 469, 556, 333, 556, 556, 500, 556, 556, 278, 556,
		556, 222, 222, 500, 222, 833, 556, 556, 556, 556, 333, 500, 278, 556, 500, 722, 500, 500, 500, 334, 260, 334, 584,
	}
	for _, r := range text {
		if r > '~' {
			width += 1000
		} else {
			width += fromSpace[r-' ']
		}
	}
	return width / 1000 * picture.TextSize * 1.15
}

func TestNoCharacterIsWiderThanItsEstimate(t *testing.T) {
	for r := ' '; r <= '~'; r++ {
		if got, least := textWidth(string(r)), helvetica(string(r)); got < least || got > 1.6*least {
			t.Errorf("%q is estimated at %g pixels, and takes %g", r, got, least)
		}
	}
}

// placed is a text of a plot with the rectangle that it covers.
type placed struct {
	text                     string
	left, right, top, bottom float64
}

func heightOf(svg string) string {
	_, rest, _ := strings.Cut(svg, ` height="`)
	height, _, _ := strings.Cut(rest, `"`)
	return height
}

// textsOf returns the texts of a figure, those at the ticks of the horizontal axis first. It fails
// the test if a text overlaps another or leaves the canvas.
func textsOf(t rapid.TB, f Figure) (all []placed) {
	t.Helper()
	const above, below = 0.75 * picture.TextSize, 0.24 * picture.TextSize // the baseline
	height, _ := strconv.ParseFloat(heightOf(string(f.SVG)), 64)
	for _, m := range regexp.MustCompile(`<text x="([^"]+)" y="([^"]+)"([^>]*)>([^<]+)<`).FindAllStringSubmatch(string(f.SVG), -1) {
		x, _ := strconv.ParseFloat(m[1], 64)
		y, _ := strconv.ParseFloat(m[2], 64)
		text := html.UnescapeString(m[4])
		half := helvetica(text) / 2
		p := placed{text, x - half, x + half, y - above, y + below}
		if strings.Contains(m[3], `"end"`) {
			p.left, p.right = x-2*half, x
		} else if strings.Contains(m[3], `"start"`) {
			p.left, p.right = x, x+2*half
		}
		if strings.Contains(m[3], "rotate(-90)") {
			p = placed{text, p.top, p.bottom, -p.right, -p.left}
		}
		if !(p.left >= 0 && p.right <= plotWidth && p.top >= 0 && p.bottom <= height) {
			t.Errorf("%+v leaves the canvas", p)
		}
		for _, q := range all {
			if p.left < q.right && q.left < p.right && p.top < q.bottom && q.top < p.bottom {
				t.Errorf("%+v overlaps %+v", p, q)
			}
		}
		all = append(all, p)
	}
	return all
}

func TestLabelsOfAnAxisDifferAndDoNotOverlap(t *testing.T) {
	for _, c := range []struct {
		axis      Axis
		low, high float64
	}{
		{Axis{}, -8e6, -1e6}, {Axis{}, 1e9, 1e9 + 7}, {Axis{}, 1, 1.00007}, {Axis{}, -7e-5, 1e-9},
		{Axis{Log: true}, 1e9, 5e11},
		{Axis{Names: []string{"AWWWWWWWW WWWWWWWWW", "BWWWWWWWW WWWWWWWWW", "CWWWWWWWW WWWWWWWWW"}}, 0, 2},
	} {
		var labels []string
		all := textsOf(t, Chart{X: c.axis, Curves: []Curve{{Marks: []Mark{{X: c.low}, {X: c.high}}}}}.Figure())
		for _, p := range all {
			if p.top != all[0].top {
				continue
			}
			if slices.Contains(labels, p.text) {
				t.Errorf("%v: %q repeats one of %q", c, p.text, labels)
			}
			labels = append(labels, p.text)
		}
		if len(labels) < max(2, len(c.axis.Names)) {
			t.Errorf("%v: the labels are %q", c, labels)
		}
	}
}

func TestALongTitleIsNotCrossedByTheOtherAxis(t *testing.T) {
	marks := []Mark{{X: 1, Y: -1}, {X: 1.5, Y: 1, Low: 1, High: 1}}
	textsOf(t, Chart{X: Axis{Label: " "}, Y: Axis{Label: "WWWWWWWWWWWWWW", Log: true, Names: []string{}}, Curves: []Curve{{Marks: marks}}}.Figure())
}

func TestTextsOfAnyChartStayApartAndOnTheCanvas(t *testing.T) {
	words := rapid.StringMatching(`[ -~]{0,70}|W{1,70}|[a-z ]{0,200}|[一-十]{1,70}`)
	axis := rapid.Custom(func(t *rapid.T) Axis {
		a := Axis{Label: words.Draw(t, "label"), Log: rapid.Bool().Draw(t, "log")}
		if rapid.Bool().Draw(t, "named") {
			a.Names = rapid.SliceOfN(words, 0, 40).Draw(t, "names")
		}
		return a
	})
	rapid.Check(t, func(t *rapid.T) {
		v := rapid.SliceOfN(rapid.Float64(), 4, 4).Draw(t, "values")
		marks := []Mark{{X: v[0], Y: v[1], Low: v[1], High: v[1]}, {X: v[2], Y: v[3], Low: v[3], High: v[3]}}
		textsOf(t, Chart{X: axis.Draw(t, "x"), Y: axis.Draw(t, "y"), Curves: []Curve{{Marks: marks}}}.Figure())
	})
}

func TestLongTextsAreShownWhole(t *testing.T) {
	for _, long := range []string{
		"Urgent calls reached in time (%)",
		strings.Repeat("Urgent calls that a crew reached within the target ", 4) + "(%)",
		"department.doctors.waiting.of.the.highest.grade.in.the.night",
		strings.Repeat("目標時間内に到着した緊急通報の割合", 5),
	} {
		for _, count := range []int{1, 3, 20} {
			axis := Axis{Label: long, Names: slices.Repeat([]string{long}, count)}
			shown := ""
			for _, p := range textsOf(t, Chart{X: axis, Y: axis, Curves: []Curve{{Marks: []Mark{{}}}}}.Figure()) {
				shown += p.text
			}
			want := strings.Repeat(long, 2*count+2)
			if strings.ReplaceAll(shown, " ", "") != strings.ReplaceAll(want, " ", "") {
				t.Errorf("%d names and the titles %q are shown as %q", count, long, shown)
			}
		}
	}
}

func TestLinesBreakBetweenWordsThenAfterPunctuation(t *testing.T) {
	for text, want := range map[string][]string{
		"Wait for a\ndoctor (min)": {"Wait for a", "doctor (min)"},
		"port.berths.waiting":      {"port.berths.", "waiting"},
		"待ち時間の平均値です":               {"待ち時間の平", "均値です"},
	} {
		if got := wrap(text, 100); !slices.Equal(got, want) {
			t.Errorf("%q is wrapped as %q", text, got)
		}
	}
}

func TestMarksStandAtTheirTicks(t *testing.T) {
	svg, err := plotLine(Line{Values: []float64{0, 10, math.NaN(), 10}}, 4, "", true)
	if err != nil {
		t.Fatal(err)
	}
	// The grid has a line for each half of a bin, and then for 0, 2, ... 10.
	grid := regexp.MustCompile(`M([\d.]+),([\d.]+)[VH]`).FindAllStringSubmatch(string(svg), 9+6)
	x := func(bin int) string { return grid[2*bin][1] }
	zero, ten := grid[9][2], grid[14][2]
	if want := `d="M` + x(0) + "," + zero + "H" + x(1) + "V" + ten + "H" + x(2) + "M" + x(3) + "," + ten + "H" + x(4) + `"`; !strings.Contains(string(svg), want) {
		t.Errorf("%s lacks %s", svg, want)
	}
}

func TestBarsStartAtZero(t *testing.T) {
	for _, heights := range [][2]float64{{100, 101}, {-100, -101}} {
		f := Chart{Shape: Bars, Curves: []Curve{{Marks: []Mark{
			{X: 5, Y: heights[0], High: math.NaN(), Width: 1}, {X: 6, Y: heights[1], High: math.NaN(), Width: 1},
		}}}}.Figure()
		if all := textsOf(t, f); !slices.ContainsFunc(all, func(p placed) bool { return p.text == "0" }) {
			t.Errorf("bars of %v have no tick at 0: %v", heights, all)
		}
	}
}

func TestLabelsThatLookLikeMarkupStayText(t *testing.T) {
	label := `<g ` + picture.Ink.Fill() + `>&`
	chart := Chart{X: Axis{Label: label + "\x00"}, Curves: []Curve{{Marks: []Mark{{}}}}}
	p, err := chart.Picture("p")
	for _, svg := range []string{string(p.SVG), string(chart.Figure().SVG)} {
		if err != nil || wellFormed(svg) != nil || !strings.Contains(svg, ">"+html.EscapeString(label)+"<") {
			t.Errorf("%v, %v: %s", err, wellFormed(svg), svg)
		}
	}
}

func TestZeroHasNoSign(t *testing.T) {
	zero := math.Copysign(0, -1)
	for i, text := range []string{Number(zero), tickLabel(zero, 0.001), RoundedJSON("-0")} {
		if text != "0" {
			t.Errorf("case %d: got %s", i, text)
		}
	}
}

func TestMarksLeaveTheirTickOnlyToMakeRoom(t *testing.T) {
	for second, want := range map[float64]bool{1: true, 0: false} {
		curves := []Curve{{Marks: []Mark{{X: 0}}}, {Marks: []Mark{{X: second}}}}
		p, err := Chart{X: Axis{Names: []string{"a", "b"}}, Curves: curves}.plot()
		if err != nil {
			t.Fatal(err)
		}
		if x := p.layers[0].(markLayer).marks[0].X; (x == 0) != want {
			t.Errorf("beside a mark in category %g, the mark of category 0 is at %g", second, x)
		}
	}
}
