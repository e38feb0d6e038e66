package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// electionGrace is how long a cluster may be leaderless before this is treated as a problem rather
// than an election.
const electionGrace = 5 * time.Second

// census classifies the voters of a log by their state in gossip.
type census struct {
	// intact voters are up and have the log, blank voters are up without it, and missing voters are
	// unreachable.
	intact, blank, missing []string
}

func (c *Cluster) census(rep *replica) (n census) {
	servers, _ := configuration(rep)
	for _, name := range voterNames(servers) {
		switch p := c.gossip.peer(name); {
		case name == c.c.Name:
			n.intact = append(n.intact, name)
		case p == nil || !p.alive:
			n.missing = append(n.missing, name)
		case !p.meta.running || foreign(rep.formation, p):
			n.blank = append(n.blank, name)
		default:
			n.intact = append(n.intact, name)
		}
	}
	return n
}

func (n census) voters() int { return len(n.intact) + len(n.blank) + len(n.missing) }

// hopeless reports whether there would be no majority even if all missing voters came back.
func (n census) hopeless() bool { return len(n.blank) > 0 && 2*len(n.blank) >= n.voters() }

// explain returns why the voters cannot elect a leader and what to do. It returns "" if a majority
// is intact or no voters are known.
func (n census) explain() string {
	if n.voters() == 0 || 2*len(n.intact) > n.voters() {
		return ""
	}
	if n.hopeless() {
		return fmt.Sprintf("%d of %d voters (%s) lost their log, so no majority can form; start them with their old data directories, or %s",
			len(n.blank), n.voters(), strings.Join(n.blank, ", "), recoveryAdvice(n.intact))
	}
	absent := "unreachable: " + strings.Join(n.missing, ", ")
	if len(n.blank) > 0 {
		absent += "; lost their log: " + strings.Join(n.blank, ", ")
	}
	return fmt.Sprintf("a majority of the %d voters is needed (%s); bring them back, or, only if their data is permanently lost, %s",
		n.voters(), absent, recoveryAdvice(n.intact))
}

func recoveryAdvice(survivors []string) string {
	who := "a node that still has its data"
	if len(survivors) > 0 {
		who = strings.Join(survivors, " or ")
	}
	return fmt.Sprintf("stop %s and run 'simnode recover --data DIR' there", who)
}

// WhyNoLeader explains what prevents a leaderless cluster from electing a leader, and what an
// operator can do about it. It returns "" if no obstacle is known.
func (c *Cluster) WhyNoLeader() string {
	// Voters of another release look unreachable, but must not be given up with simnode recover.
	if err := c.net.Mismatch(); err != nil && c.c.Disposable == nil {
		return fmt.Sprintf("its nodes run different releases (%v). %s",
			err, upgradeSteps(c.c.Cluster, c.c.Name))
	}
	if rep := c.replica(); rep != nil {
		return c.census(rep).explain()
	}
	// Without a log, this node can only guess who the voters are.
	var intact, blank []string
	bootstrapped := false
	for _, p := range c.gossip.all() {
		bootstrapped = bootstrapped || p.meta.bootstrapped
		switch {
		case !p.alive || !mayVote(p.meta.role):
		case p.meta.running:
			intact = append(intact, p.name)
		default:
			blank = append(blank, p.name)
		}
	}
	if !bootstrapped || len(blank) == 0 || len(intact) > len(blank) {
		return ""
	}
	return fmt.Sprintf("%s started with an empty data directory and cannot vote; if a majority of the voters lost their data, %s",
		strings.Join(blank, ", "), recoveryAdvice(intact))
}

// Stranded reports whether this node knows of a leaderless cluster, which prevents it from
// bootstrapping a new one. hopeless is true if that cluster can never elect a leader, because too
// many voters have lost their log.
func (c *Cluster) Stranded() (stranded, hopeless bool) {
	if leader, _ := c.Leader(); leader != "" {
		return false, false
	}
	if rep := c.replica(); rep != nil {
		return true, c.census(rep).hopeless()
	}
	return slices.ContainsFunc(c.gossip.all(), func(p *peer) bool { return !p.alive && p.meta.formation != 0 }), false
}

// noLeader is the error for a request that needs a leader while there is none.
func (c *Cluster) noLeader() error {
	if why := c.WhyNoLeader(); why != "" {
		return fmt.Errorf("the cluster has no leader: %s", why)
	}
	return errors.New("the cluster has no leader")
}

// warnNoLeader logs why the cluster has no leader, once it has had none for electionGrace and then
// at most every 10 seconds.
func (t *reconciler) warnNoLeader(peers []*peer) {
	c := t.c
	now := time.Now()
	if name, _ := c.Leader(); name != "" {
		t.led, t.warnedAt = now, time.Time{}
		return
	}
	if now.Sub(t.led) < electionGrace || now.Sub(t.warnedAt) < 10*time.Second {
		return
	}
	t.warnedAt = now
	var list []string
	able := 0
	for _, p := range peers {
		state := "gone"
		if p.alive {
			state = "present"
			if !p.meta.running {
				state = "present without a log"
			}
			if mayVote(p.meta.role) {
				able++
			}
		}
		list = append(list, p.name+" "+state)
	}
	args := []any{"for", now.Sub(t.led).Round(time.Second), "nodes", strings.Join(list, ", ")}
	if rep := c.replica(); rep != nil {
		if servers, err := configuration(rep); err == nil {
			args = append(args, "voters", strings.Join(voterNames(servers), ", "))
		}
	} else {
		args = append(args, "expected", c.c.Expected, "able_to_coordinate", able)
	}
	if why := c.gossip.why(); why != "" {
		args = append(args, "cannot_join", why)
	}
	if why := c.WhyNoLeader(); why != "" {
		args = append(args, "cause", why)
	}
	c.c.Log.Warn("the cluster has no leader", args...)
}
