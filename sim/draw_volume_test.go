package sim

import (
	"fmt"
	"math"
	"strings"
	"testing"
)

func TestAVolumeIsLeftOutIfNotFiniteAndRefusedIfRagged(t *testing.T) {
	v := &Volume{Distances: []float32{0, 1}, Ceilings: []float32{2, 2}, Floors: [][]float32{{0, 0}}}
	if got := checkedVolume(v, "radar"); got != v {
		t.Errorf("got %+v, want the volume unchanged", got)
	}
	v.Floors[0][1] = float32(math.NaN())
	if got := checkedVolume(v, "radar"); got != nil {
		t.Errorf("got %+v, want no volume", got)
	}
	defer func() {
		const want = "kind radar: a volume has 2 Distances"
		if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
			t.Errorf("got the panic %q, want %q", got, want)
		}
	}()
	v.Ceilings = v.Ceilings[:1]
	checkedVolume(v, "radar")
}

func TestIncompleteDrawingsAreFaultsOfSetup(t *testing.T) {
	text := func(EntityID, *None, Time) (string, bool) { return "", false }
	volume := func() *Volume { return nil }
	for want, declare := range map[string]func(b *Builder){
		"needs a Height function": func(b *Builder) { b.DrawTerrain(Terrain{}) },
		"an earlier call of DefineTexts": func(b *Builder) {
			DefineAttributes(DefineKind[None](b, "boat", ""), Computed[None]{Name: "task", Text: text})
		},
		"draw it with DrawFigures": func(b *Builder) {
			b.Draw(Figure{Shape: SectorFigure, Layer: "coverage", Points: []Vec{{}}, Volume: volume})
		},
	} {
		model := Define(Model{Name: "faulty"}, func(b *Builder, _ *None) error {
			declare(b)
			return nil
		})
		_, err := NewProgram(model, new(None), Space{}, 1, Time(Second))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}
