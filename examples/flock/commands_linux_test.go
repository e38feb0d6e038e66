package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// BenchmarkWholeCommands times whole commands, with their setup and results. It is in this package
// for the flock's plain loop. SIMNODE names the program to measure, and SIMNODE_BASELINE another
// one, which only the cases "baseline" and "swarm/sums" run. The two sides of each ratio run in
// turns, and the figure is the median.
//
// On two Xeon cores, city and emergency without flags have 0.98 to 0.99 of the speed of one region.
// While another program uses a core, these two and PHOLD have 0.89 to 0.98. A swarm of 100,000
// birds with the default settings of vicsek has 0.86 of the loop's speed, and gains 1.75 on two
// workers.
func BenchmarkWholeCommands(b *testing.B) {
	program, baseline := os.Getenv("SIMNODE"), os.Getenv("SIMNODE_BASELINE")
	if program == "" || baseline == "" {
		b.Skip("set SIMNODE and SIMNODE_BASELINE")
	}
	for _, line := range []string{
		"run airspace-us", "run city",
		"sweep grid-rts79 --replications 500", "sweep emergency --replications 16 --set lookahead=100ms",
		"sweep dispatch --replications 30", "sweep rescue --replications 100",
	} {
		reportMedian(b, "baseline/"+strings.Fields(line)[1], "speedup", func(b *testing.B) float64 {
			seconds := inShortTurns(b, baseline+" "+line, program+" "+line)
			return seconds[0] / seconds[1]
		})
	}
	for _, line := range []string{
		"run airspace-us", "run city", "run emergency --end 1000d --set lookahead=100ms",
		"run phold --set params.entities=16384 --set params.lookahead=1us --end 600s",
	} {
		for _, machine := range []string{"quiet", "busy"} {
			reportMedian(b, machine+"/"+strings.Fields(line)[1], "speedup", func(b *testing.B) float64 {
				if machine == "busy" {
					defer occupyACore(b)()
				}
				return execute(b, "0,1", program, line+" --regions 1").wall / execute(b, "0,1", program, line).wall
			})
		}
	}
	benchmarkSwarms(b, program, baseline)
}

func benchmarkSwarms(b *testing.B, program, baseline string) {
	seeing := func(seen, birds, steps int) string {
		p := flockOf(birds, seen)
		return fmt.Sprintf("run vicsek --end %ds --set params.birds=%d --set params.side=%fm "+
			"--set params.sight=%fm --set params.noise=%fdeg", steps, birds, p.Side, p.Sight, p.Noise)
	}
	swarm := func(birds, steps int) string { return seeing(10, birds, steps) }
	for _, seen := range []int{10, 100} {
		reportMedian(b, fmt.Sprint("swarm/sums", seen), "speedup", func(b *testing.B) float64 {
			line := " " + seeing(seen, 100_000, 100)
			seconds := inShortTurns(b, baseline+line, program+line+" --set params.fast=true")
			return seconds[0] / seconds[1]
		})
	}
	reportMedian(b, "swarm/loop", "speedup", func(b *testing.B) float64 {
		p := flockOf(100_000, 10)
		loop := float64(p.Birds*measuredSeconds(p)) / loopRate(p)
		return loop / execute(b, "0", program, swarm(p.Birds, measuredSeconds(p))).processor
	})
	reportMedian(b, "swarm/workers", "speedup", func(b *testing.B) float64 {
		line := swarm(100_000, 60)
		return execute(b, "0", program, line).wall / execute(b, "0,1", program, line).wall
	})
	reportMedian(b, "swarm/nodes", "speedup", func(b *testing.B) float64 {
		line := swarm(1_000_000, 20)
		return execute(b, "0", program, line).wall / execute(b, "0,1", program, line+" --nodes 2").wall
	})
	reportMedian(b, "memory", "bytes/bird", func(b *testing.B) float64 {
		const birds = 100_000_000
		return execute(b, "0,1", program, swarm(birds, 3)).peakBytes / birds
	})
}

func reportMedian(b *testing.B, name, unit string, measure func(*testing.B) float64) {
	b.Run(name, func(b *testing.B) {
		var figures []float64
		for b.Loop() {
			figures = append(figures, measure(b))
		}
		slices.Sort(figures)
		b.ReportMetric(figures[len(figures)/2], unit)
		b.ReportMetric(figures[0], "least")
		b.ReportMetric(figures[len(figures)-1], "most")
		b.ReportMetric(0, "ns/op")
	})
}

// cost is that of a command with its child processes. Times are in seconds.
type cost struct{ wall, processor, peakBytes float64 }

// execute runs a command line on a list of cores.
func execute(b *testing.B, cores, program, line string) cost {
	cmd := exec.Command("taskset", append([]string{"-c", cores, program}, strings.Fields(line)...)...)
	cmd.Dir = b.TempDir()
	start := time.Now()
	if output, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("%s: %v\n%s", cmd, err, output)
	}
	state := cmd.ProcessState
	return cost{
		wall:      time.Since(start).Seconds(),
		processor: (state.UserTime() + state.SystemTime()).Seconds(),
		peakBytes: 1024 * float64(state.SysUsage().(*syscall.Rusage).Maxrss),
	}
}

// inShortTurns returns the processor seconds of commands that take turns on one core. The speed of
// a virtual machine varies twofold within seconds, and so all of them meet the same changes.
func inShortTurns(b *testing.B, commands ...string) []float64 {
	const turn = 100 * time.Millisecond
	seconds := make([]float64, len(commands))
	core := make(chan struct{}, 1)
	var all sync.WaitGroup
	for i, line := range commands {
		cmd := exec.Command("taskset", append([]string{"-c", "0"}, strings.Fields(line)...)...)
		cmd.Dir, cmd.SysProcAttr = b.TempDir(), &syscall.SysProcAttr{Setpgid: true}
		if err := cmd.Start(); err != nil {
			b.Fatal(err)
		}
		ended := make(chan error, 1)
		all.Go(func() { ended <- cmd.Wait() })
		all.Go(func() {
			for len(ended) == 0 {
				core <- struct{}{}
				_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGCONT) // it may have ended
				time.Sleep(turn)
				_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGSTOP)
				<-core
			}
			if err := <-ended; err != nil {
				b.Errorf("%s: %v", cmd, err)
			}
			seconds[i] = (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
		})
	}
	all.Wait()
	return seconds
}

func occupyACore(b *testing.B) (release func()) {
	ctx, cancel := context.WithCancel(b.Context())
	cmd := exec.CommandContext(ctx, "taskset", "-c", "0,1", "sh", "-c", "while :; do :; done")
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	return func() {
		cancel()
		_ = cmd.Wait() // it was killed
	}
}
