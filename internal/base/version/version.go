// Package version describes the build of the running program.
package version

import (
	"cmp"
	"fmt"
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

// release replaces the version if the linker sets it, as make release VERSION=v1.2.3 does.
var release string

// String returns the version, such as "v1.2.0, commit 0123456789ab, go1.26.0 linux/amd64".
func String() string { return describe(buildInfo()) }

// Program returns the import path of the main package with its version.
func Program() string {
	info := buildInfo()
	return cmp.Or(info.Path, "simnode") + " " + describe(info)
}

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

func describe(info *debug.BuildInfo) string {
	version := cmp.Or(release, versionOf(info.Main))
	commit := ""
	changed := ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value[:min(len(s.Value), 12)]
		case s.Key == "vcs.modified" && s.Value == "true":
			changed = " (modified)"
		}
	}
	if commit != "" {
		version += ", commit " + commit + changed
	}
	return fmt.Sprintf("%s, %s %s/%s", version, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}
