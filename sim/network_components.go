package sim

// Components finds the parts of the network that hang together by the edges for which open is true,
// whatever their direction. A nil open leaves every edge open. It returns the component of each
// node and their count. Components are numbered from 0 in the order of their lowest nodes.
func (n *Network) Components(open func(edge int) bool) (component []int, count int) {
	// Until the last loop, each node points at itself or at a lower node of its component.
	component = make([]int, len(n.names))
	for node := range component {
		component[node] = node
	}
	lowest := func(node int) int {
		for component[node] != node {
			component[node] = component[component[node]]
			node = component[node]
		}
		return node
	}
	for _, e := range n.edges {
		if open == nil || open(e.Edge) {
			a, b := lowest(e.From), lowest(e.To)
			component[max(a, b)] = min(a, b)
		}
	}
	for node, lower := range component {
		if lower == node {
			component[node] = count
			count++
		} else {
			component[node] = component[lower]
		}
	}
	return component, count
}
