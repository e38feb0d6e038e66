//go:build race

package node

// idlePolls is small under the race detector, where every poll is a costly call. With the usual
// number, an idle worker would occupy a processor and hardly ever sleep.
const idlePolls = 10 * pollsPerSpin
