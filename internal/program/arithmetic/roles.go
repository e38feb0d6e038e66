package arithmetic

import (
	"debug/gosym"
	"path"
	"runtime/debug"
	"strings"
)

const module = "github.com/simnode/simnode/"

// role says what a fused instruction in a function means.
type role int

const (
	// checked code may compute results. It is all code that is not known to have another role.
	checked role = iota
	// library code matters only where checked code calls it.
	library
	// harmless code has no rounding that reaches a result.
	harmless
)

// harmlessCode lists packages and files of simnode. Package fp fuses only on purpose, and leaves
// only exact cases to package math; its tests compare the bits. The files of spatial propose
// candidates, with a margin for rounding (spatial/DESIGN.md). The rest deals with wall time, load,
// storage, transport and display.
const harmlessCode = `
	fp
	spatial/boxes.go spatial/candidates.go spatial/cells.go spatial/chart.go spatial/prefetch.go
	spatial/rebuild.go spatial/sieve.go spatial/encounter.go spatial/watch.go
	api checkpoint cli cluster k8s loadbalance
	internal/archive internal/base/cputime internal/base/duty internal/base/limits
	internal/base/watchdog internal/live/governor internal/protocol/control internal/protocol/link
	internal/server internal/sizing internal/testing/harness internal/view`

// checkedCode lists the exceptions within harmlessCode: packages that compute a run's inputs.
const checkedCode = `
	cli/internal/feed cli/internal/gateway/exchange cli/internal/gateway/hla cli/internal/lockstep`

// libraries covers the modules that simnode itself links. A test compares it with go.mod.
const libraries = `
	cloud.google.com connectrpc.com dario.cat github.com/Azure github.com/AzureAD
	github.com/Masterminds github.com/andybalholm github.com/apache github.com/aws
	github.com/beorn7 github.com/cespare github.com/davecgh github.com/dgraph-io github.com/dustin
	github.com/fatih github.com/fxamacker github.com/go-logr github.com/goccy github.com/gofrs
	github.com/golang-jwt github.com/google github.com/googleapis github.com/gorilla
	github.com/hashicorp github.com/huandu github.com/inconshreveable
	github.com/klauspost github.com/kylelemons github.com/mattn github.com/miekg
	github.com/mitchellh github.com/moby github.com/munnerz github.com/pandatix
	github.com/parquet-go github.com/pierrec github.com/pkg github.com/prometheus
	github.com/santhosh-tekuri github.com/sean- github.com/shopspring github.com/spf13
	github.com/tidwall github.com/twpayne github.com/x448 github.com/xuri github.com/zeebo
	go.opentelemetry.io go.starlark.net
	go.uber.org go.yaml.in golang.org google.golang.org gopkg.in k8s.io pgregory.net
	sigs.k8s.io`

// roles knows the role of each function of a program.
type roles struct {
	harmless, libraries pathSet
	// modules holds the program's modules. All other code is the standard library.
	modules pathSet
}

func newRoles(info *debug.BuildInfo) roles {
	modules := pathSet{"main": true, info.Main.Path: true}
	for _, m := range info.Deps {
		modules[m.Path] = true
	}
	r := roles{harmless: newPathSet(harmlessCode), libraries: newPathSet(libraries), modules: modules}
	for name := range strings.FieldsSeq(checkedCode) {
		r.harmless[name] = false
	}
	// The user's module may have the same owner as a library.
	r.libraries[info.Main.Path] = false
	return r
}

func (r roles) of(f frame) role {
	pkg := packageOf(f.function)
	own, isOwn := strings.CutPrefix(pkg, module)
	switch {
	case isOwn && r.harmless.covers(own+"/"+path.Base(f.file)):
		return harmless
	case pkg == "runtime" && f.function != "runtime.complex128div":
		return harmless // it paces the garbage collector
	case pkg == "math/big":
		return harmless // it estimates the sizes of buffers
	case r.libraries.covers(pkg) || !r.modules.covers(pkg):
		return library
	}
	return checked
}

func isSimnode(function string) bool { return strings.HasPrefix(function, module) }

// isVettedCall reports whether simnode calls a library whose rounding cannot affect results.
// simnode uses an R-tree only to find sets of items, which do not depend on the tree's shape.
func isVettedCall(caller, callee string) bool {
	return isSimnode(caller) && packageOf(callee) == "github.com/tidwall/rtree"
}

func packageOf(function string) string {
	symbol := gosym.Sym{Name: function}
	return strings.ReplaceAll(symbol.PackageName(), "%2e", ".")
}

// pathSet is a set of slash-separated paths. An entry includes or excludes a path with everything
// below it.
type pathSet map[string]bool

func newPathSet(list string) pathSet {
	set := pathSet{}
	for name := range strings.FieldsSeq(list) {
		set[name] = true
	}
	return set
}

// covers reports whether name is in the set. The most specific entry decides.
func (s pathSet) covers(name string) bool {
	for ; name != ""; name = name[:max(strings.LastIndex(name, "/"), 0)] {
		if belongs, ok := s[name]; ok {
			return belongs
		}
	}
	return false
}
