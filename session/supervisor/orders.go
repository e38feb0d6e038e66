package supervisor

import (
	"encoding/json"
	"fmt"
	"strconv"
)

// Orders is what a node started with TicketVariable reads from its standard input, as JSON, before
// it listens. Unlike arguments, orders can be sent after a process has started, so all processes
// can load at the same time.
type Orders struct {
	// Join holds the addresses of the other nodes. It is empty for the founder of the cluster.
	Join []string `json:"join"`
	// Token is the one that the node's API accepts. It is in no file, because the run's directory may
	// be on a share that has no private files.
	Token string `json:"token"`
	// Spin is set if the node shares its processors with no other node, and the run has no pace.
	Spin bool `json:"spin"`
	// Profile is the file for the node's CPU profile, or empty.
	Profile string `json:"profile,omitempty"`
}

// order tells a new process to join the other nodes whose addresses are known.
func (p *Cluster) order(c *child) {
	o := Orders{Spin: p.spin, Token: p.token}
	if p.profile != "" {
		o.Profile = p.profile + "." + c.name
	}
	for _, other := range p.children {
		if other != c && other.at.Address != "" {
			o.Join = append(o.Join, other.at.Address)
		}
	}
	_ = json.NewEncoder(c.stdin).Encode(o) // awaitListening reports a process that has exited
}

// nodeName returns the name of the node with index i among n.
func nodeName(i, n int) string {
	return fmt.Sprintf("%s%0*d", nodePrefix, len(strconv.Itoa(n)), i+1)
}

// Profiles returns the files that the nodes write if Options.Profile is set.
func Profiles(profile string, nodes int) (paths []string) {
	for i := range nodes {
		paths = append(paths, profile+"."+nodeName(i, nodes))
	}
	return paths
}
