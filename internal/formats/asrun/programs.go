package asrun

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/simnode/simnode/internal/base/version"
)

// WritePrograms writes the lists builds and programs of the section as_run. builds have computed the
// results, and known says what other programs than this one were built from.
func WritePrograms(w io.Writer, builds []string, known []version.Origin) {
	builds, origins := version.Trace(builds, known)
	if len(builds) > 0 {
		fmt.Fprintf(w, "  builds:  # the executables that computed the results, as version --build names them\n")
	}
	for _, build := range builds {
		fmt.Fprintf(w, "    - %q\n", build)
	}
	if len(origins) > 0 {
		fmt.Fprintf(w, "  programs:  # what these executables were built from\n")
	}
	for _, o := range origins {
		fmt.Fprintf(w, "    - builds: %s\n", strings.ReplaceAll(fmt.Sprintf("%q", o.Builds), `" "`, `", "`))
		fmt.Fprintf(w, "      simnode: %q\n      module: %q\n      package: %q\n", o.Simnode, o.Module, o.Package)
		fmt.Fprintf(w, "      revision: %q\n      source: %q\n", o.Revision, o.Source)
		fmt.Fprintf(w, "      go: %q\n      flags: %q\n", o.Go, o.Flags)
	}
}

// ListedBuilds returns the builds that the text of a Scenario lists, and the builds of each of its
// programs. The releases up to 1.4 list no programs.
func ListedBuilds(scenario []byte) (builds []string, programs [][]string) {
	_, section, _ := bytes.CutLast(scenario, []byte("\nas_run:\n"))
	for _, m := range regexp.MustCompile(`(?m)^    - "(\w+)"$`).FindAllSubmatch(section, -1) {
		builds = append(builds, string(m[1]))
	}
	for _, m := range regexp.MustCompile(`(?m)^    - builds: \["(.*)"\]$`).FindAllSubmatch(section, -1) {
		programs = append(programs, strings.Split(string(m[1]), `", "`))
	}
	return builds, programs
}
