package node_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// warm holds the parameters of a model with entities of 128 bytes, of which a tenth send one
// another events as in PHOLD while the rest are idle.
type warm struct{ sim.Limits }

type warmState struct {
	Words [15]uint64
	Hot   bool
}

const warmLookahead = 100 * sim.Millisecond

func warmModel(entities, hot int64) sim.Model {
	return sim.Define(sim.Model{Name: "warm"}, func(b *sim.Builder, p *warm) error {
		p.Limits.Lookahead = warmLookahead
		b.SetLimits(p.Limits)
		hit := sim.DefineEvent[sim.None](b, "hit", sim.State)
		k := sim.DefineKind[warmState](b, "cell", "waits or is busy")
		step := entities / hot
		sim.OnStart(k, func(c *sim.Context, s *warmState) {
			if !s.Hot {
				hit.Schedule(c, 1e6*sim.Second, sim.None{})
				return
			}
			hit.Schedule(c, c.Rand().ExpDuration(sim.Second), sim.None{})
		})
		sim.Handle(k, hit, func(c *sim.Context, s *warmState, _ sim.None) {
			s.Words[c.Rand().IntN(15)]++
			d := warmLookahead + c.Rand().ExpDuration(900*sim.Millisecond)
			to := sim.EntityID(1 + step*c.Rand().IntN(hot))
			if c.Rand().Bernoulli(0.5) || to == c.Self() {
				hit.Schedule(c, d, sim.None{})
				return
			}
			hit.Send(c, to, d, sim.None{})
		})
		noise := sim.NewRand(1, 1) // states that cannot be compressed
		for i := range entities {
			s := warmState{Hot: i%step == 0}
			for j := range s.Words {
				s.Words[j] = noise.Uint64()
			}
			sim.Add(k, sim.Vec{}, s)
		}
		return nil
	})
}

// BenchmarkCheckpoint compares the event rate with and without a checkpoint every ten seconds into
// a real store, for a million entities of 128 bytes of which a tenth are busy. It measures whole
// periods from the start of one checkpoint to the next, except the first, which is a full
// checkpoint.
//
// The speed of a shared machine varies by more than a checkpoint costs. So both runs execute at the
// same time in separate processes, each pinned to one processor, and swap processors every second.
// Memory placement also makes processes differ, so the result is the mean of several pairs, ± its
// standard error. CHECKPOINT_NONE=1 disables checkpoints on both sides, which shows the noise.
//
//	CHECKPOINT_SECONDS=52 go test ./node -run XXX -bench 'Checkpoint$' -benchtime 5x -timeout 30m
//
// On two EPYC cores, an increment takes 0.3 to 0.4 s. Against the changed state, 1.45 times the
// bytes are passed to the database, and 1.47 times the bytes are written to the device. That leaves
// out pruning, which rewrites live data about once more. Checkpoints under 4 MB are written twice.
// At this rate of change, a checkpoint needs up to 52 increments, 6 times the state in total.
func BenchmarkCheckpoint(b *testing.B) {
	if side := os.Getenv(warmSide); side != "" {
		for b.Loop() {
			fmt.Println(warmSide, runWarm(b, side).encode(b))
		}
		return
	}
	with := withCheckpoints
	if os.Getenv("CHECKPOINT_NONE") != "" {
		with = plain
	}
	list, last := compareWarm(b, with, plain)
	for i := range list {
		list[i] = 100 * (1 - list[i])
	}
	mean, deviation := meanOf(list)
	b.ReportMetric(mean, "%-of-event-rate")
	if len(list) > 1 {
		b.ReportMetric(deviation, "±%")
	}
	if with == withCheckpoints {
		last.report(b)
	}
}

// BenchmarkHugePages compares the same run, without checkpoints, with and without huge pages.
//
//	CHECKPOINT_SECONDS=20 go test ./node -run XXX -bench HugePages -benchtime 5x -timeout 30m
//
// On two Xeon cores with Linux 6.18, the speedup is 1.13 (1.11 to 1.17 over five pairs). Small
// models gain nothing, and the request matters only where transparent huge pages are set to
// madvise.
func BenchmarkHugePages(b *testing.B) {
	list, _ := compareWarm(b, plain, smallPages)
	slices.Sort(list)
	b.ReportMetric(list[len(list)/2], "x-small-pages")
}

// compareWarm returns the ratio of the event rates of two kinds of run in each iteration, and the
// last run of the first kind.
func compareWarm(b *testing.B, one, other string) (list []float64, last warmRun) {
	for b.Loop() {
		first, second := startWarm(b, one), startWarm(b, other)
		stop := swapProcessors(first.process, second.process)
		r, o := first.wait(b), second.wait(b)
		stop()
		mine, others := r.against(&o)
		b.Logf("%.3f M events/s with %s, %.3f with %s: %.3f", mine/1e6, one, others/1e6, other, mine/others)
		list = append(list, mine/others)
		last = r
	}
	return list, last
}

