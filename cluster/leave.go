package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// StepDown hands leadership to another voter, if this node leads and there is one. It is meant for the end of
// a process.
func (c *Cluster) StepDown(ctx context.Context) error {
	rep := c.replica()
	if rep == nil || rep.State() != raft.Leader {
		return nil
	}
	servers, _, err := configuration(rep)
	if err != nil || !slices.ContainsFunc(servers, func(s server) bool { return s.voter && s.name != c.c.Name }) {
		return err
	}
	transfer := rep.LeadershipTransfer
	if name, missing := c.successor(servers); name == "" {
		c.c.Log.Info("no other node is available to lead")
		return nil
	} else if missing {
		// raft itself may choose one that is not there.
		transfer = func() raft.Future {
			return rep.LeadershipTransferToServer(raft.ServerID(name), raft.ServerAddress(name))
		}
	}
	if err := rep.await(ctx, transfer()); err != nil {
		return fmt.Errorf("transferring leadership: %w", err)
	}
	return nil
}

// successor returns a voter that could lead, "" if none is there, and whether some voter is missing.
func (c *Cluster) successor(servers []server) (name string, missing bool) {
	for _, s := range servers {
		if !s.voter || s.name == c.c.Name {
			continue
		}
		p := c.gossip.peer(s.name)
		if p == nil || !p.alive || p.meta.leaving || p.meta.stopping {
			missing = true
		} else if name == "" {
			name = s.name
		}
	}
	return name, missing
}

// SetDraining tells the others whether this node wants to give up its work.
func (c *Cluster) SetDraining(on bool) {
	c.mu.Lock()
	c.draining = on
	c.mu.Unlock()
	c.announce()
}

// CheckMajority reports whether the voters that stay would lack a majority without this node: after Leave if forGood, and
// otherwise after Rest, when it still counts as a voter.
func (c *Cluster) CheckMajority(forGood bool) error {
	rep := c.replica()
	if rep == nil {
		return nil
	}
	servers, _, err := configuration(rep)
	if err != nil {
		return err
	}
	voters := voterNames(servers)
	if forGood {
		if !slices.Contains(voters, c.c.Name) {
			return nil
		}
		voters = slices.DeleteFunc(voters, func(name string) bool { return name == c.c.Name })
	}
	missing := slices.DeleteFunc(slices.Clone(voters), func(name string) bool {
		p := c.gossip.peer(name)
		return name != c.c.Name && p != nil && p.alive && !p.meta.leaving && !p.meta.stopping && !p.meta.draining
	})
	switch {
	case len(voters) == 0:
		return errors.New("it is the cluster's only voter; first start another node that may coordinate")
	case 2*len(missing) >= len(voters):
		return fmt.Errorf("the voters %s would have no majority (down or leaving: %s); first start more nodes that may coordinate",
			strings.Join(voters, ", "), strings.Join(missing, ", "))
	}
	return nil
}

// Leave takes this node out of the cluster for good, waits until ctx is done for the others to agree, and
// stops it. Once they have, its log is deleted, so that it may come back as a new node. The last voter cannot
// leave: it stops with its log kept. For a restart use Rest.
func (c *Cluster) Leave(ctx context.Context) error {
	c.mu.Lock()
	c.leaving = true
	c.mu.Unlock()
	c.stir()
	removed, err := c.depart(ctx)
	c.farewell()
	serr := c.Stop()
	if removed {
		return errors.Join(serr, c.stores.wipe())
	}
	return errors.Join(err, serr)
}

// Rest tells the others that this node ends and may come back, and stops it. It keeps its place and its log.
func (c *Cluster) Rest() error {
	c.mu.Lock()
	c.stopping = true
	c.mu.Unlock()
	c.farewell()
	return c.Stop()
}

// farewell tells the others that this node goes: they take one that goes without a word for one that died.
func (c *Cluster) farewell() {
	c.ending.Store(true)
	for range 10 {
		c.announce()
		if c.gossip.announced() {
			break
		}
		time.Sleep(2 * c.c.Timing.Gossip)
	}
	if err := c.gossip.leave(time.Second); err != nil {
		c.c.Log.Info("some nodes may not have received the shutdown notice", "error", err)
	}
}

// depart waits until the log's configuration is without this node.
func (c *Cluster) depart(ctx context.Context) (removed bool, err error) {
	if c.replica() == nil {
		return false, nil
	}
	var last error
	for {
		stirred := c.stirred()
		if c.alone() {
			return false, nil
		}
		if err := c.StepDown(ctx); err != nil {
			last = err
		}
		if name, _ := c.Leader(); name != "" && name != c.c.Name {
			s, err := c.askStatus(ctx, name)
			if err == nil && s.leads && !s.member {
				return true, nil
			}
			last = err
		}
		select {
		case <-ctx.Done():
			return false, fmt.Errorf("the others did not confirm that %s is leaving (%w): %w", c.c.Name, context.Cause(ctx), errors.Join(last, errors.New("they will remove it after a timeout")))
		case <-c.ctx.Done():
			return false, ErrStopped
		case <-stirred:
		case <-time.After(c.c.Timing.Reconcile):
		}
	}
}

// alone reports whether no other node could take over this node's vote.
func (c *Cluster) alone() bool {
	rep := c.replica()
	if rep == nil {
		return true
	}
	servers, _, err := configuration(rep)
	if err != nil {
		return false
	}
	voters := 0
	self := false
	for _, s := range servers {
		if s.voter {
			voters++
			self = self || s.name == c.c.Name
		}
	}
	if !self || voters > 1 {
		return false
	}
	for _, p := range c.gossip.all() {
		if p.name != c.c.Name && p.alive && !p.meta.leaving && mayVote(p.meta.role) {
			return false
		}
	}
	return true
}
