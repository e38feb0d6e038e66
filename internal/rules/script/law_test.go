package script

import (
	"math"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTailsAgreeWithTheDrawsOfTheirDistributions(t *testing.T) {
	const draws = 4000
	r := sim.NewRand(1, 1)
	for _, d := range distributions() {
		for range 5 {
			p := [3]float64{r.Uniform(0.5, 1), r.Uniform(1, 3), r.Uniform(3, 9)}
			if d.tail == nil {
				continue
			}
			x, above := d.draw(&r, p), 0.0
			for range draws {
				if d.draw(&r, p) > x {
					above++
				}
			}
			if want := math.Exp(d.tail(p, x)); !(math.Abs(above/draws-want) < 0.032) {
				t.Errorf("%s%v: %g of the draws exceed %g, but the tail is %g", d.name, p, above/draws, x, want)
			}
		}
	}
}

func TestTheNormalTailKeepsItsPrecisionFarOut(t *testing.T) {
	for z := -5.0; z < 35; z += 0.37 {
		got, want := normalTail([3]float64{0, 1}, z), math.Log(math.Erfc(z/math.Sqrt2)/2)
		if !(math.Abs(got-want) < 1e-10) {
			t.Errorf("at %g: got %g, want %g", z, got, want)
		}
	}
}

func TestNotesKeepTheWaitsThatAreStillDue(t *testing.T) {
	var notes Notes
	var all []sim.Time
	r := sim.NewRand(1, 1)
	for now := range sim.Time(500) {
		due := now + sim.Time(r.IntN(20))
		notes.Add(now, 7, due, 1+int(r.IntN(3)))[NoteValues] = uint64(due)
		all = append(all, due)
		take := notes.ByDue(7, now)
		for _, due := range all {
			if note := take(due); (note != nil) != (due >= now) || (note != nil && note[NoteValues] != uint64(due)) {
				t.Fatalf("at %d, the note for %d is %v", now, due, note)
			}
		}
		if last := notes[len(notes)-1]; last != uint64(len(notes)) || last > 250 {
			t.Fatalf("%d words end with %d, want their number, and at most 250", len(notes), last)
		}
	}
}
