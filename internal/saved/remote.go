package saved

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sim"
)

// Only one process can open a checkpoint store for writing, so the nodes of a local run use their
// parent process's. Each call is a loopback connection that carries a secret, a request, and then
// messages in either direction. Both ends are the same executable.

type verb int

const (
	verbJoin verb = iota
	verbWrite
	verbCommit
	verbPart
	verbRead
	verbClaim
	verbEvict
	verbWall
)

type request struct {
	Verb         verb
	Node         string
	Number       uint64
	Part, Region int
	Chain        []uint64
	Checkpoint   control.Checkpoint
	Wall         time.Duration
}

// message carries a chunk or, if Last is set, ends its direction of a call.
type message struct {
	Number uint64
	Region int
	Kind   byte
	Data   []byte

	Last    bool
	Err     string
	Regions []checkpoint.RegionPart
	Part    *checkpoint.Part
	Brief   Brief
	Wall    time.Duration
}

// Brief is the information about a local run that its nodes receive when they join.
type Brief struct {
	// Name and Out are the scenario and the output directory as the summary shows them.
	Name, Out string
	// RecordIn is the absolute path of the directory that the recorder writes to; empty at level
	// off.
	RecordIn string
	// Start is the checkpoint to resume from, or nil. At and Wall are the simulated time and the
	// run's wall time at the Point where the Writer started.
	Start *control.Checkpoint
	At    sim.Time
	Wall  time.Duration
	// After is the highest checkpoint number already used. New checkpoints must exceed it.
	After uint64
	// Rules is the rule version of the run.
	Rules ruleset.Version
	// Paused makes the job pause before its first event, until the view continues it.
	Paused bool
	// Note, Repeats and Corrected are the values for the summary.Run fields of the same names.
	Note, Repeats, Corrected string
	// Builds lists the builds that have computed the run so far.
	Builds []spotcheck.Build
	// Gate is the packed state of the run's participants, or empty if it has none.
	Gate string
	// MostRegions and Pace are those of the scenario, for control.Submit. If MostRegions is set, the
	// scenario has been checked, and need not be set up for its submission.
	MostRegions int
	Pace        float64
	// Tables is the absolute path of the directory that has the large tables; see scenario.TablesIn.
	Tables string
	// RegionsIn is the absolute path of a directory that says in which region each entity starts, or
	// empty. It spares the nodes a second setup.
	RegionsIn string
	// ParsedIn is the absolute path of a directory for scenario.ParsedTablesIn, or empty.
	ParsedIn string
	// Temporary is set if the checkpoints serve only to recover from the loss of a node. No run with
	// another end resumes from them, so the recording need not keep every value.
	Temporary bool
	// Closing is Run.Closing.
	Closing bool
}

// Service lets other processes on this machine use a Writer.
type Service struct {
	w        *Writer
	brief    Brief
	kill     func(node string)
	secret   string
	listener net.Listener
	cancel   context.CancelFunc
	calls    sync.WaitGroup

	mu       sync.Mutex
	recorder string
}

// Serve starts a Service that gives b to the nodes that join, after filling in b's Start, At, Wall
// and After. kill must terminate the named node; it is called if a recorder does not release the
// recorded files to its successor.
func (w *Writer) Serve(b Brief, kill func(node string)) (*Service, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("cannot listen for the nodes' checkpoints: %w", err)
	}
	b.Start = w.Newest()
	b.At = w.start.At
	b.Wall = w.start.Wall
	b.After = w.after
	b.Closing = w.run.Closing
	ctx, cancel := context.WithCancel(context.Background())
	s := &Service{w: w, brief: b, kill: kill, secret: rand.Text(), listener: l, cancel: cancel}
	s.calls.Go(func() {
		for ctx.Err() == nil {
			if c, err := l.Accept(); err == nil {
				s.calls.Go(func() { s.serve(ctx, c) })
			} else if ctx.Err() == nil {
				time.Sleep(10 * time.Millisecond) // probably out of file descriptors
			}
		}
	})
	return s, nil
}

// Ticket returns the address and secret that Join needs. The ticket must be given only to the run's
// nodes.
func (s *Service) Ticket() string { return s.secret + "@" + s.listener.Addr().String() }

// Close aborts the calls in progress and waits for them.
func (s *Service) Close() {
	s.cancel()
	_ = s.listener.Close()
	s.calls.Wait()
}

func (s *Service) serve(ctx context.Context, c net.Conn) {
	x := newCall(ctx, c)
	defer x.Abort()
	secret := make([]byte, len(s.secret))
	_ = c.SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := io.ReadFull(c, secret); err != nil || subtle.ConstantTimeCompare(secret, []byte(s.secret)) != 1 {
		return
	}
	_ = c.SetReadDeadline(time.Time{})
	var q request
	if x.in.Decode(&q) != nil {
		return
	}
	reply := message{Last: true}
	if err := s.answer(x, &q, &reply); err != nil {
		reply.Err = err.Error()
	}
	_ = x.out.Encode(&reply) // the node may be gone
}

func (s *Service) answer(x *call, q *request, reply *message) (err error) {
	switch q.Verb {
	case verbJoin:
		reply.Brief = s.brief
	case verbWrite:
		reply.Part, err = s.write(x, q)
	case verbCommit:
		if err = s.w.CommitAfter(q.Checkpoint, q.Wall); err != nil {
			s.w.Failed(err, "when the next one is due")
		}
	case verbWall:
		s.w.mu.Lock()
		defer s.w.mu.Unlock()
		reply.Wall = s.w.wall
	case verbPart, verbRead:
		reply.Part, err = s.read(x, q)
	case verbClaim, verbEvict:
		s.mu.Lock()
		defer s.mu.Unlock()
		if q.Verb == verbClaim {
			s.recorder = q.Node
		} else if s.recorder != q.Node {
			s.kill(s.recorder)
		}
	}
	return err
}

