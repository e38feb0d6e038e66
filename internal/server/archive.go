package server

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/server/internal/archiving"
)

// ArchiveTiming holds the timeouts of a node's archive operations. A zero field selects its
// default.
type ArchiveTiming struct {
	// Copy is the timeout for copying or fetching a checkpoint part or the recorded files. The
	// default is 10 minutes.
	//
	// Look is the timeout for a call that transfers little data. The default is 30 s.
	Copy, Look time.Duration
	// Pause is the delay before the first retry. It doubles with each retry, up to 30 s. The
	// default is 1 s.
	Pause time.Duration
}

func (t ArchiveTiming) withDefaults() ArchiveTiming {
	return ArchiveTiming{cmp.Or(t.Copy, archiving.CopyTimeout), cmp.Or(t.Look, archiving.LookTimeout), cmp.Or(t.Pause, time.Second)}
}

// maxRetryDelay is the longest delay between retries of an archive operation.
const maxRetryDelay = 30 * time.Second

// lazyArchive opens a node's archive on first use, so that the node can start while the archive is
// unreachable.
type lazyArchive struct {
	where string
	times ArchiveTiming

	mu   sync.Mutex
	open *archive.Archive
}

// newLazyArchive returns nil for a node without an archive.
func newLazyArchive(where string, times ArchiveTiming) *lazyArchive {
	if where == "" {
		return nil
	}
	return &lazyArchive{where: where, times: times.withDefaults()}
}

// all returns the whole archive, and opens it if necessary. It fails if v is nil.
func (v *lazyArchive) all(ctx context.Context) (*archive.Archive, error) {
	if v == nil {
		return nil, errors.New("this node has no archive: start it with the same --archive as the other nodes")
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.open == nil {
		a, err := archive.Open(ctx, v.where)
		if err != nil {
			return nil, err
		}
		v.open = a
	}
	return v.open, nil
}

// run returns the subtree of the archive that holds the named run.
func (v *lazyArchive) run(ctx context.Context, name string) (*archive.Archive, error) {
	a, err := v.all(ctx)
	if err != nil {
		return nil, err
	}
	return a.Sub(name)
}

// inRun calls f with the named run. Its timeout and results are those of archiving.Call.
func (v *lazyArchive) inRun(
	ctx context.Context, timeout time.Duration, name string, f func(context.Context, *archive.Archive) error,
) (left <-chan struct{}, err error) {
	return archiving.Call(ctx, timeout, func(ctx context.Context) error {
		a, err := v.run(ctx, name)
		if err != nil {
			return err
		}
		return f(ctx, a)
	})
}

func (v *lazyArchive) close() error {
	if v == nil {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.open == nil {
		return nil
	}
	a := v.open
	v.open = nil
	return a.Close()
}

var errNoAgentPlace = errors.New("record.agents: each node writes its own agents to the cluster's archive, " +
	"and this node has none: start all nodes with the same --archive, or use run --nodes")
