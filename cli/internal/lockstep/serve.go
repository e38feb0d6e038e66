package lockstep

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Config is what the command line gives a server.
type Config struct {
	Models []sim.Model
	// BuiltIn is set if Models have only simnode's own code, which keeps nothing between runs.
	BuiltIn bool
	// Program is the command that messages suggest.
	Program string
	// Notify receives messages for the user, from any goroutine.
	Notify func(message string)
	// Locate returns the file that the name of a scenario stands for.
	Locate func(name string) string
	// Attach returns a job of a cluster or a view, and what ends the connection. client has the
	// values of client flags, by name. An empty job is the only one that is unfinished.
	Attach func(ctx context.Context, client map[string]string, job string) (session.Run, func(), error)
	// ExitCode returns the code with which a command would end after an error.
	ExitCode func(error) int
	// StuckAfter is how long a request may make no progress before the user is told; 0 means 10 s.
	StuckAfter time.Duration
}

// server answers the requests of one client. One goroutine reads a request, performs it and writes
// the reply, since handing a request over would cost as much as the pipe. See watch for long ones.
type server struct {
	Config
	in  *bufio.Reader
	out io.Writer
	// life is done when the server ends, and its cause says why.
	life context.Context
	end  context.CancelCauseFunc
	// sessions counts the participants that have yet to take their leave.
	sessions sync.WaitGroup
	// progress rises while a request gets on, and waitsFor names who else keeps it from that.
	progress atomic.Uint64
	waitsFor atomic.Pointer[[]string]

	// These belong to the goroutine that answers.

	// objects holds runs, snapshots, subscriptions and groups, by numbers that the client chooses.
	objects        map[uint32]any
	request, reply []byte
	// running is the only run that the current request works on, or nil.
	running *memory

	mu sync.Mutex
	// ctx is that of requests. An interrupt ends it, and the reply to that makes another.
	ctx       context.Context
	interrupt context.CancelFunc
	// current is the number of the request that is being performed, or 0, out of requests.
	current, requests uint64
	// ahead, unless nil, delivers the next requests in place of in.
	ahead chan frame
	// warnedOfRemoval is set by memory.warnOfRemoval.
	warnedOfRemoval bool
}

// Serve answers requests until in ends or ctx is done, even if a model's handler never returns. It
// may leave such a handler and a read of in behind, so the process should then exit.
func Serve(ctx context.Context, in io.Reader, out io.Writer, c Config) error {
	s := &server{Config: c, in: bufio.NewReaderSize(in, 1<<16), out: out, objects: map[uint32]any{}}
	ctx, stopWatching := footprint.WatchRun(ctx, c.Notify)
	defer stopWatching()
	s.life, s.end = context.WithCancelCause(ctx)
	s.ctx, s.interrupt = context.WithCancel(s.life)
	if _, err := out.Write(greeting()); err != nil {
		s.end(err)
	}
	go s.answerAll()
	s.watch()
	s.awaitSessions()
	if err := context.Cause(s.life); err != io.EOF {
		return cmp.Or(s.outOfMemory(), err)
	}
	return nil
}

// outOfMemory returns an error if the server ends for lack of memory, and otherwise nil.
func (s *server) outOfMemory() error {
	err := footprint.Outgrown(s.life)
	if err == nil {
		return nil
	}
	return footprint.Advise(err, "give it more memory, keep fewer runs and snapshots open, or make the model smaller")
}

func (s *server) answerAll() {
	for s.life.Err() == nil {
		f := s.next()
		if f.err != nil {
			s.end(f.err)
			return
		}
		s.answer(f)
	}
}

// next waits for a request, and marks it as being performed.
func (s *server) next() (f frame) {
	s.mu.Lock()
	s.current = 0
	ahead := s.ahead
	s.mu.Unlock()
	if ahead != nil {
		f = <-ahead
	} else {
		f = readFrame(s.in, s.request)
		s.request = f.body
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests++
	if f.kind != echoFrame {
		s.current, s.ahead = s.requests, nil
	} else if s.ctx.Err() != nil {
		s.ctx, s.interrupt = context.WithCancel(s.life)
	}
	return f
}

func (s *server) answer(f frame) {
	returned := false
	defer func() {
		if returned {
			return
		}
		v := recover()
		s.write(errorFrame, s.failure(crashed(s.running, v)))
		if v == nil {
			go s.answerAll() // this goroutine is exiting
		}
	}()
	s.running = nil
	reply, err := s.perform(f, append(s.reply[:0], make([]byte, headerSize)...))
	if err == nil && len(reply) > headerSize+maxReply {
		err = usage.Errorf("the response is %d MiB, but the limit is %d: request less at a time", len(reply)>>20, maxReply>>20)
	}
	returned = true
	if err != nil {
		f.kind, reply = errorFrame, s.failure(err)
	}
	s.write(f.kind, reply)
}

func (s *server) perform(f frame, reply []byte) ([]byte, error) {
	switch {
	case f.kind == echoFrame:
		return append(reply, f.body...), nil
	case f.kind == callFrame:
		return s.call(f.body, reply)
	case len(f.body) < 8:
		return nil, usage.Errorf("the request specifies no group")
	}
	g, err := find[*group](s, binary.LittleEndian.Uint32(f.body))
	if err != nil {
		return nil, err
	}
	if f.kind == stepFrame {
		err = g.step(f.body[8:])
	} else {
		err = g.reset(f.body[8:])
	}
	if err != nil {
		return nil, err
	}
	return g.appendState(reply), nil
}

// crashed fails a run, which may be nil, after a panic with a value or after runtime.Goexit.
func crashed(m *memory, v any) error {
	err := errors.New("the model exited its goroutine (runtime.Goexit): this is a bug in the model")
	if v != nil {
		err = fmt.Errorf("internal error: %v; please report it", v)
	}
	if m != nil && m.stepper != nil {
		return m.fail(cmp.Or(m.stepper.Failure(), err))
	}
	return err
}

// write completes the header of a reply, and sends it.
func (s *server) write(kind uint32, reply []byte) {
	binary.LittleEndian.PutUint32(reply, uint32(len(reply)-headerSize))
	binary.LittleEndian.PutUint32(reply[4:], kind)
	if _, err := s.out.Write(reply); err != nil {
		s.end(io.EOF) // the client has gone
	}
	s.reply = reply
}

// refusal is the error for inputs that have no effect. It has a reason for each.
type refusal []string

func (r refusal) Error() string {
	const shown = 5
	text := strings.Join(r[:min(len(r), shown)], "\n")
	if len(r) > shown {
		text += fmt.Sprintf("\nand %d more inputs were refused", len(r)-shown)
	}
	return text
}

// failure returns an errorFrame.
func (s *server) failure(err error) []byte {
	err = cmp.Or(s.outOfMemory(), err)
	if e, ok := errors.AsType[*participant.Error](err); ok && e.Invalid {
		err = usage.Wrap(err)
	}
	refused, _ := errors.AsType[refusal](err)
	text, _ := json.Marshal(struct {
		Failure
		Code    int      `json:"code"`
		Refused []string `json:"refused,omitempty"`
	}{NewFailure(err, err.Error()), s.ExitCode(err), refused}) // texts and numbers cannot fail
	return append(make([]byte, headerSize), text...)
}

// find returns an object of the client.
func find[T any](s *server, id uint32) (T, error) {
	object, ok := s.objects[id].(T)
	if !ok {
		return object, usage.Errorf("object %d is closed, or has the wrong type for the request", id)
	}
	return object, nil
}
