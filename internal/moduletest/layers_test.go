package moduletest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/simnode/simnode/"

// layers lists the packages from the bottom up. A package may
// import packages on earlier lines and, on its own line, only packages under the same entry.
const layers = `
internal/base/partsort internal/wording
internal/base/diagnosis internal/base/agents internal/base/stretch internal/warning
internal/base/tier internal/base/tally internal/base/request internal/base/annex internal/base/condition internal/base/stray internal/base/garbage internal/base/sharing internal/base/atomicfile internal/base/bytesize internal/base/numeral internal/base/spoken internal/base/wire internal/base/exactsum internal/base/idmap internal/base/lots internal/base/spelling internal/base/label internal/base/latest internal/base/wait internal/base/resultpath internal/base/timeheap internal/base/tree internal/sizing/duty internal/base/parallel internal/compat/ruleset
internal/base/callsite internal/base/units internal/reading/flaw internal/reading/filetype internal/base/oserror internal/base/fileurl internal/base/block
internal/base/paging
internal/base/declared internal/base/edges internal/base/spare internal/base/stopping usage limits internal/base/filelock watchdog internal/recovery/stuck internal/recovery/storing internal/recovery/upgrade hugepages prefetch textfile fp stored web internal/base/version internal/base/stopwatch internal/base/alarm internal/base/profile internal/base/cputime
internal/base/secret
internal/reading/codepage internal/reading/asciigrid internal/reading/csvtext stats picture k8s/image internal/outdir/asrun internal/outdir/opening internal/outdir/dataset
internal/outdir/header internal/outdir/agentfiles internal/geo/crs internal/geo/sidefiles
sim/internal/codec internal/geo/raster internal/outdir/written
sim
internal/rules/analysis internal/recovery/arithmetic internal/geo/relief internal/spans internal/timeshares internal/compat
internal/titles
internal/live/feedstate internal/live/journal internal/orbit internal/reading/quantity spatial design internal/geo/osm internal/geo/netdraw internal/geo/places internal/geo/crowd internal/geo/worldmap internal/rules/script internal/rules/manual internal/sizing/footprint
internal/reading/timetable internal/recovery/schema internal/rules/rename partition internal/sums internal/geo/tracks internal/geo/geodata
internal/recovery/streamed internal/geo/streets internal/live/stretched internal/live/governor
geo swarm
lbts loadbalance internal/live/gate
internal/sizing/choice internal/setting
checkpoint internal/sizing/forecast
internal/team
archive
control cluster/link cluster/logstore cluster/certs internal/run/turns
cluster/transport nodeloop internal/run/holders internal/run/attempts
cluster internal/run/crash
node/internal/eventqueue node/internal/margins node/internal/placement node/internal/poll scenario/internal/inputs scenario/internal/oldtext scenario/internal/yamltree scenario/internal/parquettext scenario/internal/workbook internal/reading/paramstruct
node scenarios
internal/geo/playback internal/sizing/harness
record scenario
internal/run/host
record/report k8s view participant internal/run/tablestore internal/run/study internal/run/agentwriter
internal/geo/mapdraw
summary platform internal/rules/platformtest
models internal/run/resultstore internal/run/compare internal/run/spotcheck internal/rules/renametest
api saved
internal/run/plan internal/run/live internal/run/rankwork
internal/run/gatekeeper internal/run/wholerun
replicate k8s/client
sweep simtest
session
server
chaos examples
cli
cmd examples/flock examples/embed examples/tide examples/population examples/tumour hosttest k8s/e2e internal/moduletest
`

