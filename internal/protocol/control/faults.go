package control

import (
	"slices"
	"strings"
)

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
	// StoreFails means that the node has failed to store a part of a checkpoint. LowSpace or
	// OutOfFiles may give the cause. With DiskFails, the data directory has been emptied.
	StoreFails
	// OutOfFiles gives a lack of descriptors or mappings as the cause of DiskFails or StoreFails.
	OutOfFiles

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
	add(DiskFails|LowSpace|StoreFails|OutOfFiles, h.Faults.problemOfFiles())
	add(Expired, "its certificate or that of its CA has expired (renew it)")
	add(CutOff, "it has no link to the coordinator"+checkLinks)
	add(BrokenLink, "it has no link to "+listed(strings.Split(h.Unreached, ","), ", ")+checkLinks)
	return strings.Join(texts, ", and ")
}

// problemOfFiles describes why a node cannot write its files or store checkpoints.
func (f Faults) problemOfFiles() string {
	switch {
	case f&OutOfFiles != 0:
		return "it has run out of open files or memory mappings " +
			"(raise ulimit -n, LimitNOFILE or vm.max_map_count)"
	case f&DiskFails != 0 && f&StoreFails != 0:
		return "the files of its data directory were removed (restart it)"
	case f&DiskFails != 0:
		return "its data directory cannot be written (check its disk)"
	case f&LowSpace != 0:
		return "its disk is too full for checkpoints (free some space)"
	}
	return "it cannot store checkpoints (check its disk; simnode logs NODE gives the error)"
}

// storeFailure returns the faults that follow from a failure to store a part, if there is one.
func (f Faults) storeFailure() Faults {
	if f&StoreFails == 0 || f&DiskFails != 0 {
		return 0
	}
	return f & (StoreFails | LowSpace | OutOfFiles)
}

// excuseSharedFailure returns the nodes without their failure to store checkpoints, if there are
// several workers and all fail alike. No node is then to blame, and the job's status gives the
// error. nodes is not modified.
func excuseSharedFailure(nodes []Node) []Node {
	var shared Faults
	workers := 0
	for _, n := range nodes {
		if !n.usable() {
			continue
		}
		failure := n.Faults.storeFailure()
		if failure == 0 || (workers > 0 && failure != shared) {
			return nodes
		}
		shared = failure
		workers++
	}
	if workers < 2 {
		return nodes
	}
	nodes = slices.Clone(nodes)
	for i := range nodes {
		nodes[i].Faults &^= nodes[i].Faults.storeFailure()
	}
	return nodes
}
