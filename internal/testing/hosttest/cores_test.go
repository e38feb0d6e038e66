//go:build linux

package hosttest

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// timedRun is a whole command: its summary, and its times in seconds.
type timedRun struct {
	summary
	Peak    float64 `json:"peak_rss_bytes"`
	Scaling struct {
		Total struct {
			Computed []float64 `json:"computed_s"`
		}
	}
	elapsed, processor float64
}

func (c speedCase) timed(b *testing.B, flags string) (r timedRun) {
	args := slices.Concat([]string{"run", c.scenario, "-o", "json", "--no-progress"}, strings.Fields(flags))
	cmd := exec.CommandContext(b.Context(), c.program, args...)
	cmd.Dir = b.TempDir()
	began := time.Now()
	out, err := cmd.Output()
	r.elapsed = time.Since(began).Seconds()
	if err == nil {
		err = json.Unmarshal(out, &r)
	}
	if err != nil {
		b.Fatalf("%v: %v", args, err)
	}
	r.processor = (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	return r
}

// BenchmarkManyCores compares the speedups that --scaling computes with those of two real workers.
// They are those of whole commands over --regions 1, from one run of each kind. The computed ones
// fall by up to half while the host is busy.
//
// On two EPYC cores, a flock of 400,000 gains 1.58, against 1.41 computed for 2 cores, 9.3 for 16
// and 16 for 64. The 100,000 platforms gain 1.28, against 1.72, 8.0 and 14.
func BenchmarkManyCores(b *testing.B) {
	if testing.Short() {
		b.Skip("takes five minutes")
	}
	walkers, err := filepath.Abs("testdata/walkers.yaml")
	if err != nil {
		b.Fatal(err)
	}
	for _, c := range []struct {
		speedCase
		manyRegions string
	}{
		{speedCase{name: "air", program: program(), scenario: "airspace-us"}, "64"},
		{flockCase(b), "128"},
		{speedCase{name: "platforms", program: program(), scenario: walkers}, "128"},
		{speedCase{name: "roads", program: program(), scenario: roadGrid(b, 100_000)}, "128"},
	} {
		b.Run(c.name, func(b *testing.B) {
			one := c.timed(b, "--regions 1")
			with := func(flags string) timedRun {
				r := c.timed(b, flags)
				if r.Digest != one.Digest {
					b.Errorf("%s: got the digest %s, want %s", flags, r.Digest, one.Digest)
				}
				return r
			}
			b.ReportMetric(one.elapsed, "s-in-one-region")
			many := with("--workers 1 --sync conservative --regions " + c.manyRegions)
			b.ReportMetric(many.processor/one.processor, "cost-of-many-regions")
			two := with("--workers 2")
			b.ReportMetric(one.elapsed/two.elapsed, "speedup-on-2")
			b.ReportMetric(one.Wall/two.Wall, "events-speedup-on-2")
			for _, cores := range []string{"2", "16", "64"} {
				computed := with("--scaling " + cores).Scaling.Total.Computed
				b.ReportMetric(one.elapsed/computed[len(computed)-1], "computed-on-"+cores)
			}
		})
	}
}
