//go:build !race

package node

// idlePolls is how often an idle worker of a crew polls before it sleeps.
const idlePolls = idleSpins * pollsPerSpin
