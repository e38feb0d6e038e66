package gate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/internal/live/journal"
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
	segment := &State{Forgotten: s.Forgotten, Stretches: s.Stretches}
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
	next := s.emptied(gone, stretchesBefore(s.All(), c.Forget))
	next.add(rest)
	return next, nil
}

// emptied returns a state with the same participants, and no inputs since a roll-over.
func (s *State) emptied(gone sim.ForgottenInputs, stretches []sim.Input) *State {
	return &State{Participants: s.Participants, Governor: s.Governor, Forgotten: gone, Stretches: stretches}
}

// stretchesBefore returns the changes of the stretch that outlast a roll-over at t. They are those
// that a sim.Journal keeps.
func stretchesBefore(inputs []sim.Input, t sim.Time) (kept []sim.Input) {
	for i := range inputs {
		if in := &inputs[i]; in.Time < t && journal.IsStretch(in) {
			kept = append(kept, *in)
		}
	}
	return kept[max(len(kept)-stretch.Kept, 0):]
}

// Restored is like New, for a checkpoint of a run whose journal may have rolled over.
func Restored(terms []Terms, at sim.Time, sent []sim.Input, gone sim.ForgottenInputs) *State {
	isForgotten := func(in sim.Input) bool { return in.Time < gone.Before }
	s := New(terms, at, slices.DeleteFunc(slices.Clone(sent), isForgotten))
	if s == nil && gone.Before == 0 {
		return nil
	}
	s = cmp.Or(s, new(State))
	s.Governor = restoredGovernor(at, sent)
	s.Stretches = stretchesBefore(sent, gone.Before)
	s.Forgotten = gone
	s.Forgotten.Count = max(gone.Count, len(s.Stretches))
	for i := range s.Participants {
		p := &s.Participants[i]
		p.Next = max(p.Next, gone.Next[p.Name])
	}
	return s
}

// Recall returns a state that also holds the forgotten inputs from t on. It calls read to get a
// segment by name. The inputs get new indices, so no journal may be following s.
func (s *State) Recall(t sim.Time, read func(name string) (*State, error)) (*State, error) {
	gone, stretches := s.Forgotten, s.Stretches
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
		gone, stretches = segment.Forgotten, segment.Stretches
	}
	// Each participant's inputs must be in the order in which they were sent.
	slices.SortStableFunc(inputs, func(a, b sim.Input) int {
		return cmp.Compare(a.Sequence, b.Sequence)
	})
	whole := s.emptied(gone, stretches)
	whole.add(inputs)
	return whole, nil
}

// HasRolled reports whether the state has forgotten inputs, so that its run cannot be repeated from
// the start. s may be nil.
func (s *State) HasRolled() bool { return s != nil && s.Forgotten.Before > 0 }
