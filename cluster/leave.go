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

// StepDown transfers leadership to another voter, if this node is the leader and a voter is
// available. It is meant to be called before a shutdown.
func (c *Cluster) StepDown(ctx context.Context) error {
	rep := c.replica()
	if rep == nil || rep.State() != raft.Leader {
		return nil
	}
	servers, err := configuration(rep)
	if err != nil || !slices.ContainsFunc(servers, func(s server) bool { return s.voter && s.name != c.c.Name }) {
		return err
	}
	transfer := rep.LeadershipTransfer
	if name, missing := c.successor(servers); name == "" {
		c.c.Log.Info("no other node is available to lead")
		return nil
	} else if missing {
		// Raft itself might choose an unavailable voter.
		transfer = func() raft.Future {
			return rep.LeadershipTransferToServer(raft.ServerID(name), raft.ServerAddress(name))
		}
	}
	if err := rep.await(ctx, transfer()); err != nil {
		return fmt.Errorf("transferring leadership: %w", err)
	}
	return nil
}

// successor returns another voter that could lead, or "" if none is available. missing reports
// whether any other voter is dead, leaving or stopping.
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

// SetDraining announces whether this node wants to hand over its work.
func (c *Cluster) SetDraining(on bool) {
	c.mu.Lock()
	c.draining = on
	c.mu.Unlock()
	c.announce()
}

// CheckMajority returns an error if the remaining voters would lack a majority without this node.
// If permanent is true, it assumes that Leave has removed this node from the voters. Otherwise it
// assumes Rest, after which this node is an absent voter.
func (c *Cluster) CheckMajority(permanent bool) error {
	rep := c.replica()
	if rep == nil {
		return nil
	}
	servers, err := configuration(rep)
	if err != nil {
		return err
	}
	voters := voterNames(servers)
	if permanent {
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

// Leave removes this node from the cluster permanently and stops it. It waits until the leader
// confirms the removal or ctx is done. After a confirmed removal the log is deleted, so that the
// node can return as a new one. The last voter cannot leave: it stops and keeps its log. For a
// restart, use Rest.
func (c *Cluster) Leave(ctx context.Context) error {
	c.mu.Lock()
	c.leaving = true
	c.mu.Unlock()
	c.notifyStateChange()
	removed, err := c.awaitRemoval(ctx)
	c.announceShutdown()
	serr := c.Stop()
	if removed {
		return errors.Join(serr, c.stores.wipe())
	}
	return errors.Join(err, serr)
}

// Rest shuts the node down gracefully: it announces that the node may return, and stops it. The
// node keeps its log and its place in the Raft configuration.
func (c *Cluster) Rest() error {
	c.mu.Lock()
	c.stopping = true
	c.mu.Unlock()
	c.announceShutdown()
	return c.Stop()
}

// announceShutdown announces this node's shutdown, so that other nodes do not treat it as a crash.
func (c *Cluster) announceShutdown() {
	c.shuttingDown.Store(true)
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

// awaitRemoval gives up any leadership and waits until the leader confirms that this node is no
// longer in the Raft configuration. It returns false and no error if the node has no log or is the
// last voter.
func (c *Cluster) awaitRemoval(ctx context.Context) (removed bool, err error) {
	if c.replica() == nil {
		return false, nil
	}
	var last error
	var steppedDown time.Time
	for {
		stateChanged := c.stateChanged()
		if c.isLastVoter() {
			return false, nil
		}
		// Two nodes that leave pass leadership to and fro until gossip tells them of each other.
		if time.Since(steppedDown) >= c.c.Timing.Gossip {
			if err := c.StepDown(ctx); err != nil {
				last = err
			}
			steppedDown = time.Now()
		}
		// Raft tells a removed node nothing more, so it may not know who leads.
		name, term := c.Leader()
		if announced, later := c.announcedLeader(); later >= term && announced != "" {
			name = announced
		}
		if name != "" && name != c.c.Name {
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
			return false, errStopped
		case <-stateChanged:
		case <-time.After(c.c.Timing.Reconcile):
		}
	}
}

// isLastVoter reports whether this node has no log, or is the only voter and no other node could
// take over its vote.
func (c *Cluster) isLastVoter() bool {
	rep := c.replica()
	if rep == nil {
		return true
	}
	servers, err := configuration(rep)
	if err != nil || !slices.Equal(voterNames(servers), []string{c.c.Name}) {
		return false
	}
	return !slices.ContainsFunc(founders(c.gossip.all()), func(p *peer) bool { return p.name != c.c.Name })
}
