package workers

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/wait"
)

// maxLogLine is how many bytes are kept of a line on standard error.
const maxLogLine = 2000

// Process is a worker process.
type Process struct {
	cmd *exec.Cmd
	// options are those of the set that it serves.
	options  *Options
	greeting Greeting
	// dir is the working directory to enter, or "" for a process that has served no other sweep.
	dir string
	// isReady is set once the process has answered the greeting.
	isReady bool
	in      io.WriteCloser
	out     *bufio.Reader
	// outPipe is what out reads.
	outPipe *os.File
	stderr  crashLog
	// oomKills is the value of limits.Kills before the process started.
	oomKills int64
	// alone is set if the process serves one run, and no other worker exists meanwhile.
	alone bool
	// run is the latest run, and isRunning is set during it. Both change under the Guard's lock.
	run       RunID
	isRunning bool
	// starved is set if the process was killed for lack of memory.
	starved atomic.Bool
	// stuck describes a call of the model that has not returned in the current run, or is empty.
	stuck string
	// startup is the wall time that the process took to get ready.
	startup time.Duration
	// isUsed is set once a run has ended.
	isUsed bool
	// unanswered is the number of runs that the process has been sent, and will still reply to.
	unanswered int
	recent     pointTime

	// storing is the context for storing its checkpoints. It outlasts a stop, until giveUp.
	storing context.Context
	giveUp  context.CancelFunc

	ending sync.Once
	ended  atomic.Bool
	// reason says why the process has ended. It is set by end, and has meaning only if the process
	// had already ended by then.
	reason string
	// killed is set by end if a signal has ended the process.
	killed bool
}

// start connects the pipes, and starts the process.
func (p *Process) start() (err error) {
	const pipeSize = 64 << 10
	out, workersEnd, err := blockingPipe()
	if err != nil {
		return err
	}
	defer workersEnd.Close()
	p.cmd.Stdout = workersEnd
	if p.in, err = p.cmd.StdinPipe(); err == nil {
		err = p.cmd.Start()
	}
	if err != nil {
		return errors.Join(err, out.Close())
	}
	p.storing, p.giveUp = context.WithCancel(context.Background())
	p.outPipe, p.out = out, bufio.NewReaderSize(out, pipeSize)
	return nil
}

// Run is the caller's side of the run that a process performs.
type Run interface {
	// SendBatch writes a batch that begins with the run, and returns the number of its runs.
	SendBatch(to io.Writer) (runs int, err error)
	// TakeNote gets each other line of output that precedes the reply. ctx outlasts a stop.
	TakeNote(ctx context.Context, line []byte)
	// BeginStop is called from another goroutine when the run is stopped for a cause. It returns the
	// time in which the process will take a checkpoint and exit if its input is closed, or 0.
	BeginStop(cause error) time.Duration
}

// Perform returns the reply to a run. It sends the run's batch, unless the process is already
// working on it. The timeout excludes the start of the process. When it expires the process is
// killed, since a model's code cannot be interrupted, and the error is ErrTimeout.
func (p *Process) Perform(ctx context.Context, run Run, timeout time.Duration) (_ []byte, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	spare := context.AfterFunc(ctx, func() { p.interrupt(ctx, run) })
	defer func() {
		if !spare() && err == nil { // It has answered just in time, but takes no further run.
			p.end()
		}
	}()
	if !p.isReady {
		if err := p.greet(); err != nil {
			return nil, err
		}
	}
	if timeout > 0 {
		go func() {
			if sleepInSteps(ctx, timeout) {
				cancel(ErrTimeout)
			}
		}()
	}
	p.stuck = ""
	if err = ctx.Err(); err == nil && !p.IsInBatch() {
		p.unanswered, err = run.SendBatch(p.in)
	}
	p.letRepliesGather()
	for err == nil {
		var line []byte
		line, err = p.out.ReadBytes('\n')
		// A model may have kept the real standard output.
		if i := bytes.Index(line, []byte(ReplyStart)); i >= 0 && err == nil {
			return line[i:], nil
		}
		if bytes.Contains(line, []byte(outgrownLine)) {
			p.killForMemory()
			return nil, errors.New("the worker has run out of memory")
		}
		p.takeStuckNote(line)
		run.TakeNote(p.storing, line)
	}
	return nil, cmp.Or(context.Cause(ctx), err)
}

