// Package crash keeps a standing node alive when a job ends its process, and fails that job.
//
// The process that the operator starts is the node's monitor, and the node is its child. The node
// tells the monitor through a Link which job it has begun last, and whether it means to exit. After
// any other end, the monitor starts the node again and reports the job to the leader. The new process
// reports it too, because the leader may have crashed as well.
//
// A leader also works for jobs of which it is no member. So the goroutines of a job carry a label,
// which Go prints in the trace of a crash, and which counts for more than the job that began last.
//
// In a container, a rank or a part of a sweep has a monitor too. If a model exits its process, the
// monitor starts one more, which fails with the model's last words as it would with any error.
package crash

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"runtime/debug"
	"runtime/pprof"
	"strings"
	"syscall"

	"github.com/simnode/simnode/internal/base/stuck"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

const (
	labelKey = "job"
	// labelFormat holds the job's ID, and Submitted and Resumed of a team.Crash.
	labelFormat = "%s %d %d"
	// maxMessage limits the bytes of a panic's message in a cause.
	maxMessage = 500
	// maxTrace is the number of bytes of a trace after which a monitor drops the rest.
	maxTrace = 256 << 10
	// innermostFrames is how many frames a monitor waits for. Go prints 50 without delay.
	innermostFrames = 40
)

// Blame labels the calling goroutine with a job, so that a crash on that goroutine is attributed to
// the job. Goroutines inherit the label if the caller starts them from now on, or if they take
// their labels from the returned context.
func Blame(ctx context.Context, job *control.Job) context.Context {
	label := fmt.Sprintf(labelFormat, job.ID, job.Submitted, job.Team.Resumed)
	ctx = pprof.WithLabels(ctx, pprof.Labels(labelKey, label))
	pprof.SetGoroutineLabels(ctx)
	return ctx
}

// Absolve undoes Blame for the calling goroutine.
func Absolve() { pprof.SetGoroutineLabels(context.Background()) }

// readStart reads a trace until it has the innermost frames of the goroutine that has crashed. Go
// takes seconds to print all of a stack that has overflowed, and the job must not move on meanwhile.
func readStart(node io.Reader) (trace []byte) {
	piece := make([]byte, 4096)
	for len(trace) < maxTrace {
		n, err := node.Read(piece)
		trace = append(trace, piece[:n]...)
		_, header, stack := firstGoroutine(string(trace))
		isWhole := header != "" && bytes.Contains(trace, []byte(header+"\n"+stack+"\n\n"))
		if err != nil || isWhole || strings.Count(stack, "\n") >= 2*innermostFrames {
			break
		}
	}
	return trace
}

// Explain returns the report for the trace that a node has left, of which the start is enough. It
// returns nil unless a job is to blame. A lack of memory, SIGQUIT and a fault in the store of
// checkpoints may not recur on another node.
//
// suspect, unless nil, is the job to blame if the goroutine has no label, like that of a timer or
// of a signal. A panic in simnode's own code on such a goroutine is no job's fault.
func Explain(trace []byte, node string, suspect *team.Crash) *team.Crash {
	before, header, stack := firstGoroutine(string(trace))
	what, frame := whatHappened(before+stack), culprit(stack)
	isStore := strings.HasPrefix(frame.Function, stuck.Module+"checkpoint.") ||
		strings.HasPrefix(frame.Function, "github.com/dgraph-io/")
	if what == "" || isStore {
		return nil
	}
	_, label, _ := strings.Cut(header, labelKey+`: "`)
	var c team.Crash
	_, err := fmt.Sscanf(label, labelFormat, &c.Job, &c.Submitted, &c.Resumed)
	switch {
	case err == nil && frame.Function != "":
		return newReport(c, fmt.Sprintf("%s in %v", what, stuck.Stack{frame}), node)
	case suspect != nil && isUsersOwn(frame.Function):
		return newReport(*suspect, fmt.Sprintf("%s in %v", what, stuck.Stack{frame}), node)
	case suspect != nil && strings.HasPrefix(what, "SIG"):
		return newReport(*suspect, what, node)
	}
	return nil
}

