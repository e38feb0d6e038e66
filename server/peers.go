package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/cluster/link"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/nodeloop"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/view"
)

// Bounds of what nodes ask one another.
const (
	maxQuestion = 64 << 10
	maxAnswer   = 48 << 20
	// maxServed is how many questions of all nodes are answered at once; more are refused.
	maxServed = 32
	// askFor is how long an answer may take unless the caller's context ends before.
	askFor = 5 * time.Second
	// maxCalls and callFor take their place for calls of views, which may wait for a replay.
	maxCalls = 64
	callFor  = time.Hour
	// linesInAnswer is how many log lines go into an answer.
	linesInAnswer = 500
)

// What nodes ask one another.
const (
	askProgress = "progress"
	askLogs     = "logs"
	askResult   = "result"
	askFile     = "file"
	askArchived = "archived"
	askKnows    = "knows"
	askDrain    = "drain"
	askAdopt    = "adopt"
	askBlock    = "block"
	askView     = "view"
	askSteer    = "steer"
	askLook     = "look"
	askGlance   = "glance"
	askPart     = "part"
	askChunks   = "chunks"
	// askStopSweep goes to the leader, which ends the sweep with its results so far.
	askStopSweep = "stop-sweep"
	// askCancel withdraws the askView with the same ID. It has no answer.
	askCancel = "cancel"
)

// errIncomplete is a question or answer without the field that its kind needs.
var errIncomplete = errors.New("internal error: a message between nodes is incomplete; please report it")

