// Package stats estimates means, proportions and quantiles, and says how precise the estimates are:
// from independent replications ([Moments], [Wilson]) or from one long run ([MSER], [BatchMeans]).
//
// Results must not depend on the CPU. Products therefore pass through fp.Unfused before they are
// added, which rules out fused multiply-add.
package stats