// meanOf returns the mean and its standard error.
func meanOf(list []float64) (mean, deviation float64) {
	n := float64(len(list))
	for _, x := range list {
		mean += x / n
	}
	for _, x := range list {
		deviation += (x - mean) * (x - mean)
	}
	return mean, math.Sqrt(deviation / (n - 1) / n)
}

// warmSide is the environment variable that makes BenchmarkCheckpoint execute one side of a
// comparison and print its measurements.
const (
	warmSide        = "SIMNODE_BENCH_SIDE"
	withCheckpoints = "checkpoints"
	plain           = "nothing else"
	smallPages      = "small pages"
)

// warmProcess is a run in a process of its own.
type warmProcess struct {
	side    string
	cmd     *exec.Cmd
	process int
	out     bytes.Buffer
}

func startWarm(b *testing.B, side string) *warmProcess {
	w := &warmProcess{side: side}
	w.cmd = exec.Command(os.Args[0], "-test.run=^$", "-test.bench=^BenchmarkCheckpoint$", "-test.benchtime=1x", "-test.timeout=1h")
	w.cmd.Env = append(os.Environ(), warmSide+"="+side, "GOMAXPROCS=1")
	w.cmd.Stdout, w.cmd.Stderr = &w.out, &w.out
	if err := w.cmd.Start(); err != nil {
		b.Fatal(err)
	}
	w.process = w.cmd.Process.Pid
	return w
}

// wait waits for the process and returns its measurements.
func (w *warmProcess) wait(b *testing.B) (r warmRun) {
	err := w.cmd.Wait()
	_, text, _ := strings.Cut(w.out.String(), warmSide)
	if scan := json.NewDecoder(strings.NewReader(text)).Decode(&r); err != nil || scan != nil {
		b.Fatalf("the run with %s: %v, %v: %s", w.side, err, scan, &w.out)
	}
	return r
}

// swapProcessors pins two processes to one processor each, and swaps them every second until stop
// is called.
func swapProcessors(a, b int) (stop func()) {
	done, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for turn := 0; ; turn = 1 - turn {
			pin(a, turn)
			pin(b, 1-turn)
			select {
			case <-done:
				return
			case <-time.After(time.Second):
			}
		}
	}()
	return func() { close(done); <-ended }
}

// warmRun holds the measurements of one run.
type warmRun struct {
	// Shown holds samples of the event count.
	Shown []shown
	// Due holds the times at which checkpoints were due.
	Due []time.Time
	// Sizes holds the bytes passed to the store for each checkpoint.
	Sizes []uint64
	// Took holds the duration of each checkpoint.
	Took []time.Duration
	// Disk is the number of bytes written to disk after the first checkpoint.
	Disk int64
	// Pauses holds the periods for which regions were kept from running.
	Pauses []time.Duration
}

type shown struct {
	At     time.Time
	Events uint64
}

// events returns the event count at time t, by linear interpolation.
func (r *warmRun) events(t time.Time) float64 {
	i, _ := slices.BinarySearchFunc(r.Shown, t, func(s shown, t time.Time) int { return s.At.Compare(t) })
	i = min(max(i, 1), len(r.Shown)-1)
	a, b := r.Shown[i-1], r.Shown[i]
	return float64(a.Events) + float64(b.Events-a.Events)*float64(t.Sub(a.At))/float64(b.At.Sub(a.At))
}

// against returns the event rates of r and of a concurrent run over r's whole checkpoint periods.
// It omits the first period, which has a full checkpoint.
func (r *warmRun) against(other *warmRun) (mine, others float64) {
	if len(r.Due) < 3 {
		return math.NaN(), math.NaN()
	}
	from, to := r.Due[1], r.Due[len(r.Due)-1]
	seconds := to.Sub(from).Seconds()
	return (r.events(to) - r.events(from)) / seconds, (other.events(to) - other.events(from)) / seconds
}

func (r *warmRun) encode(b *testing.B) string {
	text, err := json.Marshal(r)
	if err != nil {
		b.Fatal(err)
	}
	return string(text)
}

func (r *warmRun) report(b *testing.B) {
	for i := range r.Took {
		b.Logf("checkpoint %d: %.1f MB in %v", i+1, float64(r.Sizes[i])/1e6, r.Took[i].Round(time.Millisecond))
	}
	if later := len(r.Took) - 1; later > 0 {
		b.ReportMetric(float64(r.Disk)/float64(later)/float64(warmEntities/warmBusy), "disk-bytes/changed")
	}
	if len(r.Pauses) > 0 {
		slices.Sort(r.Pauses)
		b.ReportMetric(float64(r.Pauses[len(r.Pauses)*99/100].Microseconds()), "pause-p99-µs")
		b.ReportMetric(float64(r.Pauses[len(r.Pauses)-1].Microseconds()), "pause-max-µs")
	}
}

