package replicate

import (
	"context"
	"errors"

	"github.com/simnode/simnode/sim"
)

// Snapshot is a checkpoint in memory.
type Snapshot struct {
	Number uint64
	At     sim.Time
}

// Pack returns a self-contained checkpoint.
func Pack(ctx context.Context, dirOrArchive string, number uint64) ([]byte, error) {
	return nil, errors.ErrUnsupported
}

// Unpack reads what Pack returned.
func Unpack(data []byte) (*Snapshot, error) { return nil, errors.ErrUnsupported }

// Check reports why a scenario cannot continue from the snapshot.
func (s *Snapshot) Check(setup Setup) error { return errors.ErrUnsupported }
