package sweep

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// Replications run in worker processes, so that a model that overflows its stack, exits or exhausts
// memory fails only its own run, and no worker waits for another's garbage collector. A worker is
// this executable with workerVariable set. It reads a workerInit and then batches from standard
// input, and writes a reply for each run to standard output, all as JSON but for the checkpoint.
// An empty line ends the sweep, and another workerInit may follow.
const workerVariable = "SIMNODE_SWEEP_WORKER"

// readyLine is the line that a worker prints to mark the end of any output from the program's
// start-up.
const readyLine = "simnode sweep worker\n"

type workerInit struct {
	Spec    Spec
	Regions int
	Tables  tableWriter
	// Checkpoints is nil if the runs take none.
	Checkpoints *checkpointOrders `json:",omitempty"`
	// Dir is the working directory, for a worker that has served another sweep.
	Dir string `json:",omitempty"`
}

// initLine is the form in which a workerInit is sent. The bytes of Spec.Fork follow the line as
// they are, since JSON would take several times the memory of a checkpoint.
type initLine struct {
	Init        workerInit
	LargeTables tablestore.Places
	ForkBytes   int
	// InheritsFork is set if Spec.Fork refers to the file with the descriptor forkDescriptor.
	InheritsFork bool `json:",omitempty"`
}

func (g *workerInit) writeTo(w io.Writer) error {
	line := initLine{*g, g.Spec.LargeTables, len(g.Spec.Fork), g.Spec.temporaryFork() != nil}
	line.Init.Spec.Fork = nil
	if err := json.NewEncoder(w).Encode(line); err != nil || line.ForkBytes == 0 {
		return err
	}
	_, err := w.Write(g.Spec.Fork)
	return err
}

func (g *workerInit) readFrom(r *bufio.Reader) error {
	text, err := r.ReadBytes('\n')
	for err == nil && len(text) == 1 {
		text, err = r.ReadBytes('\n')
	}
	if err != nil {
		return err
	}
	var line initLine
	if err := json.Unmarshal(text, &line); err != nil {
		return err
	}
	*g = line.Init
	g.Spec.LargeTables = line.LargeTables
	if line.InheritsFork {
		g.Spec.forkFile = temporaryFile{os.NewFile(forkDescriptor, "the temporary checkpoint")}
	}
	if line.ForkBytes > 0 {
		g.Spec.Fork = make([]byte, line.ForkBytes)
		_, err = io.ReadFull(r, g.Spec.Fork)
	}
	return err
}

type reply struct {
	Row    Row
	Wall   time.Duration
	Memory int64
	// Replayed is set if the worker has repeated the original run of a fork, which it does once.
	Replayed bool `json:",omitempty"`
	// CannotContinue is set if the error of Row is about the checkpoint in batch.Continues.
	CannotContinue bool `json:",omitempty"`
	// Fault describes a fault of the machine that has ended the run. Row is then of no use.
	Fault string `json:",omitempty"`

	// past is what the worker had done before this run. The pool sets it.
	past workerPast
}

// replyStart precedes the row in an encoded reply, and rowEnd follows the row.
const (
	replyStart = `{"Row":`
	rowEnd     = `,"Wall":`
)

func decodeReply(line []byte) (r reply, err error) {
	err = json.Unmarshal(line, &r)
	if end := bytes.LastIndex(line, []byte(rowEnd)); err == nil && end > len(replyStart) {
		r.Row.encoded = line[len(replyStart):end]
	}
	return r, err
}

// Init must be called early in main, and in TestMain, of a program that runs sweeps; cli.Main does.
// In a worker process it runs replications and exits.
func Init(models []sim.Model) {
	if os.Getenv(workerVariable) == "" {
		return
	}
	version.RestoreName()
	// The parent process handles signals, and a worker ends when its parent does.
	signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	in, out := os.Stdin, os.Stdout
	os.Stdout = os.Stderr // for models that print
	fmt.Fprintln(os.Stderr, work(bufio.NewReader(in), out, models))
	os.Exit(1)
}

func work(input *bufio.Reader, out io.Writer, models []sim.Model) error {
	go func(parent int) {
		for os.Getppid() == parent {
			time.Sleep(100 * time.Millisecond)
		}
		os.Exit(1)
	}(os.Getppid())
	// This ballast is never touched, so it takes no physical memory. It spares small runs a garbage
	// collection every few megabytes.
	defer runtime.KeepAlive(make([]byte, 16<<20))
	for {
		if err := serveSweep(input, out, models); err != nil {
			return err
		}
		// A waiting process must not keep a directory from being removed or unmounted.
		_ = os.Chdir(os.TempDir())
	}
}

// serveSweep opens a sweep and runs its replications. It returns nil when the sweep has ended.
func serveSweep(input *bufio.Reader, out io.Writer, models []sim.Model) error {
	var g workerInit
	if err := g.readFrom(input); err != nil {
		return err
	}
	if g.Dir != "" {
		if err := os.Chdir(g.Dir); err != nil {
			return err
		}
	}
	s, err := Open(g.Spec, models)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(out, "\n"+readyLine); err != nil {
		return err
	}
	r, replies := &replicator{Sweep: s, regions: g.Regions}, &workerOutput{out: out}
	r.tables = g.Tables
	ctx, endWatch := replies.watchModel()
	defer endWatch()
	defer replies.watchMemory()()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if g.Checkpoints != nil {
		r.saver = &runSaver{checkpointOrders: *g.Checkpoints, input: input, replies: replies, stop: stop}
	}
	if s.fork != nil {
		limits.CollectEarly(ctx)
	}
	for {
		r.saver.releaseInput()
		line, err := input.ReadBytes('\n')
		if err != nil || len(line) == 1 {
			return err
		}
		var b batch
		if err := json.Unmarshal(line, &b); err != nil {
			return err
		}
		if err := r.answerBatch(ctx, b, replies); err != nil {
			return err
		}
	}
}

// answerBatch replies to the runs of a batch, up to the first that fails.
func (r *replicator) answerBatch(ctx context.Context, b batch, replies *workerOutput) error {
	for ; len(b.Replications) > 0; b.Replications = b.Replications[1:] {
		r.checkpoints = r.saver.begin(b.first(), b.Continues)
		a := r.answer(ctx, b.first())
		if a.Row.Error != "" && ctx.Err() != nil { // It has not failed, but has been stopped.
			return ctx.Err()
		}
		if err := replies.send(&a); err != nil || a.Row.Error != "" {
			return err
		}
	}
	return nil
}

// memoryInterval is the least time between two readings of the peak memory, which would slow very
// short runs if one followed each run.
const memoryInterval = 50 * time.Millisecond

func (r *replicator) answer(ctx context.Context, task Row) reply {
	began := time.Now()
	row := r.run(ctx, task)
	a := reply{Row: row, Wall: time.Since(began)}
	if time.Since(r.memoryRead) > memoryInterval {
		r.memory, r.memoryRead = summary.PeakRSS(), time.Now()
	}
	a.Memory = r.memory
	a.CannotContinue = r.cannotContinue
	a.Replayed = r.fork != nil && r.fork.HasReplayed()
	a.Fault = r.fault
	r.fault = ""
	return a
}
