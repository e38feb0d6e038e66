// Package crash finds out which job has ended a node's process, and tells the cluster.
//
// The goroutines that work for a job carry a label, which Go prints in the trace of a crash. A
// standing node sends that trace to its monitor, an idle process of the same program. The monitor
// writes it to a file, and reports to the leader. On Linux it also has the node restart within its
// process, so that a job cannot take nodes from the cluster. A node that starts reports from the
// file, because the leader may have crashed too.
package crash

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"runtime/pprof"
	"strings"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/recovery/stuck"
	"github.com/simnode/simnode/internal/team"
)

const (
	labelKey = "job"
	// labelFormat holds the job's ID, and Submitted and Resumed of a team.Crash.
	labelFormat = "%s %d %d"
	// logFatal starts the trace that fatalWriter writes.
	logFatal = "log.Fatal: "
	// maxMessage limits the bytes of a panic's message in a cause.
	maxMessage = 500
)

// Blame makes a job answer for the calling goroutine, for those that it starts from now on, and for
// those that take their labels from the returned context.
func Blame(ctx context.Context, job *control.Job) context.Context {
	label := fmt.Sprintf(labelFormat, job.ID, job.Submitted, job.Team.Resumed)
	ctx = pprof.WithLabels(ctx, pprof.Labels(labelKey, label))
	pprof.SetGoroutineLabels(ctx)
	return ctx
}

// Absolve undoes Blame for the calling goroutine.
func Absolve() { pprof.SetGoroutineLabels(context.Background()) }

// Explain returns the report for the trace that a node has left, of which the start is enough. It
// returns nil unless a job is to blame. A lack of memory, a signal from outside and a fault in the
// store of checkpoints may not recur on another node.
func Explain(trace []byte, node string) *team.Crash {
	before, header, stack := firstGoroutine(string(trace))
	_, label, _ := strings.Cut(header, `"`+labelKey+`": "`)
	c := new(team.Crash)
	if _, err := fmt.Sscanf(label, labelFormat, &c.Job, &c.Submitted, &c.Resumed); err != nil {
		return nil
	}
	what, frame := whatHappened(before+stack), culprit(stack)
	isStore := strings.HasPrefix(frame.Function, stuck.Module+"checkpoint.") ||
		strings.HasPrefix(frame.Function, "github.com/dgraph-io/")
	if what == "" || frame.Function == "" || isStore {
		return nil
	}
	cause := fmt.Sprintf("%s in %v, on node %s", what, stuck.Stack{frame}, node)
	c.Cause = strings.ToValidUTF8(cause[:min(len(cause), team.MaxCause)], "")
	return c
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
	for _, kind := range []string{"panic", "log.Fatal", "SIGSEGV", "SIGILL", "SIGFPE"} {
		if message, ok := strings.CutPrefix(first, kind+": "); ok {
			return fmt.Sprintf("%s (%s)", kind, message[:min(len(message), maxMessage)])
		}
	}
	if strings.HasPrefix(first, "SIG") {
		return ""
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
		if !isStandard(frame.Function) && !strings.Contains(frame.Function, "crash.fatalWriter.") {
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
