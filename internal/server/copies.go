package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/holders"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// Members copy their parts to each other while they write them (package replica). Every other copy
// is fetched by the node that wants it, from a node that has one: by a holder that is no member
// (copies_hold.go), or by a member that restores the part (fetching.go). A fetch can start only
// once the part is written, and takes about as long as the writing. If members fetched their copies
// too, a checkpoint of 12 MB would take 1.3 times as long, even over loopback.
//
// The results of a job are fetched like a part; see copies_results.go.

const (
	// answerWithin is how long a node works on an askPiece or askHold before it answers that it
	// needs longer.
	answerWithin = time.Second
	// holderPatience is how long a node that is alive may leave such a call unanswered.
	holderPatience = 2 * calls.Timeout
	// stallLimit is how long a node may answer without progress. It may be checking a large store.
	stallLimit = 2 * time.Minute
	// holdStallLimit replaces stallLimit for a node that is making a copy as a holder, since a
	// checkpoint waits for that copy.
	holdStallLimit = 30 * time.Second
)

// copies keeps and moves the copies of checkpoint parts outside the members of an epoch. It also
// moves the copies of results.
type copies struct {
	// ctx ends when the node stops.
	ctx     context.Context
	self    string
	control control.Config
	disk    checkpoint.Disk
	store   store
	log     *slog.Logger
	exec    *executor
	machine *machine
	nodes   *knownNodes
	peers   *calls.Peers
	drain   *drain
	// windingDown, catchUp and commitTeam are those of Node.
	windingDown *atomic.Bool
	catchUp     func(context.Context) error
	commitTeam  func(context.Context, *team.Command) error
	// wakeHistory has the history look at this node's results.
	wakeHistory func()

	started time.Time
	// tidying is held while all copies of a job are removed.
	tidying sync.Mutex

	mu      sync.Mutex
	choice  holders.Choice
	streams map[string]*outflow
	// pulls holds the latest copy that this node was asked to make of each kind.
	pulls map[pullKind]*pull
}

func newCopies(n *Node) *copies {
	return &copies{
		ctx: n.ctx, self: n.config.Name, control: n.config.Control, disk: n.config.disk,
		store: n.store, log: n.log, exec: n.exec, machine: n.machine, nodes: &n.nodes, peers: n.peers,
		drain: n.drain, windingDown: &n.windingDown, catchUp: n.catchUp, commitTeam: n.commitTeam,
		started: time.Now(), streams: map[string]*outflow{}, pulls: map[pullKind]*pull{},
		wakeHistory: func() { n.history.loop.Wake() },
	}
}

// partID names a part of a checkpoint. With the number 0, it stands for the results of the job.
type partID struct {
	Job    string `json:"job"`
	Number uint64 `json:"number"`
	Part   int    `json:"part"`
}

func (id partID) isResults() bool { return id.Number == 0 }

// listing says what a copy of a part consists of.
type listing struct {
	// Increments ends with that of the checkpoint itself.
	Increments []checkpoint.Link `json:"increments"`
	// Files is empty except for the recorder's part.
	Files []record.FileState `json:"files,omitempty"`
	// Wall is the run's wall time at the checkpoint.
	Wall time.Duration `json:"wall"`
}

func (l *listing) own() checkpoint.Link { return l.Increments[len(l.Increments)-1] }

// content selects an increment of a copy, or the end of a recorded file, or else the listing.
type content struct {
	// Result is set for a file of results, and for the result, which is their listing.
	Result    resultID         `json:"result,omitempty"`
	Increment uint64           `json:"increment,omitempty"`
	File      record.FileState `json:"file,omitzero"`
	// Skip is the number of bytes of File that are not wanted.
	Skip int64 `json:"skip,omitempty"`
}

// A caller repeats each of these calls until the response has Done set. An error of the kind
// api.NotFound means that the node has no good copy, and after api.Unavailable the request may be
// repeated.
var (
	// askPiece reads the next piece of a content of a node's copy.
	askPiece = calls.Kind[pieceRequest, piece]{Name: "piece"}
	// askHold tells a node to hold a part.
	askHold = calls.Kind[holdRequest, holdResponse]{Name: "hold"}
)

type pieceRequest struct {
	partID
	content
	// Stream is chosen by the reader, and Offset counts the bytes that it has got.
	Stream string
	Offset int64
}

type piece struct {
	Data []byte
	Done bool
}

type holdRequest struct {
	partID
	// From is the node from which to fetch the part.
	From string
	// Root is the part's root, or the resultID of results.
	Root  string
	Epoch uint64
}

type holdResponse struct {
	// Copied counts the bytes that the holder has got.
	Copied int64
	Done   bool
}

func (c *copies) serveCalls(p *calls.Peers) {
	askPiece.Serve(p, c.nextPiece)
	askHold.Serve(p, c.hold)
}

// unanswered is the error of a node that cannot be asked at present. Its copy may well be good.
type unanswered struct{ error }

// askAbout sends a request until the node answers it, or seems dead.
func askAbout[Q, A any](ctx context.Context, c *copies, call calls.Kind[Q, A], node string, q Q) (A, error) {
	var none A
	isAlive := func() bool { return node == c.self || c.nodes.isAlive(node) }
	asking, cancel := context.WithTimeout(ctx, holderPatience)
	defer cancel()
	defer wait.Beside(asking, func(ctx context.Context) {
		for wait.Sleep(ctx, answerWithin) == nil {
			if !isAlive() {
				cancel()
			}
		}
	})()
	for {
		a, err := call.Ask(asking, c.peers, node, q)
		switch {
		case err == nil:
			return a, nil
		case hasKind(err, api.NotFound):
			return none, err
		case hasKind(err, api.Conflict), wait.Sleep(asking, pollInterval) != nil:
			return none, &unanswered{err}
		}
	}
}

