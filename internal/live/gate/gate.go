// Package gate is the state of a run's participants: how far each has let the run go, and what it
// has sent. It is pure, so that a file and a cluster's log can both keep it as a list of changes.
package gate

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// Limits of a gate. Sizes are those of SizeOf.
const (
	MaxParticipants = 256
	MaxName         = 64
	// MaxChange limits the size of the inputs in one change, and MaxJournal their size in a state.
	MaxChange  = 512 << 10
	MaxJournal = 128 << 20
)

// MaxBlock replaces MaxChange for a change whose only input is a block.
const MaxBlock = 6 << 20

// ErrLargeBlock refuses a block beyond MaxBlock.
var ErrLargeBlock = errors.New("the block is larger than 6 MiB, or about 500,000 IDs and numbers: " +
	"split the entities across several blocks")

// Terms are the conditions on which a participant takes part.
type Terms struct {
	Name string `json:"name"`
	// Silence is the wall time for which the run waits for the participant without a call from it,
	// or 0 for no limit.
	Silence time.Duration `json:"silence,omitempty"`
	// Release lets the run go on without a participant that is lost. Otherwise the run stops.
	Release bool `json:"release,omitempty"`
}

// ChangeTerms returns the participants of a run that is resumed, with new terms for some of them.
func ChangeTerms(had, changed []Terms) ([]Terms, error) {
	list := slices.Clone(had)
	for _, terms := range changed {
		i := slices.IndexFunc(list, func(t Terms) bool { return t.Name == terms.Name })
		if i < 0 {
			return nil, fmt.Errorf("the run did not start with participant %s, and none can be added: start a new run", terms.Name)
		}
		list[i] = terms
	}
	return list, nil
}

// CheckTerms returns an error if a run cannot have these participants.
func CheckTerms(list []Terms) error {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	if len(list) > MaxParticipants {
		return fmt.Errorf("%d participants: a run has at most %d", len(list), MaxParticipants)
	}
	for i, t := range list {
		switch {
		case t.Name == "" || len(t.Name) > MaxName || !strings.Contains(letters, t.Name[:1]) || strings.Trim(t.Name, letters+"0123456789-_.") != "":
			return fmt.Errorf("participant %.70q: "+
				"use a letter and then letters, digits, '-', '_' and '.', at most %d characters in total", t.Name, MaxName)
		case t.Silence < 0:
			return fmt.Errorf("participant %s: the silence limit of %v is negative: use 0 for no limit", t.Name, t.Silence)
		case slices.ContainsFunc(list[:i], func(o Terms) bool { return o.Name == t.Name }):
			return fmt.Errorf("participant %s is specified twice: give each participant a unique name", t.Name)
		}
	}
	return nil
}

// Participant is the state of one participant.
type Participant struct {
	Terms
	// Bound is the time before which it will send no more inputs.
	Bound sim.Time `json:"bound"`
	// Next is the sequence number of its next input. A refused input uses up its number too.
	Next uint64 `json:"next"`
	// Open is what Next was when Bound last rose, or 0.
	Open uint64 `json:"open,omitempty"`
	// Gone says why it takes part no more, or is empty.
	Gone string `json:"gone,omitempty"`
}

// State is the state of a gate. It is never modified in place. A nil State has no participants.
type State struct {
	Participants []Participant `json:"participants"`
	// Governor is nil unless the run changes its own stretch; see governor.go.
	Governor *Governor `json:"governor,omitempty"`
	// Pages holds the inputs in the order of their acceptance. All pages but the last are full, so
	// a change copies little.
	Pages [][]sim.Input `json:"pages,omitempty"`
	Size  int           `json:"size,omitempty"`
	// Forgotten describes the inputs that Pages has lost; see roll.go.
	Forgotten sim.ForgottenInputs `json:"forgotten,omitzero"`
	// Stretches holds the latest changes of the stretch among the forgotten inputs, since the run
	// still needs them. Size leaves them out.
	Stretches []sim.Input `json:"stretches,omitempty"`
}

const pageSize = 128

// New returns the gate of a run that starts or resumes at a time, or nil without participants. sent
// holds the inputs that the run already has from participants.
func New(terms []Terms, at sim.Time, sent []sim.Input) *State {
	if len(terms)+len(sent) == 0 {
		return nil
	}
	s := &State{Governor: restoredGovernor(at, sent)}
	for _, t := range terms {
		p := Participant{Terms: t, Bound: at, Next: 1}
		for i := range sent {
			if sent[i].Participant == t.Name {
				p.Next = max(p.Next, sent[i].Sequence+1)
			}
		}
		s.Participants = append(s.Participants, p)
	}
	s.add(sent)
	return s
}

