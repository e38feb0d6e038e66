// Package arithmetic decides whether programs for different architectures may share a result.
//
// The reference is amd64, where Go rounds after each operation. On arm64 the compiler fuses
// products with sums, and package math uses other methods. simnode's own code avoids both. For any
// other model, a program for arm64 scans its own machine code for such operations.
package arithmetic

import (
	"fmt"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/sim"
)

// reference is the label of a program that gives the results of amd64.
const reference = "amd64"

// Remedy tells the user what to do about two labels that differ.
const Remedy = "stay on one architecture, or change the lines that the portable command lists"

// Of returns this program's label for a model: the architecture whose results it gives. Programs
// with equal labels may share a result.
func Of(m sim.Model) string {
	if obstacle(m) != nil {
		return runtime.GOARCH
	}
	return reference
}

// Check returns an error unless this program may continue a run with the given label. A run can
// always continue on the architecture that its label names; a spot check decides whether the model
// is the same.
func Check(m sim.Model, label string) error {
	if label == runtime.GOARCH {
		return nil
	}
	if label != reference {
		return fmt.Errorf("the run's floating-point results are specific to architecture %s, but "+
			"this machine is %s: use a machine with %[1]s", label, runtime.GOARCH)
	}
	if err := obstacle(m); err != nil {
		return fmt.Errorf("the run has the floating-point results of architecture %s, and model %s "+
			"may give different results on %s (%w): %s", label, m.Name, runtime.GOARCH, err, Remedy)
	}
	return nil
}

// IsOld reports whether a run with the given label was computed with different rounding on this
// architecture. The releases that stored no label let the compiler fuse simnode's own code, except
// on amd64. A run from such a release continues as if its model had been corrected.
func IsOld(label string) bool { return label == "" && runtime.GOARCH != reference }

// obstacle returns the reason why a model may not give the results of amd64 here, or nil.
func obstacle(m sim.Model) error {
	if runtime.GOARCH == reference || (runtime.GOARCH == "arm64" && IsBuiltIn(m)) {
		return nil
	}
	return ownObstacle()
}

// IsBuiltIn reports whether a model runs only simnode's code, which CI scans.
func IsBuiltIn(m sim.Model) bool {
	return !slices.ContainsFunc(m.SetupFunctions(), func(f any) bool {
		if f == nil {
			return false
		}
		name := runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name()
		return !strings.HasPrefix(name, module+"models/") &&
			!strings.HasPrefix(name, module+"platform.")
	})
}

var ownObstacle = sync.OnceValue(func() error {
	findings, err := Scan(ownPath())
	if len(findings) > 0 {
		return fmt.Errorf("%v", findings[0])
	}
	return err
})

// ownPath returns the path of the running executable.
func ownPath() string {
	const running = "/proc/self/exe" // A rebuild does not replace this one.
	if _, err := os.Stat(running); err == nil {
		return running
	}
	path, _ := os.Executable() // Without a path, Scan fails.
	return path
}
