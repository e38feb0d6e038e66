// Package panicline finds the line of a model at which it has panicked.
package panicline

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// Find returns the file and line of the innermost call outside the runtime and package sim. The
// deferred function that has recovered the panic must call Find itself.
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
