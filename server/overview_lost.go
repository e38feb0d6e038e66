package server

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/control"
)

// lostKept is how long a lost node is listed if it does not return.
const lostKept = 24 * time.Hour

// lostNode is a node that died without announcing a shutdown.
type lostNode struct {
	Name string       `json:"name"`
	Role control.Role `json:"role"`
	// Time is when this node noticed the loss, in Unix milliseconds.
	Time int64 `json:"time_ms"`
}

// lostNodes remembers lost nodes, which gossip soon forgets.
type lostNodes struct {
	mu     sync.Mutex
	byName map[string]lostNode
}

// update takes the nodes as gossip reports them.
func (l *lostNodes) update(nodes []control.Node, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byName == nil {
		l.byName = map[string]lostNode{}
	}
	for _, n := range nodes {
		if n.Alive || n.Leaving {
			delete(l.byName, n.Name)
		} else if _, known := l.byName[n.Name]; !known {
			l.byName[n.Name] = lostNode{Name: n.Name, Role: n.Role, Time: now.UnixMilli()}
		}
	}
	l.expire(now)
}

// list returns the lost nodes in order of name.
func (l *lostNodes) list(now time.Time) []lostNode {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire(now)
	byName := func(a, b lostNode) int { return cmp.Compare(a.Name, b.Name) }
	return slices.SortedFunc(maps.Values(l.byName), byName)
}

// expire drops old losses. l.mu must be held.
func (l *lostNodes) expire(now time.Time) {
	maps.DeleteFunc(l.byName, func(_ string, n lostNode) bool {
		return now.Sub(time.UnixMilli(n.Time)) > lostKept
	})
}
