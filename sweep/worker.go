package sweep

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"time"

	fastjson "github.com/goccy/go-json"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// This file has the messages between a pool and its worker processes, and what a worker does with
// them. All are JSON, but for the checkpoint of a fork.

// greeting is the workers.Greeting of a sweep.
type greeting struct {
	Spec    Spec
	Regions int
	Tables  tableWriter
	// Checkpoints is nil if the runs take none.
	Checkpoints *checkpointOrders `json:",omitempty"`
}

// greetingLine is the form in which a greeting is sent. The bytes of Spec.Fork follow the line as
// they are, since JSON would take several times the memory of a checkpoint.
type greetingLine struct {
	Init        greeting
	LargeTables tablestore.Places
	ForkBytes   int
	// InheritsFork is set if Spec.Fork refers to workers.InheritedFile.
	InheritsFork bool `json:",omitempty"`
}

func (g *greeting) Send(w io.Writer) error {
	line := greetingLine{*g, g.Spec.LargeTables, len(g.Spec.Fork), g.Spec.temporaryFork() != nil}
	line.Init.Spec.Fork = nil
	if err := json.NewEncoder(w).Encode(line); err != nil || line.ForkBytes == 0 {
		return err
	}
	_, err := w.Write(g.Spec.Fork)
	return err
}

func (g *greeting) Close() { g.Tables.close() }

func (g *greeting) readFrom(r *bufio.Reader) error {
	text, err := r.ReadBytes('\n')
	if err != nil {
		return err
	}
	var line greetingLine
	if err := json.Unmarshal(text, &line); err != nil {
		return err
	}
	*g = line.Init
	g.Spec.LargeTables = line.LargeTables
	if line.InheritsFork {
		g.Spec.forkFile = temporaryFile{workers.InheritedFile("the temporary checkpoint")}
	}
	if line.ForkBytes > 0 {
		g.Spec.Fork = make([]byte, line.ForkBytes)
		_, err = io.ReadFull(r, g.Spec.Fork)
	}
	return err
}

// batch is runs of one point, in the order in which a worker performs them.
type batch struct {
	// Like is what the rows of the runs have in common.
	Like         Row
	Replications []int
	// Continues is the file of the checkpoint from which a single run continues, or "".
	Continues string `json:",omitempty"`
}

// batchOf returns a batch with a single run.
func batchOf(task Row) batch { return batch{Like: task, Replications: []int{task.Replication}} }

// first returns the row that the first run fills in.
func (b batch) first() Row {
	task := b.Like
	task.Replication = b.Replications[0]
	return task
}

// reply is the answer to one run. Row is its first field, as workers.ReplyStart requires.
type reply struct {
	Row    Row
	Wall   time.Duration
	Memory int64
	// Setup is the part of Wall in which the model was set up. A worker's first setup reads the inputs.
	Setup time.Duration `json:",omitempty"`
	// Replayed is set if the worker has repeated the original run of a fork, which it does once.
	Replayed bool `json:",omitempty"`
	// CannotContinue is set if the error of Row is about the checkpoint in batch.Continues.
	CannotContinue bool `json:",omitempty"`
	// Fault describes a fault of the machine that has ended the run. Row is then of no use.
	Fault string `json:",omitempty"`

	// past is what the worker had done before this run. The pool sets it.
	past workers.Past
	// startup is the wall time that the worker's process took to get ready. The pool sets it.
	startup time.Duration
}

// rowEnd follows the row in an encoded reply.
const rowEnd = `,"Wall":`

// decodeReply uses a faster library, since encoding/json makes a sweep of short runs a tenth dearer.
func decodeReply(line []byte) (r reply, err error) {
	err = fastjson.Unmarshal(line, &r)
	if end := bytes.LastIndex(line, []byte(rowEnd)); err == nil && end > len(workers.ReplyStart) {
		r.Row.encoded = line[len(workers.ReplyStart):end]
	}
	return r, err
}

// Init must be called early in main, and in TestMain, of a program that runs sweeps; cli.Main does.
// In a worker process it runs replications and exits.
func Init(models []sim.Model) {
	if workers.IsWorker() {
		workers.Serve(func(parent *workers.Parent) error { return serveSweep(parent, models) })
	}
}

// serveSweep opens a sweep and runs its replications. It returns nil when the sweep has ended.
func serveSweep(parent *workers.Parent, models []sim.Model) error {
	var g greeting
	if err := g.readFrom(parent.Input); err != nil {
		return err
	}
	s, err := Open(g.Spec, models)
	if err != nil {
		return err
	}
	return parent.Ready(func(ctx context.Context) error { return s.answerBatches(ctx, parent, g) })
}

func (s *Sweep) answerBatches(ctx context.Context, parent *workers.Parent, g greeting) error {
	r := &replicator{Sweep: s, regions: g.Regions, tables: g.Tables}
	if s.isOwnModel() {
		r.history = new(workerHistory)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if g.Checkpoints != nil {
		r.saver = &runSaver{checkpointOrders: *g.Checkpoints, parent: parent, stop: stop, meter: &r.meter}
	}
	if s.fork != nil {
		limits.CollectEarly(ctx)
	}
	for {
		r.saver.releaseInput()
		line, err := parent.Input.ReadBytes('\n')
		if err != nil || len(line) == 1 {
			return err
		}
		var b batch
		if err := json.Unmarshal(line, &b); err != nil {
			return err
		}
		if err := r.answerBatch(ctx, b, parent); err != nil {
			return err
		}
	}
}

// answerBatch replies to the runs of a batch, up to the first that fails.
func (r *replicator) answerBatch(ctx context.Context, b batch, parent *workers.Parent) error {
	r.meter.beginBatch()
	for ; len(b.Replications) > 0; b.Replications = b.Replications[1:] {
		r.checkpoints = r.saver.begin(b.first(), b.Continues)
		a := r.answer(ctx, b.first())
		if a.Row.Error != "" && ctx.Err() != nil { // It has not failed, but has been stopped.
			return ctx.Err()
		}
		if err := parent.Send(&a); err != nil || a.Row.Error != "" {
			return err
		}
	}
	return nil
}

func (r *replicator) answer(ctx context.Context, task Row) reply {
	began := time.Now()
	row := r.run(ctx, task)
	a := reply{Row: row, Wall: time.Since(began)}
	if r.history != nil {
		a.Row.After = r.history.add(row)
		a.Setup = r.setup
	}
	r.meter.endRun(&a.Row.Usage, a.Wall)
	a.Memory = a.Row.Usage.PeakMemory
	a.CannotContinue = r.cannotContinue
	a.Replayed = r.fork != nil && r.fork.HasReplayed()
	a.Fault = r.fault
	r.fault = ""
	return a
}
