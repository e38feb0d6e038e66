//go:build !nok8s

package command

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// sourceText is a string in the source, with the parts that are joined to it.
type sourceText struct{ file, text string }

// sourceTexts returns the strings of the program's source that name simnode or a flag.
var sourceTexts = sync.OnceValues(func() (texts []sourceText, err error) {
	skipped := []string{"testdata", "node_modules", "hosttest", "e2e", "examples", "python", "web"}
	err = filepath.WalkDir(moduleRoot, func(path string, entry fs.DirEntry, err error) error {
		name, _ := filepath.Rel(moduleRoot, path)
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(skipped, entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := os.ReadFile(path)
		if err != nil || !isOfInterest(string(source)) {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			text, isText := joinedText(n)
			if isOfInterest(text) {
				texts = append(texts, sourceText{filepath.ToSlash(name), text})
			}
			return !isText
		})
		return nil
	})
	return texts, err
})

func isOfInterest(text string) bool {
	return strings.Contains(text, " --") || strings.Contains(text, "simnode ")
}

// joinedText returns the text of a string or of a sum with one, in which %s stands for the rest.
func joinedText(n ast.Node) (text string, isText bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, _ = strconv.Unquote(n.Value)
		return text, n.Kind == token.STRING
	case *ast.BinaryExpr:
		left, isLeft := joinedText(n.X)
		right, isRight := joinedText(n.Y)
		return left + right, n.Op == token.ADD && (isLeft || isRight)
	}
	return "%s", false
}

func textsOfSource(t *testing.T) []sourceText {
	texts, err := sourceTexts()
	if err != nil || len(texts) < 200 {
		t.Fatalf("found %d texts: %v", len(texts), err)
	}
	return texts
}

func TestACommandWordsRemediesInItsOwnFlags(t *testing.T) {
	t.Parallel()
	e, root := programNamed("simnode")
	err := fmt.Errorf("%w; start over with --fresh", diagnosis.OtherCheckpoint.As("take 3").With("3"))
	for name, want := range map[string]string{
		"resume": "take 3; start over with run --fresh\nwarning: start over with run --fresh",
		"sweep":  "after the run's name, write @3; start over with --fresh\nwarning: start over with --fresh",
	} {
		e.running, _, _ = root.Find([]string{name})
		if got := e.errorText(err) + "\n" + e.warningText("start over with --fresh"); got != want {
			t.Errorf("%s says %q, want %q", name, got, want)
		}
	}
	if text, d := diagnosis.Cut(terminationMessage(root, err)); text != err.Error() || len(d.Remedies) != 1 {
		t.Errorf("the termination message has %q and %v", text, d)
	}
}

func TestAdviceNamesOnlyFlagsThatItsCommandHas(t *testing.T) {
	t.Parallel()
	_, root := programNamed("simnode")
	// Only after these words is a name such as run certain to be a command.
	advice := regexp.MustCompile(`\b(?:simnode|use|with|%s) ((?:[a-z0-9]+ ){1,2})--([a-z][a-z-]*[a-z])`)
	checked := 0
	for _, s := range textsOfSource(t) {
		for _, m := range advice.FindAllStringSubmatch(s.text, -1) {
			cmd, rest, _ := root.Find(strings.Fields(m[1]))
			if cmd == root || len(rest) > 0 {
				continue
			}
			if checked++; m[2] != "help" && cmd.Flags().Lookup(m[2]) == nil {
				t.Errorf("%s: %s has no --%s: %q", s.file, cmd.CommandPath(), m[2], s.text)
			}
		}
	}
	if checked < 30 {
		t.Errorf("found only %d commands with flags", checked)
	}
}

func TestMessagesAndHelpUseTheProgramsName(t *testing.T) {
	t.Parallel()
	e, root := programNamed("ward")
	usual := regexp.MustCompile(`(^|[^\x00\w])simnode (` + strings.Join(e.commands, "|") + `)\b.?`)
	for _, s := range textsOfSource(t) {
		for _, found := range usual.FindAllString(e.named(s.text), -1) {
			t.Errorf("%s: %q stays in %q", s.file, found, s.text)
		}
	}
	var checkHelp func(cmd *cobra.Command)
	checkHelp = func(cmd *cobra.Command) {
		if found := usual.FindString(cmd.Short + cmd.Long + cmd.Flags().FlagUsages()); found != "" {
			t.Errorf("the help of %s has %q", cmd.CommandPath(), found)
		}
		for _, sub := range cmd.Commands() {
			checkHelp(sub)
		}
	}
	checkHelp(root)

	var out strings.Builder
	e.Stderr = &out
	const own = `this version of simnode reads "simnode check", /a/simnode run and simnode run.yaml`
	for i, show := range []func(string){
		e.Notify, e.NewProgress(true).Say, func(text string) { e.Warn([]string{text}) },
	} {
		out.Reset()
		show(own + "; see simnode check.")
		if want := own + "; see ward check.\n"; !strings.HasSuffix(out.String(), want) {
			t.Errorf("way %d prints %q, want %q", i, &out, want)
		}
	}
}