// causeOf says what has ended a process. words is the result of tail.lastWords.
func causeOf(trace []byte, end syscall.WaitStatus, words string) string {
	before, _, stack := firstGoroutine(string(trace))
	switch what := whatHappened(before + stack); {
	case what != "" && stack != "":
		return fmt.Sprintf("%s in %v", what, stuck.Stack{culprit(stack)})
	case len(trace) > 0:
		return "a fatal error or a signal, whose trace is in the node's output"
	case end.Signaled():
		return fmt.Sprintf("signal %d (%v)", end.Signal(), end.Signal())
	case words == "":
		return fmt.Sprintf("os.Exit or log.Fatal with exit code %d", end.ExitStatus())
	}
	return fmt.Sprintf("os.Exit or log.Fatal with exit code %d, after the output %q", end.ExitStatus(), words)
}

// newReport returns the report that a job has ended the process of a node.
func newReport(job team.Crash, what, node string) *team.Crash {
	cause := fmt.Sprintf("%s, on node %s", what, node)
	job.Cause = strings.ToValidUTF8(cause[:min(len(cause), team.MaxCause)], "")
	return &job
}

// isUsersOwn reports whether a function belongs to the module of a user's program.
func isUsersOwn(function string) bool {
	if strings.HasPrefix(function, "main.") {
		return true
	}
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Path == "" || strings.HasPrefix(function, stuck.Module) {
		return false
	}
	return strings.HasPrefix(function, info.Main.Path)
}

// firstGoroutine splits a trace at the goroutine that has crashed. Goroutine 0 is a thread's own.
func firstGoroutine(trace string) (before, header, stack string) {
	for part := range strings.SplitSeq(trace, "\n\n") {
		part = strings.TrimLeft(part, "\n")
		if strings.HasPrefix(part, "goroutine ") && !strings.HasPrefix(part, "goroutine 0 ") {
			header, stack, _ = strings.Cut(part, "\n")
			return before, header, stack
		}
		before += part + "\n"
	}
	return "", "", ""
}

// whatHappened names the kind of a crash, or returns "". The trace of a fatal error lacks its
// message, so the runtime's frames must tell.
func whatHappened(trace string) string {
	first, _, _ := strings.Cut(trace, "\n")
	kind, message, _ := strings.Cut(first, ": ")
	switch {
	case kind == "SIGQUIT":
		return ""
	case kind == "panic", strings.HasPrefix(kind, "SIG"):
		return fmt.Sprintf("%s (%s)", kind, message[:min(len(message), maxMessage)])
	}
	lines := "\n" + trace
	for _, known := range []struct{ function, what string }{
		{"runtime.newstack", "stack overflow"},
		{"internal/runtime/maps.fatal", "concurrent use of a map"},
		{"internal/sync.fatal", "misuse of a lock"},
		{"sync.fatal", "misuse of a lock"},
		{"runtime.sigpanic", "invalid memory access"},
	} {
		isAllocating := strings.Contains(lines, "\nruntime.stackalloc(")
		if strings.Contains(lines, "\n"+known.function+"(") && !isAllocating {
			return known.what
		}
	}
	return ""
}

// culprit returns the innermost frame outside the standard library, or else the innermost.
func culprit(stack string) (innermost stuck.Frame) {
	lines := strings.Split(stack, "\n")
	for i := 1; i < len(lines); i++ {
		arguments := strings.LastIndex(lines[i-1], "(")
		if !strings.HasPrefix(lines[i], "\t") || arguments < 0 {
			continue
		}
		line, _, _ := strings.Cut(path.Base(lines[i]), " ")
		frame := stuck.Frame{Function: lines[i-1][:arguments], Line: strings.TrimSpace(line)}
		if !isStandard(frame.Function) {
			return frame
		}
		innermost = cmp.Or(innermost, frame)
	}
	return innermost
}

// isStandard reports whether a function seems to belong to the standard library, whose import paths
// start without a domain.
func isStandard(function string) bool {
	first, _, hasPath := strings.Cut(function, "/")
	return !strings.HasPrefix(function, "main.") && !(hasPath && strings.Contains(first, "."))
}
