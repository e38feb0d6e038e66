package gate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/sim"
)

// A journal rolls over when a change makes the state forget the inputs before a checkpoint. The
// forgotten inputs form a segment, which is a State without participants. Each state and segment
// names the previous segment, so earlier inputs can be followed back as far as they were stored.

// SizeBefore returns the size of the inputs for times before t.
func (s *State) SizeBefore(t sim.Time) (size int) {
	for _, page := range s.Pages {
		for i := range page {
			if page[i].Time < t {
				size += SizeOf(&page[i])
			}
		}
	}
	return size
}

// Segment returns what the state loses if it forgets the inputs before t.
func (s *State) Segment(t sim.Time) *State {
	segment := &State{Forgotten: s.Forgotten}
	segment.add(slices.DeleteFunc(s.Since(0), func(in sim.Input) bool { return in.Time >= t }))
	return segment
}

// forget applies a change whose Forget field is set.
func (s *State) forget(c Change) (*State, error) {
	switch {
	case s == nil || c.Forget > s.Fence():
		return s, fmt.Errorf("the journal cannot roll over at %v, which the participants have not yet allowed the run to reach",
			c.Forget)
	case c.Forget <= s.Forgotten.Before:
		return s, nil
	}
	gone := sim.ForgottenInputs{
		Before:  c.Forget,
		Count:   s.Forgotten.Count,
		Next:    map[string]uint64{},
		Segment: c.Segment,
	}
	maps.Copy(gone.Next, s.Forgotten.Next)
	var rest []sim.Input
	for _, in := range s.Since(0) {
		if in.Time >= c.Forget {
			rest = append(rest, in)
			continue
		}
		gone.Count++
		gone.Next[in.Participant] = max(gone.Next[in.Participant], in.Sequence+1)
	}
	next := &State{Participants: s.Participants, Forgotten: gone}
	next.add(rest)
	return next, nil
}

// Restored is like New, for a checkpoint of a run whose journal may have rolled over.
func Restored(terms []Terms, at sim.Time, sent []sim.Input, gone sim.ForgottenInputs) *State {
	s := New(terms, at, sent)
	if s == nil {
		return nil
	}
	s.Forgotten = gone
	for i := range s.Participants {
		p := &s.Participants[i]
		p.Next = max(p.Next, gone.Next[p.Name])
	}
	return s
}

// Recall returns a state that also holds the forgotten inputs from t on. It calls read to get a
// segment by name. The inputs get new indices, so no journal may be following s.
func (s *State) Recall(t sim.Time, read func(name string) (*State, error)) (*State, error) {
	gone := s.Forgotten
	if gone.Before <= t {
		return s, nil
	}
	inputs := s.Since(0)
	for gone.Before > t {
		if gone.Segment == "" {
			return s, fmt.Errorf("the inputs before %v were not kept", gone.Before)
		}
		segment, err := read(gone.Segment)
		if err != nil {
			return s, fmt.Errorf("the inputs before %v cannot be read: %w", gone.Before, err)
		}
		if segment.Forgotten.Before >= gone.Before {
			return s, fmt.Errorf("the inputs before %v are damaged", gone.Before)
		}
		inputs = append(inputs, segment.Since(0)...)
		gone = segment.Forgotten
	}
	// Each participant's inputs must be in the order in which they were sent.
	slices.SortStableFunc(inputs, func(a, b sim.Input) int {
		return cmp.Compare(a.Sequence, b.Sequence)
	})
	whole := &State{Participants: s.Participants, Forgotten: gone}
	whole.add(inputs)
	return whole, nil
}
