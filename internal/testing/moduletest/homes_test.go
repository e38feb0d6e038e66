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

func TestAnInternalPackageWithOneUserLivesUnderThatUser(t *testing.T) {
	checked := 0
	for name, users := range usersOfPackages(t) {
		// Tests use these, and a room has its place by what it imports.
		isForTests := isWithin(name, "internal/testing") || name == "internal/base/tier"
		if !isWithin(name, "internal") || isForTests || name == roomOf(name) {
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

// mayStartRuns lists what may be called outside internal/host, by file.
var mayStartRuns = map[string]string{
	"internal/server/executor.go":           "node.NewPart",    // a member has a part of a run
	"chaos/executor.go":                     "node.NewPart",    // and so has a simulated member
	"internal/testing/harness/synthetic.go": "node.NewPart",    // and a member on the virtual clock
	"internal/testing/wholerun/nodes.go":    "node.NewPart",    // with a real scenario too
	"chaos/reference.go":                    "node.Run",        // the oracle shares as little as possible
	"cli/internal/command/plan.go":          "node.NewSampler", // it measures the engine
	"internal/testing/wholerun/planned.go":  "node.NewSampler", // and is compared with the virtual clock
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
				if !isWithin(name, "internal/host") && mayStartRuns[name] != function {
					t.Errorf("%s uses %s: use package internal/host", name, function)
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
