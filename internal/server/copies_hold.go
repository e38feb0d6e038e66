package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// heldDir is the subdirectory of a job's checkpoints for the copies that a node holds without being
// a member of the job. They are plain files, so that they take no memory or descriptors from the
// node's own job:
//
//	N-P.increment  the exported increment of part P of checkpoint N
//	N-P.json       the listing of that part, written last
//	files/         the recorded files, up to the latest checkpoint
const heldDir = "held"

// syncEvery is the number of bytes after which a holder syncs, so that no sync takes long.
const syncEvery = 32 << 20

// shelf is the path of a heldDir.
type shelf string

func (c *copies) heldOf(job string) shelf {
	return shelf(filepath.Join(c.exec.checkpointsOf(job), heldDir))
}

func (h shelf) files() string { return filepath.Join(string(h), filesDir) }

func (h shelf) increment(number uint64, part int) string {
	return filepath.Join(string(h), fmt.Sprintf("%d-%d.increment", number, part))
}

func (h shelf) listingFile(id partID) string {
	return filepath.Join(string(h), fmt.Sprintf("%d-%d.json", id.Number, id.Part))
}

// has reports whether the copy of a part has been completed.
func (h shelf) has(id partID) bool {
	_, err := os.Stat(h.listingFile(id))
	return err == nil
}

func (h shelf) listing(id partID) (*listing, error) {
	data, err := os.ReadFile(h.listingFile(id))
	if err != nil {
		return nil, err
	}
	l := new(listing)
	if json.Unmarshal(data, l) != nil || len(l.Increments) == 0 {
		return nil, fmt.Errorf("%s is damaged", h.listingFile(id))
	}
	return l, nil
}

func (h shelf) hasIncrement(link checkpoint.Link, part int) bool {
	f, err := os.Open(h.increment(link.Number, part))
	if err != nil {
		return false
	}
	defer f.Close()
	p, err := checkpoint.ReadIncrementList(f, f.Name())
	return err == nil && p.Root == link.Root
}

// recorded returns the number of bytes of each recorded file that are known to be right: those of
// the latest retained checkpoint that is held. The rest may be from an epoch that was undone.
func (h shelf) recorded(job *control.Job) map[string]int64 {
	lengths := map[string]int64{}
	for _, c := range job.Checkpoints {
		l, err := h.listing(partID{job.ID, c.Number, c.Recorder})
		if err != nil || l.own().Root != c.Parts[c.Recorder].Root {
			continue
		}
		for _, f := range l.Files {
			lengths[f.Name] = f.Length
		}
	}
	return lengths
}

// pull is a copy that this node makes as a holder.
type pull struct {
	holdRequest
	cancel context.CancelFunc
	copied atomic.Int64
	// added lists the files of the increments that it has fetched.
	added []string
	// done is closed once err and ended are set.
	done  chan struct{}
	err   error
	ended time.Time
}

// pullKind tells pulls apart that may run side by side.
type pullKind struct {
	job       string
	isResults bool
}

func (q holdRequest) kind() pullKind { return pullKind{job: q.Job, isResults: q.isResults()} }

// hold answers an order to hold a part.
func (c *copies) hold(ctx context.Context, q holdRequest) (holdResponse, error) {
	if !control.IsJobID(q.Job) {
		return holdResponse{}, calls.ErrIncomplete
	}
	job := c.exec.job(q.Job)
	switch {
	case c.isLeaving():
		return holdResponse{}, api.Errorf(api.Conflict, "it is leaving")
	case job == nil || job.Epoch < q.Epoch:
		return holdResponse{}, api.Errorf(api.Unavailable, "it is behind the cluster's log")
	case job.Epoch > q.Epoch || (job.Phase.Ended() && !hasCopies(job) && !q.isResults()):
		return holdResponse{}, api.Errorf(api.Conflict, "epoch %d is over", q.Epoch)
	}
	p := c.pullFor(job, q)
	if !wait.Within(ctx, answerWithin, p.done) || !p.serves(q) {
		return holdResponse{Copied: p.copied.Load()}, nil
	}
	if p.err != nil || q.isResults() { // only the pull of a part must be remembered, for hasPulledLately
		c.forget(p)
	}
	switch {
	case p.err != nil:
		return holdResponse{}, api.Errorf(api.Conflict, "%v", p.err)
	case c.isLeaving(): // its drain may have begun too early to pass this copy on
		return holdResponse{}, api.Errorf(api.Conflict, "it is leaving")
	}
	return holdResponse{Done: true}, nil
}