//simnode:norace it only runs the go command
func TestArrowsPointUpwards(t *testing.T) {
	level := map[string]int{}
	for i, line := range strings.Split(strings.TrimSpace(layers), "\n") {
		for _, name := range strings.Fields(line) {
			level[name] = i
		}
	}
	out, err := exec.Command("go", "list", "-f", "{{.ImportPath}} {{join .Imports \" \"}}", "./...").Output()
	if err != nil {
		t.Fatal(err)
	}
	of := func(path string) (int, string) {
		name := strings.TrimPrefix(path, module)
		for name != "" {
			if l, ok := level[name]; ok {
				return l, name
			}
			name = name[:max(strings.LastIndex(name, "/"), 0)]
		}
		return -1, ""
	}
	n := 0
	for _, line := range strings.Split(strings.TrimSpace(string(out)), "\n") {
		paths := strings.Fields(line)
		if paths[0]+"/" == module {
			continue
		}
		own, entry := of(paths[0])
		if own < 0 {
			t.Errorf("%s has no place among the layers", paths[0])
			continue
		}
		for _, p := range paths[1:] {
			if !strings.HasPrefix(p, module) {
				continue
			}
			n++
			if theirs, name := of(p); theirs >= own && name != entry {
				t.Errorf("%s imports %s, which is above it or beside it", paths[0], p)
			}
		}
	}
	if n < 50 {
		t.Errorf("%d imports were looked at", n)
	}
}

// forUsers lists the packages that users are meant to import, as CONTRIBUTING.md does. An entry
// that ends in /... includes the packages below it.
const forUsers = `
sim swarm spatial geo fp picture textfile simtest
platform
cli cli/light models/... scenarios
scenario session sweep summary usage
participant
api/...
`

// notForUsers follows the name at the start of the package comment of each other package.
const notForUsers = " is part of the engine, and is not meant for use outside simnode."

//simnode:norace it only runs the go command
func TestEveryPackageIsForUsersOrSaysThatItIsNot(t *testing.T) {
	out, err := exec.Command("go", "list", "-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./...").Output()
	if err != nil {
		t.Fatal(err)
	}
	for path := range strings.FieldsSeq(string(out)) {
		name := strings.TrimPrefix(path, module)
		opening := "Package " + filepath.Base(name) + notForUsers
		marked := strings.HasPrefix(packageComment(t, name), opening)
		switch {
		case path+"/" == module, slices.Contains(strings.Split(name, "/"), "internal"):
		case !isForUsers(name) && !marked:
			t.Errorf("move %s under internal/, or start its package comment with %q", name, opening)
		case isForUsers(name) && marked:
			t.Errorf("%s is meant for users, but its package comment says that it is not", name)
		}
	}
}

func TestContributingListsThePackagesForUsers(t *testing.T) {
	text, err := os.ReadFile("CONTRIBUTING.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n### Packages for users\n")
	section, _, _ = strings.Cut(section, "\n#")
	var listed []string
	for line := range strings.Lines(section) {
		if cells := strings.Split(line, "|"); len(cells) == 4 && strings.Contains(cells[2], "`") {
			listed = append(listed, strings.Fields(strings.NewReplacer("`", "", ",", "").Replace(cells[2]))...)
		}
	}
	if want := strings.Fields(forUsers); !slices.Equal(listed, want) {
		t.Errorf("CONTRIBUTING.md lists %q, not %q", listed, want)
	}
}

func TestTheRootListsThePackagesForUsers(t *testing.T) {
	for row := range strings.Lines(strings.TrimPrefix(forUsers, "\n")) {
		if !strings.Contains(read(t, "doc.go"), "  "+row) {
			t.Errorf("the table in doc.go has no row %q", row)
		}
	}
}

func TestTheMapOfTheREADMEHasEveryFolderWithGoCode(t *testing.T) {
	_, section, _ := strings.Cut(read(t, "README.md"), "\n## The folders\n")
	section, _, _ = strings.Cut(section, "\n#")
	missing := map[string]bool{}
	eachFileOfSource(t, func(name string, _ *ast.File) {
		folder, _, isInFolder := strings.Cut(name, "/")
		if isInFolder && folder != ".ci" && !strings.Contains(section, "`"+folder+"`") {
			missing[folder] = true
		}
	})
	for folder := range missing {
		t.Errorf("the map in README.md lacks %s", folder)
	}
}

func isForUsers(name string) bool {
	return slices.ContainsFunc(strings.Fields(forUsers), func(entry string) bool {
		root, tree := strings.CutSuffix(entry, "/...")
		return name == root || tree && strings.HasPrefix(name, root+"/")
	})
}

// packageComment returns the package comment of a directory, on one line.
func packageComment(t *testing.T, dir string) string {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	var words []string
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		words = append(words, strings.Fields(f.Doc.Text())...)
	}
	return strings.Join(words, " ")
}