// Change is what one call of a participant changes, or a roll-over.
type Change struct {
	Participant string `json:"participant"`
	// Inputs have been checked, and are in the order of their sequence numbers. Those below the
	// participant's Next are repeats, and have no effect.
	Inputs []sim.Input `json:"inputs,omitempty"`
	// Next and Bound raise those of the participant.
	Next  uint64   `json:"next,omitempty"`
	Bound sim.Time `json:"bound,omitempty"`
	// Gone, unless empty, ends its part.
	Gone string `json:"gone,omitempty"`
	// Forget, unless 0, drops the inputs before that time, and the fields above are not used.
	Forget sim.Time `json:"forget,omitempty"`
	// Segment names the stored copy of those inputs, if there is one.
	Segment string `json:"segment,omitempty"`
}

// SizeOf returns about how many bytes an input takes when it is stored.
func SizeOf(in *sim.Input) int {
	size := 96 + len(in.Participant) + len(in.Name)
	if journal.IsBlock(in) {
		return size + len(in.Values[0].Text) // JSON escapes nothing in base64
	}
	for i := range in.Values {
		size += 32 + 6*len(in.Values[i].Text) // JSON may escape every byte
	}
	return size
}

// Check returns an error if the change is invalid in every state.
func (c *Change) Check() error {
	size, last := 0, uint64(0)
	for i := range c.Inputs {
		in := &c.Inputs[i]
		if in.Participant != c.Participant || in.Sequence <= last || in.Sequence >= c.Next || in.Time == sim.Never {
			return fmt.Errorf("input %d of participant %.70q does not belong in this change", in.Sequence, c.Participant)
		}
		size, last = size+SizeOf(in), in.Sequence
	}
	most := MaxChange
	if len(c.Inputs) == 1 && journal.IsBlock(&c.Inputs[0]) {
		most = MaxBlock
	}
	if size > most || len(c.Participant) > MaxName || len(c.Gone)+len(c.Segment) > 1024 || max(c.Bound, c.Forget) == sim.Never {
		return fmt.Errorf("a change of participant %.70q is too large", c.Participant)
	}
	return nil
}

// Find returns a participant, or nil.
func (s *State) Find(name string) *Participant {
	for i := 0; s != nil && i < len(s.Participants); i++ {
		if s.Participants[i].Name == name {
			return &s.Participants[i]
		}
	}
	return nil
}

// Apply returns the state after a change. Applying a change again has no effect.
func (s *State) Apply(c Change) (*State, error) {
	if err := c.Check(); err != nil {
		return s, err
	}
	if c.Forget != 0 {
		return s.forget(c)
	}
	if c.Participant == GovernorName {
		return s.govern(c)
	}
	was := s.Find(c.Participant)
	if was == nil {
		return s, fmt.Errorf("the run has no participant %q", c.Participant)
	}
	inputs := c.Inputs
	for len(inputs) > 0 && inputs[0].Sequence < was.Next {
		inputs = inputs[1:]
	}
	switch {
	case was.Gone != "" && (len(inputs) > 0 || c.Bound > was.Bound):
		return s, errors.New(was.Absence())
	case was.Gone != "":
		return s, nil
	case slices.ContainsFunc(inputs, func(in sim.Input) bool { return in.Time < was.Bound }):
		return s, fmt.Errorf("participant %s has sent an input for a time before %v, which it has already allowed the run to reach",
			was.Name, was.Bound)
	}
	next := *s
	next.Participants = slices.Clone(s.Participants)
	p := next.Find(c.Participant)
	p.Next = max(p.Next, c.Next)
	p.Bound = max(p.Bound, c.Bound)
	p.Gone = c.Gone
	if p.Bound > was.Bound {
		p.Open = p.Next
	}
	next.add(inputs)
	if len(inputs) > 0 && next.Size > MaxJournal {
		return s, fmt.Errorf("the journal is full: it holds at most %d MiB of inputs", MaxJournal>>20)
	}
	return &next, nil
}

// add adds inputs without writing to memory that an earlier state has.
func (s *State) add(inputs []sim.Input) {
	if len(inputs) == 0 {
		return
	}
	for i := range inputs {
		s.Size += SizeOf(&inputs[i])
	}
	var begun []sim.Input
	if n := len(s.Pages); n > 0 && len(s.Pages[n-1]) < pageSize {
		s.Pages, begun = s.Pages[:n-1], s.Pages[n-1]
	}
	s.Pages = slices.AppendSeq(slices.Clip(s.Pages), slices.Chunk(slices.Concat(begun, inputs), pageSize))
}

// Check returns an error if a state that was stored is invalid.
func (s *State) Check() error {
	if s == nil {
		return nil
	}
	var terms []Terms
	for _, p := range s.Participants {
		terms = append(terms, p.Terms)
		if p.Bound < 0 || p.Bound == sim.Never {
			return fmt.Errorf("participant %.70q is at %v", p.Name, p.Bound)
		}
	}
	if g := s.Governor; g != nil && (g.Bound < 0 || g.Bound == sim.Never || g.Factor < 0 || g.Next == 0) {
		return fmt.Errorf("the stretch is %d at %v", g.Factor, g.Bound)
	}
	for i, page := range s.Pages {
		if len(page) == 0 || len(page) > pageSize || (len(page) < pageSize && i < len(s.Pages)-1) ||
			slices.ContainsFunc(page, func(in sim.Input) bool { return in.Time < 0 }) {
			return errors.New("the inputs of the participants are damaged")
		}
	}
	if f := s.Forgotten; f.Before < 0 || f.Before > s.Fence() || f.Count < len(s.Stretches) {
		return fmt.Errorf("the journal has rolled over at %v, but the participants are at %v", f.Before, s.Fence())
	}
	return CheckTerms(terms)
}

