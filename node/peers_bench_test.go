package node_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// figureOf runs a command and returns the number that a pattern finds in its output.
func figureOf(b *testing.B, cmd *exec.Cmd, pattern string) float64 {
	out, err := cmd.CombinedOutput()
	found := regexp.MustCompile(pattern).FindSubmatch(out)
	if err != nil || found == nil {
		b.Fatalf("%v: %v\n%s", cmd, err, out)
	}
	figure, err := strconv.ParseFloat(string(found[1]), 64)
	if err != nil {
		b.Fatal(err)
	}
	return figure
}

// BenchmarkPHOLDAgainstNS3 compares one region on one worker with ns-3, if that is installed.
//
// PHOLD has one event for each entity, a lookahead of 0.1 s, a mean delay of 1 s and 50% remote
// events. Setup is left out.
func BenchmarkPHOLDAgainstNS3(b *testing.B) {
	program := filepath.Join(b.TempDir(), "phold")
	build := exec.Command("g++", "-std=c++20", "-O3", "-DNDEBUG", "-march=native", "testdata/phold_ns3.cc", "-o", program, "-lns3-core")
	if out, err := build.CombinedOutput(); err != nil {
		b.Skipf("needs g++ and ns-3 (libns3-dev on Debian): %v\n%s", err, out)
	}
	for _, n := range pholdSizes() {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var peers, ratios []float64
			for b.Loop() {
				peer := figureOf(b, exec.Command(program, fmt.Sprint(n), fmt.Sprint(pholdEnd(n).Seconds())), `(.+)`)
				_, engine := runPHOLD(b, n, pholdEnd(n), node.Options{Regions: 1, Workers: 1})
				peers, ratios = append(peers, peer), append(ratios, engine/peer)
			}
			b.ReportMetric(median(peers)/1e6, "ns3-Mev/s")
			b.ReportMetric(median(ratios), "x-ns3")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// BenchmarkPHOLDInstructions counts instructions per event, which is free of timing noise. It runs
// itself under valgrind, and subtracts a short run from a long one.
//
// With 16,384 entities an event takes 742 instructions, the model's included. Below 6,000 entities per
// region nothing is prefetched, and it takes 648.
func BenchmarkPHOLDInstructions(b *testing.B) {
	run := func(seconds int) float64 {
		out, _ := runPHOLD(b, 16384, sim.Duration(seconds)*sim.Second, node.Options{Regions: 1, Workers: 1})
		return float64(out.Events)
	}
	if seconds, err := strconv.Atoi(os.Getenv("PHOLD_SECONDS")); err == nil {
		run(seconds)
		return
	}
	if _, err := exec.LookPath("valgrind"); err != nil || testing.Short() {
		b.Skip("needs valgrind and half a minute")
	}
	count := func(seconds int) float64 {
		cmd := exec.Command("valgrind", "--tool=callgrind", "--callgrind-out-file="+filepath.Join(b.TempDir(), "out"),
			os.Args[0], "-test.run=^$", "-test.bench=PHOLDInstructions", "-test.benchtime=1x")
		cmd.Env = append(os.Environ(), "GODEBUG=asyncpreemptoff=1", "GOMAXPROCS=1", fmt.Sprint("PHOLD_SECONDS=", seconds))
		return figureOf(b, cmd, `Collected : (\d+)`)
	}
	for b.Loop() {
		b.ReportMetric((count(300)-count(20))/(run(300)-run(20)), "instructions/event")
	}
	b.ReportMetric(0, "ns/op")
}
