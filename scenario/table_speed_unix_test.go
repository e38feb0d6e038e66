//go:build unix

package scenario

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/simnode/simnode/sim"
)

type resident struct {
	X         float64 `col:"x" unit:"m"`
	Y         float64 `col:"y" unit:"m"`
	Age       int     `col:"age" min:"0"`
	Household int     `col:"household"`
	Work      int     `col:"work" default:"-1"`
	Town      int     `col:"town"`
}

type keyedResident[K any] struct {
	ID        K       `col:"id" key:"yes"`
	X         float64 `col:"x" unit:"m"`
	Y         float64 `col:"y" unit:"m"`
	Age       int     `col:"age" min:"0"`
	Household int     `col:"household"`
	Work      int     `col:"work" default:"-1"`
	Town      int     `col:"town"`
	Role      string  `col:"role" enum:"pupil,worker,retired"`
}

// BenchmarkPopulation reads the files that testdata/population.py has written to the directory
// POPULATION. "load" hashes and checks a streamed table, "iterate" is one loop over its rows, and
// "slice" loads the table as a slice. The script runs it, and compares its times with pandas.
func BenchmarkPopulation(b *testing.B) {
	dir := os.Getenv("POPULATION")
	if dir == "" {
		b.Skip("run testdata/population.py")
	}
	for _, format := range []string{".csv", ".parquet"} {
		benchmarkPopulation[resident](b, dir, "plain"+format)
		benchmarkPopulation[keyedResident[int]](b, dir, "int-key"+format)
		benchmarkPopulation[keyedResident[string]](b, dir, "text-key"+format)
	}
}

func benchmarkPopulation[T any](b *testing.B, dir, name string) {
	type streamed struct{ People sim.Rows[T] }
	type slice struct {
		People []T `table:"yes"`
	}
	text := fmt.Sprintf("model: m\nend: 1 s\nparams: {people: %q}", filepath.Join(dir, name))
	path := filepath.Join(writeFiles(b, map[string]string{"s.yaml": text}), "s.yaml")
	load := func(b *testing.B, o Options) {
		if _, err := Load(path, o); err != nil {
			b.Fatal(err)
		}
	}
	b.Run(name+"/load", func(b *testing.B) {
		measure(b, func() { load(b, modelOf(func(*streamed) {})) })
	})
	b.Run(name+"/iterate", func(b *testing.B) {
		load(b, modelOf(func(p *streamed) {
			measure(b, func() {
				for range p.People.All() {
				}
			})
		}))
	})
	b.Run(name+"/slice", func(b *testing.B) {
		measure(b, func() { load(b, modelOf(func(*slice) {})) })
	})
}

// measure reports the least processor time that work takes, in all threads together.
func measure(b *testing.B, work func()) {
	used := func() float64 {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e6
	}
	least := math.Inf(1)
	for b.Loop() {
		before := used()
		work()
		least = min(least, used()-before)
	}
	b.ReportMetric(least, "cpu-ms")
}
