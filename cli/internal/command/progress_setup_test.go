package command

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/sim"
)

//simnode:race
func TestProgressWhileSettingUp(t *testing.T) {
	slow := sim.Define(sim.Model{Name: "slow"}, func(b *sim.Builder, _ *struct{}) error {
		time.Sleep(12 * time.Second)
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		sim.Add(sim.DefineKind[struct{ N uint64 }](b, "one", ""), sim.Vec{}, struct{ N uint64 }{})
		return nil
	})
	file := filepath.Join(t.TempDir(), "slow.yaml")
	if err := os.WriteFile(file, []byte("model: slow\nend: 1 s\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	for quiet, want := range map[bool]string{false: "setting up (1s elapsed)\nsetting up (6s elapsed)\nsetting up (11s elapsed)\n", true: ""} {
		synctest.Test(t, func(t *testing.T) {
			var said strings.Builder
			e := &Env{
				Console: Console{Stdout: io.Discard, Stderr: &said, FirstLine: firstLine},
				Models:  []sim.Model{slow},
			}
			code := e.execute(t.Context(), []string{"simnode", "run", file, "--record=off", "--workers=1", fmt.Sprint("--no-progress=", quiet)})
			if code != Done || said.String() != want {
				t.Errorf("quiet %v: said %q, want %q", quiet, &said, want)
			}
		})
	}
}
