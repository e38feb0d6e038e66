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

// rooms lists the rooms from the bottom up. A room is a top-level folder, or one directly under
// internal. It imports only rooms on earlier lines.
const rooms = `
fp scenarios web
picture
internal/base
textfile usage
internal/formats
sim
spatial swarm checkpoint
internal/reading
internal/rules
internal/live
internal/program
partition lbts
internal/geo
internal/archive
geo loadbalance
internal/results
scenario
internal/sizing
platform
internal/protocol
node cluster
internal/record
summary participant
internal/host
models
internal/view
api chaos
internal/saved
internal/run
sweep k8s simtest
internal/testing
session
internal/server
cli
cmd examples
`

// roomOf returns the room of a package, given by its path in the module.
func roomOf(name string) string {
	folder, rest, _ := strings.Cut(name, "/")
	if folder != "internal" {
		return folder
	}
	room, _, _ := strings.Cut(rest, "/")
	return "internal/" + room
}

func TestARoomImportsOnlyRoomsBelowIt(t *testing.T) {
	level := map[string]int{}
	for i, line := range strings.Split(strings.TrimSpace(rooms), "\n") {
		for room := range strings.FieldsSeq(line) {
			level[room] = i + 1
			if _, err := os.Stat(room); err != nil {
				t.Errorf("take %s off the list of rooms: %v", room, err)
			}
		}
	}
	checked := 0
	for imported, users := range usersOfPackages(t) {
		for _, user := range users {
			checked++
			from, to := roomOf(user), roomOf(imported)
			switch {
			case from == ".ci": // Its tools are no part of the module's packages.
			case level[from] == 0 || level[to] == 0:
				t.Errorf("%s imports %s, and one of their rooms is not listed", user, imported)
			case from == "cli" && imported == "examples":
				// cli embeds the source of the examples, whose programs import cli.
			case from != to && level[to] >= level[from]:
				t.Errorf("%s imports %s, which is above it or beside it", user, imported)
			}
		}
	}
	if checked < 500 {
		t.Errorf("checked %d imports, want at least 500", checked)
	}
}

func TestArchitectureShowsTheRoomsInOrder(t *testing.T) {
	_, picture, _ := strings.Cut(read(t, "docs/ARCHITECTURE.md"), "```text\n")
	picture, _, _ = strings.Cut(picture, "\n```")
	var shown []string
	for line := range strings.SplitSeq(picture, "\n") {
		names, _, _ := strings.Cut(line, "  ")
		if names != "" {
			shown = append(shown, names)
		}
	}
	slices.Reverse(shown)
	if want := strings.Split(strings.TrimSpace(rooms), "\n"); !slices.Equal(shown, want) {
		t.Errorf("from the bottom, the picture has the rooms\n%q, want\n%q", shown, want)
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
