package cluster

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// Memberlist tells a starting node only of the nodes that are alive, and the table of peers forgets
// a dead node after some minutes. So the nodes remember which others have died or stopped, and pass
// that on in each full exchange of gossip. These absences are only shown: they decide nothing.

const (
	// absenceKept is how long a node is remembered if it does not return.
	absenceKept = 24 * time.Hour
	// maxAbsences limits the size of an exchange. The latest absences are passed on.
	maxAbsences = 1000
)

// absence is a dead peer as nodes send it to each other.
type absence struct {
	Name  string    `json:"name"`
	Addr  string    `json:"addr"`
	Meta  []byte    `json:"meta"`
	Since time.Time `json:"since"`
	Heard int64     `json:"heard"`
}

// isAbsent reports whether p has recently died or stopped, without leaving the cluster.
func (p *peer) isAbsent() bool {
	return !p.alive && !p.meta.leaving && time.Since(p.since) < absenceKept
}

// absentPeers returns the dead nodes that the table of peers lacks, by name. Those that have left
// are among them, so that a node which has missed their leaving cannot spread it as a loss.
func (g *gossip) absentPeers() map[string]*peer {
	g.mu.Lock()
	defer g.mu.Unlock()
	maps.DeleteFunc(g.absent, func(_ string, p *peer) bool { return time.Since(p.since) >= absenceKept })
	return maps.Clone(g.absent)
}

// encodeAbsences returns the absences that this node knows, for mergeAbsences on another node.
func (g *gossip) encodeAbsences() []byte {
	var list []absence
	for _, p := range slices.AppendSeq(g.all(), maps.Values(g.absentPeers())) {
		if p.isAbsent() {
			list = append(list, absence{p.name, p.addr, p.meta.append(nil), p.since, p.heard.Load()})
		}
	}
	if len(list) == 0 {
		return nil
	}
	slices.SortFunc(list, func(a, b absence) int { return b.Since.Compare(a.Since) })
	data, _ := json.Marshal(list[:min(len(list), maxAbsences)]) // never fails
	return data
}

// mergeAbsences remembers the absences of those nodes of which this node knows nothing itself.
func (g *gossip) mergeAbsences(data []byte) {
	var list []absence
	if json.Unmarshal(data, &list) != nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, a := range list {
		m, err := parseMeta(a.Meta, g.c.Version)
		isValid := err == nil && m.version == g.c.Version && nameShape.MatchString(a.Name)
		if !isValid || g.peers[a.Name] != nil || g.absent[a.Name] != nil {
			continue
		}
		p := &peer{name: a.Name, addr: a.Addr, meta: m, since: a.Since, heard: new(atomic.Int64)}
		p.heard.Store(a.Heard)
		g.absent[a.Name] = p
	}
}

// Roster returns Nodes and, sorted in by name, the nodes that are missing from it: those that have
// died within a day, and all members of the Raft configuration. Of a member that no running node
// remembers, only the name and the vote are known.
func (c *Cluster) Roster() []NodeInfo {
	voters := c.voters()
	byName := map[string]NodeInfo{}
	for name, isVoter := range voters {
		byName[name] = NodeInfo{Name: name, Voter: isVoter}
	}
	for name, p := range c.gossip.absentPeers() {
		if isVoter, isMember := voters[name]; isMember || (p.isAbsent() && !p.meta.stopping) {
			byName[name] = c.describe(p, isVoter)
		}
	}
	for _, n := range c.Nodes() {
		byName[n.Name] = n
	}
	return slices.SortedFunc(maps.Values(byName), func(a, b NodeInfo) int {
		return strings.Compare(a.Name, b.Name)
	})
}
