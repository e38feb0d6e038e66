// Package stats is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It estimates means, proportions and quantiles, and says how precise the estimates are:
// from independent replications ([Moments], [Wilson]) or from one long run ([MSER], [BatchMeans]).
//
// Results must not depend on the CPU. Products therefore pass through fp.Unfused before they are
// added, which rules out fused multiply-add.
package stats
