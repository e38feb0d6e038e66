package command

import (
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

//simnode:norace the processes only exit
func TestAModelThatExitsAPodIsNamedWithItsLastWords(t *testing.T) {
	tier.Full(t)
	if runtime.GOOS != "linux" {
		t.Skip("pods run on Linux")
	}
	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"fatal":   {rankArgs("--set", "params.in_handler=fatal"), "no way"},
		"success": {rankArgs("--set", "params.in_handler=exit"), "os.Exit or log.Fatal with exit code 0"},
		"part":    {partArgs("--set", "params.in_handler=fatal"), "no way"},
	} {
		t.Run(name, func(t *testing.T) {
			j := newBatchJob(t)
			j.dir = tempDirWith(t, map[string]string{"s.yaml": "model: hazard\nend: 20 s\n"})
			log := filepath.Join(j.dir, "end")
			env := []string{asOwner + "=1", batchJobVariable + "=" + j.id, "SIMNODE_TERMINATION_LOG=" + log}
			cmd, _, stderr := process(t, j.dir, env, c.args...)
			if code := exitCode(cmd.Run()); code != Failed {
				t.Fatalf("exit %d: %s", code, stderr)
			}
			for _, said := range []string{read(t, log), j.history().Latest(j.id)[0].Outcome()} {
				if !strings.Contains(said, c.want) || strings.Contains(said, "killed") || strings.Contains(said, "memory") {
					t.Errorf("the reason is %q, want %q", said, c.want)
				}
			}
		})
	}
}
