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
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// Limits of requests between nodes. Sizes are in bytes.
const (
	maxRequestBytes  = gate.MaxBlock + 1<<20
	maxResponseBytes = 48 << 20
	// maxServed is the number of requests, other than view calls, that a node serves at once.
	// Further ones are dropped.
	maxServed = 32
	// requestTimeout is the timeout of a request other than a view call.
	requestTimeout = 5 * time.Second
	// maxCalls is the number of view calls that a node serves at once. Further ones get an error.
	// View calls do not count towards maxServed, because they may wait for a replay.
	maxCalls = 64
	// maxGateCalls is maxCalls for the calls of participants. Each participant may be waiting in
	// one for the run, and in another for rows.
	maxGateCalls = 3 * gate.MaxParticipants
	// gateCallTimeout replaces requestTimeout for the calls of participants.
	gateCallTimeout = 20 * time.Second
	// viewCallTimeout replaces requestTimeout for view calls.
	viewCallTimeout = time.Hour
	// maxLinesPerResponse is the maximum number of log lines in one response.
	maxLinesPerResponse = 500
)

// The kinds of request between nodes.
const (
	askProgress = "progress"
	askLogs     = "logs"
	askResult   = "result"
	askFile     = "file"
	askArchived = "archived"
	askKnows    = "knows"
	askDrain    = "drain"
	askRemove   = "remove"
	askAdopt    = "adopt"
	askBlock    = "block"
	askKept     = "kept"
	askView     = "view"
	askSteer    = "steer"
	askLook     = "look"
	askGlance   = "glance"
	askPart     = "part"
	askChunks   = "chunks"
	askCopy     = "copy"
	askExchange = "exchange"
	askRelay    = "relay"
	askRows     = "rows"
	askWatch    = "watch"
	askStuck    = "stuck"
	askUsage    = "usage"
	askTrend    = "trend"
	askPolicy   = "policy"
	askSpace    = "space"
	askStored   = "stored"
	askBundles  = "bundles"
	askBundle   = "bundle"
	// askCancel cancels the call with the same ID. It has no response.
	askCancel = "cancel"
)

// errIncomplete is returned for a request or response that lacks a field that its kind needs.
var errIncomplete = errors.New("internal error: a message between nodes is incomplete; please report it")

// request is a request from one node to another.
type request struct {
	ID  uint64 `json:"id"`
	Ask string `json:"ask"`
	Job string `json:"job,omitempty"`
	// File is the name of the result file or of the bundle file to read.
	File string `json:"file,omitempty"`
	// Bundles lists the sorted hashes that askBundles asks about.
	Bundles []string `json:"bundles,omitempty"`
	// Offset is the position to read from, in bytes, or in chunks for askChunks.
	Offset int64 `json:"offset,omitempty"`
	// After requests the log lines after this line number.
	After uint64 `json:"after,omitempty"`
	// Last, if positive, requests that many of the most recent log lines, and After is ignored.
	Last int `json:"last,omitempty"`
	// Epoch is an epoch of the job.
	Epoch uint64 `json:"epoch,omitempty"`
	// Number is the number of a checkpoint.
	Number uint64 `json:"number,omitempty"`
	// Poll requests the status of a drain without starting one.
	Poll bool `json:"poll,omitempty"`
	// From is the node whose results are to be adopted, or that sends Warning.
	From string `json:"from,omitempty"`
	// Warning names a call of the model that has not returned, for askStuck.
	Warning string `json:"warning,omitempty"`
	// Block is work for a sweep.
	Block block `json:"block,omitzero"`
	// Call is a call to the job's viewer.
	Call *view.Call `json:"call,omitempty"`
	// To is the phase to which the viewer is to steer the job.
	To control.Phase `json:"to,omitempty"`
	// Look is a query of a member's regions.
	Look *node.Question `json:"look,omitempty"`
	// Glance is a query of the recorder's recording.
	Glance *record.Query `json:"glance,omitempty"`
	// Part is the index of a checkpoint part.
	Part int `json:"part,omitempty"`
	// Region is the region whose chunks askChunks reads from checkpoint part Part.
	Region int `json:"region,omitempty"`
	// Copy is set for askCopy.
	Copy *copyRequest `json:"copy,omitempty"`
	// Exchange is the request of a participant.
	Exchange *participant.Request `json:"exchange,omitempty"`
	// Gate is a call of the job's gate, or the rows to ask the recorder for.
	Gate *live.Call `json:"gate,omitempty"`
}

// isCall reports whether the request may wait for long, and so can be cancelled.
func (q *request) isCall() bool {
	return q.Ask == askView || q.Ask == askExchange || q.Ask == askRelay || q.Ask == askWatch
}

