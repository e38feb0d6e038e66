package lbts

import "fmt"

// Sync says how regions keep in step. It does not affect results.
type Sync uint8

const (
	// Conservative regions run only the events before their bounds.
	Conservative Sync = iota
	// Speculative regions run beyond their bounds in windows, and undo what they ran too early.
	Speculative
	// Auto lets the run choose, and change its choice.
	Auto
)

// ParseSync reads the value of the --sync flag. The empty text means Auto.
func ParseSync(text string) (Sync, error) {
	switch text {
	case "", "auto":
		return Auto, nil
	case "conservative":
		return Conservative, nil
	case "speculative":
		return Speculative, nil
	}
	return Auto, fmt.Errorf("unknown synchronization %q: expected auto, conservative or speculative",
		text)
}

// String returns the text that ParseSync reads.
func (s Sync) String() string {
	return [...]string{"conservative", "speculative", "auto"}[min(s, Auto)]
}

// Speculation counts what speculating regions have done. The counts depend on wall time.
type Speculation struct {
	// Rounds counts the windows.
	Rounds uint64
	// Kept counts the events that ran beyond their bound and were committed.
	Kept uint64
	// Undone counts the events that ran too early, and had to run again.
	Undone uint64
}

// Plus returns the counts of two periods together.
func (s Speculation) Plus(o Speculation) Speculation {
	return Speculation{s.Rounds + o.Rounds, s.Kept + o.Kept, s.Undone + o.Undone}
}

// Since returns what has been counted after an earlier value of s.
func (s Speculation) Since(o Speculation) Speculation {
	return Speculation{s.Rounds - o.Rounds, s.Kept - o.Kept, s.Undone - o.Undone}
}

// mostUndone is the highest ratio of undone to kept events at which speculation still pays.
const mostUndone = 4

// BeatsWaiting reports whether the same regions would have been slower without speculation. events
// is the total number of events in the period, at least half of which must have run in windows.
func (s Speculation) BeatsWaiting(events uint64) bool {
	return 2*s.Kept >= events && s.Undone <= mostUndone*s.Kept
}
