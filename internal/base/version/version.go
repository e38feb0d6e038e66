// Package version describes the build of the running program.
package version

import (
	"cmp"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
)

// Number is simnode's version. Many builds share it, so only Build tells programs apart.
//
// deploy/version.sh reads this line. Helm, pip and the manual need copies, which go test -rewrite
// writes.
const Number = "1.4.0"

const module = "github.com/simnode/simnode"

// release is the version of a release of simnode, and empty in a checkout. deploy/release.sh sets
// it with the linker, and edits this line in the source archive.
var release string

const platform = runtime.GOOS + "/" + runtime.GOARCH

// String returns the version, such as "v1.2.0, commit 0123456789ab, go1.26.0 linux/amd64". For a
// user's program, it also has the module, the release of simnode and the flags of the build.
func String() string {
	text := description() + " " + platform
	if buildInfo().Main.Path != module {
		text += ", built with " + ThisOrigin().Flags
	}
	return text
}

// Program returns the import path of the main package with its version. It ends with the platform.
func Program() string { return SharedProgram() + " " + platform }

// SharedProgram is Program without the platform, and so the same in all builds of a program.
func SharedProgram() string { return cmp.Or(buildInfo().Path, "simnode") + " " + description() }

var description = sync.OnceValue(func() string { return describe(buildInfo(), release) })

// Commit returns the commit that holds all of this program's models, or "" if it is unknown. It is
// known only for simnode's own program, since a user's program may take models from outside its
// repository.
func Commit() string { return commit() }

var commit = sync.OnceValue(func() string { return commitOf(buildInfo()) })

func commitOf(info *debug.BuildInfo) string {
	unmodified := slices.Contains(info.Settings, debug.BuildSetting{Key: "vcs.modified", Value: "false"})
	if !unmodified || info.Path != module+"/cmd/simnode" {
		return ""
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			return s.Value[:min(len(s.Value), 12)]
		}
	}
	return ""
}

// IsStamped reports whether go build has written the commit of a user's repository into this
// program. Each commit then gives another Build, even if no source has changed.
func IsStamped() bool {
	info := buildInfo()
	isRevision := func(s debug.BuildSetting) bool { return s.Key == "vcs.revision" }
	return info.Main.Path != module && slices.ContainsFunc(info.Settings, isRevision)
}

// buildInfo is parsed once, since a process may name its version in many small runs.
var buildInfo = sync.OnceValue(func() *debug.BuildInfo {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info
	}
	return &debug.BuildInfo{}
})

// versionOf returns the version of a program's main module, which may be a user's.
func versionOf(main debug.Module) string {
	isDownload := main.Sum != ""
	switch {
	case main.Path == module && !isDownload:
		return "v" + Number
	case main.Version == "" || main.Version == "(devel)":
		return "(development)"
	}
	return main.Version
}

// describe names the sources of a program, and its Go. release is as the variable.
func describe(info *debug.BuildInfo, release string) string {
	o := originOf(info, release)
	isSimnode := info.Main.Path == module
	text := versionOf(info.Main)
	if isSimnode {
		text = cmp.Or(release, text)
	} else {
		text += ", module " + o.Module
	}
	if commit := setting(info, "vcs.revision"); commit != "" {
		text += ", commit " + commit[:min(len(commit), 12)]
	} else if !isSimnode && o.Revision == unknown {
		text += ", revision unknown"
	}
	if o.Source == "modified" {
		text += " (modified)"
	}
	if !isSimnode {
		text += ", simnode " + o.Simnode
	}
	return text + ", " + o.Go
}