// greet sends the greeting, and waits until the process is ready.
func (p *Process) greet() error {
	began := time.Now()
	_, err := fmt.Fprintf(p.in, "%q\n", p.dir)
	if err == nil {
		err = p.greeting.Send(p.in)
	}
	for line := ""; err == nil && line != readyLine; {
		line, err = p.out.ReadString('\n')
	}
	if err != nil {
		return err
	}
	p.isReady = true
	p.startup = time.Since(began)
	return nil
}

// takeStuckNote handles a line of output, if the line holds a stuckNote.
func (p *Process) takeStuckNote(line []byte) {
	var note stuckNote
	start := bytes.Index(line, []byte(stuckNoteStart))
	if start < 0 || json.Unmarshal(line[start:], &note) != nil {
		return
	}
	p.stuck = note.Stuck
	if note.Warn {
		name := p.options.RunName(p.run.Point, p.run.Replication)
		p.options.Notify(diagnosis.WarningMark + fmt.Sprintf("in %s, %s", name, note.Stuck))
	}
}

// interrupt ends a run whose context is done. A run that can take a checkpoint gets time for that.
func (p *Process) interrupt(ctx context.Context, run Run) {
	if grace := run.BeginStop(context.Cause(ctx)); grace > 0 {
		_ = p.in.Close()
		_ = wait.Sleep(p.storing, grace)
	}
	p.kill()
}

// kill ends the process, and any upload of its checkpoint.
func (p *Process) kill() {
	p.giveUp()
	_ = p.cmd.Process.Kill()
}

// killForMemory kills a process whose run then counts as out of memory.
func (p *Process) killForMemory() {
	p.starved.Store(true)
	_ = p.cmd.Process.Kill()
}

// end kills the process and waits for it. It may be called more than once.
func (p *Process) end() {
	p.ending.Do(func() {
		p.kill()
		_ = p.cmd.Wait()
		_ = p.outPipe.Close()
		p.greeting.Close()
		p.ended.Store(true)
		switch p.killed = !p.cmd.ProcessState.Exited(); {
		case p.killed && (p.starved.Load() || limits.Kills() > p.oomKills):
			p.starved.Store(true)
			p.reason = limits.OutOfMemory()
		case p.killed:
			p.reason = p.cmd.ProcessState.String() + " (out of memory? try fewer --workers)"
		case !p.isReady:
			p.reason = cmp.Or(p.stderr.cause, p.stderr.last, p.cmd.ProcessState.String())
		case p.stderr.cause == "" && p.stderr.last != "": // os.Exit or log.Fatal
			p.reason = fmt.Sprintf("%v, after the output %q", p.cmd.ProcessState, p.stderr.last)
		default:
			p.reason = cmp.Or(p.stderr.cause, p.cmd.ProcessState.String())
		}
	})
}

func (p *Process) gone() bool { return p.ended.Load() }

// Death is the error of an attempt that has cost a worker its process.
type Death struct {
	// Err is the error of the attempt.
	Err error
	// Reason says why the process has ended, if it has done so by itself.
	Reason string
	// Stuck describes a call of the model that had not returned, or is empty.
	Stuck string
	// WasKilled is set if a signal has ended the process, and WasStarved if it has lacked memory.
	WasKilled, WasStarved bool
	// WasReady is set if the process had answered the greeting.
	WasReady bool
	// WasUsed is set if it had completed a run.
	WasUsed bool
}

func (d *Death) Error() string { return d.Err.Error() }

func (d *Death) Unwrap() error { return d.Err }

// death describes a process that has ended.
func (p *Process) death(err error) *Death {
	return &Death{
		Err: err, Reason: p.reason, Stuck: p.stuck,
		WasKilled: p.killed, WasStarved: p.starved.Load(), WasReady: p.isReady, WasUsed: p.isUsed,
	}
}

// crashLog keeps the line in which the Go runtime says why a process has crashed, and the last
// line.
type crashLog struct {
	line        []byte
	cause, last string
}

func (c *crashLog) Write(p []byte) (int, error) {
	for piece := range bytes.Lines(p) {
		c.line = append(c.line, piece[:min(len(piece), maxLogLine-len(c.line))]...)
		if piece[len(piece)-1] != '\n' {
			break
		}
		c.last, c.line = string(bytes.TrimSpace(c.line)), c.line[:0]
		if strings.HasPrefix(c.last, "panic: ") || strings.HasPrefix(c.last, "fatal error: ") {
			c.cause = c.last
		}
	}
	return len(p), nil
}
