package study

import (
	"slices"

	"github.com/simnode/simnode/internal/base/version"
)

// A Program is one source in all its builds: those of one image, or of one --build. The zero value
// stands for a release that did not identify itself.
type Program struct {
	// Builds holds values of version.Build.
	Builds []string `json:"builds,omitempty"`
	// Commit is version.Commit, which only a program without a user's code has.
	Commit string `json:"commit,omitempty"`
	// Resumed is set if the program has worked with --resume, so that its work may include another's.
	Resumed bool `json:"resumed,omitempty"`
}

// ThisProgram returns the running program.
func ThisProgram() Program { return Program{Builds: version.Builds(), Commit: version.Commit()} }

// Has reports whether a build is one of the program's.
func (p Program) Has(build string) bool { return build != "" && slices.Contains(p.Builds, build) }

// Is reports whether two programs are known to have the same source.
func (p Program) Is(other Program) bool {
	return slices.ContainsFunc(other.Builds, p.Has) || (p.Commit != "" && p.Commit == other.Commit)
}

// String names the program by its commit or its first build.
func (p Program) String() string {
	switch {
	case p.Commit != "":
		return "the build of commit " + p.Commit
	case len(p.Builds) > 0 && p.Builds[0] != "":
		return "build " + p.Builds[0]
	}
	return "the build of an earlier release"
}

// BuildAdvice follows the list of a program's models where a k8s command finds a model unknown.
const BuildAdvice = "; for a Go model of your own, name its main package with k8s run --build DIR"
