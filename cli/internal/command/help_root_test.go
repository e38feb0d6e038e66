package command

import (
	"strings"
	"testing"
)

func TestHelpStartsWithExamplesThatWork(t *testing.T) {
	t.Chdir(t.TempDir())
	paragraphs := strings.Split(succeeds(t, "--help"), "\n\n")
	examples := strings.Split(paragraphs[1], "\n")[1:]
	if len(examples) != 3 {
		t.Fatalf("got the examples %q, want three", examples)
	}
	for _, line := range examples {
		command, _, _ := strings.Cut(line, "#")
		args := strings.Fields(command)[1:]
		if args[0] != "examples" {
			args = append(args, "--end", "6h")
		}
		succeeds(t, args...)
	}
	allCommands := strings.Join(paragraphs[3:], "\n")
	for _, line := range strings.Split(paragraphs[2], "\n")[1:] {
		if name := strings.Fields(line)[0]; !strings.Contains(allCommands, "\n  "+name+" ") {
			t.Errorf("the help recommends %s, which is not a command", name)
		}
	}
}
