package command

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// beat is a row of the metronome.
type beat struct {
	Time time.Duration `json:"time_ns"`
	// Ran is the Unix time of its event, in nanoseconds.
	Ran int64 `json:"ran"`
	// read is the Unix time at which it arrived.
	read int64
}

// metronome has two entities that take turns to write a row with the wall time.
func metronome() sim.Model {
	type params struct {
		Gap    sim.Duration `default:"10 ms" doc:"the mean time between rows"`
		Random bool         `default:"false" doc:"whether gaps are exponential"`
	}
	type row struct {
		Ran int64 `col:"ran"`
	}
	type state struct{ Other sim.EntityID }
	type nudge struct{ N int64 }
	model := sim.Model{Name: "metronome", Summary: "writes when its events run", Version: 1}
	return sim.Define(model, func(b *sim.Builder, p *params) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Microsecond})
		kind := sim.DefineKind[state](b, "hand", "")
		table := sim.DefineTable[row](b, "beats", "")
		turn := sim.DefineEvent[sim.None](b, "turn", sim.Planned)
		sim.OnStart(kind, func(c *sim.Context, s *state) {
			if s.Other == 1 {
				turn.Schedule(c, 10*sim.Millisecond, sim.None{})
			}
		})
		sim.Handle(kind, turn, func(c *sim.Context, s *state, _ sim.None) {
			table.Write(c, row{time.Now().UnixNano()})
			turn.Send(c, s.Other, gapAfter(c.Now(), p.Gap, p.Random), sim.None{})
		})
		sim.Handle(kind, sim.DefineInput[nudge](b, "nudge", ""), func(*sim.Context, *state, nudge) {})
		b.SetName(sim.Add(kind, sim.Vec{}, state{Other: 2}), "left")
		sim.Add(kind, sim.Vec{}, state{Other: 1})
		return nil
	})
}

func gapAfter(t sim.Time, mean sim.Duration, random bool) sim.Duration {
	if !random {
		return mean
	}
	factor := rand.New(rand.NewPCG(uint64(t), 1)).ExpFloat64()
	return max(sim.Duration(factor*float64(mean)), sim.Microsecond)
}

// metronomeRun is a process that runs the metronome at pace 1, and emits its rows.
type metronomeRun struct {
	cmd     *exec.Cmd
	inputs  io.Writer
	rows    io.Reader
	printed strings.Builder
}

func startMetronome(t testing.TB, flags string) *metronomeRun {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	args := strings.Fields("run m.yaml --pace 1 --emit beats --out out " + flags)
	r := &metronomeRun{cmd: exec.CommandContext(t.Context(), program, args...)}
	r.cmd.Dir = tempDirWith(t, map[string]string{"m.yaml": "model: metronome\nend: 10 s\n"})
	r.cmd.Env = append(os.Environ(), fmt.Sprint(asProgram, "=", os.Getpid()))
	r.cmd.Stderr = &r.printed
	if r.inputs, err = r.cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if r.rows, err = r.cmd.StdoutPipe(); err != nil {
		t.Fatal(err)
	}
	if err := r.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return r
}

// finish reads the remaining rows, and the summary.
func (r *metronomeRun) finish(t testing.TB) ([]beat, *summary.Summary) {
	beats := readBeats(t, r.rows)
	if err := r.cmd.Wait(); err != nil {
		t.Fatalf("%v: %s", err, &r.printed)
	}
	data, err := os.ReadFile(filepath.Join(r.cmd.Dir, "out", "summary.json"))
	if err != nil {
		t.Fatal(err)
	}
	s, err := summary.Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	return beats, s
}

// nudge sends inputs until the run has ended.
func (r *metronomeRun) nudge() {
	for {
		if _, err := fmt.Fprintln(r.inputs, `{"n": 1}`); err != nil {
			return
		}
		time.Sleep(37 * time.Millisecond)
	}
}

func readBeats(t testing.TB, from io.Reader) (beats []beat) {
	for lines := bufio.NewScanner(from); lines.Scan(); {
		b := beat{read: time.Now().UnixNano()}
		if err := json.Unmarshal(lines.Bytes(), &b); err != nil {
			t.Error(err)
		}
		beats = append(beats, b)
	}
	return beats
}

//simnode:race
func TestPacedRunOnNodesEmitsEachRowOnceAndReportsItsLateness(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r := startMetronome(t, "--nodes 2 --end 1s")
	beats, s := r.finish(t)
	for i, b := range beats {
		if b.Time != time.Duration(i+1)*10*time.Millisecond {
			t.Fatalf("row %d is for %v", i, b.Time)
		}
	}
	pace := s.Limit.Pace
	if len(beats) != 99 || pace == nil || pace.Asked != 1 || pace.Possible <= 0 || pace.Lateness.Max <= 0 {
		t.Errorf("%d rows, and the summary\n%s", len(beats), &r.printed)
	}
}

