//go:build linux

package hosttest

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
)

// timedPair makes the same run in two layouts.
func timedPair(b *testing.B, scenario, flags, first, second string) (x, y timedRun) {
	if testing.Short() {
		b.Skip("takes minutes")
	}
	c := speedCase{program: program(), scenario: scenario}
	x = c.timed(b, flags+" "+first)
	y = c.timed(b, flags+" "+second)
	if x.Digest != y.Digest {
		b.Errorf("got the digest %s with %q, and %s with %q; want equal digests",
			x.Digest, first, y.Digest, second)
	}
	return x, y
}

// BenchmarkManyCoresOnNodes compares whole commands on nodes with those in one process.
func BenchmarkManyCoresOnNodes(b *testing.B) {
	b.Run("first-minute", func(b *testing.B) {
		process, nodes := timedPair(b, roadGrid(b, 100_000), "--end 1min", "", "--nodes 4")
		b.ReportMetric(nodes.processor/process.processor, "cost-of-4-nodes")
	})
	b.Run("million-trips", func(b *testing.B) {
		one, nodes := timedPair(b, roadGrid(b, 1_000_000), "", "--regions 1", "--nodes 2 --workers 2")
		b.ReportMetric(one.elapsed/nodes.elapsed, "speedup-on-2-nodes")
	})
}

// BenchmarkManyCoresWithoutFlags compares the layout that a run chooses with one region and, if
// that takes over a second, with the best fixed number of regions.
//
// On two EPYC cores, each such built-in scenario has 0.95 to 1.0 of the best speed.
func BenchmarkManyCoresWithoutFlags(b *testing.B) {
	b.Run("phold-1us", func(b *testing.B) {
		const flags = "--set params.lookahead=1us --set params.entities=16384 --end 400s"
		one, two := timedPair(b, "phold", flags, "--regions 1", "--workers 2")
		b.ReportMetric(one.elapsed/two.elapsed, "speedup-on-2")
	})
	files, err := filepath.Glob("../../../scenarios/*.yaml")
	if err != nil {
		b.Fatal(err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		b.Run(name, func(b *testing.B) {
			one, chosen := timedPair(b, name, "--pace none", "--regions 1", "")
			b.ReportMetric(one.elapsed, "s-in-one-region")
			b.ReportMetric(chosen.elapsed/one.elapsed, "times-as-long")
			if one.elapsed > 1 {
				two, four := timedPair(b, name, "--pace none", "--regions 2", "--regions 4")
				b.ReportMetric(min(one.elapsed, two.elapsed, four.elapsed)/chosen.elapsed, "of-the-best")
			}
		})
	}
}

// BenchmarkRoadGridEngine compares two workers with one on half an hour of the road grid, without its
// setup and its statistics.
//
// Two workers gain 1.45 to 1.6.
func BenchmarkRoadGridEngine(b *testing.B) {
	if testing.Short() {
		b.Skip("takes ten seconds")
	}
	file := roadGrid(b, 100_000)
	seconds := func(regions int) float64 {
		s, err := scenario.Load(file, scenario.Options{Models: models.All(), End: "30 min"})
		if err != nil {
			b.Fatal(err)
		}
		out, err := node.Run(b.Context(), s.Program, node.Options{Regions: regions, ChooseRegions: true})
		if err != nil {
			b.Fatal(err)
		}
		return out.Elapsed.Seconds()
	}
	b.ReportMetric(seconds(1)/seconds(2), "speedup-on-2")
}

// BenchmarkManyCoresMemory prints the peak memory of 4 million entities in one region.
func BenchmarkManyCoresMemory(b *testing.B) {
	if testing.Short() {
		b.Skip("takes most of a gigabyte")
	}
	c := speedCase{program: program(), scenario: "phold"}
	r := c.timed(b, "--set params.entities=4000000 --end 10ms --regions 1")
	b.ReportMetric(r.Peak/(1<<20), "MiB")
}
