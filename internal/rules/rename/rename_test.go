package rename_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/rules/rename"
	"github.com/simnode/simnode/internal/testing/renametest"
	"github.com/simnode/simnode/models/platforms"
)

func analyser(path string) rename.Analyser { return renametest.Analyser(platforms.Model(), path) }

// testCase is a paragraph of testdata/cases.txt, which describes the format.
type testCase struct {
	title   string
	request rename.Request
	refusal string
	faulty  bool
	marked  string
}

var (
	requestPattern = regexp.MustCompile(`^rename (.*) \| (.*) \| (.*)\n$`)
	markPattern    = regexp.MustCompile(`«(.*?)(?:→(.*?))?»`)
)

func readCase(t *testing.T, paragraph, dir string) testCase {
	title, rest, _ := strings.Cut(paragraph, "\n")
	c := testCase{title: title, marked: "model: platforms\nend: 1 h\n"}
	for line := range strings.Lines(rest + "\n") {
		word, argument, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		switch word {
		case "rename":
			match := requestPattern.FindStringSubmatch(line)
			c.request = rename.Request{Field: match[1], From: match[2], To: match[3]}
		case "refused":
			c.refusal = argument
		case "faulty":
			c.faulty = true
		case "file":
			name, content, _ := strings.Cut(argument, " ")
			content = strings.ReplaceAll(content, "|", "\n")
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644); err != nil {
				t.Fatal(err)
			}
		default:
			c.marked += line
		}
	}
	return c
}

func (c testCase) check(t *testing.T, lineEnd string, analyse rename.Analyser) {
	marked := strings.ReplaceAll(c.marked, "\n", lineEnd)
	text := markPattern.ReplaceAllString(marked, "$1")
	if a := analyse(text); (a.Errors() > 0) != c.faulty {
		t.Fatalf("the problems are %+v, want errors: %v", a.Problems, c.faulty)
	}
	if c.refusal != "" {
		_, err := rename.Apply(text, c.request, analyse)
		if err == nil || !strings.Contains(err.Error(), c.refusal) {
			t.Fatalf("got the error %v, want one with %q", err, c.refusal)
		}
		return
	}
	want := markPattern.ReplaceAllStringFunc(marked, func(mark string) string {
		if stated := markPattern.FindStringSubmatch(mark)[2]; stated != "" {
			return stated
		}
		return c.request.To
	})
	if got := renametest.Must(t, text, c.request, analyse); got != want {
		t.Fatalf("got\n%s\nwant\n%s", got, want)
	}
}

func TestARenameReachesAllUsesOrIsRefused(t *testing.T) {
	data, err := os.ReadFile("testdata/cases.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, paragraph := range strings.Split(strings.TrimSpace(string(data)), "\n\n")[1:] {
		dir := t.TempDir()
		c := readCase(t, paragraph, dir)
		t.Run(c.title, func(t *testing.T) {
			analyse := analyser(filepath.Join(dir, "s.yaml"))
			c.check(t, "\n", analyse)
			c.check(t, "\r\n", analyse)
		})
	}
}

func TestAKeyThatDeclaresNothingIsLeftToThePage(t *testing.T) {
	const text = "model: platforms\ntables: {size: {rows: {small: 1}}}\nfunctions:\n  twice(x): 2 * x\n"
	for _, r := range []rename.Request{
		{Field: "tables.size.rows.small", From: "small", To: "tiny"},
		{Field: "functions.twice(x)", From: "twice(x)", To: "twice(x, y)"},
	} {
		if _, err := rename.Apply(text, r, analyser("s.yaml")); !errors.Is(err, rename.ErrUndeclared) {
			t.Errorf("%+v: got the error %v, want %v", r, err, rename.ErrUndeclared)
		}
	}
}
