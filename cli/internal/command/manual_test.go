package command

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v4"

	"github.com/simnode/simnode/models"
)

// The manual's commands, flags, tests and benchmarks exist, and its scenarios are valid.

const moduleRoot = "../../.."

var (
	fencedBlock = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```$")
	// snippet matches an indented line or a code span.
	snippet = regexp.MustCompile("(?m)^ {4,}([^`\n]+)$|`([^`]+)`")
	// shellWord matches a word, which may contain quoted text.
	shellWord = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|\S)+`)
)

func TestCommandsAndFlagsOfTheManualExist(t *testing.T) {
	root := (&Env{Console: Console{Program: "simnode"}, extras: Everything}).root()
	root.InitDefaultHelpCmd()
	root.InitDefaultVersionFlag()
	callsSimnode := func(words []string) bool { return simnodeArguments(root, words) != nil }
	check := func(words []string) error { return checkArguments(root, simnodeArguments(root, words)) }
	checked := checkCommandLines(t, callsSimnode, check)
	if checked < 300 {
		t.Errorf("only %d commands were found", checked)
	}
	for _, wrong := range []string{"simnode rnu", "$ ./simnode run x --ned 1h", "checkpoint lsit --all"} {
		words := commandLines("`" + wrong + "`")[0]
		if check(words) == nil {
			t.Errorf("%s passes the check", wrong)
		}
	}
}

// checkCommandLines calls check for each selected command line of the manual, reports the errors,
// and returns the number of lines checked.
func checkCommandLines(t *testing.T, selected func([]string) bool, check func([]string) error) (checked int) {
	t.Helper()
	for page, text := range manualPages(t) {
		for _, words := range commandLines(text) {
			if !selected(words) {
				continue
			}
			checked++
			if err := check(words); err != nil {
				t.Errorf("%s: %s: %v", page, strings.Join(words, " "), err)
			}
		}
	}
	return checked
}

// simnodeArguments returns the arguments of a command line that calls simnode, or else nil. Prose
// may omit the program's name before a command with flags, as in `run --nodes 3`.
func simnodeArguments(root *cobra.Command, words []string) []string {
	launchers := []string{"time", "sudo", "exec", "srun"}
	for i, word := range words[:len(words)-1] {
		launched := i == 0 || words[i-1] == "--" || slices.Contains(launchers, words[0])
		if launched && filepath.Base(word) == "simnode" {
			return words[i+1:]
		}
	}
	hasFlag := slices.ContainsFunc(words, func(w string) bool { return strings.HasPrefix(w, "--") })
	if hasFlag && subcommand(root, words[0]) != nil {
		return words
	}
	return nil
}

func subcommand(parent *cobra.Command, name string) *cobra.Command {
	for _, c := range parent.Commands() {
		if c.Name() == name || c.HasAlias(name) {
			return c
		}
	}
	return nil
}

// checkArguments reports the first command or flag in args that does not exist.
func checkArguments(cmd *cobra.Command, args []string) error {
	name := regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	for len(args) > 0 && cmd.HasSubCommands() && name.MatchString(args[0]) {
		next := subcommand(cmd, args[0])
		if next == nil && strings.Contains(cmd.Use, "FILE") {
			break // as in sweep, which takes a scenario or a subcommand
		}
		if next == nil {
			return fmt.Errorf("%s has no command %s", cmd.CommandPath(), args[0])
		}
		cmd = next
		args = args[1:]
	}
	// A command that this build leaves out has no flags, and neither has a placeholder.
	if cmd.DisableFlagParsing || !cmd.HasParent() && len(args) > 0 && args[0][0] != '-' {
		return nil
	}
	cmd.InitDefaultHelpFlag()
	option := regexp.MustCompile(`^\[?(?:--([a-z][a-z0-9-]*)|-([a-zA-Z])$)`)
	for _, arg := range args {
		m := option.FindStringSubmatch(arg)
		if m != nil && cmd.Flag(m[1]) == nil && cmd.Flags().ShorthandLookup(m[2]) == nil {
			return fmt.Errorf("%s has no flag %s", cmd.CommandPath(), arg)
		}
	}
	return nil
}

func TestTestsAndBenchmarksOfTheManualExist(t *testing.T) {
	functions := testFunctions(t)
	checked := checkCommandLines(t, isGoTest, func(words []string) error { return checkGoTest(functions, words) })
	if checked < 25 {
		t.Errorf("only %d tests and benchmarks were found", checked)
	}
	for _, wrong := range []string{"go test ./docs", "./sim -bench Balance", "-run NoSuchTest"} {
		words := strings.Fields(wrong)
		if !isGoTest(words) || checkGoTest(functions, words) == nil {
			t.Errorf("%s passes the check", wrong)
		}
	}
}

// isGoTest reports whether words are a call of go test, or only its arguments, as in some tables.
func isGoTest(words []string) bool { return goTestCall.MatchString(strings.Join(words, " ")) }

var goTestCall = regexp.MustCompile(`^go test |^(\./\S+ )?(-v )?-(run|bench) `)

