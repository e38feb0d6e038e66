package swarm

// dice puts turns and neighbours into a random order. The index has them in the order of space,
// which would favour one direction wherever the first or the last counts.
//
// It is a linear congruential generator with Knuth's constants, since it is thrown for every
// neighbour of every agent.
type dice uint64

func (d *dice) shuffle(list []int32) {
	state := uint64(*d)
	for i := 1; i < len(list); i++ {
		state = state*6364136223846793005 + 1442695040888963407
		k := state >> 32 * uint64(i+1) >> 32
		list[i], list[k] = list[k], list[i]
	}
	*d = dice(state)
}
