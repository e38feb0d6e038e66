package version

import (
	"cmp"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
)

// Origin says what a program was built from. It holds no path of the builder's machine, and no
// value that the linker has set.
type Origin struct {
	// Builds lists the builds of the program, sorted.
	Builds []string `json:"builds"`
	// Simnode is the release of simnode, or says that the source was none.
	Simnode string `json:"simnode"`
	// Module is the path of the main module, and Package that of the main package.
	Module  string `json:"module"`
	Package string `json:"package"`
	// Revision is the commit of the main module, the version of a downloaded one, or "unknown".
	Revision string `json:"revision"`
	// Source is "clean" if the source was that of Revision, and otherwise "modified" or "unknown".
	Source string `json:"source"`
	Go     string `json:"go"`
	// Flags has the variables and flags of go build. A program of several builds lacks the
	// variables that may differ between them, so that all its builds have one Origin.
	Flags string `json:"flags"`
}

const unknown = "unknown"

// ThisOrigin returns the origin of the running program.
func ThisOrigin() Origin {
	o := commonOrigin()
	o.Builds = slices.Sorted(slices.Values(Builds()))
	if len(o.Builds) < 2 {
		o.Flags = strings.TrimSpace(platformVariables(buildInfo()) + " " + o.Flags)
	}
	return o
}

var commonOrigin = sync.OnceValue(func() Origin { return originOf(buildInfo(), release) })

// Trace returns the origins of the programs to which some builds belong, as far as they are this
// program or among known. all lists the builds with all others of their programs, so that neither
// result depends on which build of a program has done the work.
func Trace(builds []string, known []Origin) (all []string, origins []Origin) {
	known = append([]Origin{ThisOrigin()}, known...)
	for _, build := range builds {
		if slices.Contains(all, build) {
			continue
		}
		i := slices.IndexFunc(known, func(o Origin) bool { return slices.Contains(o.Builds, build) })
		if i < 0 {
			all = append(all, build)
			continue
		}
		origins = append(origins, known[i])
		for _, sibling := range known[i].Builds {
			if !slices.Contains(all, sibling) {
				all = append(all, sibling)
			}
		}
	}
	return all, origins
}

// originOf returns what all builds of a program have in common. release is as the variable.
func originOf(info *debug.BuildInfo, release string) Origin {
	o := Origin{
		Simnode: simnodeIn(info, release), Module: cmp.Or(info.Main.Path, unknown),
		Package: cmp.Or(info.Path, unknown), Revision: unknown, Source: unknown,
		Go: runtime.Version(), Flags: commonFlags(info),
	}
	switch revision := setting(info, "vcs.revision"); {
	case info.Main.Sum != "":
		o.Revision = info.Main.Version
		o.Source = "clean"
	case revision != "":
		o.Revision = revision
		states := map[string]string{"false": "clean", "true": "modified"}
		o.Source = cmp.Or(states[setting(info, "vcs.modified")], unknown)
	}
	return o
}

// simnodeIn names the simnode in a program. Go knows the version only of a downloaded module.
func simnodeIn(info *debug.BuildInfo, release string) string {
	m := &info.Main
	for _, dependency := range info.Deps {
		if dependency.Path == module {
			m = cmp.Or(dependency.Replace, dependency)
		}
	}
	isDirectory := m.Version == "" || m.Version == "(devel)"
	if m == &info.Main {
		isDirectory = m.Path != module || m.Sum == ""
	}
	switch {
	case isDirectory:
		return cmp.Or(release, "v"+Number+" (a checkout, not a release)")
	case m.Path != module:
		return "v" + Number + " (replaced by " + m.Path + " " + m.Version + ", not a release)"
	case regexp.MustCompile(`\d{14}-[0-9a-f]{12}$`).MatchString(m.Version):
		return "v" + Number + " (" + m.Version + ", not a release)"
	}
	return m.Version
}

func setting(info *debug.BuildInfo, key string) string {
	for _, s := range info.Settings {
		if s.Key == key {
			return s.Value
		}
	}
	return ""
}

// platformVariables returns the variables that go build chooses by the platform. It turns cgo off
// when it compiles for another one.
func platformVariables(info *debug.BuildInfo) string {
	var words []string
	for _, key := range []string{"CGO_ENABLED", "GOOS", "GOARCH", "GOAMD64", "GOARM64"} {
		if value := setting(info, key); value != "" {
			words = append(words, key+"="+value)
		}
	}
	return strings.Join(words, " ")
}

// commonFlags returns the other variables and flags. It names only settings that it knows, since
// any other may hold a path or a secret.
func commonFlags(info *debug.BuildInfo) string {
	var variables, flags []string
	for _, s := range info.Settings {
		switch s.Key {
		case "GOEXPERIMENT", "GOFIPS140":
			variables = append(variables, s.Key+"="+s.Value)
		case "-asan", "-cover", "-msan", "-race", "-trimpath":
			flags = append(flags, s.Key)
		case "-tags":
			flags = append(flags, s.Key+"="+s.Value)
		case "-buildmode":
			if s.Value != "exe" {
				flags = append(flags, s.Key+"="+s.Value)
			}
		case "-asmflags", "-gcflags", "-ldflags", "-pgo":
			flags = append(flags, s.Key+"="+harmlessStart(s.Value))
		}
	}
	if setting(info, "vcs") == "" && info.Main.Sum == "" {
		flags = append(flags, "-buildvcs=false")
	}
	return strings.Join(append(variables, flags...), " ")
}

// harmlessStart returns the arguments of a compiler or linker as one word of a shell. It puts "..."
// for the first that is not a known switch, and for all later ones, which may be part of its value.
func harmlessStart(arguments string) string {
	isSwitch := regexp.MustCompile(`^(all=)?-([swlBN]|dwarf=false|c=\d+)$`).MatchString
	words := strings.Fields(arguments)
	if i := slices.IndexFunc(words, func(word string) bool { return !isSwitch(word) }); i >= 0 {
		words = append(words[:i], "...")
	}
	if len(words) == 1 {
		return words[0]
	}
	return "'" + strings.Join(words, " ") + "'"
}
