// Package callsite finds the line of a model that has called package sim, or has panicked.
package callsite

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// Find returns the file and line of the innermost call outside the runtime and package sim, leaving
// out the function that calls Find. After a panic, that is the deferred function which recovers it.
func Find() string {
	skipped := []string{"runtime.", "internal/", "github.com/simnode/simnode/sim.",
		"github.com/simnode/simnode/internal/base/parallel."}
	var pcs [64]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])])
	for {
		f, more := frames.Next()
		matches := func(prefix string) bool { return strings.HasPrefix(f.Function, prefix) }
		if f.File != "" && !slices.ContainsFunc(skipped, matches) {
			return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line)
		}
		if !more {
			return "an unknown line"
		}
	}
}