// The model has warmEntities entities, of which one in warmBusy is busy.
const (
	warmEntities = 1_000_000
	warmBusy     = 10
)

// runWarm runs the model for CHECKPOINT_SECONDS of wall time, 5 by default.
func runWarm(b *testing.B, side string) *warmRun {
	checkpoints := side == withCheckpoints
	if side == smallPages {
		withoutHugePages(b)
	}
	d := 5 * time.Second
	if n, err := strconv.Atoi(os.Getenv("CHECKPOINT_SECONDS")); err == nil {
		d = time.Duration(n) * time.Second
	}
	prog, err := sim.NewProgram(warmModel(warmEntities, warmEntities/warmBusy), &warm{}, sim.Space{}, 1, sim.Time(1e5*sim.Second))
	if err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	o := node.Options{Regions: 4, Workers: 1}
	w := &warmSaver{b: b, every: min(10*time.Second, d/4)}
	if checkpoints {
		if w.store, err = checkpoint.Open(checkpoint.Options{Dir: b.TempDir(), Job: "bench", Node: "bench"}); err != nil {
			b.Fatal(err)
		}
		o.Checkpoints = &node.Checkpoints{Due: w.due, Number: w.store.Next, Save: w.save}
	}
	o.Progress = func(p node.Progress) {
		w.run.Shown = append(w.run.Shown, shown{time.Now(), p.Events})
		if !checkpoints {
			w.due()
		}
	}
	if _, err := node.Run(ctx, prog, o); err != nil {
		b.Fatal(err)
	}
	if checkpoints {
		if err := w.store.Close(); err != nil {
			b.Fatal(err)
		}
		w.run.Disk = writtenToDisk() - w.first
	}
	return &w.run
}

// writtenToDisk returns the bytes that this process has caused to be written to disk. It counts
// whole pages each time that they are written, except those whose file was deleted first. It
// returns 0 without /proc/self/io.
func writtenToDisk() (n int64) {
	text, _ := os.ReadFile("/proc/self/io")
	for line := range strings.Lines(string(text)) {
		var name string
		var bytes int64
		_, _ = fmt.Sscan(line, &name, &bytes)
		switch name {
		case "write_bytes:":
			n += bytes
		case "cancelled_write_bytes:":
			n -= bytes
		}
	}
	return n
}

// warmSaver writes checkpoints and measures them.
type warmSaver struct {
	b     *testing.B
	store *checkpoint.Store
	every time.Duration
	chain []uint64
	// first is the value of writtenToDisk after the first checkpoint.
	first int64
	run   warmRun
}

func (w *warmSaver) due() bool {
	now := time.Now()
	if n := len(w.run.Due); n > 0 && now.Sub(w.run.Due[n-1]) < w.every {
		return false
	}
	w.run.Due = append(w.run.Due, now)
	return true
}

func (w *warmSaver) save(k *node.Capture, _ []byte) error {
	err := w.write(k)
	if err != nil && k.Number() < 100 {
		w.b.Logf("checkpoint %d: %v", k.Number(), err)
	}
	return err
}

func (w *warmSaver) write(k *node.Capture) error {
	started := time.Now()
	for len(w.chain) > 0 && w.chain[0] < k.Base() {
		w.chain = w.chain[1:]
	}
	out, err := w.store.Write(k.Number(), 0, w.chain, 1<<20)
	if err != nil {
		return err
	}
	n := uint64(0)
	regions, err := k.Write(func(region int, kind byte, data []byte) error {
		n += uint64(len(data))
		return out.Put(region, kind, data)
	})
	if err != nil {
		out.Abort()
		return err
	}
	for _, r := range regions {
		if err := out.Describe(checkpoint.RegionPart{Region: r.Region, Base: r.Base, Entities: r.Entities, Events: r.Events, Digest: r.Digest}); err != nil {
			return err
		}
	}
	part, err := out.Close()
	if err != nil {
		return err
	}
	if err := w.store.Commit(&checkpoint.Manifest{Format: checkpoint.Format, Number: k.Number(), At: k.At(), Chain: append(slices.Clone(w.chain), k.Number()), Parts: []checkpoint.PartRef{part.Ref()}}); err != nil {
		return err
	}
	w.chain = append(w.chain, k.Number())
	if len(w.run.Sizes) == 0 {
		w.first = writtenToDisk()
	}
	w.run.Sizes, w.run.Took = append(w.run.Sizes, n), append(w.run.Took, time.Since(started))
	w.run.Pauses = append(w.run.Pauses, k.Pauses()...)
	return nil
}
