// Package gomod makes a directory a Go module that builds with the simnode of the running program.
// It needs neither the go command nor a network.
package gomod

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
)

const simnode = "github.com/simnode/simnode"

// Source is where a module gets simnode. At most one field is set, and none if it is unknown.
type Source struct {
	// Checkout is an absolute path.
	Checkout string
	// Version is a published version.
	Version string
}

// Checkout returns the checkout in dir.
func Checkout(dir string) (Source, error) {
	if !isCheckout(dir) {
		return Source{}, fmt.Errorf("%s is not a checkout of simnode: "+
			"expected the directory with the go.mod of %s", dir, simnode)
	}
	dir, err := filepath.Abs(dir)
	return Source{Checkout: dir}, err
}

// Find returns the source from which the running program was built. If the checkout has moved, or
// -trimpath has hidden it, Find takes one that contains the executable or the current directory.
func Find() Source {
	// Whatever is unknown stays empty, and is skipped.
	info, _ := debug.ReadBuildInfo()
	_, thisFile, _, _ := runtime.Caller(0)
	executable, _ := os.Executable()
	current, _ := os.Getwd()
	return find(info, thisFile, executable, current)
}

// find returns the source that info names, or else the first checkout that contains one of paths.
func find(info *debug.BuildInfo, paths ...string) Source {
	switch m := simnodeIn(info); {
	case m.Replace != nil:
		paths = append([]string{m.Replace.Path}, paths...)
	case m.Sum != "": // A checkout can have a version too, but only a download has a checksum.
		return Source{Version: m.Version}
	}
	for _, path := range paths {
		if dir := nearest(path, isCheckout); dir != "" {
			return Source{Checkout: dir}
		}
	}
	return Source{}
}

func simnodeIn(info *debug.BuildInfo) debug.Module {
	if info == nil {
		return debug.Module{}
	}
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		if m.Path == simnode {
			return *m
		}
	}
	return debug.Module{}
}

// moduleLine matches the line that names the module in simnode's go.mod.
var moduleLine = regexp.MustCompile(`(?m)^module ` + regexp.QuoteMeta(simnode) + `\r?\n`)

func isCheckout(dir string) bool {
	text, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	return err == nil && moduleLine.Match(text)
}

// nearest returns the first of path and its parents that matches. It returns "" if none does, or
// if path is not absolute.
func nearest(path string, matches func(string) bool) string {
	if !filepath.IsAbs(path) {
		return ""
	}
	for !matches(path) {
		if filepath.Dir(path) == path {
			return ""
		}
		path = filepath.Dir(path)
	}
	return filepath.Clean(path)
}
