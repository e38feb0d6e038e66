package sim

// Apart is a set of entities that a scenario keeps in regions of their own. It changes no result.
type Apart struct {
	// Kinds holds the kinds whose entities belong to the set, including those that are spawned.
	Kinds KindSet
	// Entities lists further entities of the scenario. They belong to the set whatever their kind.
	Entities []EntityID
	// Regions is the largest number of regions that the set gets, or 0 for no limit.
	Regions int
	// Label, unless empty, is the label of the nodes that are to run those regions.
	Label string
}

// GroupNames returns the names of the model's groups.
func (p *Program) GroupNames() (names []string) {
	if p.groups != nil {
		for _, g := range p.groups.list {
			names = append(names, g.name)
		}
	}
	return names
}

// GroupAtStart returns the kinds that belong to the group at index i of GroupNames, and the
// entities of other kinds that setup has added to it.
func (p *Program) GroupAtStart(i int) (KindSet, []EntityID) {
	g := p.groups.list[i]
	return g.kinds, g.added
}
