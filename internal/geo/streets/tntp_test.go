package streets

import (
	"fmt"
	"strings"
	"testing"
)

// readLink reads a network of one link from 1 to 2, and describes that link.
func readLink(t *testing.T, o Options, headings, cells string) (link string, n *Network) {
	o.Profile = Cars
	n, err := o.Read([]byte("<END OF METADATA>\n"+headings+"\n1 2 "+cells+" ;\n"), nil)
	if err != nil {
		t.Fatalf("%s: %v", cells, err)
	}
	l := n.Links[0]
	return fmt.Sprintf("%.0f m %.0f s %g lanes %.0f/h toll %g",
		l.Length, l.FreeTime, l.Lanes, l.Capacity*hour, l.Toll), n
}

const (
	namedUnits = "~ length (km) time (min)\n"
	laneHeads  = "~ from to capacity length time b power speed critical_speed lanes ;"
	threeLanes = "300 1 1 0.15 4 60 45 3"
)

func TestTNTPUnitsComeFromSettingsOrHeadingsOrGetAWarning(t *testing.T) {
	const (
		quarter = "2000 20 0.25 0.15 4 80 7 1"
		total   = "1000 m 60 s 3 lanes 300/h toll 0"
		summed  = "1000 m 60 s 3 lanes 900/h toll 0"
	)
	for _, c := range []struct {
		units                 Units
		headings, cells, want string
		warnings              []string
	}{
		{Units{}, "", quarter, "20000 m 900 s 1 lanes 2000/h toll 7", []string{"hours", "kilometres"}},
		{Units{}, "", "900 800 1 0 0", "800 m 60 s", []string{"minutes", "in metres"}},
		{Units{}, "", "900 100 50 0 0", "100000 m 3000 s", []string{"minutes", "kilometres"}},
		{Units{}, "", "900 275 7 0 0", "5833 m 420 s", []string{"minutes", "computed from"}},
		{Units{}, "~ length (miles) time (0.01 h)", quarter, "32187 m 900 s", []string{"hours"}},
		{Units{}, "~ LENGTH [Feet] fftt(secs)", "900 1000 30 0 0", "305 m 30 s", nil},
		{Units{Seconds: 36}, "", "900 6 10 0 0", "6000 m 360 s", []string{"kilometres"}},
		{Units{Seconds: 3600, Metres: 1609.344}, namedUnits, quarter, "32187 m 900 s", nil},
		{Units{}, namedUnits + "~ capacity (per lane)\n" + laneHeads, threeLanes, summed, nil},
		{Units{}, namedUnits + "~ capacity (pcphpl)\n" + laneHeads, threeLanes, summed, nil},
		{Units{}, "~\tfrom\tto\tcapacity (veh/h/lane)\tlength (km)\ttime (min)\tb\tpower\tlanes\t;",
			"300 1 1 0.15 4 3", summed, nil},
		{Units{}, namedUnits + "~ total capacity\n" + laneHeads, threeLanes, total, nil},
		{Units{}, namedUnits + laneHeads, threeLanes, total, []string{"totals for all lanes"}},
		{Units{CapacityPer: "link"}, namedUnits + laneHeads, threeLanes, total, nil},
		{Units{CapacityPer: "lane"}, namedUnits + laneHeads, threeLanes, summed, nil},
		{Units{}, namedUnits + "~ capacity (per lane)", threeLanes, "300/h", []string{"no lanes column"}},
		{Units{}, namedUnits + "~ capacity (veh/day)", threeLanes, "300/h", []string{"veh/day"}},
		{Units{CapacityFactor: 0.1}, namedUnits + "~ capacity (veh/day)", "36000 1 1 0 0",
			"2 lanes 3600/h", nil},
	} {
		got, n := readLink(t, Options{Units: c.units}, c.headings, c.cells)
		n.Warnings = append(n.Warnings, Refusals(n)...)
		warned := len(n.Warnings) == len(c.warnings)
		for i := 0; warned && i < len(c.warnings); i++ {
			warned = strings.Contains(n.Warnings[i].Text, c.warnings[i])
		}
		if !strings.Contains(got, c.want) || !warned {
			t.Errorf("%+v, %q: got %s and %v, want %s and warnings with %q",
				c.units, c.headings, got, n.Warnings, c.want, c.warnings)
		}
	}
}

func TestImpassableTNTPLinksAreCountedAndLeaveTheirJunctions(t *testing.T) {
	_, n := readLink(t, Options{}, namedUnits, "900 1 1 0 0 ;\n2 3 0 1 0 0 0 ;\n2 4 900 0 inf 0 0")
	if len(n.Links) != 1 || len(n.Junctions) != 4 ||
		!strings.Contains(fmt.Sprint(n.Warnings), "line 5: skipped 2 of 3 links") {
		t.Errorf("got %d links, %d junctions and %v, want 1, 4 and a warning about 2 links",
			len(n.Links), len(n.Junctions), n.Warnings)
	}
}
