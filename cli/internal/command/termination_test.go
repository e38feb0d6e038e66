package command

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/limits"
)

func TestTheTerminationMessageSaysWhyACommandEnded(t *testing.T) {
	name := filepath.Join(t.TempDir(), "log")
	t.Setenv("SIMNODE_TERMINATION_LOG", name)
	for line, want := range map[string]string{
		"simnode version":         "simnode version: done\n",
		"simnode run nosuch.yaml": `there is no file "nosuch.yaml"`,
	} {
		log, err := limits.OpenTerminationLog()
		if err != nil {
			t.Fatal(err)
		}
		e := &Env{
			Console: Console{Stdout: io.Discard, Stderr: io.Discard},
			life:    lifecycle{termination: log},
			Models:  testModels(),
		}
		e.execute(t.Context(), strings.Fields(line))
		if got, err := os.ReadFile(name); err != nil || !strings.Contains(string(got), want) {
			t.Errorf("%s: %q, %v", line, got, err)
		}
	}
}
