package partition

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/spatial"
	"pgregory.net/rapid"
)

// A stack, also after encoding, answers as its sheets do by themselves.
func TestStackEqualsItsSheets(t *testing.T) {
	everywhere(t, func(t *rapid.T, s *spatial.Space) {
		sheets, layout := make([]*Map, rapid.IntRange(2, 3).Draw(t, "sheets")), []int(nil)
		for i := range sheets {
			sheets[i] = mustBuild(t, s, []Point{{Pos: position(t, s)}, {Pos: position(t, s)}}, rapid.IntRange(1, 4).Draw(t, "regions"))
			layout = append(layout, slices.Repeat([]int{i}, sheets[i].Len())...)
		}
		layout = rapid.Permutation(layout).Draw(t, "layout")
		stack, err := Stack(sheets, layout)
		if err != nil {
			t.Fatal(err)
		}
		if stack, err = stack.WithSplits(stack.Splits()); err != nil {
			t.Fatal(err)
		}
		encoded, _ := stack.MarshalBinary()
		var m Map
		if err := m.UnmarshalBinary(encoded); err != nil || !slices.Equal(m.Layout(), layout) {
			t.Fatalf("layout %v, want %v: %v", m.Layout(), layout, err)
		}
		if new(Map).UnmarshalBinary(encoded[:len(encoded)-1]) == nil {
			t.Fatal("a map without its last byte is accepted")
		}
		p, r := position(t, s), rapid.Float64Range(0, 1e3).Draw(t, "radius")
		var near []int
		for i, want := range sheets {
			sheet, regions := m.Sheet(i)
			own := m.RegionIn(i, p)
			if own != regions[want.Region(p)] || m.SheetOf(own) != i || m.Box(own) != want.Box(want.Region(p)) || !slices.Equal(sheet.Splits(), want.Splits()) {
				t.Fatalf("sheet %d has regions %v, and %v is in %d", i, regions, p, own)
			}
			if gap := m.Gap(own, m.Region(p)); gap != 0 {
				t.Fatalf("regions that overlap at %v are %g m apart", p, gap)
			}
			for _, k := range want.Near(p, r, nil) {
				near = append(near, regions[k])
			}
		}
		if slices.Sort(near); !slices.Equal(m.Near(p, r, nil), near) {
			t.Fatalf("near %v: %v, want %v", p, m.Near(p, r, nil), near)
		}
	})
}

func TestStackRefusesALayoutThatDoesNotFit(t *testing.T) {
	for name := range specs() {
		two := mustBuild(t, space(t, name), nil, 2)
		for _, layout := range [][]int{nil, {0, 0, 1}, {0, 1, 1, 1}, {0, 0, 2, 2}, {0, 0, 1, -1}, {0, 0, 1, 1, 2}, {0, 0, 0, 0}} {
			if _, err := Stack([]*Map{two, two}, layout); err == nil {
				t.Errorf("%s: layout %v is accepted", name, layout)
			}
		}
	}
}
