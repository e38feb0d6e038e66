package platforms_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// growthScenarios returns the scenarios of testdata/growth.txt, each after a line with its name.
func growthScenarios(t testing.TB) []string {
	text, err := os.ReadFile("testdata/growth.txt")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(string(text), "\n== ")[1:]
}

func growthCase(t testing.TB, text string, size int) *platformtest.Case {
	const hills = "ncols 2\nnrows 2\nxllcorner -50000\nyllcorner -50000\ncellsize 50000\n0 9\n5 2\n"
	text += fmt.Sprintf("\nparams: {n: %d}\n", size)
	if strings.Contains(text, "field") {
		text += "areas: {field: {centre: [0 m, 0 m], radius: sqrt(params.n) * 200 m}}\n"
	}
	return platformtest.New(t, platforms.Model(), text, "block.geojson", block, "hills.asc", hills)
}

func TestEveryPartHasAScenarioOfGrowth(t *testing.T) {
	all := growthScenarios(t)
	for _, part := range platforms.Parts() {
		if !regexp.MustCompile(`is: ` + part.Name + `\b`).MatchString(strings.Join(all, "\n")) {
			t.Errorf("testdata/growth.txt has no scenario with %s", part.Name)
		}
	}
	for _, named := range all {
		name, text, _ := strings.Cut(named, "\n")
		t.Run(name, func(t *testing.T) { growthCase(t, text, 10).Run() })
	}
}

// BenchmarkTenTimesTheSize reports as growth the time of one large run over that of ten small ones.
// It is 1 where the cost follows the job, and 10 where the cost grows with the job's square.
func BenchmarkTenTimesTheSize(b *testing.B) {
	size := 1000
	if testing.Short() {
		size = 10
	}
	timed := func(c *platformtest.Case) time.Duration {
		began := time.Now()
		c.Run()
		return time.Since(began)
	}
	for _, named := range growthScenarios(b) {
		name, text, _ := strings.Cut(named, "\n")
		b.Run(name, func(b *testing.B) {
			var small, large time.Duration
			for b.Loop() {
				for range 10 {
					small += timed(growthCase(b, text, size))
				}
				large += timed(growthCase(b, text, 10*size))
			}
			b.ReportMetric(large.Seconds()/float64(b.N), "s/large")
			b.ReportMetric(large.Seconds()/small.Seconds(), "growth")
		})
	}
}