func (c *copies) isLeaving() bool { return c.drain.started() || c.windingDown.Load() }

// serves reports whether a pull makes the copy that an order asks for.
func (p *pull) serves(q holdRequest) bool { return p.partID == q.partID && p.Root == q.Root }

func (c *copies) forget(p *pull) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pulls[p.kind()] == p {
		delete(c.pulls, p.kind())
	}
}

// pullFor returns the pull that serves an order, or else another pull of the same job, for whose
// end the order must wait.
func (c *copies) pullFor(job *control.Job, q holdRequest) *pull {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch p := c.pulls[q.kind()]; {
	case p == nil:
	case !wait.IsClosed(p.done):
		if p.Number < q.Number || p.Epoch < q.Epoch {
			p.cancel()
		}
		return p
	case !p.serves(q) || time.Since(p.ended) >= holderPatience:
	case p.err != nil || c.has(q):
		return p
	}
	ctx, cancel := context.WithCancel(c.ctx)
	p := &pull{holdRequest: q, cancel: cancel, done: make(chan struct{})}
	c.pulls[q.kind()] = p
	c.exec.group.Go(func() {
		defer close(p.done)
		defer cancel()
		defer func() { p.ended = time.Now() }()
		if q.isResults() {
			p.err = catchPanic("copying results", func() error { return c.pullResults(ctx, job, p) })
			c.wakeHistory() // The job may have been deleted meanwhile.
			return
		}
		p.err = catchPanic("copying a checkpoint", func() error { return c.pull(ctx, job, p) })
		if errors.Is(p.err, errNoRoom) {
			for _, path := range p.added {
				_ = os.Remove(path) // removeStale tries again
			}
		}
		c.exec.noteAttempt(control.StoreAttempt{Job: job.ID, Member: p.From, Err: p.err})
	})
	return p
}

// has reports whether this node holds the copy that an order asks for.
func (c *copies) has(q holdRequest) bool {
	if q.isResults() {
		return c.store.has(resultRef{Job: q.Job, Result: resultID(q.Root)})
	}
	return c.heldOf(q.Job).has(q.partID)
}

// stopPull ends the pull of a part for a job, if there is one.
func (c *copies) stopPull(job string) {
	kind := pullKind{job: job}
	c.mu.Lock()
	p := c.pulls[kind]
	delete(c.pulls, kind)
	c.mu.Unlock()
	if p != nil {
		p.cancel()
		<-p.done
	}
}

// pull fetches what this node lacks of a part, and makes the copy durable.
func (c *copies) pull(ctx context.Context, job *control.Job, p *pull) error {
	h := c.heldOf(job.ID)
	l, err := c.list(ctx, p.From, p.partID, p.Root)
	if err != nil {
		return err
	}
	c.tidying.Lock() // a removal that has been decided on must end first
	err = os.MkdirAll(h.files(), 0o700)
	c.tidying.Unlock()
	if err != nil {
		return err
	}
	for _, link := range l.Increments {
		if err := c.pullIncrement(ctx, p, link); err != nil {
			return err
		}
	}
	have := h.recorded(job)
	for _, f := range l.Files {
		what := content{File: f, Skip: min(have[f.Name], f.Length)}
		if err := c.pullFile(ctx, p.From, p.partID, what, h.files(), &p.copied); err != nil {
			return err
		}
	}
	data, err := json.Marshal(l)
	if err != nil {
		return err
	}
	top := c.exec.checkpointsOf(job.ID)
	if err := syncDirs(h.files(), string(h), top, filepath.Dir(top), c.store.dir); err != nil {
		return err
	}
	if err := atomicfile.WriteBytes(h.listingFile(p.partID), c.heldFile(), data); err != nil {
		return err
	}
	return syncDirs(string(h))
}