// question is what a node asks another one.
type question struct {
	ID  uint64 `json:"id"`
	Ask string `json:"ask"`
	Job string `json:"job,omitempty"`
	// File and Offset say which part of a file is wanted. For askChunks, Offset counts chunks.
	File   string `json:"file,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	// After is the number of a log line; Last asks for that many of the last lines instead.
	After uint64 `json:"after,omitempty"`
	Last  int    `json:"last,omitempty"`
	// Epoch of the job, and Number of a checkpoint.
	Epoch  uint64 `json:"epoch,omitempty"`
	Number uint64 `json:"number,omitempty"`
	// Poll asks about a drain without starting one. From is the node whose results are to be adopted.
	Poll bool   `json:"poll,omitempty"`
	From string `json:"from,omitempty"`
	// Block is work for a sweep.
	Block block `json:"block,omitzero"`
	// Call is for a job's viewer, and To the phase that it is to steer the job to.
	Call *view.Call    `json:"call,omitempty"`
	To   control.Phase `json:"to,omitempty"`
	// Look is for a member's regions, Glance for its recording.
	Look   *node.Question `json:"look,omitempty"`
	Glance *record.Query  `json:"glance,omitempty"`
	// Part and Region of a checkpoint.
	Part   int `json:"part,omitempty"`
	Region int `json:"region,omitempty"`
}

// patience is how long the answer may take.
func (q *question) patience() time.Duration {
	if q.Ask == askView {
		return callFor
	}
	return askFor
}

// answer is what it gets; fields that were not asked for are empty.
type answer struct {
	ID       uint64    `json:"id"`
	Kind     api.Kind  `json:"kind,omitempty"`
	Error    string    `json:"error,omitempty"`
	Progress *progress `json:"progress,omitempty"`
	Result   *result   `json:"result,omitempty"`
	Data     []byte    `json:"data,omitempty"`
	// Timing is that of a sweep's runs on the node.
	Timing sweep.Timing `json:"timing,omitzero"`
	// Lines of a log, and the number of the last one.
	Lines []api.LogLine `json:"lines,omitempty"`
	After uint64        `json:"after,omitempty"`
	// Numbers of checkpoints whose part is in the archive, and what keeps others from it.
	Numbers []uint64 `json:"numbers,omitempty"`
	Trouble string   `json:"trouble,omitempty"`
	// Knows says that a checkpoint is known to be committed.
	Knows bool `json:"knows,omitempty"`
	// Drain is how far a drain is. Adopted says that the copy of the results is complete.
	Drain   api.DrainStatus `json:"drain,omitzero"`
	Adopted bool            `json:"adopted,omitempty"`
	// Steered says that a viewer has taken the command.
	Steered bool           `json:"steered,omitempty"`
	Look    *node.Answer   `json:"look,omitempty"`
	Glance  *record.Glance `json:"glance,omitempty"`
	// Part of a checkpoint, or some Chunks of one of its regions, of which there may be More.
	Part   *checkpoint.Part  `json:"part,omitempty"`
	Chunks []node.ImageChunk `json:"chunks,omitempty"`
	More   bool              `json:"more,omitempty"`
}

// progress is what a coordinator knows of how far a job is.
type progress struct {
	Now    sim.Time `json:"now"`
	End    sim.Time `json:"end"`
	Events uint64   `json:"events"`
	Rate   float64  `json:"rate"`
	// Waits says what the job waits for.
	Waits string `json:"waits,omitempty"`
	// Unsaved tells of the last checkpoint that was given up, until a later one is committed.
	Unsaved string `json:"unsaved,omitempty"`
	// Load is how the work is spread.
	Load  *loadReading      `json:"load,omitempty"`
	Sweep api.SweepProgress `json:"sweep,omitzero"`
}

// peers lets nodes ask one another, over their links.
type peers struct {
	links links
	log   *slog.Logger
	// serve answers a question of another node.
	serve func(context.Context, *question) (*answer, error)
	ctx   context.Context
	slots chan struct{}
	group sync.WaitGroup

	mu    sync.Mutex
	last  uint64
	asked map[uint64]asked
	// calls are the askView being answered.
	calls map[callID]context.CancelFunc
}

type callID struct {
	from string
	id   uint64
}

// asked is a question that waits for its answer.
type asked struct {
	node string
	to   chan *answer
}

func newPeers(ctx context.Context, log *slog.Logger, serve func(context.Context, *question) (*answer, error)) *peers {
	return &peers{log: log, serve: serve, ctx: ctx, slots: make(chan struct{}, maxServed), asked: map[uint64]asked{}, calls: map[callID]context.CancelFunc{}}
}

// ask asks a node and waits for the answer.
func (p *peers) ask(ctx context.Context, node string, q question) (*answer, error) {
	ctx, cancel := context.WithTimeout(ctx, q.patience())
	defer cancel()
	to := make(chan *answer, 1)
	p.mu.Lock()
	p.last++
	q.ID = p.last
	p.asked[q.ID] = asked{node, to}
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		delete(p.asked, q.ID)
		p.mu.Unlock()
	}()
	if err := p.send(ctx, node, nodeloop.KindQuestion, &q); err != nil {
		return nil, api.Errorf(api.Unavailable, "cannot query node %s: %v", node, err)
	}
	select {
	case a := <-to:
		if a.Error != "" {
			return nil, &api.Error{Kind: a.Kind, Text: a.Error}
		}
		return a, nil
	case <-p.ctx.Done():
		return nil, api.Errorf(api.Unavailable, "this node is shutting down; try another node")
	case <-ctx.Done():
		if q.Ask == askView {
			// If the link is full, the call runs to its end and its answer is dropped.
			_ = p.send(ctx, node, nodeloop.KindQuestion, &question{ID: q.ID, Ask: askCancel})
		}
		return nil, api.Errorf(api.Unavailable, "node %s is not responding; check its state with simnode nodes", node)
	}
}

// send sends a question or answer, waiting for room.
func (p *peers) send(ctx context.Context, node string, kind byte, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return p.sendRaw(ctx, node, append([]byte{kind}, data...))
}

// sendRaw sends a payload, waiting for room.
func (p *peers) sendRaw(ctx context.Context, node string, payload []byte) error {
	for {
		err := p.links.Send(node, payload)
		if !errors.Is(err, link.ErrFull) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(2 * time.Millisecond):
		}
	}
}

// hear takes a question or answer in. It does not wait.
func (p *peers) hear(from string, kind byte, data []byte) error {
	if kind == nodeloop.KindAnswer {
		return p.answered(from, data)
	}
	q := &question{}
	if len(data) > maxQuestion {
		return fmt.Errorf("request of %d bytes: the limit is %d", len(data), maxQuestion)
	}
	if err := json.Unmarshal(data, q); err != nil {
		return fmt.Errorf("malformed request: %w", err)
	}
	if q.Ask == askView || q.Ask == askCancel {
		return p.hearCall(from, q)
	}
	select {
	case p.slots <- struct{}{}:
	default:
		return fmt.Errorf("request %q dropped: %d are already in progress", q.Ask, maxServed)
	}
	p.group.Go(func() {
		defer func() { <-p.slots }()
		p.reply(p.ctx, from, q)
	})
	return nil
}

// hearCall begins or cancels a call of a view. Calls take no slots, since they would keep other questions out for long.
func (p *peers) hearCall(from string, q *question) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	id := callID{from, q.ID}
	switch cancel := p.calls[id]; {
	case q.Ask == askCancel && cancel != nil:
		cancel()
	case q.Ask == askCancel || cancel != nil:
	case len(p.calls) == maxCalls:
		busy := &answer{ID: q.ID, Kind: api.Unavailable, Error: "the coordinator is busy with other calls of views; try again in a moment"}
		p.group.Go(func() { p.answer(from, busy) })
	default:
		ctx, cancel := context.WithCancel(p.ctx)
		p.calls[id] = cancel
		p.group.Go(func() {
			defer cancel()
			p.reply(ctx, from, q)
			p.mu.Lock()
			defer p.mu.Unlock()
			delete(p.calls, id)
		})
	}
	return nil
}

// cancelCalls cancels the calls of a node whose process has ended.
func (p *peers) cancelCalls(from string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, cancel := range p.calls {
		if id.from == from {
			cancel()
		}
	}
}

func (p *peers) answered(from string, data []byte) error {
	a := &answer{}
	if len(data) > maxAnswer {
		return fmt.Errorf("response of %d bytes: the limit is %d", len(data), maxAnswer)
	}
	if err := json.Unmarshal(data, a); err != nil {
		return fmt.Errorf("malformed response: %w", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if w, ok := p.asked[a.ID]; ok && w.node == from {
		w.to <- a
		delete(p.asked, a.ID)
	}
	return nil
}

// reply answers a question.
func (p *peers) reply(ctx context.Context, to string, q *question) {
	ctx, cancel := context.WithTimeout(ctx, q.patience())
	defer cancel()
	a, err := p.serve(ctx, q)
	if err != nil {
		a = &answer{Kind: api.Unavailable, Error: err.Error()}
		var told *api.Error
		if errors.As(err, &told) {
			a.Kind = told.Kind
		}
	}
	a.ID = q.ID
	p.answer(to, a)
}

// answer sends an answer or, if the other node would refuse it, why.
func (p *peers) answer(to string, a *answer) {
	data, err := json.Marshal(a)
	if len(data) > maxAnswer {
		err = fmt.Errorf("it has %d bytes and the limit is %d", len(data), maxAnswer)
	}
	if err != nil {
		p.answer(to, &answer{ID: a.ID, Kind: api.Conflict, Error: "the answer cannot be sent to another node: " + err.Error()})
		return
	}
	ctx, cancel := context.WithTimeout(p.ctx, askFor)
	defer cancel()
	if err := p.sendRaw(ctx, to, append([]byte{nodeloop.KindAnswer}, data...)); err != nil {
		p.log.Debug("cannot send response", "to", to, "error", err)
	}
}

// wait waits for answers being made; the context given at first must be done.
func (p *peers) wait() { p.group.Wait() }
