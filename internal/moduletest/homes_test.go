package moduletest

import (
	"go/ast"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The tests of this file hold the rules of docs/ARCHITECTURE.md on where code lives.

// runsAndStores lists the engine, and the packages that stand on it or store its runs.
const runsAndStores = `
node nodeloop control cluster checkpoint archive saved record scenario summary view participant api
platform models replicate sweep simtest session server chaos k8s cli internal/run`

// mayImportTheEngine lists the exceptions outside internal/run, each with its reason.
var mayImportTheEngine = map[string]string{
	"internal/geo/playback":       "it answers the questions of package node from a file",
	"internal/geo/mapdraw":        "it draws the charts of record/report",
	"internal/rules/platformtest": "it runs scenarios for tests",
	"internal/rules/renametest":   "it runs scenarios for tests",
	"internal/sizing/harness":     "it runs clusters on a virtual clock for tests",
}

func TestInternalHoldsOnlyLibrariesOutsideItsFolderRun(t *testing.T) {
	excused := map[string]bool{}
	for imported, users := range usersOfPackages(t) {
		if !slices.ContainsFunc(strings.Fields(runsAndStores), func(root string) bool { return isWithin(imported, root) }) {
			continue
		}
		for _, user := range users {
			if mayImportTheEngine[user] != "" {
				excused[user] = true
			} else if isWithin(user, "internal") && !isWithin(user, "internal/run") {
				t.Errorf("%s imports %s: move it under internal/run, or under its user", user, imported)
			}
		}
	}
	for name := range mayImportTheEngine {
		if !excused[name] {
			t.Errorf("%s needs no exception any more", name)
		}
	}
}

func TestAnInternalPackageWithOneUserLivesUnderThatUser(t *testing.T) {
	stays := map[string]string{
		"internal/base/annex":          "released signatures have its path",
		"internal/base/tier":           "most packages' tests use it",
		"internal/rules/platformtest":  "several packages' tests use it",
		"internal/run/turns/turnstest": "several packages' tests use it",
		"internal/sizing/harness":      "several packages' tests use it",
	}
	checked := 0
	for name, users := range usersOfPackages(t) {
		if !isWithin(name, "internal") || stays[name] != "" {
			continue
		}
		checked++
		if len(users) == 1 && !isWithin(name, users[0]) {
			t.Errorf("only %s imports %s: move it to %[1]s/internal", users[0], name)
		}
	}
	if checked < 50 {
		t.Errorf("checked %d packages, want at least 50", checked)
	}
}

// startsRuns matches the functions that open a recorder or start the engine.
var startsRuns = regexp.MustCompile(
	`^(record\.(New|Resume|Fork|ForkAt)|node\.(Run|RunUntil|NewStepper|NewPart|NewSampler)|(?i:.*(stepper|spare))\.Renew)$`)

// mayStartRuns lists what may be called outside internal/run/host, by file.
var mayStartRuns = map[string]string{
	"server/executor.go":                   "node.NewPart",    // a member has a part of a run
	"chaos/executor.go":                    "node.NewPart",    // and so has a simulated member
	"internal/sizing/harness/synthetic.go": "node.NewPart",    // and a member on the virtual clock
	"internal/run/wholerun/nodes.go":       "node.NewPart",    // with a real scenario too
	"chaos/reference.go":                   "node.Run",        // the oracle shares as little as possible
	"cli/internal/command/plan.go":         "node.NewSampler", // it measures the engine
	"internal/run/wholerun/planned.go":     "node.NewSampler", // and is compared with the virtual clock
}

func TestOnlyPackageHostOpensARecorderOrStartsTheEngine(t *testing.T) {
	found := 0
	eachFileOfSource(t, func(name string, file *ast.File) {
		for node := range ast.Preorder(file) {
			selector, isSelector := node.(*ast.SelectorExpr)
			if !isSelector || !selector.Sel.IsExported() {
				continue
			}
			if function := types.ExprString(selector); startsRuns.MatchString(function) {
				found++
				if !isWithin(name, "internal/run/host") && mayStartRuns[name] != function {
					t.Errorf("%s uses %s: use package internal/run/host", name, function)
				}
			}
		}
	})
	if found <= len(mayStartRuns) {
		t.Errorf("found %d uses, want also those of package host", found)
	}
}

// usersOfPackages returns, for each package of the module, the packages whose source imports it.
func usersOfPackages(t *testing.T) map[string][]string {
	users := map[string][]string{}
	eachFileOfSource(t, func(name string, file *ast.File) {
		user := path.Dir(name)
		for _, spec := range file.Imports {
			imported, isOwn := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
			if isOwn && !slices.Contains(users[imported], user) {
				users[imported] = append(users[imported], user)
			}
		}
	})
	return users
}

func isWithin(name, root string) bool { return name == root || strings.HasPrefix(name, root+"/") }
