package attempts

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// beginTimeout is how long a store may delay the start of the work.
	beginTimeout = 10 * time.Second
	// saveTimeout is how long a later write may take. It is short, because the process may be
	// exiting.
	saveTimeout = 3 * time.Second
)

// OwnerVariable holds Record.Owner in the pods of a Kubernetes Job.
const OwnerVariable = "SIMNODE_OWNER"

// Options describe the attempt of this process.
type Options struct {
	// Where is the archive of the run, or the output of the sweep.
	Where string
	// Name and Job become Record.Name and Record.Job.
	Name, Job string
	// Resume becomes Record.Resume.
	Resume bool
	// ResumeBuild is the BUILD of --resume, or "".
	ResumeBuild string
	// Turns is the directory in the store that has the turns of programs with a user's model.
	Turns string
	// Progress describes the work in the store. It is RunProgress or SweepProgress.
	Progress func(context.Context, *archive.Archive) (string, error)
}

// Attempt is the attempt of this process. It keeps its record up to date as far as the store
// allows: the work does not depend on that. It is safe for concurrent use, and a nil *Attempt does
// nothing.
type Attempt struct {
	where string

	mu     sync.Mutex
	record Record
	// earlier holds the kept records of the same name, oldest first.
	earlier []Record
	// saved is closed when the latest write, and therefore every write, has returned.
	saved <-chan struct{}
}

// Begin records the start of an attempt, and removes old records. It returns a usable Attempt even
// with an error, since the store may work again by the end.
func Begin(ctx context.Context, o Options) (*Attempt, error) {
	r := Record{
		Name: o.Name, Job: o.Job, Resume: o.Resume, Started: time.Now().UTC().Truncate(time.Microsecond),
		Owner: os.Getenv(OwnerVariable), Builds: version.Builds(), Commit: version.Commit(),
	}
	ctx, cancel := context.WithTimeout(ctx, beginTimeout)
	defer cancel()
	var err error
	a := &Attempt{where: o.Where, record: r}
	a.saved = wait.Go(func() { // a directory on a disk that hangs ignores ctx
		err = withStore(ctx, o.Where, func(s *archive.Archive) error { return a.begin(ctx, s, r, o) })
	})
	if !wait.For(ctx, a.saved) {
		return a, fmt.Errorf("%s: %w", archive.Shown(o.Where), ctx.Err())
	}
	return a, err
}

// begin completes r from what the store holds, and stores it.
func (a *Attempt) begin(ctx context.Context, store *archive.Archive, r Record, o Options) error {
	all, err := list(ctx, store)
	if err != nil {
		return err
	}
	name := safeName(r.Name)
	own := slices.DeleteFunc(slices.Clone(all), func(e entry) bool { return e.name != name })
	// The attempts of one name must stay in order, although their machines' clocks differ.
	if n := len(own); n > 0 && !r.Started.After(own[n-1].started) {
		r.Started = own[n-1].started.Add(time.Microsecond)
	}
	kept := last(own, keptPerName-1)
	earlier, err := load(ctx, store, kept)
	if err != nil {
		return err
	}
	// If the progress cannot be read, the work will meet the same error and report it.
	if progress, err := o.Progress(ctx, store); err == nil {
		r.Progress = progress
	}
	if n := len(earlier); n > 0 {
		r.Rebuilt = o.isRebuilt(ctx, store, r, earlier)
		r.Fruitless = r.fruitlessAfter(&earlier[n-1])
	}
	a.mu.Lock()
	if err = ctx.Err(); err == nil { // otherwise Begin may have returned, and the record is in use
		a.record, a.earlier = r, earlier
	}
	a.mu.Unlock()
	if err != nil {
		return err
	}
	if err := put(ctx, store, r); err != nil {
		return err
	}
	old := slices.Concat(own[:len(own)-len(kept)], all[:max(len(all)+1-keptInAll, 0)])
	for _, e := range old {
		_ = store.Delete(ctx, e.key) // the next attempt tries again
	}
	return nil
}

// withStore calls f with an open store.
func withStore(ctx context.Context, where string, f func(*archive.Archive) error) error {
	if !archive.IsURL(where) {
		if err := os.MkdirAll(where, 0o777); err != nil {
			return err
		}
	}
	store, err := archive.OpenResults(ctx, where)
	if err != nil {
		return err
	}
	return errors.Join(f(store), store.Close())
}

func put(ctx context.Context, store *archive.Archive, r Record) error {
	data, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	return store.Put(ctx, r.key(), bytes.NewReader(append(data, '\n')), int64(len(data)+1))
}

// update applies change to the record, and starts to store it if change returns true. The returned
// channel is closed when that write has returned; it is nil if there is none.
func (a *Attempt) update(change func(*Record) bool) <-chan struct{} {
	if a == nil {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.record.End != nil || !change(&a.record) {
		return nil
	}
	r := a.record
	before := a.saved
	a.saved = wait.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
		defer cancel()
		<-before // an older state must not replace this one
		_ = withStore(ctx, a.where, func(s *archive.Archive) error { return put(ctx, s, r) })
	})
	return a.saved
}

// await waits for a write, unless its disk hangs.
func await(saved <-chan struct{}) {
	if saved != nil {
		wait.Within(context.Background(), saveTimeout+time.Second, saved)
	}
}

// Job returns Record.Job.
func (a *Attempt) Job() string {
	if a == nil {
		return ""
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.record.Job
}

// SetWaiting says whether the process has no work. It does not wait for the store.
func (a *Attempt) SetWaiting(waiting bool) {
	a.update(func(r *Record) bool {
		was := r.Waiting
		r.Waiting = waiting
		return was != waiting
	})
}

// SetUnmerged sets Record.Unmerged, which is stored with the next write.
func (a *Attempt) SetUnmerged() {
	a.update(func(r *Record) bool {
		r.Unmerged = true
		return false
	})
}

// SetComplete sets Record.Complete, which is stored with the next write.
func (a *Attempt) SetComplete() {
	a.update(func(r *Record) bool {
		r.Complete = true
		return false
	})
}

// Note stores a line that starts with the time and says why a rank leaves its cluster.
func (a *Attempt) Note(note string) {
	await(a.update(func(r *Record) bool {
		r.Notes = last(append(slices.Clip(r.Notes), shorten(note, maxText)), maxNotes)
		return true
	}))
}

// End stores the exit code and the termination message. Later calls of any method have no effect.
func (a *Attempt) End(code int, message string) {
	text, d := diagnosis.Cut(message)
	await(a.update(func(r *Record) bool {
		r.End = &End{At: time.Now().UTC(), Code: code, Message: shorten(text, maxText), Diagnosis: d}
		return true
	}))
}

// shorten cuts text to at most n bytes.
func shorten(text string, n int) string {
	const more = " ..."
	if len(text) <= n {
		return text
	}
	return strings.ToValidUTF8(text[:n-len(more)], "") + more
}

type contextKey struct{}

// NewContext returns a context that carries an attempt. The command line begins and ends an
// attempt, since only it knows the exit code, and the rank or part in between adds to it.
func NewContext(ctx context.Context, a *Attempt) context.Context {
	return context.WithValue(ctx, contextKey{}, a)
}

// FromContext returns the attempt that ctx carries, or nil.
func FromContext(ctx context.Context) *Attempt {
	a, _ := ctx.Value(contextKey{}).(*Attempt)
	return a
}
