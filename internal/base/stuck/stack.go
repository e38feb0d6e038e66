package stuck

import (
	"context"
	"fmt"
	"path"
	"runtime/pprof"
	"slices"
	"strings"
)

const (
	labelKey = "simnode"
	// maxShownFrames limits the frames in a message, which omits those in the middle.
	maxShownFrames = 12
	// Module is the prefix of the names of simnode's own functions.
	Module = "github.com/simnode/simnode/"
)

// Frame is a function on a stack.
type Frame struct {
	// Function is the name with its import path.
	Function string
	// Line is the source line, as path:number.
	Line string
}

// Stack lists the frames of a goroutine, innermost first.
type Stack []Frame

// Inside finds the innermost frame of any of the functions, which are named without Module. It
// returns the frames called from there, and whether such a frame exists.
func (s Stack) Inside(functions ...string) (Stack, bool) {
	for i, f := range s {
		name, own := strings.CutPrefix(f.Function, Module)
		if own && slices.Contains(functions, name) {
			return s[:i], true
		}
	}
	return nil, false
}

func (s Stack) String() string {
	var frames []string
	for _, f := range s {
		frames = append(frames, fmt.Sprintf("%s (%s)", path.Base(f.Function), path.Base(f.Line)))
	}
	if len(frames) > maxShownFrames {
		frames = slices.Replace(frames, maxShownFrames/2, len(frames)-maxShownFrames/2, "...")
	}
	return strings.Join(frames, " < ")
}

func withLabel(ctx context.Context, label string) context.Context {
	return pprof.WithLabels(ctx, pprof.Labels(labelKey, label))
}

// stacksByLabel returns the stacks of the goroutines that have a label, as of a moment at which the
// runtime has stopped all goroutines.
func stacksByLabel() map[string][]Stack {
	var profile strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&profile, 1) // a Builder never fails
	stacks := map[string][]Stack{}
	for record := range strings.SplitSeq(profile.String(), "\n\n") {
		_, rest, labelled := strings.Cut(record, `"`+labelKey+`":"`)
		if labelled {
			label, _, _ := strings.Cut(rest, `"`)
			stacks[label] = append(stacks[label], parseStack(rest))
		}
	}
	return stacks
}

// parseStack reads tab-separated lines such as "# 0x4a1 main.f+0x21 /src/main.go:12".
func parseStack(record string) (s Stack) {
	for line := range strings.SplitSeq(record, "\n") {
		fields := strings.FieldsFunc(line, func(r rune) bool { return r == '\t' })
		if len(fields) == 4 && fields[0] == "#" {
			function, _, _ := strings.Cut(fields[2], "+0x")
			s = append(s, Frame{function, fields[3]})
		}
	}
	return s
}

// outsideCall returns a call of the model other than a handler, without its age.
func outsideCall(stacks []Stack) Call {
	for _, entry := range []struct{ caller, what string }{
		{"sim.(*Builder).runSetup", "the model's setup"},
		{"sim.(*Program).Results", "the model's results function"},
		{"sim.(*Program).Pictures", "the model's pictures function"},
		{"sim.(*Program).revisitKeeping", "the model's setup"},
		{"node.(*region).runForkHandlers", "a fork handler of the model"},
		{"summary.askModel", "the model's function for a file"},
	} {
		for _, stack := range stacks {
			if frames, ok := stack.Inside(entry.caller); ok {
				return Call{What: entry.what, Stack: frames.String()}
			}
		}
	}
	return Call{}
}
