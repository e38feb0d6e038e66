package command

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/summary"
)

// The manual names every command, flag and key.

func TestCommandsAndFlagsAreDocumented(t *testing.T) {
	page := read(t, "../../../docs/reference/commands.md")
	var check func(c *cobra.Command)
	check = func(c *cobra.Command) {
		if c.Hidden {
			return
		}
		_, section, found := strings.Cut(page, "## "+c.CommandPath()+"\n")
		section, _, _ = strings.Cut(section, "\n##")
		if !found {
			t.Errorf("%s is missing", c.CommandPath())
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !strings.Contains(section, "--"+f.Name) {
				t.Errorf("%s: flag --%s is missing", c.CommandPath(), f.Name)
			}
		})
		for _, sub := range c.Commands() {
			check(sub)
		}
	}
	for _, c := range (&Env{Console: Console{Program: "simnode"}, extras: Everything}).root().Commands() {
		if !strings.Contains(page, "](#simnode-"+c.Name()+")") {
			t.Errorf("command %s is missing from the index", c.Name())
		}
		check(c)
	}
}

func TestHelpGroupsCommandsAsTheManualDoes(t *testing.T) {
	root := (&Env{Console: Console{Program: "simnode"}, extras: Everything}).root()
	root.InitDefaultHelpCmd()
	for _, c := range root.Commands() {
		if !root.ContainsGroup(c.GroupID) {
			t.Errorf("command %s has no group: add it to groupCommands", c.Name())
		}
	}
	help, index := simnode(t.Context(), "--help").stdout, read(t, "../../../docs/reference/commands.md")
	for _, g := range root.Groups() {
		if !strings.Contains(help, "\n"+g.Title+"\n  ") {
			t.Errorf("the help lists no command under %q:\n%s", g.Title, help)
		}
		row := "| " + strings.TrimSuffix(g.Title, ":") + " |"
		if !strings.Contains(index, row) {
			t.Errorf("the index has no row %q", row)
		}
	}
}

func TestKeysOfTheSummaryAreDocumented(t *testing.T) {
	text := read(t, "../../../docs/reference/json-output.md")
	data, err := json.Marshal(summary.Summary{Interrupted: true, Results: json.RawMessage("{}")})
	if err != nil {
		t.Fatal(err)
	}
	last := 0
	for _, m := range regexp.MustCompile(`"([a-z_]+)":`).FindAllStringSubmatch(string(data), -1) {
		at := strings.Index(text, "`"+m[1]+"`")
		if table := strings.Index(text, "| key |"); at >= 0 {
			at = table + strings.Index(text[table:], "`"+m[1]+"`")
		}
		if at < last {
			t.Errorf("key %s is missing, or not in its place", m[1])
		}
		last = max(at, last)
	}
}

func TestExampleInTheDocumentsIsTheExample(t *testing.T) {
	code := read(t, "../../../examples/flock/main.go")
	if lines := strings.Count(code, "\n"); lines > 60 {
		t.Errorf("the example has %d lines; a newcomer should see it whole in 60", lines)
	}
	code = code[strings.Index(code, "type params"):]
	if !strings.Contains(read(t, "../../../docs/guides/go-model.md"), "```go\n"+code+"```") {
		t.Error("docs/guides/go-model.md shows other code than examples/flock/main.go")
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
