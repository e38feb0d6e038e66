package schema

import "github.com/simnode/simnode/sim"

// Publications converts published attributes and their sim.Seen.PublicType.
type Publications func(publicType uint16, attributes sim.Body) (uint16, sim.Body, error)

// MatchPublications is Match for data that holds only publications, such as recorded tracks.
func MatchPublications(stored, now *Description) (Publications, error) {
	m := newMapping(stored, now)
	m.matchPublics()
	if len(m.reasons) > 0 {
		return nil, newRefusal(m.reasons...)
	}
	return func(publicType uint16, attributes sim.Body) (uint16, sim.Body, error) {
		if int(publicType) > len(stored.Publics) {
			return 0, sim.Body{}, errMisfit
		}
		return m.Publication(publicType, attributes)
	}, nil
}
