package command

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"
)

func TestTildeIsTheHomeDirectory(t *testing.T) {
	home := tempDirWith(t, map[string]string{"s.yaml": "model: phold\nend: 1 s\nparams: {entities: 8}\n"})
	t.Setenv("HOME", home)
	t.Chdir(t.TempDir())
	if r := simnode(t.Context(), "run", "~/s.yaml", "--out=~/results"); r.code != Done {
		t.Fatal(r.stderr)
	}
	if _, err := os.Stat(filepath.Join(home, "results")); err != nil || len(names(t, ".")) > 0 {
		t.Errorf("%v; the working directory holds %q", err, names(t, "."))
	}
}

// Rewording the help of a flag must not stop ~ from being expanded in it.
func TestPathFlagsAreKnownAsPaths(t *testing.T) {
	for commands := []*cobra.Command{(&Env{extras: Everything}).root()}; len(commands) > 0; commands = append(commands[1:], commands[0].Commands()...) {
		for _, name := range []string{"out", "data", "dir", "archive", "config", "cpuprofile", "ca", "cert", "key", "tokens", "gossip-key-file"} {
			if f := commands[0].Flags().Lookup(name); f != nil && !takesPath(f) {
				t.Errorf("%s --%s: its help needs a placeholder such as `FILE` or `DIR`", commands[0].Name(), name)
			}
		}
	}
}