// checkGoTest reports the first package without tests, or pattern without a match, in words.
// If words name no package, a pattern may match anywhere in the module.
func checkGoTest(functions map[string][]string, words []string) error {
	packages := slices.DeleteFunc(slices.Clone(words), func(word string) bool {
		return !strings.HasPrefix(word, "./")
	})
	if len(packages) == 0 {
		packages = []string{"./..."}
	}
	var names []string
	for _, pkg := range packages {
		before := len(names)
		tree, recursive := strings.CutSuffix(pkg, "...")
		for dir, declared := range functions {
			if dir == pkg || recursive && strings.HasPrefix(dir+"/", tree) {
				names = append(names, declared...)
			}
		}
		if len(names) == before {
			return fmt.Errorf("%s has no tests", pkg)
		}
	}
	prefixes := map[string]string{"-run": "Test", "-bench": "Benchmark", "-fuzz": "Fuzz"}
	for i, word := range words[1:] {
		prefix := prefixes[words[i]]
		if prefix == "" || word == "XXX" || word == "'^$'" {
			continue
		}
		top, _, _ := strings.Cut(strings.Trim(word, `'"`), "/")
		for pattern := range strings.SplitSeq(strings.ReplaceAll(top, `\|`, "|"), "|") {
			wanted, err := regexp.Compile(pattern)
			if err != nil {
				return err
			}
			if !slices.ContainsFunc(names, func(name string) bool {
				return strings.HasPrefix(name, prefix) && wanted.MatchString(name)
			}) {
				return fmt.Errorf("no %s matches %s", prefix, pattern)
			}
		}
	}
	return nil
}

// testFunctions returns the functions in the module's test files by package, such as "./node".
func testFunctions(t *testing.T) map[string][]string {
	functions := map[string][]string{}
	for _, file := range filesOfModule(t, "_test.go") {
		pkg := "." + strings.TrimPrefix(filepath.ToSlash(filepath.Dir(file)), moduleRoot)
		for line := range strings.Lines(read(t, file)) {
			if declaration, ok := strings.CutPrefix(line, "func "); ok {
				name, _, _ := strings.Cut(declaration, "(")
				functions[pkg] = append(functions[pkg], name)
			}
		}
	}
	return functions
}

func TestScenariosOfTheManualAreValid(t *testing.T) {
	// These pages need a program of their own, and have tests that build it.
	ownProgram := []string{"docs/tutorials/go.md", "docs/guides/own-parts.md"}
	complete := regexp.MustCompile(`(?m)^model: `)
	scenarios := 0
	for page, text := range manualPages(t) {
		for _, m := range fencedBlock.FindAllStringSubmatch(text, -1) {
			if m[1] != "yaml" {
				continue
			}
			if err := yaml.Unmarshal([]byte(m[2]), new(any)); err != nil {
				t.Errorf("%s: %v", page, err)
			} else if complete.MatchString(m[2]) && !slices.Contains(ownProgram, page) {
				scenarios++
				for _, p := range problemsOf(t, m[2]) {
					t.Errorf("%s: line %d of a scenario: %s: %s\n%s", page, p.Line, p.Field, p.Text, m[2])
				}
			}
		}
	}
	if scenarios < 20 {
		t.Errorf("only %d scenarios were found", scenarios)
	}
}

// problemsOf validates a scenario. It tolerates missing data files, which the reader supplies.
func problemsOf(t *testing.T, text string) []problemJSON {
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": text}), "s.yaml")
	var stdout, stderr bytes.Buffer
	args := []string{"simnode", "validate", file, "-o", "json"}
	Run(t.Context(), args, &stdout, &stderr, models.All()...)
	var v verdict
	if err := json.Unmarshal(stdout.Bytes(), &v); err != nil {
		return []problemJSON{{Text: stderr.String()}}
	}
	return slices.DeleteFunc(v.Problems, func(p problemJSON) bool {
		return strings.HasPrefix(p.Text, "there is no file ")
	})
}

// commandLines returns the words of each shell command in the code of a Markdown text, without
// prompts, variable assignments and comments.
func commandLines(text string) (commands [][]string) {
	text = strings.ReplaceAll(text, "\\\n", " ")
	var lines []string
	for _, m := range fencedBlock.FindAllStringSubmatch(text, -1) {
		lines = append(lines, strings.Split(m[2], "\n")...)
	}
	for _, m := range snippet.FindAllStringSubmatch(fencedBlock.ReplaceAllString(text, ""), -1) {
		lines = append(lines, m[1]+m[2])
	}
	for _, line := range lines {
		line, _, _ = strings.Cut(line, " # ")
		var words []string
		for _, word := range append(shellWord.FindAllString(line, -1), ";") {
			switch {
			case slices.Contains([]string{";", "|", `\|`, "&&", "||", "&"}, word):
				if words != nil {
					commands = append(commands, words)
				}
				words = nil
			case words != nil || word != "$" && !strings.Contains(word, "="):
				words = append(words, word)
			}
		}
	}
	return commands
}

// manualPages returns the text of every Markdown file by its path in the module.
func manualPages(t *testing.T) map[string]string {
	pages := map[string]string{}
	for _, file := range filesOfModule(t, ".md") {
		pages[strings.TrimPrefix(filepath.ToSlash(file), moduleRoot+"/")] = read(t, file)
	}
	return pages
}

// filesOfModule returns the module's files that end in suffix.
func filesOfModule(t *testing.T, suffix string) (files []string) {
	t.Helper()
	err := filepath.WalkDir(moduleRoot, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != moduleRoot && (d.Name()[0] == '.' || d.Name() == "node_modules"):
			return fs.SkipDir
		case strings.HasSuffix(path, suffix):
			files = append(files, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}
