package declared

import "github.com/simnode/simnode/internal/base/agents"

// Exported returns, by kind, the table that record.agents writes: that of a swarm, of the occupants
// of the grid, or of a field. It is nil for other kinds.
func (p Program) Exported() agents.Set {
	tables := make(agents.Set, len(p.Agents))
	for kind, cells := range p.Cells() {
		tables[kind] = p.Agents[kind]
		if cells != nil {
			tables[kind] = cells.Table
		}
	}
	return tables
}
