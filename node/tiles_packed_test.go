package node_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// fourTiles returns a program with a field of four tiles.
func fourTiles(t testing.TB) *sim.Program {
	return steppedProgram(t, 1, func(b *sim.Builder) {
		sim.DefineField(b, "soil", "", sim.Lattice{Width: 128, Height: 128})
	})
}

// randomWrites returns writes in which each number repeats the one before it with a given chance.
func randomWrites(r *sim.Rand, repeats float64) (patches []sim.Patch, changes []sim.Change) {
	vary := func(last uint64, limit int64) uint64 {
		if r.Bernoulli(repeats) {
			return last
		}
		return uint64(r.IntN(limit))
	}
	for tile := range uint32(2) {
		words := make([]uint64, 64*64)
		for i := range words {
			words[i] = vary(words[max(i-1, 0)], 1<<62)
		}
		patches = append(patches, sim.Patch{Visible: 7, Tile: tile, Words: words})
	}
	var ch sim.Change
	for range 100 {
		ch = sim.Change{
			Visible: sim.Time(vary(uint64(ch.Visible), 1<<62)),
			Source:  sim.EntityID(vary(uint64(ch.Source), 1<<61)),
			Ticket:  vary(ch.Ticket, 1<<62),
			Value:   [2]uint64{vary(ch.Value[0], 1<<62), vary(ch.Value[1], 1<<62)},
			Tile:    uint32(vary(uint64(ch.Tile), 4)),
			Cell:    uint16(vary(uint64(ch.Cell), 64*64)),
			Op:      uint8(vary(uint64(ch.Op), 3)),
		}
		changes = append(changes, ch)
	}
	return patches, changes
}

func TestPackedWritesArriveUnchangedAndShrinkAsTheyRepeat(t *testing.T) {
	p, r := fourTiles(t), sim.NewRand(1, 1)
	var sizes []int
	for _, repeats := range []float64{1, 0.9, 0.5, 0} {
		patches, changes := randomWrites(&r, repeats)
		data := node.PackWrites(patches, changes)
		gotPatches, gotChanges, err := node.UnpackWrites(p, data)
		if err != nil || !reflect.DeepEqual(gotPatches, patches) || !slices.Equal(gotChanges, changes) {
			t.Errorf("writes that repeat with a chance of %g have changed: %v", repeats, err)
		}
		if _, _, err := node.UnpackWrites(p, data[:len(data)/2]); err == nil {
			t.Errorf("half of the writes that repeat with a chance of %g were accepted", repeats)
		}
		sizes = append(sizes, len(data))
	}
	if !slices.IsSorted(sizes) || sizes[0] > 400 || sizes[3] > 2*8*64*64+100*49+40 {
		t.Errorf("the writes take %v bytes", sizes)
	}
}

// FuzzPackedWrites checks that malformed writes cause no panic, and that accepted ones fit their tiles.
func FuzzPackedWrites(f *testing.F) {
	p, r := fourTiles(f), sim.NewRand(1, 1)
	f.Add(node.PackWrites(randomWrites(&r, 0.999)))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, changes, err := node.UnpackWrites(p, data)
		if err == nil && slices.ContainsFunc(changes, func(ch sim.Change) bool { return !ch.Valid(p) }) {
			t.Error("a change that fits no tile was accepted")
		}
	})
}
