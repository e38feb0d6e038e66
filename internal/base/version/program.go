package version

import (
	"os"
	"slices"
	"strings"
)

// BuildsVariable lists, with commas, the builds that were compiled together from one source: those
// of one image, or of one --build. They count as one program.
const BuildsVariable = "SIMNODE_BUILDS"

// IsThisProgram reports whether a value of Build stands for the running executable, or for a build
// that was compiled together with it.
func IsThisProgram(build string) bool {
	return isSameProgram(Build(), build, os.Getenv(BuildsVariable))
}

func isSameProgram(own, other, listed string) bool {
	if own == "" || other == "" {
		return false
	}
	// A list without this build is left over from another program, such as that of the image.
	together := strings.Split(listed, ",")
	return own == other || (slices.Contains(together, own) && slices.Contains(together, other))
}
