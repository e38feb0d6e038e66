package sim

import "github.com/simnode/simnode/internal/base/declared"

// WatchDraws has a draw noted in d by the end of the run, if the run or its setup uses the seed. A
// lot and a restarted stream count as draws. Call WatchDraws before the run starts.
// Setup calls it too, so only programs that are reseeded from one need a call of their own.
func (p *Program) WatchDraws(d *declared.Draws) {
	p.draws = d
	if p.setupUsesSeed {
		d.Note()
	}
}

// WatchedDraws returns what WatchDraws was last given.
func (p *Program) WatchedDraws() *declared.Draws { return p.draws }
