package control

import "strings"

// Health is what a node has found wrong with itself. It travels by gossip, which needs neither a
// disk, nor a certificate, nor a direct link. The zero value is that of a healthy node.
type Health struct {
	Faults Faults
	// Unreached names the live nodes to which this node cannot connect, separated by commas.
	Unreached string
}

// Faults is a set of reasons why a node is unhealthy.
type Faults uint8

const (
	// DiskFull means that the node has no space for its log or its files.
	DiskFull Faults = 1 << iota
	// DiskFails means that the node cannot write to its data directory for another reason.
	DiskFails
	// CutOff means that the cluster has a leader, with which the node has no contact.
	CutOff
	// BrokenLink marks the end of a broken link that jobs do without. Nodes do not announce it:
	// Diagnose derives it from Unreached.
	BrokenLink
	// LowSpace means that a job takes checkpoints, for which the node has no space.
	LowSpace
	// Expired means that a certificate in the node's chain has expired.
	Expired

	// disabling holds the faults with which a node gets no work. With the others it can still
	// compute, and gets work as a last resort.
	disabling = DiskFull | DiskFails | CutOff | BrokenLink
)

// Disabling reports whether a node with these faults gets no work at all.
func (f Faults) Disabling() bool { return f&disabling != 0 }

// Problem describes the faults and their remedies. It is empty if there are none.
func (h Health) Problem() string {
	const checkLinks = " (check firewalls and certificates)"
	var texts []string
	add := func(fault Faults, text string) {
		if h.Faults&fault != 0 {
			texts = append(texts, text)
		}
	}
	add(DiskFull, "its disk is full (free some space)")
	add(DiskFails, "its data directory cannot be written (check its disk)")
	add(LowSpace, "its disk is too full for checkpoints (free some space)")
	add(Expired, "its certificate or that of its CA has expired (renew it)")
	add(CutOff, "it has no link to the coordinator"+checkLinks)
	add(BrokenLink, "it has no link to "+listed(strings.Split(h.Unreached, ","), ", ")+checkLinks)
	return strings.Join(texts, ", and ")
}
