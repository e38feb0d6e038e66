package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// server is a node in the Raft configuration.
type server struct {
	name  string
	voter bool
}

// voterNames returns the sorted names of the voters.
func voterNames(servers []server) []string {
	var names []string
	for _, s := range servers {
		if s.voter {
			names = append(names, s.name)
		}
	}
	slices.Sort(names)
	return names
}

// view is what the leader knows when it plans changes to the Raft configuration.
type view struct {
	now     time.Time
	started time.Time // when this node started gossiping
	self    string
	gone    time.Duration
	servers []server
	peers   []*peer // sorted by name
	// formation is the ID of the leader's cluster.
	formation uint64
}

// action is a change of the Raft configuration, or a step towards one.
type action string

const (
	actRemove  action = "remove"
	actDemote  action = "demote"
	actAdd     action = "add"
	actInvite  action = "invite"
	actPromote action = "promote"
)

type change struct {
	act  action
	name string
	why  string
	// reset asks a node that is being added to delete its log.
	reset bool
}

// plan returns the changes that would bring the Raft configuration closer to the membership in
// gossip, most urgent first. Each change is safe only on its own: once one has altered the
// configuration, the caller must plan again.
func plan(v view) []change {
	peers := map[string]*peer{}
	for _, p := range v.peers {
		peers[p.name] = p
	}
	servers := slices.SortedFunc(slices.Values(v.servers), func(a, b server) int { return cmp.Compare(a.name, b.name) })
	alive := func(name string) bool {
		p := peers[name]
		return name == v.self || (p != nil && p.alive && p.meta.running)
	}
	voters := 0
	member := map[string]bool{}
	spare := 0
	for _, s := range servers {
		member[s.name] = true
		if s.voter {
			voters++
		} else if p := peers[s.name]; p != nil && alive(s.name) && mayVote(p.meta.role) && !p.meta.leaving {
			spare++
		}
	}
	// rest reports whether a majority of the other voters would be alive without the given one.
	rest := func(without string) bool {
		n := 0
		for _, s := range servers {
			if s.voter && s.name != without && alive(s.name) {
				n++
			}
		}
		return n > (voters-1)/2
	}

	var urgent, invites, promotions []change
	for _, s := range servers {
		if s.name == v.self {
			continue
		}
		p := peers[s.name]
		switch {
		case p == nil && v.now.Sub(v.started) < v.gone:
		case p == nil || (!p.alive && !p.meta.leaving && v.now.Sub(p.since) >= v.gone):
			if !s.voter || (rest(s.name) && (voters > 3 || spare > 0)) {
				urgent = append(urgent, change{actRemove, s.name, fmt.Sprintf("absent for %v", v.gone), false})
			}
		case p.meta.leaving:
			if !s.voter || rest(s.name) {
				urgent = append(urgent, change{actRemove, s.name, "it is leaving", false})
			}
		case !p.alive:
		case s.voter && !p.meta.running:
			if rest(s.name) {
				urgent = append(urgent, change{actDemote, s.name, "it came back with an empty disk", false})
			}
		case s.voter && !mayVote(p.meta.role):
			if rest(s.name) {
				urgent = append(urgent, change{actDemote, s.name, "its role changed to worker", false})
			}
		case s.voter:
		case !p.meta.running:
			invites = append(invites, change{actInvite, s.name, "it is waiting", false})
		case mayVote(p.meta.role) && voters < maxVoters:
			promotions = append(promotions, change{actPromote, s.name, fmt.Sprintf("%d of at most %d nodes vote", voters, maxVoters), false})
		}
	}
	for _, p := range v.peers {
		if p.name == v.self || member[p.name] || !p.alive || p.meta.leaving || foreign(v.formation, p) {
			continue
		}
		invites = append(invites, change{actAdd, p.name, "it joined", p.meta.running})
	}
	return slices.Concat(urgent, promotions, invites)
}

// foreign reports whether p belongs to a cluster that was bootstrapped separately from the given
// formation.
func foreign(formation uint64, p *peer) bool {
	return p.meta.formation != 0 && formation != 0 && p.meta.formation != formation
}

// shouldBootstrap reports whether self should bootstrap the cluster: no known node belongs to a
// cluster yet, at least expected live nodes may vote, and self is the first of them in peers.
func shouldBootstrap(self string, expected int, peers []*peer) bool {
	able := founders(peers)
	return !slices.ContainsFunc(peers, inCluster) && len(able) >= max(expected, 1) && able[0].name == self
}

// inCluster reports whether p belongs to a cluster. That includes a dead node, which may come back.
func inCluster(p *peer) bool { return p.meta.running || p.meta.formation != 0 }

// founders returns the peers that could vote in a new cluster.
func founders(peers []*peer) []*peer {
	return slices.DeleteFunc(slices.Clone(peers), func(p *peer) bool { return !p.alive || p.meta.leaving || !mayVote(p.meta.role) })
}

// quorum returns the number of voters that a new cluster of the expected size needs before it
// accepts commands.
func quorum(expected int) int { return min(expected, maxVoters)/2 + 1 }

// yieldsTo returns the leader of another cluster for which this node should abandon its own, which
// accepts no commands yet, or nil. The other cluster wins if it is bootstrapped or has a lower
// formation, or if this node's cluster is orphaned (has lost its leader).
func yieldsTo(formation uint64, orphaned bool, peers []*peer) *peer {
	for _, p := range peers {
		if p.alive && p.meta.term != 0 && foreign(formation, p) && (orphaned || p.meta.bootstrapped || p.meta.formation < formation) {
			return p
		}
	}
	return nil
}