func (c *copies) heldFile() atomicfile.Options {
	return atomicfile.Options{Suffix: ".partial", Mode: 0o600, Sync: c.sync}
}

func (c *copies) sync(f *os.File) error {
	if sync := c.disk.Sync; sync != nil {
		return sync(f)
	}
	return f.Sync()
}

func syncDirs(dirs ...string) error {
	for _, dir := range dirs {
		f, err := os.Open(dir)
		if err != nil {
			return err
		}
		_ = f.Sync() // some file systems cannot sync a directory
		if err := f.Close(); err != nil {
			return err
		}
	}
	return nil
}

// pullIncrement fetches an increment and verifies it, unless it is held already.
func (c *copies) pullIncrement(ctx context.Context, p *pull, link checkpoint.Link) error {
	h := c.heldOf(p.Job)
	if h.hasIncrement(link, p.Part) {
		return nil
	}
	path := h.increment(link.Number, p.Part)
	p.added = append(p.added, path)
	return atomicfile.Write(path, c.heldFile(), func(f *os.File) error {
		w := &carefulWriter{c: c, f: f, count: &p.copied}
		return c.download(ctx, p.From, p.partID, content{Increment: link.Number}, func(r io.Reader) error {
			got, err := checkpoint.CheckIncrement(io.TeeReader(r, w), "the copy of node "+p.From)
			if err == nil && got.Root != link.Root {
				err = fmt.Errorf("increment %d has root %s, expected %s", link.Number, got.Root, link.Root)
			}
			return cmp.Or(w.err, err)
		})
	})
}

// pullFile fetches the wanted bytes of a recorded file into dir. It does not truncate the file,
// since a retained checkpoint may need more of it.
func (c *copies) pullFile(ctx context.Context, from string, id partID, what content, dir string, count *atomic.Int64) error {
	if err := checkFileName(what.File.Name); err != nil {
		return err
	}
	f, err := os.OpenFile(filepath.Join(dir, what.File.Name), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if _, err = f.Seek(what.Skip, io.SeekStart); err == nil && what.Skip < what.File.Length {
		err = c.download(ctx, from, id, what, func(r io.Reader) error {
			_, err := io.Copy(&carefulWriter{c: c, f: f, count: count}, r)
			return err
		})
	}
	if err == nil {
		err = c.sync(f)
	}
	return cmp.Or(err, f.Close())
}

// errNoRoom refuses a copy for lack of disk space. It does not make the node unhealthy, since the
// node's own job may well fit.
var errNoRoom = errors.New("its disk has no room for the copy; free some space")

// carefulWriter writes a copy, but leaves the disk's reserve to the node's log and its own job.
type carefulWriter struct {
	c     *copies
	f     *os.File
	count *atomic.Int64
	// unchecked is the number of bytes that may be written before the next look at the disk.
	unchecked int
	unsynced  int
	err       error
}

// Write implements io.Writer.
func (w *carefulWriter) Write(p []byte) (n int, err error) {
	defer func() { w.err = cmp.Or(w.err, err) }()
	if w.unchecked -= len(p); w.unchecked < 0 {
		if w.c.disk.LacksRoom(filepath.Dir(w.f.Name())) {
			return 0, errNoRoom
		}
		w.unchecked = pieceBytes
	}
	if w.unsynced += len(p); w.unsynced > syncEvery {
		if err := w.c.sync(w.f); err != nil {
			return 0, err
		}
		w.unsynced = 0
	}
	w.count.Add(int64(len(p)))
	return w.f.Write(p)
}
