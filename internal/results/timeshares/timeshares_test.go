package timeshares

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestPrintedPercentagesAddUpTo100(t *testing.T) {
	got := Line{{"saw", Times{1, 1, 1}}}.Text(strings.ToUpper)
	want := []string{
		"machine  working  blocked  starved   broken  off shift",
		"SAW       33.4 %   33.3 %   33.3 %    0.0 %      0.0 %",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestALongLinePointsAtItsBottleneck(t *testing.T) {
	var line Line
	for i := range 300 {
		line = append(line, Machine{fmt.Sprint("m<", i), Times{2, 1, 1}})
	}
	line[200].Times = Times{Working: 1, Waiting: 1}
	text := line.Text(strings.ToLower)
	if len(text) != 14 || !strings.HasPrefix(text[12], "m<200") || !strings.HasSuffix(text[0], "waiting") {
		t.Errorf("the table is\n%s", strings.Join(text, "\n"))
	}
	pictures := line.Pictures()
	for i, want := range []string{"blocked or starved least: m&lt;200", "m&lt;299"} {
		svg := pictures[i].SVG
		if err := xml.Unmarshal(svg, new(struct{})); err != nil || !bytes.Contains(svg, []byte(want)) {
			t.Errorf("picture %d lacks %q, or has the error %v", i, want, err)
		}
	}
}
