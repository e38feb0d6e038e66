package gaplist_test

import (
	"math/rand/v2"
	"slices"
	"sort"
	"testing"

	"github.com/simnode/simnode/internal/base/gaplist"
)

type entry struct {
	key   int
	isGap bool
	// looks counts the calls of IsGapInState, which come with every move of a stretch.
	looks *int
}

func (e *entry) BecomeGap() { e.isGap = true }

func (e *entry) IsGapInState() bool {
	if e.looks != nil {
		*e.looks++
	}
	return e.isGap
}

type set struct {
	list  []entry
	tally gaplist.Tally
	looks int
}

func (s *set) after(key int) int {
	return sort.Search(len(s.list), func(i int) bool { return s.list[i].key > key })
}

// insert returns the index of the new element.
func (s *set) insert(key int) int {
	at := s.after(key)
	if len(s.list) < gaplist.Long {
		s.list = slices.Insert(s.list, at, entry{key: key, looks: &s.looks})
	} else {
		s.list, at = gaplist.Insert(s.list, &s.tally, at, entry{key: key, looks: &s.looks})
	}
	return at
}

func (s *set) remove(key int) {
	if at := s.after(key) - 1; len(s.list) < gaplist.Long {
		s.list = slices.Delete(s.list, at, at+1)
	} else {
		s.list = gaplist.Remove(s.list, &s.tally, at)
	}
}

func (s *set) check(t *testing.T, want []int) {
	t.Helper()
	var keys []int
	for i, e := range s.list {
		if !e.isGap {
			keys = append(keys, e.key)
		}
		isLast := i == len(s.list)-1
		switch {
		case e.isGap && (i == 0 || isLast || len(s.list) < gaplist.Long):
			t.Fatalf("element %d of %d is a gap", i, len(s.list))
		case isLast:
		case s.list[i+1].key < e.key || (s.list[i+1].key == e.key && !e.isGap):
			t.Fatalf("the key %d follows the key %d", s.list[i+1].key, e.key)
		}
	}
	if !slices.Equal(keys, want) || len(s.list) > 2*len(want) {
		t.Fatalf("%d places hold %v, want %v", len(s.list), keys, want)
	}
	if len(s.list) >= gaplist.Long && gaplist.Count(s.list, &s.tally) != len(want) {
		t.Fatalf("the count is %d, want %d", gaplist.Count(s.list, &s.tally), len(want))
	}
}

// patterns give the key of the insertion with a number.
var patterns = map[string]func(r *rand.Rand, i int) int{
	"random":         func(r *rand.Rand, _ int) int { return r.IntN(1 << 40) },
	"few keys":       func(r *rand.Rand, _ int) int { return r.IntN(3000) },
	"descending":     func(_ *rand.Rand, i int) int { return -i },
	"3 priorities":   func(r *rand.Rand, i int) int { return r.IntN(3)<<32 + i },
	"100 priorities": func(r *rand.Rand, i int) int { return r.IntN(100)<<32 + i },
	"due dates":      func(r *rand.Rand, i int) int { return (i+r.IntN(2000))<<32 + i },
}

func TestAListWithGapsHoldsWhatAPlainListHolds(t *testing.T) {
	for name, keyOf := range patterns {
		t.Run(name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(1, 2))
			var s set
			var plain []int
			for i := range 12000 {
				removals := []float64{0.2, 0.5, 0.9}[i/2000%3]
				if len(plain) > 0 && r.Float64() < removals {
					at := r.IntN(len(plain)) * r.IntN(2)
					s.remove(plain[at])
					plain = slices.Delete(plain, at, at+1)
				} else if key := keyOf(r, i); !slices.Contains(plain, key) {
					if at := s.insert(key); s.list[at].key != key || s.list[at].isGap {
						t.Fatalf("the key %d is not at %d", key, at)
					}
					at, _ := slices.BinarySearch(plain, key)
					plain = slices.Insert(plain, at, key)
				}
				if r.IntN(500) == 0 {
					s.tally = gaplist.Tally{}
				}
				s.check(t, plain)
			}
		})
	}
}

// note has no key, and is smaller than an entry, so its lists outgrow their arrays at other times.
type note int32

func (n *note) BecomeGap()         { *n = -1 }
func (n *note) IsGapInState() bool { return *n < 0 }

func TestTwoListsKeepTheirElementsAtTheSameIndices(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var s set
	var notes []note
	for key := range 4 * gaplist.Long {
		s.insert(1e6 + 1000*key)
		notes = append(notes, note(1e6+1000*key))
	}
	for range 20000 {
		// Most changes are at the ends, where the arrays matter.
		at := []int{0, r.IntN(len(s.list)), len(s.list) - 1}[r.IntN(3)]
		key := s.list[at].key + r.IntN(2000) - 1000
		to := s.after(key)
		switch {
		case r.IntN(2) == 0 && !s.list[at].isGap && gaplist.Count(s.list, &s.tally) > gaplist.Long:
			s.list, notes = gaplist.RemoveBoth(s.list, notes, &s.tally, at)
		case to == 0 || s.list[to-1].key != key:
			s.list, notes, _ = gaplist.InsertBoth(s.list, notes, &s.tally, to, entry{key: key}, note(key))
		}
		matches := func(e entry, n note) bool { return e.isGap == n.IsGapInState() && (e.isGap || e.key == int(n)) }
		if !slices.EqualFunc(s.list, notes, matches) {
			t.Fatalf("the notes %v do not match the entries %v", notes, s.list)
		}
	}
}

func TestAnInsertionLooksAtFewElementsOfAList(t *testing.T) {
	for name, keyOf := range patterns {
		if name == "few keys" {
			continue
		}
		r := rand.New(rand.NewPCG(1, 2))
		var s set
		const insertions = 50000
		for i := range insertions {
			s.insert(keyOf(r, i))
		}
		each := s.looks / insertions
		t.Logf("%s: %d", name, each)
		if each > 200 {
			t.Errorf("%s: an insertion looks at %d elements", name, each)
		}
	}
}

func TestAnElementThatOvertakesAllOthersMovesNone(t *testing.T) {
	var s set
	for key := range 1000 {
		s.insert(key)
	}
	s.remove(0)
	last := &s.list[len(s.list)-1]
	for range 1000 {
		s.insert(-1)
		s.remove(-1)
	}
	if len(s.list) != 999 || last != &s.list[998] {
		t.Errorf("the list has moved, and has %d places", len(s.list))
	}
}