// BenchmarkOnTime compares the lateness of rows at a reader in another process with that of a plain
// sleeping loop, which runs at the same time. It also measures the processor time of an idle run.
//
// A run writes 100 rows a second at pace 1, and lateness counts from the most punctual row. On a
// quiet Xeon, the loop's median is 0.55 to 1.1 ms. An idle run takes 2.2% of a core in one process,
// and 7.4% on two nodes.
func BenchmarkOnTime(b *testing.B) {
	for _, layout := range [][2]string{{"process", ""}, {"nodes", "--nodes 2"}} {
		name, flags := layout[0], layout[1]
		b.Run(name+"/periodic", func(b *testing.B) { measureLateness(b, flags, false) })
		b.Run(name+"/random", func(b *testing.B) { measureLateness(b, flags, true) })
		b.Run(name+"/fed", func(b *testing.B) { measureLateness(b, flags+" --feed - --data data", false) })
		b.Run(name+"/idle", func(b *testing.B) { measureIdling(b, flags) })
	}
}

func measureLateness(b *testing.B, flags string, random bool) {
	from, to, err := os.Pipe()
	if err != nil {
		b.Fatal(err)
	}
	defer from.Close()
	go sleepingLoop(to, random)
	looped := make(chan []beat, 1)
	go func() { looped <- readBeats(b, from) }()

	r := startMetronome(b, fmt.Sprint(flags, " --set params.random=", random))
	go r.nudge()
	beats, s := r.finish(b)
	reportLateness(b, "reader", beats)
	reportLateness(b, "loop", <-looped)
	b.ReportMetric(1000*s.Limit.Pace.Lateness.Median, "summary-median-ms")
	b.ReportMetric(1000*s.Limit.Pace.Lateness.P99, "summary-p99-ms")
	b.ReportMetric(0, "ns/op")
}

// sleepingLoop writes the rows of the metronome without simnode.
func sleepingLoop(to io.WriteCloser, random bool) {
	defer to.Close()
	const gap = 10 * sim.Millisecond
	began := time.Now()
	for t := sim.Time(gap); t < sim.Time(10*sim.Second); t = t.Add(gapAfter(t, gap, random)) {
		time.Sleep(time.Duration(t) - time.Since(began))
		fmt.Fprintf(to, "{\"time_ns\": %d, \"ran\": %d}\n", int64(t), time.Now().UnixNano())
	}
}

// reportLateness takes the most punctual event to have run when it was due. So the way from an event
// to the reader counts in full, and an event that ran early would make all others seem late.
func reportLateness(b *testing.B, name string, beats []beat) {
	origin := beats[0].Ran
	for _, x := range beats {
		origin = min(origin, x.Ran-int64(x.Time))
	}
	var late []float64
	for _, x := range beats {
		late = append(late, float64(x.read-origin-int64(x.Time))/1e6)
	}
	slices.Sort(late)
	b.ReportMetric(late[len(late)/2], name+"-median-ms")
	b.ReportMetric(late[len(late)*99/100], name+"-p99-ms")
}

func measureIdling(b *testing.B, flags string) {
	if runtime.GOOS != "linux" {
		b.Skip("it reads /proc")
	}
	r := startMetronome(b, flags+" --end 7s --set params.gap=1h")
	if _, err := bufio.NewReader(r.rows).ReadString('\n'); err != nil {
		b.Fatal(err)
	}
	time.Sleep(time.Second)
	pid := fmt.Sprint(r.cmd.Process.Pid)
	before := timeOnProcessors(pid)
	const span = 5 * time.Second
	time.Sleep(span)
	b.ReportMetric(100*(timeOnProcessors(pid)-before).Seconds()/span.Seconds(), "%-of-a-core")
	b.ReportMetric(0, "ns/op")
	r.finish(b)
}

// timeOnProcessors adds up the threads of a process and of its descendants. A thread that has just
// ended counts for nothing.
func timeOnProcessors(pid string) (sum time.Duration) {
	threads, _ := filepath.Glob("/proc/" + pid + "/task/*")
	for _, thread := range threads {
		var used time.Duration
		stat, _ := os.ReadFile(thread + "/schedstat")
		_, _ = fmt.Sscan(string(stat), &used)
		sum += used
		children, _ := os.ReadFile(thread + "/children")
		for child := range strings.FieldsSeq(string(children)) {
			sum += timeOnProcessors(child)
		}
	}
	return sum
}
