// Package ruleset lists the rule versions that stored work can name.
//
// Work keeps the version that it began with, whichever release continues it. So the version tells
// package compat which release began the work. Setup follows today's rules under every version:
// the version only decides whether sums are exact, and whether the work can be refused.
package ruleset

import "cmp"

// Version is a version of the rules. The numbers are stored, so never change one. Those that have
// no name were used only between releases. 0 stands for Latest.
type Version uint8

// The versions of earlier releases.
const (
	// Original is the version of release a9e026a and all before it.
	Original       Version = 1
	Release5e4d374 Version = 5
	Release10      Version = 7
	Release11      Version = 8
	// ExactSums adds the values of samples without rounding, whatever record.exact_sums says. Only
	// last digits differ, so work without this version is not computed again.
	ExactSums Version = 9
	Release12 Version = 11
	// Release13 is also the version of the older work that release 1.4 has computed again.
	Release13 Version = 14
	Release14 Version = 15
	// Release15 is the version of the older work that release 1.5 has computed again.
	Release15 Version = 16
)

// A release with new corrections or refusals takes two new numbers.
const (
	// Spared is the version of older work that this release computes again. It has all corrections,
	// but no finding with the code warning.Refused stops it.
	Spared = Release15
	// Latest is the version of new work.
	Latest = Spared + 1
)

// OrLatest returns Latest for 0, and otherwise v.
func (v Version) OrLatest() Version { return cmp.Or(v, Latest) }

// IsSpared reports whether an earlier release has begun the work, so that no finding refuses it.
func (v Version) IsSpared() bool { return v.OrLatest() < Latest }

// OfStored returns the rule version of stored work that names one, or 0 if it names none, as up to
// release 5e4d374. isMarked is set if the data has a field that this release has added: the model
// of a sample, or the arithmetic of a sweep's row.
func OfStored(named Version, isMarked bool) Version {
	switch {
	case named != 0:
		return named
	case isMarked:
		return Release5e4d374
	}
	return Original
}
