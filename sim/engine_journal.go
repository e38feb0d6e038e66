package sim

import (
	"cmp"
	"slices"
	"sort"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/block"
	"github.com/simnode/simnode/internal/base/stretch"
)

// Journal holds the inputs of a run. Those before its fence are final, and the engine runs no event
// at or after the fence. It is safe for concurrent use, and a run and its replays may share it. A
// nil Journal is empty, and its fence is Never.
type Journal struct {
	fence atomic.Int64
	live  bool
	// forgotten is nil until the journal has rolled over.
	forgotten atomic.Pointer[ForgottenInputs]
	// timeline holds the changes of the stretch in final. It is nil without any.
	timeline atomic.Pointer[stretch.Timeline]

	mu sync.Mutex
	// final holds the inputs before the fence, in order. Its elements never change.
	final []Input
	// waiting holds the later inputs, in order.
	waiting []Input
	// sent counts the inputs that Extend was given.
	sent     int
	watchers []*func()
}

// NewJournal returns the journal of a run whose inputs are all in a table. It takes over the slice.
func NewJournal(table []Input) *Journal {
	for i := range table {
		table[i].listed = true
	}
	slices.SortStableFunc(table, compareInputs)
	j := &Journal{final: table}
	j.noteStretches(table)
	j.fence.Store(int64(Never))
	return j
}

// Open returns a copy of the journal whose fence is at t, so that inputs can be added from then on.
func (j *Journal) Open(t Time) *Journal {
	open := &Journal{live: true}
	open.fence.Store(int64(t))
	if j == nil {
		return open
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	open.forgotten.Store(j.forgotten.Load())
	all := j.final
	if t > j.Fence() {
		all = j.all()
	} else {
		open.waiting = j.waiting
	}
	n := countBefore(all, t)
	open.final = all[:n:n]
	open.noteStretches(open.final)
	open.waiting = slices.Concat(all[n:], open.waiting)
	open.sent = j.sent
	return open
}

// With returns a journal that takes no more inputs, with those of j and those that participants
// sent to another run.
func (j *Journal) With(sent []Input) *Journal {
	both := j.Open(0)
	both.Extend(sent, Never)
	both.live = false
	return both
}

func compareInputs(a, b Input) int {
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Participant, b.Participant), cmp.Compare(a.Sequence, b.Sequence))
}

func sameInput(a, b Input) bool {
	return compareInputs(a, b) == 0 && a.Entity == b.Entity && a.Name == b.Name && slices.Equal(a.Values, b.Values)
}

// startsWith reports whether a list begins with an input or, if that is a block, with its rows, as
// a table has them.
func startsWith(list []Input, in Input) bool {
	found := len(list) > 0 && sameInput(list[0], in)
	if found || in.Entity != 0 || len(in.Values) != 1 || in.isStretch() {
		return found
	}
	block.Rows(in.Values[0].Text, func(id uint64, values []block.Value) bool {
		in.Entity, in.Values = EntityID(id), nil
		for _, v := range values {
			in.Values = append(in.Values, InputValue(v))
		}
		if found = len(list) > 0 && sameInput(list[0], in); found {
			list = list[1:]
		}
		return found
	})
	return found
}

func countBefore(list []Input, t Time) int {
	return sort.Search(len(list), func(i int) bool { return list[i].Time >= t })
}

// Extend adds inputs, which must not be before the fence, and then raises the fence. An input that
// the table has too counts once, so that a fork can be given the journal of its own run.
func (j *Journal) Extend(inputs []Input, fence Time) {
	j.mu.Lock()
	j.sent += len(inputs)
	j.insert(inputs)
	raised := fence > j.Fence()
	if raised {
		n := countBefore(j.waiting, fence)
		if n > 0 && cap(j.final) == 0 {
			j.final = make([]Input, 0, max(n, 32)) // enough for a short episode
		}
		j.final = append(j.final, j.waiting[:n]...)
		j.noteStretches(j.waiting[:n])
		if n == len(j.waiting) {
			j.waiting = j.waiting[:0]
		} else {
			j.waiting = j.waiting[n:]
		}
		j.fence.Store(int64(fence))
	}
	watchers := j.watchers
	j.mu.Unlock()
	for i := 0; raised && i < len(watchers); i++ {
		(*watchers[i])()
	}
}

