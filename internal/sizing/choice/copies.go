package choice

import "time"

// Where each region holds ghosts of a large share of all entities, every further region adds to
// the work and the memory, and divides only the handlers' time.

const (
	// CopyingRegions is the number of regions with which such a run starts.
	CopyingRegions = 8
	// largeShare and manyCopies say when copies matter.
	largeShare, manyCopies = 0.25, 250_000
	// copyBytes is the memory of a ghost, with the buffers for its publications.
	copyBytes = 700
	// longWait is a region's time in handlers from which it is worth more copies to shorten it.
	longWait = time.Second
)

// CopiesMuch reports whether regions that each hold a share of the entities have too many ghosts.
func CopiesMuch(share float64, entities, regions int) bool {
	return regions > CopyingRegions && share >= largeShare && share*float64(entities*regions) > manyCopies
}

// mostWithCopies returns the most regions that pay for a run that copies much: as long as each has
// a worker, spends more time in handlers than on ghosts, and all fit into half of the memory.
func (c *Chooser) mostWithCopies(p Period) int {
	if !c.CopiesMuch || (p.Regions > 1 && p.Ghosts < p.Size/2) {
		return c.MostRegions
	}
	if p.Regions == 1 {
		return CopyingRegions
	}
	handlers := p.Busy - p.GhostTime
	most := min(int(handlers/(p.GhostTime/time.Duration(p.Regions)+1)), c.Workers)
	if c.Memory > 0 {
		most = min(most, int(c.Memory/2/(copyBytes*p.Ghosts/uint64(p.Regions)+1)))
	}
	isShort := float64(handlers)*p.Rest < float64(longWait)*float64(p.Regions)
	if most > p.Regions/2 && (most < 2*p.Regions || isShort) {
		return p.Regions
	}
	return max(most, 2)
}
