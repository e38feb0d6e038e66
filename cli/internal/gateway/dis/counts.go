package dis

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
)

// Counts says what a gateway has done.
type Counts struct {
	// Sent counts PDUs, and Unsent those that the network did not take.
	Sent   int64 `json:"sent"`
	Unsent int64 `json:"unsent"`
	// Received counts PDUs. It is the sum of Used to Repeated.
	Received  int64 `json:"received"`
	Used      int64 `json:"used"`
	Own       int64 `json:"own"`
	Foreign   int64 `json:"foreign"`
	Unknown   int64 `json:"unknown"`
	Bad       int64 `json:"bad"`
	Stale     int64 `json:"stale"`
	Unmatched int64 `json:"unmatched"`
	OverLimit int64 `json:"over_limit"`
	Repeated  int64 `json:"repeated"`
	// Entities counts the entities received. Of these, TimedOut have fallen silent, and Destroyed
	// were left out of the run because they are destroyed.
	Entities  int64 `json:"entities"`
	TimedOut  int64 `json:"timed_out"`
	Destroyed int64 `json:"destroyed"`
	// Inputs counts those that the run was given, and Refused those of them that it did not take.
	Inputs  int64 `json:"inputs"`
	Refused int64 `json:"refused"`
	// NotUsed has the PDUs that are neither Used, Own nor Bad. It is nil if there are none.
	NotUsed *exchange.ByType `json:"not_used,omitempty"`
}

func (c Counts) String() string {
	some := func(n int64, what string) string {
		if n == 0 {
			return ""
		}
		return fmt.Sprintf(", %d %s", n, what)
	}
	count := func(n int64, one, many string) string {
		if n == 1 {
			return "1 " + one
		}
		return fmt.Sprint(n, " ", many)
	}
	return count(c.Sent, "PDU", "PDUs") + " sent" + some(c.Unsent, "not sent") +
		fmt.Sprintf("; %d received: %d used, %d bad", c.Received, c.Used, c.Bad) + some(c.Unknown, "unknown") +
		some(c.Own, "own") + some(c.Foreign, "from other exercises") + some(c.Stale, "out of order") +
		some(c.Unmatched, "unmatched") + some(c.OverLimit, "over the limit") +
		some(c.Repeated, "repeated") +
		"; " + count(c.Entities, "entity", "entities") + " seen" + some(c.TimedOut, "timed out") + some(c.Destroyed, "destroyed") +
		"; " + count(c.Inputs, "input", "inputs") + some(c.Refused, "refused") + c.NotUsed.Clause()
}

// voice says each sort of message once, so that no peer can fill the terminal.
type voice struct {
	notify func(string)
	said   []string
}

func (v *voice) sayOnce(format string, args ...any) {
	if !slices.Contains(v.said, format) {
		v.said = append(v.said, format)
		v.notify(fmt.Sprintf(format, args...))
	}
}
