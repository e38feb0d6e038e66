package undo

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"testing"
	"unsafe"
)

type item struct {
	Name  string
	Parts [2][]int16
}

type state struct {
	Flag  bool
	Items []item
	Ring  []byte
	None  []struct{}
}

func (s *state) change(r *rand.Rand) {
	switch n := len(s.Items); r.IntN(6) {
	case 0:
		s.Items = s.Items[:r.IntN(n+1)]
	case 1:
		s.Ring = s.Ring[:r.IntN(cap(s.Ring))]
		s.Ring[:cap(s.Ring)][r.IntN(cap(s.Ring))]++
	case 2:
		s.Flag = !s.Flag
		s.None = append(s.None, struct{}{})
	default:
		s.Items = append(s.Items, item{})
		it := &s.Items[r.IntN(n+1)]
		it.Name = fmt.Sprint(r.Int())
		it.Parts[1] = append(it.Parts[1][:len(it.Parts[1])/2], int16(r.Int()), 1)
	}
}

func (s *state) text() string {
	return fmt.Sprintf("%v %v %v %d %x %d", s.Flag, s.Items, s.None, len(s.Ring), s.Ring[:cap(s.Ring)], cap(s.Items))
}

func TestRestoreGoesBackToAnyMark(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	layout := LayoutOf(reflect.TypeFor[state]())
	s := &state{Ring: make([]byte, 0, 3000)}
	log := new(Log)
	for round := range 200 {
		var marks []Mark
		var texts []string
		for range 1 + r.IntN(20) {
			marks, texts = append(marks, log.Mark()), append(texts, s.text())
			// The smaller limit ends some calls of Save halfway.
			if limit := []int{1 << 20, 500}[r.IntN(2)]; log.Save(layout, unsafe.Pointer(s), limit) {
				s.change(r)
				log.KeepChanges()
			} else if limit > 500 {
				t.Fatal("a state within the limit was not saved")
			}
		}
		if round%10 == 0 {
			runtime.GC() // the log alone holds what was replaced
		}
		back := r.IntN(len(marks))
		marks = append(marks, log.Mark())
		for i := len(marks) - 2; i >= back; i-- {
			log.Restore(marks[i], marks[i+1])
		}
		if s.text() != texts[back] {
			t.Fatalf("round %d: %s\nwant %s", round, s.text(), texts[back])
		}
		log.Clear()
	}
}
