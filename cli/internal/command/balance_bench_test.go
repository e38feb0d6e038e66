package command

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/summary"
)

// BenchmarkBalance runs two node processes with balance off and auto alternately, and reports the
// median speedup.
//
// On two EPYC cores, crowd gains 1.39, and 1.07 with an even load.
func BenchmarkBalance(b *testing.B) {
	for _, c := range []struct{ name, flags string }{
		{"uneven", ""},
		{"even", "--set params.groups=0 --set params.people=40000 --end 1min"},
	} {
		b.Run(c.name, func(b *testing.B) {
			if testing.Short() {
				c.flags += " --end 2s"
			}
			seconds := func(balance string) float64 {
				cmd, out, errs := process(b, b.TempDir(), nil, strings.Fields("run crowd --nodes 2 --regions 4 --workers 2 -o json --balance "+balance+" "+c.flags)...)
				if err := cmd.Run(); err != nil {
					b.Fatalf("%v: %s", err, errs)
				}
				s, err := summary.Parse(out.Bytes())
				if err != nil {
					b.Fatal(err)
				}
				return s.Wall
			}
			var ratios []float64
			for b.Loop() {
				ratios = append(ratios, seconds("off")/seconds("auto"))
			}
			slices.Sort(ratios)
			b.Logf("%.2f", ratios)
			b.ReportMetric(ratios[len(ratios)/2], "speedup")
		})
	}
}