func (s *Service) read(x *call, q *request) (*checkpoint.Part, error) {
	store, err := s.w.open()
	if err != nil {
		return nil, err
	}
	if q.Verb == verbPart {
		return store.Part(q.Number, q.Part)
	}
	return nil, store.Read(q.Number, q.Part, q.Region, func(number uint64, kind byte, data []byte) error {
		return x.out.Encode(&message{Number: number, Kind: kind, Data: data})
	})
}

// write receives a part. It reads to the end even after a failure, because the node does not read
// the reply until it has sent everything.
func (s *Service) write(x *call, q *request) (*checkpoint.Part, error) {
	w, failure := s.w.Write(q.Number, q.Part, q.Chain)
	if failure == nil {
		defer w.Abort()
	}
	last, err := x.receive(func(m *message) error {
		if failure == nil {
			failure = w.Put(m.Region, m.Kind, m.Data)
		}
		return nil
	})
	if err := errors.Join(failure, err); err != nil {
		return nil, err
	}
	for _, r := range last.Regions {
		if err := w.Describe(r); err != nil {
			return nil, err
		}
	}
	return w.Close()
}

// call is one end of a connection. For verbWrite, the node's end is a PartWriter.
type call struct {
	conn    net.Conn
	unwatch func() bool
	in      *gob.Decoder
	out     *gob.Encoder
	regions []checkpoint.RegionPart
}

func newCall(ctx context.Context, c net.Conn) *call {
	return &call{conn: c, unwatch: context.AfterFunc(ctx, func() { _ = c.Close() }), in: gob.NewDecoder(c), out: gob.NewEncoder(c)}
}

// receive passes chunks to f, which must not keep their data, and returns the last message.
func (x *call) receive(f func(*message) error) (m message, err error) {
	for err == nil {
		m = message{Data: m.Data[:0]}
		switch err = x.in.Decode(&m); {
		case err != nil:
			err = fmt.Errorf("the connection to the run's checkpoint store was lost: %w", err)
		case m.Err != "":
			err = errors.New(m.Err)
		case m.Last:
			return m, nil
		default:
			err = f(&m)
		}
	}
	return m, err
}

func (x *call) Put(region int, kind byte, data []byte) error {
	return x.out.Encode(&message{Region: region, Kind: kind, Data: data})
}

func (x *call) Describe(r checkpoint.RegionPart) error {
	x.regions = append(x.regions, r)
	return nil
}

func (x *call) Close() (*checkpoint.Part, error) {
	defer x.Abort()
	if err := x.out.Encode(&message{Last: true, Regions: x.regions}); err != nil {
		return nil, err
	}
	reply, err := x.receive(nil)
	return reply.Part, err
}

func (x *call) Abort() {
	x.unwatch()
	_ = x.conn.Close()
}

// Remote is a node's access to a Service. It is a PartReader.
type Remote struct {
	Brief
	node, secret, address string
}

// Join connects a node to the Service that issued the ticket.
func Join(ticket, node string) (*Remote, error) {
	r := &Remote{node: node}
	r.secret, r.address, _ = strings.Cut(ticket, "@")
	reply, err := r.roundTrip(request{Verb: verbJoin}, nil)
	r.Brief = reply.Brief
	return r, err
}

func (r *Remote) dial(ctx context.Context, q request) (*call, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", r.address)
	if err != nil {
		return nil, fmt.Errorf("cannot reach the process that started this node: %w", err)
	}
	x := newCall(ctx, c)
	q.Node = r.node
	if _, err = io.WriteString(c, r.secret); err == nil {
		err = x.out.Encode(&q)
	}
	if err != nil {
		x.Abort()
		return nil, err
	}
	return x, nil
}

func (r *Remote) roundTrip(q request, chunk func(*message) error) (message, error) {
	x, err := r.dial(context.Background(), q)
	if err != nil {
		return message{}, err
	}
	defer x.Abort()
	return x.receive(chunk)
}

// Write calls Writer.Write in the parent process. An error from that call is returned by the
// PartWriter's Close. The part is aborted when ctx is done.
func (r *Remote) Write(ctx context.Context, number uint64, part int, chain []uint64) (PartWriter, error) {
	return r.dial(ctx, request{Verb: verbWrite, Number: number, Part: part, Chain: chain})
}

// Commit calls Writer.Commit in the parent process.
func (r *Remote) Commit(c control.Checkpoint) error { return r.CommitAfter(c, 0) }

// CommitAfter calls Writer.CommitAfter in the parent process.
func (r *Remote) CommitAfter(c control.Checkpoint, wall time.Duration) error {
	_, err := r.roundTrip(request{Verb: verbCommit, Checkpoint: c, Wall: wall}, nil)
	return err
}

// NewestWall returns the run's wall time up to its newest checkpoint, or 0 if the parent process is
// gone.
func (r *Remote) NewestWall() time.Duration {
	reply, _ := r.roundTrip(request{Verb: verbWall}, nil)
	return reply.Wall
}

// Part implements PartReader.
func (r *Remote) Part(number uint64, part int) (*checkpoint.Part, error) {
	reply, err := r.roundTrip(request{Verb: verbPart, Number: number, Part: part}, nil)
	return reply.Part, err
}

// Read implements PartReader.
func (r *Remote) Read(number uint64, part, region int, f func(number uint64, kind byte, data []byte) error) error {
	_, err := r.roundTrip(request{Verb: verbRead, Number: number, Part: part, Region: region}, func(m *message) error { return f(m.Number, m.Kind, m.Data) })
	return err
}
