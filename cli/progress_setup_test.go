package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestProgressWhileSettingUp(t *testing.T) {
	slow := sim.Define(sim.Model{Name: "slow"}, func(b *sim.Builder, _ *struct{}) error {
		time.Sleep(8 * time.Second)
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
			e := &env{models: []sim.Model{slow}, stderr: &said, firstLine: firstLine}
			j, err := e.validate(t.Context(), &runFlags{file: file, record: &word{}, quiet: quiet})
			if err != nil {
				t.Fatal(err)
			}
			end := j.progress.whileSettingUp()
			time.Sleep(4 * time.Second)
			if !quiet {
				j.progress.show(node.Progress{End: 1})
			}
			time.Sleep(time.Minute)
			if end(); said.String() != want {
				t.Errorf("quiet %v: said %q, want %q", quiet, &said, want)
			}
		})
	}
}
