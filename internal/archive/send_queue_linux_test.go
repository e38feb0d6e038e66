//go:build !nocloud

package archive

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http/httptrace"
	"testing"
	"testing/synctest"
	"time"
)

//simnode:race stores
func TestAnUploadMovesAsLongAsTheKernelSendsIt(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close()
	sender, err := net.Dial("tcp", listener.Addr().String())
	must(t, err)
	defer sender.Close()
	receiver, err := listener.Accept()
	must(t, err)
	defer receiver.Close()
	must(t, receiver.(*net.TCPConn).SetReadBuffer(64<<10))

	// Fill the kernel's queue.
	progress := new(uploadProgress)
	progress.conn.Store(&sender)
	const enough = 1 << 20
	for tries := 0; progress.queued() < enough; tries++ {
		if tries == 100 {
			t.Fatalf("only %d bytes are queued", progress.queued())
		}
		must(t, sender.SetWriteDeadline(time.Now().Add(100*time.Millisecond)))
		_, _ = sender.Write(make([]byte, enough))
	}

	synctest.Test(t, func(t *testing.T) {
		w := newHTTPClient(defaultStallTimeout).startWatch(t.Context())
		defer w.end()
		ctx, stop := w.followUpload(enough)
		defer stop()
		httptrace.ContextClientTrace(ctx).GotConn(httptrace.GotConnInfo{Conn: tls.Client(sender, nil)})
		for range 3 {
			for before := progress.queued(); before > 0 && progress.queued() == before; {
				_, err := io.CopyN(io.Discard, receiver, 1024)
				must(t, err)
			}
			time.Sleep(defaultStallTimeout * 3 / 4)
		}
		must(t, context.Cause(ctx))
		<-ctx.Done()
		if err := context.Cause(ctx); !errors.Is(err, ErrStalled) {
			t.Errorf("when nothing moves: got error %v, want ErrStalled", err)
		}
	})
}