// insert merges inputs into the waiting ones.
func (j *Journal) insert(inputs []Input) {
	if len(inputs) == 0 {
		return
	}
	first, old := inputs[0].Time, len(j.waiting)
	for _, in := range inputs {
		first = min(first, in.Time)
		if in.Time < j.Fence() {
			panic("sim: an input before the fence of its journal")
		}
		i, _ := slices.BinarySearchFunc(j.waiting[:old], in, compareInputs)
		in.listed = false
		if i == old || !startsWith(j.waiting[i:old], in) {
			j.waiting = append(j.waiting, in)
		}
	}
	if rest := j.waiting[countBefore(j.waiting[:old], first):]; len(rest) > 1 {
		slices.SortStableFunc(rest, compareInputs)
	}
}

// ForgottenInputs describes the inputs of participants that left a journal when it rolled over.
type ForgottenInputs struct {
	// Before is the time before which the inputs are gone, or 0.
	Before Time `json:"before"`
	// Count is how many of the inputs that Journal.Extend was given are gone.
	Count int `json:"count"`
	// Next holds, for each participant, a sequence number above those of its forgotten inputs.
	Next map[string]uint64 `json:"next,omitempty"`
	// Segment names the stored copy of the inputs that left last, or is empty if there is none.
	Segment string `json:"segment,omitempty"`
}

// Forgotten describes the inputs that Forget has dropped. The caller must not change the map.
func (j *Journal) Forgotten() ForgottenInputs {
	if j != nil {
		if f := j.forgotten.Load(); f != nil {
			return *f
		}
	}
	return ForgottenInputs{}
}

// Forget drops the inputs that f describes, unless later ones are gone already. If participants
// have inputs before f.Before, or may still send any, the fence must have reached that time.
func (j *Journal) Forget(f ForgottenInputs) {
	if f.Before > j.Forgotten().Before {
		j.forget(f)
	}
}

func (j *Journal) forget(f ForgottenInputs) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.forgotten.Store(&f)
	j.sent = max(j.sent, f.Count)
	// Readers still have the old list, so it is not changed.
	n := countBefore(j.final, f.Before)
	j.final = slices.Concat(outlasting(j.final[:n]), j.final[n:])
	if j.stretches() != nil {
		j.timeline.Store(new(addStretches(nil, j.final)))
	}
}

// Fence returns the time before which no input can be added.
func (j *Journal) Fence() Time {
	if j == nil {
		return Never
	}
	return Time(j.fence.Load())
}

// Live reports whether the journal comes from Open.
func (j *Journal) Live() bool { return j != nil && j.live }

// Final returns the fence and the inputs before it, in order. The caller must not change them.
func (j *Journal) Final() (inputs []Input, fence Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clip(j.final), j.Fence()
}

// Waiting returns the time of the first input at or after the fence, or Never.
func (j *Journal) Waiting() Time {
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.waiting) == 0 {
		return Never
	}
	return j.waiting[0].Time
}

// All returns a copy of all inputs, in order.
func (j *Journal) All() []Input {
	if j == nil {
		return nil
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.all()
}

func (j *Journal) all() []Input { return slices.Concat(j.final, j.waiting) }

// Sent returns the inputs that are not in the table, in order.
func (j *Journal) Sent() []Input {
	return slices.DeleteFunc(j.All(), func(in Input) bool { return in.listed })
}

// Listed returns the inputs of the table, in order.
func (j *Journal) Listed() []Input {
	return slices.DeleteFunc(j.All(), func(in Input) bool { return !in.listed })
}

// Extended returns how many inputs Extend has been given.
func (j *Journal) Extended() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.sent
}

// Watch makes Extend call raised whenever the fence has risen, until stop is called. A call that
// has begun may outlast stop.
func (j *Journal) Watch(raised func()) (stop func()) {
	if j.Fence() == Never {
		return func() {}
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.watchers = append(slices.Clip(j.watchers), &raised)
	return func() {
		j.mu.Lock()
		defer j.mu.Unlock()
		j.watchers = slices.DeleteFunc(slices.Clone(j.watchers), func(w *func()) bool { return w == &raised })
	}
}
