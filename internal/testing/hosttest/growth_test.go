//go:build linux

package hosttest

import (
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"time"
)

// BenchmarkMoreNodes runs jobs of equal size for each node on more and more processes, and reports
// what the recorder and the mean other member use. A further node coordinates. PHOLD only starts
// and finishes. The swarm takes 10 steps and a checkpoint. SIMNODE may name another program.
//
// Nodes that share a few cores take longer, and meanwhile spend processor time on heartbeats. So
// four swarms on 4 nodes run side by side, to be as crowded as one on 16. Compare the processor
// seconds of two jobs only if their wall times are similar.
func BenchmarkMoreNodes(b *testing.B) {
	if other := os.Getenv("SIMNODE"); other != "" {
		b.Setenv(programEnv, other)
	}
	entities, birds := 500_000, 250_000
	if testing.Short() {
		entities, birds = 1000, 1000
	}
	for _, destinations := range []string{"uniform", "spatial"} {
		for _, n := range []int{2, 8} {
			b.Run(fmt.Sprintf("phold-%s-%d", destinations, n), func(b *testing.B) {
				const text = "model: phold\nend: 1 ms\nparams: {entities: %d, destinations: %s}\n"
				measureNodes(b, 1, n, fmt.Sprintf(text, n*entities, destinations))
			})
		}
	}
	for _, n := range []int{4, 16} {
		b.Run(fmt.Sprint("vicsek-", n), func(b *testing.B) {
			const text = "model: vicsek\nend: 10 s\nparams: {birds: %d, side: %.0f m}\n"
			side := 30 * math.Sqrt(float64(n*birds)) // the density of the built-in scenario
			measureNodes(b, 16/n, n, fmt.Sprintf(text, n*birds, side), "--checkpoint-every-sim", "5s")
		})
	}
}

// measureNodes runs a job on some clusters of n members at once, and reports on the first.
func measureNodes(b *testing.B, clusters, n int, scenario string, flags ...string) {
	var all []*cluster
	for range clusters {
		c := newCluster(b, nodeSpecs(1, n, 0))
		c.start()
		c.useAPIsOf("c0")
		c.watch(c.submit(c.scenario(phold(1000, "1 ms")))) // all nodes have joined
		all = append(all, c)
	}
	c := all[0]
	var before []map[string]float64
	for _, m := range c.list[1:] {
		before = append(before, c.metrics(m.name))
	}
	for _, other := range all[1:] {
		other.submit(other.scenario(scenario), flags...)
	}
	began := time.Now()
	result := parse(b, c.watch(c.submit(c.scenario(scenario), flags...)))

	figures := map[string]float64{"ns/op": 0, "wall-s": time.Since(began).Seconds()}
	for i, m := range c.list[1:] {
		who, share, after := "node-", 1/float64(n-1), c.metrics(m.name)
		if i == 0 {
			who, share = "recorder-", 1
		}
		used := func(metric string) float64 { return share * (after[metric] - before[i][metric]) }
		figures[who+"s"] += used("process_cpu_seconds_total")
		figures[who+"sent-MB"] += used("link_bytes_sent_total") / 1e6
		figures[who+"received-MB"] += used("link_bytes_received_total") / 1e6
		figures[who+"peak-MB"] += share * c.nodes[m.name].peakResident() / 1e6
	}
	for unit, x := range figures {
		b.ReportMetric(x, unit)
	}
	b.Log("digest", result.Digest)
}

// peakResident returns the most resident memory that the process has had, in bytes.
func (p *process) peakResident() float64 {
	data, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.working()))
	var kilobytes float64
	if err == nil {
		_, rest, _ := strings.Cut(string(data), "VmHWM:")
		_, err = fmt.Sscan(rest, &kilobytes)
	}
	if err != nil {
		p.t.Fatalf("memory of %s: %v", p.name, err)
	}
	return 1024 * kilobytes
}