// timeout returns the timeout of the request.
func (q *request) timeout() time.Duration {
	switch {
	case q.Ask == askView:
		return viewCallTimeout
	case q.isCall():
		return gateCallTimeout
	}
	return requestTimeout
}

// response is the response to a request. Only the fields for the request's kind are set.
type response struct {
	ID       uint64    `json:"id"`
	Kind     api.Kind  `json:"kind,omitempty"`
	Error    string    `json:"error,omitempty"`
	Progress *progress `json:"progress,omitempty"`
	Result   *result   `json:"result,omitempty"`
	Data     []byte    `json:"data,omitempty"`
	// Space answers askSpace, and Stored askStored.
	Space  space            `json:"space,omitzero"`
	Stored map[string]int64 `json:"stored,omitempty"`
	// Bundles answers askBundles with those of its hashes that have a file on the node.
	Bundles []string `json:"bundles,omitempty"`
	// Policy answers askPolicy.
	Policy team.Policy `json:"policy,omitzero"`
	// Timing covers a sweep's runs on the node.
	Timing sweep.Timing `json:"timing,omitzero"`
	// Build is the hash of the executable that computes those runs.
	Build string `json:"build,omitempty"`
	// Lines holds log lines.
	Lines []api.LogLine `json:"lines,omitempty"`
	// After is the number of the last log line in Lines, to pass as After in the next request.
	After uint64 `json:"after,omitempty"`
	// Numbers lists the checkpoints for which the node has archived its part.
	Numbers []uint64 `json:"numbers,omitempty"`
	// Trouble is the node's current archive error, if any.
	Trouble string `json:"trouble,omitempty"`
	// Knows answers askKnows: it is set if the node knows that the checkpoint is committed.
	Knows bool `json:"knows,omitempty"`
	// Drain is the status of the node's drain.
	Drain api.DrainStatus `json:"drain,omitzero"`
	// Adopted is set once the copy of the results is complete.
	Adopted bool `json:"adopted,omitempty"`
	// Steered is set if a viewer has accepted an askSteer request.
	Steered bool           `json:"steered,omitempty"`
	Look    *node.Answer   `json:"look,omitempty"`
	Glance  *record.Glance `json:"glance,omitempty"`
	// Part describes a checkpoint part.
	Part *checkpoint.Part `json:"part,omitempty"`
	// Chunks holds consecutive chunks of one region of a part.
	Chunks []node.ImageChunk `json:"chunks,omitempty"`
	// More is set if further chunks follow.
	More bool `json:"more,omitempty"`
	// Copy answers askCopy.
	Copy copyAnswer `json:"copy,omitzero"`
	// Reply answers a participant, unless NotRunning says why it has to wait.
	Reply      *participant.Reply `json:"reply,omitempty"`
	NotRunning string             `json:"not_running,omitempty"`
	Gate       live.Answer        `json:"gate,omitzero"`
	// Usage and Trend are for the overview.
	Usage *nodeUsage  `json:"usage,omitempty"`
	Trend *sweepTrend `json:"trend,omitempty"`
}

// progress is the progress of a job as its coordinator sees it.
type progress struct {
	Now    sim.Time `json:"now"`
	End    sim.Time `json:"end"`
	Events uint64   `json:"events"`
	Rate   float64  `json:"rate"`
	// Waits describes what the job is waiting for.
	Waits string          `json:"waits,omitempty"`
	Cause diagnosis.Cause `json:"cause,omitempty"`
	// LacksNodes is set if the job cannot recover on the nodes that are there.
	LacksNodes bool `json:"lacks_nodes,omitempty"`
	// Unsaved describes the last abandoned checkpoint, until a later one is committed.
	Unsaved string `json:"unsaved,omitempty"`
	// Load is the load of the job's regions.
	Load  *loadReading      `json:"load,omitempty"`
	Sweep api.SweepProgress `json:"sweep,omitzero"`
	// Federation is nil unless a participant has shown one to this leader.
	Federation *api.Federation `json:"federation,omitempty"`
}

// peers implements requests and responses between nodes, over their links.
type peers struct {
	links links
	log   *slog.Logger
	// serve answers a request from another node.
	serve func(context.Context, *request) (*response, error)
	ctx   context.Context
	slots chan struct{}
	group sync.WaitGroup

	mu    sync.Mutex
	last  uint64
	asked map[uint64]asked
	// calls holds the cancel functions of the calls being served, of which viewCalls are askView.
	calls     map[callID]context.CancelFunc
	viewCalls int
}

type callID struct {
	from string
	id   uint64
}

// asked is a request that awaits its response.
type asked struct {
	node string
	to   chan *response
}

func newPeers(ctx context.Context, log *slog.Logger, serve func(context.Context, *request) (*response, error)) *peers {
	return &peers{log: log, serve: serve, ctx: ctx, slots: make(chan struct{}, maxServed), asked: map[uint64]asked{}, calls: map[callID]context.CancelFunc{}}
}

