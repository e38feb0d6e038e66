package feed

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/written"
)

// destination takes lines of rows.
type destination interface {
	// write reports whether anybody got the lines. It returns errUnread if nobody ever will again.
	write(ctx context.Context, lines []byte) (delivered bool, err error)
	// sync makes the lines durable. It may be called during a write.
	sync() error
	// isCongested reports whether a reader is behind, and should get lines only once in a step.
	isCongested() bool
	close() error
}

var errUnread = errors.New("the reader has disconnected")

// fileDestination is a regular file.
type fileDestination struct {
	file  *os.File
	claim written.Claim
}

// openFile opens a file for a run that starts, or continues it for one that is resumed. It returns
// the number of the next row.
func openFile(path string, f *format, resumed bool) (d *fileDestination, next int64, err error) {
	// A resumed run only appends, and only to rows of its table, so it needs no claim.
	claim, err := written.ClaimFile(path)
	if err != nil && !resumed {
		return nil, 0, err
	}
	defer func() {
		if err != nil {
			claim.Done()
		}
	}()
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return nil, 0, err
	}
	var size int64
	if resumed {
		if size, next, err = f.scan(file); err != nil {
			err = cannotAppend(err)
		}
	}
	if err == nil {
		err = os.Truncate(path, size)
	}
	if err == nil && size == 0 {
		_, err = file.Write(f.header)
	}
	if err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	return &fileDestination{file, claim}, next, nil
}

func (d *fileDestination) write(_ context.Context, lines []byte) (bool, error) {
	_, err := d.file.Write(lines)
	return err == nil, err
}

func (d *fileDestination) sync() error     { return d.file.Sync() }
func (*fileDestination) isCongested() bool { return false }

func (d *fileDestination) close() error {
	defer d.claim.Done()
	return d.file.Close()
}

// pipeDestination is standard output, a named pipe or a device. A reader that is slow holds the run
// back.
type pipeDestination struct {
	// out is nil until the file at path has been opened, which waits for a reader.
	out  io.Writer
	path string
	file *os.File
	// header is written once, before the first lines.
	header []byte
	// mu is held during a write, which may outlast the call that began it.
	mu sync.Mutex
}

func (d *pipeDestination) write(ctx context.Context, lines []byte) (bool, error) {
	done := make(chan error, 1)
	d.mu.Lock()
	go func() {
		err := d.writeNow(lines)
		d.mu.Unlock()
		done <- err
	}()
	select {
	case err := <-done:
		if oserror.IsBrokenPipe(err) || errors.Is(err, io.ErrClosedPipe) {
			err = errUnread
		}
		return err == nil, err
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

func (d *pipeDestination) writeNow(lines []byte) (err error) {
	if d.out == nil {
		if d.file, err = os.OpenFile(d.path, os.O_WRONLY, 0); err != nil {
			return err
		}
		d.out = d.file
	}
	lines, d.header = slices.Concat(d.header, lines), nil
	if len(lines) > 0 {
		_, err = d.out.Write(lines)
	}
	return err
}

func (*pipeDestination) sync() error       { return nil }
func (*pipeDestination) isCongested() bool { return false }

func (d *pipeDestination) close() error {
	if !d.mu.TryLock() {
		return nil
	}
	defer d.mu.Unlock()
	if d.file == nil {
		return nil
	}
	return d.file.Close()
}

const (
	// maxWatched is the number of unread writes from which a connection gets only one for each step.
	maxWatched = 16
	// maxUnread is the number of writes by which a connection may be behind.
	maxUnread = maxWatched + 64
	// longestStall is how long a run without a pace waits for a connection that is that far behind,
	// and how long all have at the end to take the rest.
	longestStall = 10 * time.Second
)

// socketDestination sends lines to the connections that a socket has at the time.
type socketDestination struct {
	host *Host
	stop context.CancelFunc
	// done is closed once no connection is left or can come.
	done <-chan struct{}
	// joined is signalled for each connection.
	joined chan struct{}

	mu      sync.Mutex
	readers []*reader
}

// reader is a connection that takes lines.
type reader struct {
	conn net.Conn
	// queue ends with nil.
	queue chan []byte
	// gone is closed when the connection takes no more.
	gone chan struct{}
}

func serveRows(ctx context.Context, s *socket, h *Host, header []byte) *socketDestination {
	d := &socketDestination{host: h, joined: make(chan struct{}, 1)}
	ctx, d.stop = context.WithCancel(ctx)
	d.done = wait.Go(func() {
		s.serve(ctx, h, func(c net.Conn) { d.send(ctx, c, header) })
	})
	return d
}

func (d *socketDestination) send(ctx context.Context, c net.Conn, header []byte) {
	r := &reader{conn: c, queue: make(chan []byte, maxUnread), gone: make(chan struct{})}
	d.mu.Lock()
	d.readers = append(d.readers, r)
	d.mu.Unlock()
	wait.Signal(d.joined)
	defer func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.readers = slices.DeleteFunc(slices.Clone(d.readers), func(o *reader) bool { return o == r })
		close(r.gone)
	}()
	for _, err := c.Write(header); err == nil; {
		select {
		case lines := <-r.queue:
			if lines == nil {
				return
			}
			_, err = c.Write(lines)
		case <-ctx.Done():
			return
		}
	}
}

func (d *socketDestination) current() []*reader {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.readers
}

func (d *socketDestination) write(ctx context.Context, lines []byte) (delivered bool, err error) {
	stall := longestStall
	if d.host.Pace() > 0 {
		stall = 0
	}
	for _, r := range d.current() {
		if len(lines) > 0 && r.offer(ctx, lines, stall) {
			delivered = true
		} else if len(r.queue) == maxUnread && ctx.Err() == nil && r.conn.Close() == nil {
			d.host.Say("the connection with %v was closed because the peer does not read fast enough", r.conn.RemoteAddr())
		}
	}
	return delivered, ctx.Err()
}

func (*socketDestination) sync() error { return nil }

func (d *socketDestination) isCongested() bool {
	return slices.ContainsFunc(d.current(), func(r *reader) bool { return len(r.queue) >= maxWatched })
}

// offer queues lines, unless the connection has gone or has no room within patience.
func (r *reader) offer(ctx context.Context, lines []byte, patience time.Duration) bool {
	if len(r.queue) < maxUnread {
		r.queue <- lines
		return true
	}
	select {
	case r.queue <- lines:
		return true
	case <-r.gone:
	case <-time.After(patience):
	case <-ctx.Done():
	}
	return false
}

// close gives the connections time to take what is queued.
func (d *socketDestination) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), longestStall)
	defer cancel()
	readers := d.current()
	for _, r := range readers {
		r.offer(ctx, nil, longestStall)
	}
	for _, r := range readers {
		wait.Within(ctx, longestStall, r.gone)
	}
	d.stop()
	<-d.done
	return nil
}
