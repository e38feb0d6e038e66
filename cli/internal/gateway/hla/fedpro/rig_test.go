package fedpro

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"google.golang.org/protobuf/proto"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// A rig is a server on pipes. Its service answers each call with the session's count of calls, and
// passes an interaction on to the session whose index is the subject.
type rig struct {
	*testing.T
	pipes  chan net.Conn
	closed chan struct{}
	once   sync.Once
	cancel func()
	stop   func()

	mu      sync.Mutex
	outlets []Outlet
	ends    []string
	notices []string
}

func withRig(t *testing.T, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{T: t, pipes: make(chan net.Conn), closed: make(chan struct{})}
		ctx, cancel := context.WithCancel(t.Context())
		r.cancel = cancel
		served := make(chan error)
		go func() { served <- Serve(ctx, r, r, Options{Notify: func(s string) { r.note(&r.notices, s) }}) }()
		r.stop = sync.OnceFunc(func() {
			cancel()
			if err := <-served; err != nil || len(r.ends) != len(r.outlets) {
				t.Errorf("Serve: %v, with %d of %d sessions closed", err, len(r.ends), len(r.outlets))
			}
		})
		defer r.stop()
		test(r)
	})
}

func (r *rig) Addr() net.Addr { return nil }

func (r *rig) Close() error {
	r.once.Do(func() { close(r.closed) })
	return nil
}

func (r *rig) Accept() (net.Conn, error) {
	select {
	case c := <-r.pipes:
		return c, nil
	case <-r.closed:
		return nil, net.ErrClosed
	}
}

func (r *rig) connect(context.Context) (net.Conn, error) {
	near, far := net.Pipe()
	select {
	case r.pipes <- far:
		return near, nil
	case <-r.closed:
		return nil, net.ErrClosed
	}
}

func (r *rig) note(list *[]string, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	*list = append(*list, text)
}

// has checks that each entry of a list contains its part, and is empty only if that is.
func (r *rig) has(list *[]string, parts ...string) {
	r.Helper()
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.EqualFunc(*list, parts, func(got, part string) bool {
		return strings.Contains(got, part) && (got == "") == (part == "")
	}) {
		r.Fatalf("got %q, want %q", *list, parts)
	}
}

func (r *rig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *rig) client() *Client {
	c, err := dial(r.Context(), r.connect)
	r.must(err)
	r.Cleanup(c.Abort)
	return c
}

type relay struct {
	*rig
	out   Outlet
	calls uint32
}

func (r *rig) Open(out Outlet) Ambassador {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.outlets = append(r.outlets, out)
	return &relay{rig: r, out: out}
}

func (a *relay) Close(lost string) { a.note(&a.ends, lost) }

func (a *relay) Call(request *fedpb.CallRequest) {
	a.mu.Lock()
	defer a.mu.Unlock()
	sent := request.GetSendInteractionWithTime()
	if sent == nil {
		a.out.Respond(&fedpb.CallResponse{Exception: &fedpb.Exception{Name: "Unserved", Details: request.Name()}})
		return
	}
	a.calls++
	a.out.Respond(&fedpb.CallResponse{Retraction: &fedpb.Optional{Value: fedpb.NewHandle(a.calls)}})
	if to := sent.Subject.ID(); to < uint32(len(a.outlets)) {
		a.outlets[to].Callback(&fedpb.CallbackRequest{Callback: &fedpb.CallbackRequest_ReceiveInteraction{
			ReceiveInteraction: &fedpb.Receive{Subject: fedpb.NewHandle(a.calls), Tag: sent.Tag},
		}})
	}
}

func message(to uint32, size int) *fedpb.CallRequest {
	return &fedpb.CallRequest{Call: &fedpb.CallRequest_SendInteractionWithTime{
		SendInteractionWithTime: &fedpb.Send{Subject: fedpb.NewHandle(to), Tag: make([]byte, size)},
	}}
}

func (r *rig) repeat(c *Client, times int, request *fedpb.CallRequest) {
	r.Helper()
	for range times {
		_, err := c.Call(r.Context(), request)
		r.must(err)
	}
}

func encoded(m proto.Message) []byte {
	b, _ := proto.Marshal(m)
	return b
}

// A peer writes and reads single frames.
type peer struct {
	rig *rig
	*conn
	id uint64
}

func (r *rig) peer(id uint64) *peer {
	c, err := r.connect(r.Context())
	r.must(err)
	return &peer{r, newConn(c), id}
}

func (r *rig) session() *peer {
	p := r.peer(0)
	p.send(newSession, 0, appendWords(nil, version))
	p.id = p.expect(newSessionStatus, accepted).session
	return p
}

func (p *peer) resume(last, oldest uint32) *peer {
	p = p.rig.peer(p.id)
	p.send(resume, none, appendWords(nil, last, oldest))
	return p
}

func (p *peer) send(kind, seq uint32, body []byte) {
	p.Write(appendFrame(nil, header{seq: seq, session: p.id, received: none, kind: kind}, body))
}

func (p *peer) expect(kind uint32, words ...uint32) frame {
	p.rig.Helper()
	f, err := p.read(maxFrame)
	if err != nil || f.kind != kind || !slices.Equal(f.body[:4*len(words)], appendWords(nil, words...)) {
		p.rig.Fatalf("got %+v %.40q, %v; want type %d with %d", f.header, f.body, err, kind, words)
	}
	return f
}
