package swarm

// SumNear returns the sum of each of Spec.Terms over the agents that Near yields, and their number.
// It is much faster than a loop over them. The sums are valid until the agent's function returns.
func (t *Turn[S]) SumNear() (sums []float64, count int) {
	o, terms := t.lookAround(), len(t.swarm.spec.Terms)
	if kind := t.seen[t.self].Kind(); o.summed>>kind&1 == 0 {
		t.sumForAll(kind)
	}
	row := t.sums[int(t.self)*(terms+1):]
	return row[:terms:terms], int(row[terms])
}

// sumForAll computes the sums of all of the block's agents of a kind. In the order of their places,
// the candidates are in the cache, and the processor overlaps the searches.
func (t *Turn[S]) sumForAll(kind int) {
	o, terms := t.outlook, t.swarm.spec.Terms
	if len(terms) == 0 {
		fail("Turn.SumNear has nothing to add up: set Spec.Terms, or call CountNear")
	}
	if o.summed == 0 {
		current := t.key
		o.computeTerms(terms, &t.key)
		t.key = current
	}
	o.summed |= 1 << kind
	ix, own := &o.index, int32(len(t.order))
	for _, agent := range ix.agents[:len(o.agents)] {
		a := &o.agents[agent]
		if agent >= own || a.Kind() != kind {
			continue
		}
		row, count := t.sums[int(agent)*(len(terms)+1):], 0
		hidden := ix.aim(agent, &a.Position, t.sight.squared)
		for k := 0; k < len(terms); k += 2 {
			count = ix.sum(ix.dims+k, ix.dims+min(k+1, len(terms)-1), (*[2]float64)(row[k:]))
		}
		ix.reveal(hidden)
		row[len(terms)] = float64(count)
	}
}

// computeTerms keeps the key of each agent in current meanwhile, so that a panic names that agent.
func (o *outlook[S]) computeTerms(terms []func(Agent[S]) float64, current *uint64) {
	ix, agents := &o.index, o.agents
	columns, stride := ix.columns[ix.dims*ix.stride:], ix.stride
	for i, agent := range ix.agents {
		*current = agents[agent].key
		for k, term := range terms {
			columns[k*stride+i] = term(agents[agent])
		}
	}
}
