package crash

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/cluster/link"
	"github.com/simnode/simnode/cluster/transport"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/request"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/team"
)

const (
	// ordersVariable is the environment variable that makes a process a monitor, and has its Orders.
	ordersVariable = "SIMNODE_MONITOR"
	// peersMark starts a line of Output.Announce. Any other line is part of a trace.
	peersMark = 0
	// maxTrace is the number of bytes of a trace after which a monitor drops the rest.
	maxTrace = 256 << 10
	// maxExcerpt is how much of a termination log Kubernetes keeps. It would drop the start.
	maxExcerpt = 4096
	// innermostFrames is how many frames a monitor waits for. Go prints 50 without delay.
	innermostFrames = 40
	// readSize limits how far a monitor reads beyond what it needs.
	readSize = 512
	// reportFor is how long a monitor looks for a leader, askFor how long it waits for one node, and
	// askEvery the interval between its rounds.
	reportFor = 30 * time.Second
	askFor    = 2 * time.Second
	askEvery  = 50 * time.Millisecond
)

// Init does the work of a monitor and exits, if Start has started this process.
func Init() {
	var o Orders
	if json.Unmarshal([]byte(os.Getenv(ordersVariable)), &o) != nil {
		return
	}
	version.RestoreName()
	signal.Ignore(syscall.SIGPIPE) // the node may have ended
	o.monitor(os.Stdin, os.Stdout)
	os.Exit(0)
}

// monitor returns once the node has ended or restarted, and any crash is reported. A byte to
// restart makes the node restart.
func (o *Orders) monitor(node io.Reader, restart io.Writer) {
	lines := bufio.NewReaderSize(node, readSize)
	var peers []Peer
	for next, _ := lines.Peek(1); len(next) > 0 && next[0] == peersMark; next, _ = lines.Peek(1) {
		line, _ := lines.ReadBytes('\n')
		_ = json.Unmarshal(line[1:], &peers)
	}
	if _, err := lines.Peek(1); err != nil {
		return
	}
	trace := readStart(lines)
	o.store(trace)
	c := Explain(trace, o.Node)
	ended := wait.Go(func() {
		if c != nil && canRestart {
			orderRestart(restart)
		}
		_, _ = io.Copy(io.Discard, lines)
	})
	defer func() { <-ended }()
	if c != nil {
		ctx, cancel := context.WithTimeout(context.Background(), reportFor)
		defer cancel()
		_ = o.Report(ctx, c, peers) // the node reports too, once it has restarted
	}
}

// orderRestart returns once the node has closed its end of the pipe, by restarting or ending. Until
// then it cannot exit, since it waits to write the rest of its trace.
func orderRestart(node io.Writer) {
	orders := make([]byte, readSize)
	for err := error(nil); err == nil; {
		_, err = node.Write(orders)
	}
}

// readStart reads a trace until it has the innermost frames of the goroutine that has crashed. Go
// takes seconds to print all of a stack that has overflowed, and the job must not move on meanwhile.
func readStart(node io.Reader) (trace []byte) {
	piece := make([]byte, readSize)
	for len(trace) < maxTrace {
		n, err := node.Read(piece)
		trace = append(trace, piece[:n]...)
		_, header, stack := firstGoroutine(string(trace))
		isWhole := header != "" && bytes.Contains(trace, []byte(header+"\n"+stack+"\n\n"))
		if err != nil || isWhole || strings.Count(stack, "\n") >= 2*innermostFrames {
			break
		}
	}
	return trace
}

// store writes the start of a trace to the files.
func (o *Orders) store(trace []byte) {
	for _, name := range o.Files {
		_ = os.WriteFile(name, trace, 0o600) // the node's output has it too
		trace = trace[:min(len(trace), maxExcerpt)]
	}
}

// Report gives a crash to the leader among peers, as the node would have, with its certificate.
func (o *Orders) Report(ctx context.Context, c *team.Crash, peers []Peer) error {
	if len(peers) == 0 {
		return errors.New("no other node can lead")
	}
	command, err := control.MarshalCommand(control.Command{
		Key: rand.Text(), At: time.Now().UnixMilli(), Team: &team.Command{Crash: c},
	})
	if err != nil {
		return err
	}
	self := link.Identity{Cluster: o.Cluster, Name: o.Node, Boot: rand.Text(), Version: uint32(o.Protocol)}
	options := transport.Options{Self: self, Bind: "127.0.0.1:0"} // it only dials
	if o.CA != "" {
		files, err := certs.Load(o.CA, o.Cert, o.Key, nil)
		if err != nil {
			return err
		}
		options.TLS = files.Config()
	}
	t, err := transport.Listen(options)
	if err != nil {
		return err
	}
	defer t.Close()
	for range wait.Poll(ctx, askEvery) {
		for _, peer := range peers {
			if err = ask(t, peer, command); err == nil {
				return nil
			}
		}
	}
	return errors.Join(ctx.Err(), err)
}

// ask has a node append a command to the log. It fails unless the node is the leader.
func ask(t *transport.Transport, to Peer, command []byte) error {
	conn, err := t.Dial(request.Stream, to.Name, to.Address, askFor)
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(askFor))
	if err := request.Write(conn, request.Apply, request.WithTimeout(askFor, command)); err != nil {
		return err
	}
	status, answer, err := request.Read(conn, maxTrace)
	if err == nil && status != request.OK {
		err = errors.New(string(answer))
	}
	return err
}
