package swarm

// dice puts turns and neighbours into a random order. The index has them in the order of space,
// which would favour one direction wherever the first or the last counts.
//
// It is a linear congruential generator with Knuth's constants, since it is thrown for every
// neighbour of every agent.
type dice uint64

const multiplier, increment = 6364136223846793005, 1442695040888963407

func (d *dice) shuffle(list []int32) {
	state := uint64(*d)
	for i := 1; i < len(list); i++ {
		state = state*multiplier + increment
		k := state >> 32 * uint64(i+1) >> 32
		list[i], list[k] = list[k], list[i]
	}
	*d = dice(state)
}

// leaps holds the multiplier and the increment of each number of throws.
var leaps = func() (table [128]struct{ times, plus dice }) {
	table[0].times = 1
	for i := 1; i < len(table); i++ {
		table[i].times = table[i-1].times * multiplier
		table[i].plus = table[i-1].plus*multiplier + increment
	}
	return table
}()

// skip leaves the dice as a shuffle of n elements would.
func (d *dice) skip(n int) {
	for throws := n - 1; throws > 0; throws -= len(leaps) - 1 {
		leap := &leaps[min(throws, len(leaps)-1)]
		*d = *d*leap.times + leap.plus
	}
}
