package crash

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/cluster/transport"
	"github.com/simnode/simnode/internal/base/request"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/team"
)

const (
	// reportFor is how long a monitor looks for a leader, askFor how long it waits for one node, and
	// askEvery the interval between its rounds.
	reportFor = 30 * time.Second
	askFor    = 2 * time.Second
	askEvery  = 50 * time.Millisecond
)

// Orders tell a monitor about its node.
type Orders struct {
	Cluster, Node string
	Protocol      int
	// CA, Cert and Key are the node's files, or empty without TLS.
	CA, Cert, Key string
	GossipKey     []byte
	// Address and API are where the node listens.
	Address, API string
	// Tokens becomes Earlier.Tokens.
	Tokens api.Link
	// TraceFile gets the start of the trace, if there is a crash.
	TraceFile string
	// TerminationLog, unless empty, also gets the start of the trace if the node is not restarted.
	TerminationLog string
}

// Peer is a node that may be the leader.
type Peer struct{ Name, Address string }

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
	options := transport.Options{Self: self, Bind: "127.0.0.1:0", Key: o.GossipKey} // it only dials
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