// ask sends a request to a node and waits for the response.
func (p *peers) ask(ctx context.Context, node string, q request) (*response, error) {
	ctx, cancel := context.WithTimeout(ctx, q.timeout())
	defer cancel()
	to := make(chan *response, 1)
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
		if q.isCall() {
			// The error is ignored: if the cancellation cannot be sent, as on a full link, the
			// call runs to its end and its answer is dropped.
			_ = p.send(ctx, node, nodeloop.KindQuestion, &request{ID: q.ID, Ask: askCancel})
		}
		return nil, api.Errorf(api.Unavailable, "node %s is not responding; check its state with simnode nodes", node)
	}
}

// send encodes and sends a request, waiting while the link is full.
func (p *peers) send(ctx context.Context, node string, kind byte, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if len(data) > maxRequestBytes {
		return fmt.Errorf("the request has %d bytes and the limit is %d", len(data), maxRequestBytes)
	}
	return p.sendRaw(ctx, node, append([]byte{kind}, data...))
}

// sendRaw sends a payload, waiting while the link is full.
func (p *peers) sendRaw(ctx context.Context, node string, payload []byte) error {
	for {
		err := p.links.Send(node, payload)
		if !errors.Is(err, link.ErrFull) || wait.Sleep(ctx, 2*time.Millisecond) != nil {
			return err
		}
	}
}

// receive handles a received request or response. It does not block.
func (p *peers) receive(from string, kind byte, data []byte) error {
	if kind == nodeloop.KindAnswer {
		return p.answered(from, data)
	}
	q := &request{}
	if len(data) > maxRequestBytes {
		return fmt.Errorf("request of %d bytes: the limit is %d", len(data), maxRequestBytes)
	}
	if err := json.Unmarshal(data, q); err != nil {
		return fmt.Errorf("malformed request: %w", err)
	}
	if q.isCall() || q.Ask == askCancel {
		return p.receiveCall(from, q)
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

// receiveCall starts or cancels a call. Calls take none of p.slots, because they would
// keep other requests out for a long time.
func (p *peers) receiveCall(from string, q *request) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	id, views := callID{from, q.ID}, 0
	if q.Ask == askView {
		views = 1
	}
	switch cancel := p.calls[id]; {
	case q.Ask == askCancel && cancel != nil:
		cancel()
	case q.Ask == askCancel || cancel != nil:
	case p.viewCalls+views > maxCalls, views == 0 && len(p.calls)-p.viewCalls == maxGateCalls:
		busy := &response{ID: q.ID, Kind: api.Unavailable, Error: "the coordinator is busy with other calls; try again in a moment"}
		p.group.Go(func() { p.answer(from, busy) })
	default:
		ctx, cancel := context.WithCancel(p.ctx)
		p.calls[id], p.viewCalls = cancel, p.viewCalls+views
		p.group.Go(func() {
			defer cancel()
			p.reply(ctx, from, q)
			p.mu.Lock()
			defer p.mu.Unlock()
			delete(p.calls, id)
			p.viewCalls -= views
		})
	}
	return nil
}

// cancelCalls cancels the view calls from a node whose process has ended.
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
	a := &response{}
	if len(data) > maxResponseBytes {
		return fmt.Errorf("response of %d bytes: the limit is %d", len(data), maxResponseBytes)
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

// reply serves a request and sends the response.
func (p *peers) reply(ctx context.Context, to string, q *request) {
	ctx, cancel := context.WithTimeout(ctx, q.timeout())
	defer cancel()
	a, err := p.serve(ctx, q)
	if err != nil {
		a = &response{Kind: api.Unavailable, Error: err.Error()}
		if told, ok := errors.AsType[*api.Error](err); ok {
			a.Kind = told.Kind
		}
	}
	a.ID = q.ID
	p.answer(to, a)
}

// answer sends a response, or an error in its place if it is too large or cannot be encoded. A
// failure to send is only logged.
func (p *peers) answer(to string, a *response) {
	data, err := json.Marshal(a)
	if len(data) > maxResponseBytes {
		err = fmt.Errorf("it has %d bytes and the limit is %d", len(data), maxResponseBytes)
	}
	if err != nil {
		p.answer(to, &response{ID: a.ID, Kind: api.Conflict, Error: "the response cannot be sent to another node: " + err.Error()})
		return
	}
	ctx, cancel := context.WithTimeout(p.ctx, requestTimeout)
	defer cancel()
	if err := p.sendRaw(ctx, to, append([]byte{nodeloop.KindAnswer}, data...)); err != nil {
		p.log.Debug("cannot send response", "to", to, "error", err)
	}
}

// wait waits for the requests being served. The context passed to newPeers must be done.
func (p *peers) wait() { p.group.Wait() }
