package raster_test

import (
	"testing"

	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
)

func TestStoredRunsKeepTheirHeightsAndMeridian(t *testing.T) {
	fields := image(1, 1, 0, 10, 40, 0.01, 0.01).with(tags{
		34735: []uint16{1, 1, 0, 4, 1024, 0, 1, 2, 2048, 0, 1, 32767, 2050, 0, 1, 6326, 2051, 0, 1, 8903},
		42112: `<Item name="UNITTYPE" sample="0" role="unittype">km</Item>`,
	})
	for version, want := range map[ruleset.Version]sim.Vec{
		ruleset.Original: {X: 10.005, Y: 39.995, Z: 2},
		ruleset.MapUnits: {X: 12.342, Y: 39.995, Z: 2000},
	} {
		g, err := geodata.ReadGrid("", tiff(fields, encode([]float64{2})), nil, true, ruleset.At(version))
		if err != nil {
			t.Fatal(err)
		}
		if got := g.Height(want); got != want.Z {
			t.Errorf("%v: the height at %v is %g", version, want, got)
		}
	}
}
