package session

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAShareMustRepeatTheSetupOfItsOutline(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte("model: m\nend: 1 s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var last byte
	m := sim.Define(sim.Model{Name: "m", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		k := sim.DefineKind[[1024]byte](b, "k", "")
		sim.OnStart(k, func(*sim.Context, *[1024]byte) {})
		for range outlineBytes / 1024 {
			sim.Add(k, sim.Vec{}, [1024]byte{})
		}
		sim.Add(k, sim.Vec{}, [1024]byte{last})
		return nil
	})
	p, err := PackOutline(t.Context(), Options{File: file, Models: []sim.Model{m}})
	if err != nil {
		t.Fatal(err)
	}
	few := func(id sim.EntityID, _ uintptr) bool { return id < 10 }
	if err := p.SetUpShare(t.Context(), few); err != nil {
		t.Fatal(err)
	}
	last++
	if err := p.SetUpShare(t.Context(), few); err == nil || !strings.Contains(err.Error(), "a second setup gave other states") {
		t.Errorf("with a change in a state that is left out: %v", err)
	}
}