func hasKind(err error, kind api.Kind) bool {
	told, ok := errors.AsType[*api.Error](err)
	return ok && told.Kind == kind
}

// download reads a stream from another node, or from this one.
type download struct {
	c    *copies
	ctx  context.Context
	node string
	q    pieceRequest
	rest []byte
	done bool
	// err is the failure of the node or of its copy, as opposed to one of whoever reads.
	err error
}

// download calls use with a reader for one content of a node's copy: an increment, a recorded file
// or the listing. It wraps the errors for which that node or its copy is to blame in an
// *unreadable.
func (c *copies) download(ctx context.Context, node string, id partID, what content, use func(io.Reader) error) error {
	d := &download{c: c, ctx: ctx, node: node, q: pieceRequest{partID: id, content: what, Stream: rand.Text()}}
	switch err := use(d); {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case d.err != nil:
		return &unreadable{id.Part, d.err}
	case saved.IsDamage(err):
		return &unreadable{id.Part, err}
	default:
		return err
	}
}

// Read implements io.Reader.
func (d *download) Read(p []byte) (int, error) {
	for began := time.Now(); len(d.rest) == 0; {
		switch {
		case d.err != nil:
			return 0, d.err
		case d.done:
			return 0, io.EOF
		case time.Since(began) > stallLimit:
			d.err = &unanswered{fmt.Errorf("it has read nothing for %v; check its disk", stallLimit)}
			continue
		}
		var a piece
		a, d.err = askAbout(d.ctx, d.c, askPiece, d.node, d.q)
		d.rest, d.done = a.Data, a.Done
		d.q.Offset += int64(len(a.Data))
	}
	n := copy(p, d.rest)
	d.rest = d.rest[n:]
	return n, nil
}

// list returns the listing of a node's copy of the part with the given root.
func (c *copies) list(ctx context.Context, node string, id partID, root string) (*listing, error) {
	l := new(listing)
	err := c.download(ctx, node, id, content{}, func(r io.Reader) error { return json.NewDecoder(r).Decode(l) })
	if err == nil && (len(l.Increments) == 0 || l.own().Root != root) {
		err = &unreadable{id.Part, errors.New("its copy does not belong to this run")}
	}
	return l, err
}

// place asks one node after another to hold a part that this node has. It returns the first node
// that has made a durable copy, or "".
func (c *copies) place(ctx context.Context, nodes []control.Node, id partID, root string, epoch uint64) string {
	q := holdRequest{partID: id, From: c.self, Root: root, Epoch: epoch}
	for _, n := range nodes {
		err := c.awaitHeld(ctx, n.Name, q)
		if err == nil {
			return n.Name
		}
		if ctx.Err() != nil {
			break
		}
		if id.isResults() {
			c.log.Warn("a node cannot hold a copy of results", "job", id.Job, "holder", n.Name, "error", err)
			continue
		}
		c.log.Warn("a node cannot hold a copy of a checkpoint", "job", id.Job, "checkpoint", id.Number, "holder", n.Name, "error", err)
		c.mu.Lock()
		c.choice.Failed(n, time.Since(c.started))
		c.mu.Unlock()
	}
	return ""
}

func (c *copies) awaitHeld(ctx context.Context, node string, q holdRequest) error {
	copied, since := int64(0), time.Now()
	for time.Since(since) < holdStallLimit {
		a, err := askAbout(ctx, c, askHold, node, q)
		if err != nil || a.Done {
			return err
		}
		if a.Copied != copied {
			copied, since = a.Copied, time.Now()
		}
	}
	return fmt.Errorf("it has stored nothing for %v; check its disk", holdStallLimit)
}

// findHolder has the new part of a job's only member copied to another node, and returns that node
// or "". A copy that would make the checkpoint too late is left to copies.mend.
func (c *copies) findHolder(ctx context.Context, job *control.Job, p *checkpoint.Part, began time.Time) string {
	const defaultSaveWait = 5 * time.Minute
	ctx, cancel := context.WithDeadline(ctx, began.Add(cmp.Or(c.control.SaveWait, defaultSaveWait)/2))
	defer cancel()
	c.mu.Lock()
	nodes := c.choice.Next(cmp.Or(c.exec.job(job.ID), job), c.self, c.nodes.all(), time.Since(c.started))
	c.mu.Unlock()
	return c.place(ctx, nodes, partID{job.ID, p.Number, p.Part}, p.Root, job.Epoch)
}

// takers returns the nodes to ask for a further copy of a part of a job's newest checkpoint.
func (c *copies) takers(job *control.Job, part int) []control.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.choice.Further(job, part, c.self, c.nodes.all(), time.Since(c.started))
}

// fill asks a further node to copy a part of a job's newest checkpoint, and records the new copy in
// the Raft log.
func (c *copies) fill(ctx context.Context, job *control.Job, gap team.MoveCopy) error {
	id, root := partID{job.ID, gap.Number, gap.Part}, job.Newest().Parts[gap.Part].Root
	if gap.To = c.place(ctx, c.takers(job, gap.Part), id, root, job.Epoch); gap.To == "" {
		return errors.New("no other node can store it")
	}
	if err := c.commitTeam(ctx, &team.Command{MoveCopy: &gap}); err != nil {
		return err
	}
	c.log.Info("a part of a checkpoint has a second copy again", "job", job.ID, "checkpoint", gap.Number, "holder", gap.To)
	return nil
}

// Copies says where the newest checkpoint of a job is, for package api.
func (b backend) Copies(job *control.Job) *api.Copies {
	if !hasCopies(job) || b.config.isLocal() {
		return nil
	}
	count, where := holders.Count(job, b.nodes.all())
	return &api.Copies{Count: count, Holders: where}
}
