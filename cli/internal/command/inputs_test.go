package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestOutputNeverReplacesAnInput(t *testing.T) {
	const pattern = "x = 3, y = 1\n3o!\n"
	const earlier = `{"digest": "1", "outputs": ["old.csv", "summary.json"]}`
	for _, c := range []struct{ input, command string }{
		{"series.csv", "run s.yaml --out . --record statistical"},
		{"series.csv", "run s.yaml --out link --record statistical"},
		{"report.html", "run s.yaml --out . --nodes 2"},
		{"events.csv", "run s.yaml --out . --record raw --data d"},
		{"old.csv", "run s.yaml --out . --record summary"},
		{"points.csv", "sweep s.yaml --replications 2 --out ."},
		{"old.csv", "sweep s.yaml --replications 2 --out . --part 0/2"},
	} {
		t.Chdir(tempDirWith(t, map[string]string{
			"s.yaml": "model: life\nend: 2 s\nparams: {pattern: " + c.input + "}\n",
			c.input:  pattern, "summary.json": earlier,
		}))
		if os.Symlink(".", "link") != nil && strings.Contains(c.command, "link") {
			continue // Windows may not allow links
		}
		r := simnode(t.Context(), strings.Fields(c.command)...)
		if r.code != BadUsage || !strings.Contains(r.stderr, c.input+" is the scenario or one of") {
			t.Errorf("%s: exit %d: %s", c.command, r.code, r.stderr)
		}
		if read2(t, c.input) != pattern || read2(t, "summary.json") != earlier {
			t.Errorf("%s has changed a file", c.command)
		}
	}
}

func TestRepeatWithAnotherProgramWarns(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	const differs = "so the program differs"
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	b := rebuild(t, dir)
	t.Parallel()
	succeeds(t, "run", filepath.Join(dir, "s.yaml"), "--out", filepath.Join(dir, "first"))
	for _, c := range []struct {
		edited, warns bool
		flags         string
	}{{false, false, ""}, {true, true, ""}, {true, true, "--nodes 2"}, {true, false, "--seed 9"}} {
		b.says(c.edited, Done, "", strings.Fields("run first --out again "+c.flags)...)
		for _, name := range []string{"again/summary.json", "again/report.html"} {
			if strings.Contains(read2(t, filepath.Join(dir, name)), differs) != c.warns {
				t.Errorf("%+v: wrong warnings in %s", c, name)
			}
		}
	}
	b.says(true, BadUsage, "the program probably differs", "view", "first", "--listen", "127.0.0.1:0")
}
