package version

import (
	"os"
	"slices"
	"strings"
)

// BuildsVariable lists, with commas, the builds that were compiled together from one source: those
// of one image, or of one --build. They count as one program.
const BuildsVariable = "SIMNODE_BUILDS"

// Builds returns the builds of this program: first that of the running executable, and then any
// that were compiled together with it. It is empty if the executable cannot be read.
func Builds() []string { return buildsOf(Build(), os.Getenv(BuildsVariable)) }

// SharedBuild returns the one of Builds by which all of them name their program, or "".
func SharedBuild() string {
	if builds := Builds(); len(builds) > 0 {
		return slices.Min(builds)
	}
	return ""
}

// IsThisProgram reports whether a value of Build is among Builds.
func IsThisProgram(build string) bool { return slices.Contains(Builds(), build) }

func buildsOf(own, listed string) []string {
	if own == "" {
		return nil
	}
	together := strings.Split(listed, ",")
	if !slices.Contains(together, own) {
		return []string{own} // The list is left over from another program, such as the image's.
	}
	others := slices.DeleteFunc(together, func(build string) bool { return build == own || build == "" })
	return append([]string{own}, others...)
}
