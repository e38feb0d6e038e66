package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/simnode/simnode/archive"
)

// ArchiveTiming bounds what a node does with its archive; what is 0 has the default.
type ArchiveTiming struct {
	// Copy is how long a part of a checkpoint, or what was recorded, may take to be copied or fetched; default 10
	// minutes. Look is how long a call may that moves little; default 30 s.
	Copy, Look time.Duration
	// Pause is before the second attempt after one that failed; default 1 s. It doubles up to 30 s.
	Pause time.Duration
}

func (t ArchiveTiming) withDefaults() ArchiveTiming {
	return ArchiveTiming{cmp.Or(t.Copy, 10*time.Minute), cmp.Or(t.Look, 30*time.Second), cmp.Or(t.Pause, time.Second)}
}

// mostPause is the longest pause between attempts.
const mostPause = 30 * time.Second

// lazyArchive is the archive of a node, which is opened when it is needed: a node starts without it, too.
type lazyArchive struct {
	where string
	times ArchiveTiming
	mu    sync.Mutex
	open  *archive.Archive
}

// newLazyArchive returns nil for a node without an archive.
func newLazyArchive(where string, times ArchiveTiming) *lazyArchive {
	if where == "" {
		return nil
	}
	return &lazyArchive{where: where, times: times.withDefaults()}
}

// all returns the archive.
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

// run returns the place of a run in the archive.
func (v *lazyArchive) run(ctx context.Context, name string) (*archive.Archive, error) {
	a, err := v.all(ctx)
	if err != nil {
		return nil, err
	}
	return a.Sub(name)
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

// within calls f, whose context ends after d. If f does not return for that, as on a file system that hangs, it is left
// to itself, and left is closed when it has returned; otherwise left is nil.
func within(ctx context.Context, d time.Duration, f func(context.Context) error) (left <-chan struct{}, err error) {
	ctx, cancel := context.WithTimeout(ctx, d)
	done, returned := make(chan error, 1), make(chan struct{})
	go func() {
		defer close(returned)
		defer cancel()
		done <- guard("the archive", func() error { return f(ctx) })
	}()
	select {
	case err = <-done:
		return nil, err
	case <-ctx.Done():
	}
	select { // it is about to return, most likely
	case err = <-done:
		return nil, err
	case <-time.After(time.Second):
		return returned, fmt.Errorf("no response within %v", d)
	}
}
