package feed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/wait"
)

// stream carries the lines of standard input, a file or a connection from their reader to the
// player. A reader that is ahead waits, and with it the sender.
type stream struct {
	// peer names a connection to a listening socket, and is otherwise empty.
	peer string
	// batches is closed at the end.
	batches chan []line
	// backlog is set when the reader has had to wait, which a recording makes it do.
	backlog atomic.Bool

	// The rest belongs to the player.
	parser parser
	// lacking holds the columns that options name, but the header does not.
	lacking []column
	// marks holds the decimal marks of the numbers that left no doubt.
	marks string
	// read covers the lines of data of the current file.
	read prefix
	// window holds the lines that were read ahead, in their order, and size their bytes.
	window []entry
	size   int
	ended  bool
	// atHead is set until a file's first line of data has been read.
	atHead bool
}

// source reads the lines of a place.
type source struct {
	place *place
	stdin io.Reader
	// file is set for a regular file.
	file   *os.File
	socket *socket

	// streams delivers each stream once, and is closed when no more can come. err is set by then.
	streams chan *stream
	err     error
	// wake is signalled after every change.
	wake chan struct{}
	// atEnd is set while a file has no more to read, and midLine if it then ends within a line.
	atEnd, midLine atomic.Bool
}

func openSource(p *place, stdin io.Reader) (s *source, err error) {
	s = &source{place: p, stdin: stdin, streams: make(chan *stream, 1), wake: make(chan struct{}, 1)}
	if p.network != "" {
		s.socket, err = openSocket(p)
	}
	if !p.isFile() {
		return s, err
	}
	info, err := os.Stat(p.address)
	_, port, _ := net.SplitHostPort(p.text)
	_, notPort := strconv.ParseUint(port, 10, 16)
	switch {
	case err != nil && notPort == nil:
		return nil, fmt.Errorf("there is no such file: use tcp://%s to connect to that address, or listen://%[1]s to accept connections there", p.text)
	case err != nil:
		return nil, fmt.Errorf("%w: the file must exist, but may be empty", err)
	case info.IsDir():
		return nil, errors.New("it is a directory: specify a file")
	case info.Mode().IsRegular():
		s.file, err = os.Open(p.address)
	}
	return s, err
}

func (s *source) close() {
	s.socket.close()
	if s.file != nil {
		_ = s.file.Close() // it was only read
	}
}

// isBehind reports whether the source is a file whose lines have not all been delivered.
func (s *source) isBehind() bool { return s.file != nil && !s.atEnd.Load() }

// start begins to read. The function that it returns ends that, except for a read from a pipe or
// terminal, which cannot be interrupted.
func (s *source) start(ctx context.Context, h *Host, follow bool) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var reader sync.WaitGroup
	read := func() {
		s.err = s.read(ctx, h, follow)
		close(s.streams)
		wait.Signal(s.wake)
	}
	if s.file == nil && s.socket == nil {
		go read()
	} else {
		reader.Go(read)
	}
	return func() {
		cancel()
		reader.Wait()
	}
}

func (s *source) read(ctx context.Context, h *Host, follow bool) error {
	if s.socket != nil {
		s.socket.serve(ctx, h, func(c net.Conn) { s.readPeer(ctx, c) })
		return nil
	}
	deliver, end := s.newStream(ctx, "")
	defer end()
	switch {
	case s.place.IsStandard():
		return readLines(s.stdin, deliver)
	case s.file != nil && follow:
		return s.follow(ctx, h, deliver)
	case s.file != nil:
		return readLines(s.file, deliver)
	}
	pipe, err := os.Open(s.place.address)
	if err != nil {
		return err
	}
	defer pipe.Close()
	defer context.AfterFunc(ctx, func() { _ = pipe.Close() })()
	return readLines(pipe, deliver)
}

// newStream hands a stream to the player.
func (s *source) newStream(ctx context.Context, peer string) (deliver func([]line) bool, end func()) {
	to := &stream{peer: peer, batches: make(chan []line, 16)}
	if wait.Send(ctx, s.streams, to) {
		wait.Signal(s.wake)
	}
	deliver = func(lines []line) bool {
		if len(to.batches) == cap(to.batches) {
			to.backlog.Store(true)
		}
		if wait.Send(ctx, to.batches, lines) {
			wait.Signal(s.wake)
		}
		return ctx.Err() == nil
	}
	return deliver, func() {
		close(to.batches)
		wait.Signal(s.wake)
	}
}

// follow reads the file, and each that takes its place.
func (s *source) follow(ctx context.Context, h *Host, deliver func([]line) bool) error {
	file := s.file
	defer func() { _ = file.Close() }()
	for {
		err := readLines(&follower{ctx: ctx, file: file, atEnd: func(is, midLine bool) {
			s.midLine.Store(midLine)
			if s.atEnd.Swap(is) != is {
				wait.Signal(s.wake)
			}
		}}, func(lines []line) bool { return ctx.Err() == nil && deliver(lines) })
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, errTruncated):
			h.Say("the file was truncated; reading it from the start")
			continue
		case err != nil:
			return err
		}
		next, err := os.Open(s.place.address)
		if err != nil {
			return err
		}
		h.Say("the file was replaced; reading the new file")
		_ = file.Close() // it was only read
		file = next
	}
}

// httpRequest matches the first line of a request. A web page can make a browser send one to any
// port of this machine, with lines of its choice as the body.
var httpRequest = regexp.MustCompile(`^(GET|POST|PUT|HEAD|OPTIONS|PATCH|DELETE) /`)

func (s *source) readPeer(ctx context.Context, c net.Conn) {
	peer := ""
	if s.place.listens && s.place.network == "tcp" {
		peer = c.RemoteAddr().String()
	}
	deliver, end := s.newStream(ctx, peer)
	defer end()
	// A connection that fails has ended, and its last line counts as cut short.
	_ = readLines(c, func(lines []line) bool {
		if lines[0].first && httpRequest.MatchString(lines[0].text) {
			lines[0].problem = errors.New("it starts an HTTP request, so the connection was closed: send plain lines")
			deliver(lines[:1])
			return false
		}
		return deliver(lines)
	})
}
