package crash

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"os"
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
	// traceWait is how long a monitor collects a trace before it first reads it. Go takes seconds
	// to print all of a stack that has overflowed, and the job must not move on meanwhile.
	traceWait = 100 * time.Millisecond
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
	o.monitor(os.Stdin)
	os.Exit(0)
}

// monitor returns once the node has ended, and any crash is reported.
func (o *Orders) monitor(node io.Reader) {
	lines := bufio.NewReader(node)
	var peers []Peer
	for next, _ := lines.Peek(1); len(next) > 0 && next[0] == peersMark; next, _ = lines.Peek(1) {
		line, _ := lines.ReadBytes('\n')
		_ = json.Unmarshal(line[1:], &peers)
	}
	if _, err := lines.Peek(1); err != nil {
		return
	}
	ended := wait.Go(func() { o.store(lines) })
	defer func() { <-ended }()
	for isWhole := false; !isWhole; {
		isWhole = wait.Within(context.Background(), traceWait, ended)
		trace, _ := os.ReadFile(o.Files[0])
		if c := Explain(trace, o.Node); c != nil && (isWhole || hasSettled(trace)) {
			ctx, cancel := context.WithTimeout(context.Background(), reportFor)
			defer cancel()
			_ = o.Report(ctx, c, peers) // the node's next process reports too
			return
		}
	}
}

// hasSettled reports whether an unfinished trace is long enough to have its innermost frames.
func hasSettled(trace []byte) bool { return len(trace) >= 2<<10 }

// store copies a trace to the files as it comes, and reads on until the node has ended.
func (o *Orders) store(trace io.Reader) {
	var files []io.Writer
	for _, name := range o.Files {
		if f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600); err == nil {
			defer f.Close()
			files = append(files, f)
		}
	}
	_, _ = io.CopyN(io.MultiWriter(files...), trace, maxExcerpt)
	_, _ = io.CopyN(io.MultiWriter(files[:min(len(files), 1)]...), trace, maxTrace)
	_, _ = io.Copy(io.Discard, trace)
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
