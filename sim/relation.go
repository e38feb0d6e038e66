package sim

import "github.com/simnode/simnode/internal/base/declared"

// DescribeSide says which sides a side regards as friendly and as hostile at the start. The names
// are those that DrawCategories gives to the attribute side. It affects no result, but the gateways
// to DIS and HLA derive the forces of the sides from it.
func (b *Builder) DescribeSide(side string, friendly, hostile []string) {
	b.mustBeInSetup("DescribeSide")
	b.prog.sides = append(b.prog.sides, declared.Side{Name: side, Friendly: friendly, Hostile: hostile})
}
