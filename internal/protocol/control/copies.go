package control

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
)

// moveCopy changes a holder of a part of a retained checkpoint.
func (s *State) moveCopy(c *team.MoveCopy) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(j.Checkpoints, func(x Checkpoint) bool { return x.Number == c.Number })
	if i < 0 || c.Part >= len(j.Checkpoints[i].Parts) || j.Origin(&j.Checkpoints[i]) {
		return fmt.Errorf("no node holds part %d of checkpoint %d of %s", c.Part, c.Number, j.ID)
	}
	parts := slices.Clone(j.Checkpoints[i].Parts)
	switch p := &parts[c.Part]; {
	case !p.HeldBy(c.From) || (c.To != "" && p.HeldBy(c.To)):
		return fmt.Errorf("the holders of part %d of checkpoint %d of %s have changed", c.Part, c.Number, j.ID)
	case c.From == p.Partner:
		p.Partner = c.To
	case c.To != "":
		p.Member, p.Boot = c.To, ""
	case p.Partner != "":
		p.Member, p.Boot = p.Partner, ""
		p.Partner = ""
	default:
		j.Damaged = appendBounded(j.Damaged, maxDamaged, Damage{c.Number, c.Part, c.From})
	}
	j.Checkpoints = slices.Clone(j.Checkpoints)
	j.Checkpoints[i].Parts = parts
	s.put(j)
	return nil
}
