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
	return MayCopyMuch(share, regions) && share*float64(entities*regions) > manyCopies
}

// MayCopyMuch is CopiesMuch for entities that have yet to be spawned. They are taken to be many,
// since their copies would fill the memory before a review. If they are few, a review adds regions.
func MayCopyMuch(share float64, regions int) bool {
	return regions > CopyingRegions && share >= largeShare
}

// ghostsPerEntity is the number of ghosts that take as long as one entity of a region's own. Air
// traffic takes twice as long in all with 12 to 20 times as many ghosts as flights.
const ghostsPerEntity = 16

// WithinGhosts returns the largest power of two whose regions have more work of their own than with
// ghosts, or 0 if even the most have. share is the share of all entities that each of so many
// regions holds.
func WithinGhosts(most int, share func(regions int) float64) int {
	for regions := ghostsPerEntity; regions < most; regions *= 2 {
		if share(2*regions)*float64(2*regions) > ghostsPerEntity {
			return regions
		}
	}
	return 0
}

// LimitByGhosts lowers a job's usual number of regions to the result of WithinGhosts, rounded up to
// an equal number on each node. Handlers may be much dearer than that result assumes, so half of the
// workers keep a region in any case.
func LimitByGhosts(regions, withinGhosts, nodes, workers int) int {
	if withinGhosts == 0 {
		return regions
	}
	least := max(withinGhosts, workers/2)
	return min(regions, (least+nodes-1)/nodes*nodes)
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
