package choice

import (
	"github.com/simnode/simnode/loadbalance"

	"github.com/simnode/simnode/internal/base/duty"
)

// Dealing says when the entities of a run are dealt out to its regions.
type Dealing uint8

const (
	// NeverDeal keeps the borders.
	NeverDeal Dealing = iota
	// DealByCounts lets a Dealer judge.
	DealByCounts
	// DealInTurn deals entities out and undoes that again every few cuts, for tests.
	DealInTurn
)

// Freedom holds what a process may choose, beyond the options of its run. All members of a job must
// have the same. The zero value is that of a job without load balancing.
type Freedom struct {
	Dealing Dealing
	// AlwaysPolls makes members advance by polls even if they have few neighbours, for tests.
	AlwaysPolls bool
	// Windows, if not 0, is a seed from which speculative windows draw their lengths, for tests.
	Windows uint64
	// ChecksPromises makes each delivery assert that it breaks no promise, as it does in tests.
	ChecksPromises bool
	// Duty says whether the job makes room for coordinating and recording.
	Duty duty.Rule
}

// FreedomFor returns the freedom of a job with a policy of load balancing, as a user writes it.
func FreedomFor(balance string) (f Freedom) {
	if policy, err := loadbalance.ParsePolicy(balance); err == nil && policy.Mode == loadbalance.Auto {
		f.Dealing = DealByCounts
	}
	return f
}

const (
	// mostEqualNeighbours is the most neighbours with which a member exchanges promises, if it has the
	// same lookahead to all members. With more, a poll takes far fewer messages.
	mostEqualNeighbours = 11
	// mostAdjoiningNeighbours replaces it if far members cannot affect it, so that promises let them
	// run further apart. A cube adjoins so many others.
	mostAdjoiningNeighbours = 26
)

// SuitsPromises reports whether members advance faster on the promises of at most so many
// neighbours than by polls.
func SuitsPromises(neighbours, members int) bool {
	return neighbours <= mostEqualNeighbours || (neighbours <= mostAdjoiningNeighbours && neighbours < members-1)
}

// SuitsHub reports whether promises are still faster than polls if a single member exchanges them
// with all others.
func SuitsHub(members int) bool { return members-1 <= mostAdjoiningNeighbours }