// Fence returns the earliest time for which an input can still come, or Never.
func (s *State) Fence() sim.Time { return min(s.ParticipantsFence(), s.governorsFence()) }

// ParticipantsFence returns the earliest time for which a participant can still send, or Never.
func (s *State) ParticipantsFence() sim.Time {
	fence := sim.Never
	for i := 0; s != nil && i < len(s.Participants); i++ {
		if p := &s.Participants[i]; p.Gone == "" {
			fence = min(fence, p.Bound)
		}
	}
	return fence
}

// Holding returns the participants for which a run at now waits. ending says that the run is
// complete, and waits for all to leave.
func (s *State) Holding(now sim.Time, ending bool) (list []Participant) {
	for i := 0; s != nil && i < len(s.Participants); i++ {
		if p := s.Participants[i]; p.Gone == "" && (ending || p.Bound <= now) {
			list = append(list, p)
		}
	}
	return list
}

// takesPartNoMore is a stored mark, and must not change: a refusal reaches a participant as text.
const takesPartNoMore = " takes part no more: "

// Absence tells a participant that is gone why it is refused.
func (p *Participant) Absence() string { return "participant " + p.Name + takesPartNoMore + p.Gone }

// IsAbsence reports whether a text holds one of Absence.
func IsAbsence(text string) bool { return strings.Contains(text, takesPartNoMore) }

// Waiting describes Holding for the user. It returns "" if the run waits for nobody.
func (s *State) Waiting(now sim.Time, ending bool) string {
	if who := s.Awaited(now, ending); who != "" {
		return "waiting for " + who
	}
	return ""
}

// Awaited names the participants of Holding, or returns "".
func (s *State) Awaited(now sim.Time, ending bool) string {
	var names []string
	for _, p := range s.Holding(now, ending) {
		names = append(names, p.Name)
	}
	text := "participant "
	switch {
	case len(names) == 0:
		return ""
	case len(names) > 1:
		text = "participants "
	}
	text += strings.Join(names, ", ")
	if ending {
		return text + " to leave"
	}
	return text
}

// Since returns the inputs that were accepted after the first n. Unless n is 0, it counts the
// forgotten inputs too.
func (s *State) Since(n int) (inputs []sim.Input) {
	if s == nil {
		return nil
	}
	n = max(n-s.Forgotten.Count, 0)
	for page := n / pageSize; page < len(s.Pages); page++ {
		inputs = append(inputs, s.Pages[page][min(max(n-page*pageSize, 0), len(s.Pages[page])):]...)
	}
	return inputs
}

// All returns the inputs that a journal of this state has.
func (s *State) All() []sim.Input {
	if s == nil {
		return nil
	}
	return slices.Concat(s.Stretches, s.Since(0))
}

// Has reports whether an input of a participant was accepted.
func (s *State) Has(participant string, sequence uint64) bool {
	for _, page := range slices.Backward(s.Pages) {
		for _, in := range slices.Backward(page) {
			if in.Participant == participant && in.Sequence <= sequence {
				return in.Sequence == sequence
			}
		}
	}
	return false
}

// Journal returns the journal of a run with this gate and a table of inputs, which may be nil.
func (s *State) Journal(table *sim.Journal) *sim.Journal {
	if s == nil {
		return table
	}
	j := table.Open(0)
	j.Extend(s.Stretches, s.Forgotten.Before)
	j.Forget(s.Forgotten)
	s.Update(j)
	return j
}

// Closed is like Journal, for a run that takes no more inputs.
func (s *State) Closed(table *sim.Journal) *sim.Journal {
	if s == nil {
		return table
	}
	j := table.With(s.All())
	j.Forget(s.Forgotten)
	return j
}

// Update brings a journal that was made from an earlier state up to date. Calls for one journal
// must not be concurrent. If the state has forgotten inputs that the journal lacks, the journal is
// left unchanged.
func (s *State) Update(j *sim.Journal) { s.News(j.Extended()).AddTo(j) }

// News is what Update takes from a state, for a journal in another process.
type News struct {
	Inputs    []sim.Input
	Fence     sim.Time
	Forgotten sim.ForgottenInputs
}

// News returns what a journal lacks that was extended by so many inputs. It is nil if s is.
func (s *State) News(extended int) *News {
	if s == nil {
		return nil
	}
	return &News{Inputs: s.Since(extended), Fence: s.Fence(), Forgotten: s.Forgotten}
}

// AddTo is the second half of Update. n may be nil.
func (n *News) AddTo(j *sim.Journal) {
	if n == nil || n.Forgotten.Before > max(j.Fence(), j.Forgotten().Before) {
		return
	}
	j.Forget(n.Forgotten)
	j.Extend(n.Inputs, n.Fence)
}
