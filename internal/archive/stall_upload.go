//go:build !nocloud

package archive

import (
	"context"
	"crypto/tls"
	"net"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

// An upload that has left this machine may still be in the buffers of a tunnel, a proxy or the
// store, where its progress cannot be seen. The wait for the response is therefore extended by one
// stall timeout for every bytesPerGrace bytes uploaded, at most maxGraces times.
const (
	bytesPerGrace = 256 << 10
	maxGraces     = 3
)

// uploadProgress tells how far the body of a request has got.
type uploadProgress struct {
	conn atomic.Pointer[net.Conn]
	// written is set once the kernel has taken the whole request.
	written atomic.Bool
}

func (p *uploadProgress) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GotConn: func(info httptrace.GotConnInfo) {
			p.written.Store(false)
			p.conn.Store(&info.Conn)
		},
		WroteRequest: func(httptrace.WroteRequestInfo) { p.written.Store(true) },
	}
}

// queued returns the bytes that the other end has yet to acknowledge, or 0 if that is unknown.
func (p *uploadProgress) queued() (n int) {
	current := p.conn.Load()
	if current == nil {
		return 0
	}
	conn := *current
	for {
		switch c := conn.(type) {
		case *tls.Conn:
			conn = c.NetConn()
		case syscall.Conn:
			if raw, err := c.SyscallConn(); err == nil {
				_ = raw.Control(func(socket uintptr) { n = sendQueue(socket) })
			}
			return n
		default:
			return 0
		}
	}
}

// followUpload keeps restarting the stall timer while the kernel sends a body of size bytes. Reads
// of the body do not show this progress, since the kernel buffers megabytes at once. The request
// must use the returned context, and the caller must call stop when the response has arrived.
func (w *watch) followUpload(size int64) (ctx context.Context, stop func()) {
	progress := new(uploadProgress)
	polling, cancel := context.WithCancel(w.ctx)
	var poller sync.WaitGroup
	poller.Go(func() { w.poll(polling, progress, size) })
	return httptrace.WithClientTrace(w.ctx, progress.trace()), func() {
		cancel()
		poller.Wait()
	}
}

func (w *watch) poll(ctx context.Context, progress *uploadProgress, size int64) {
	timeout := w.client.stallTimeout
	grace := timeout * time.Duration(min(size/bytesPerGrace, maxGraces))
	lastQueued, hadLeft := 0, false
	for wait.Sleep(ctx, timeout/8) == nil {
		queued := progress.queued()
		hasLeft := queued == 0 && progress.written.Load()
		switch {
		case hasLeft && !hadLeft:
			w.timer.Reset(timeout + grace)
		case queued != lastQueued:
			w.timer.Reset(timeout)
		}
		lastQueued, hadLeft = queued, hasLeft
	}
}
