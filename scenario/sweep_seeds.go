package scenario

import (
	"strconv"

	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// The points of a grid or a table are alternatives, and share their seeds unless sweep.common says
// otherwise. Up to release 1.4, each had its own. Stored sweeps keep that default.

// designOf returns the design of a sweep section, or "" if the section varies nothing.
func designOf(section *node) string {
	switch {
	case section.Present("fit") != nil:
		return fitDesign
	case section.Present("table") != nil:
		return tableDesign
	case len(keysOf(section.Present("vary"))) == 0:
		return ""
	case section.Present("design") != nil:
		return section.Present("design").Text
	}
	return gridDesign
}

// leavesSeedsOpen reports whether a scenario sweeps alternatives without the key common.
func leavesSeedsOpen(root *node) bool {
	section := root.Present("sweep")
	design := designOf(section)
	return (design == gridDesign || design == tableDesign) && section.Present("common") == nil
}

// hasEarlierSeeds reports whether a scenario was stored while alternatives had seeds of their own
// by default. root is the scenario without overrides.
func hasEarlierSeeds(files source, root *node) bool {
	switch s := withoutKeeping(files).(type) {
	case *bundleSource:
		return s.index.hasEarlierSeeds()
	case packedScenario:
		return s.index.hasEarlierSeeds()
	case asRunSource:
		return leavesSeedsOpen(root) // Since then, writeSeeds has added the key.
	}
	return false
}

func (c *contents) hasEarlierSeeds() bool {
	return c != nil && (c.Defaults == nil || !c.Defaults.SharedSeeds)
}

// defaultSeeds gives sweep.common its default.
func (l *loader) defaultSeeds() {
	l.seedsAreOpen = leavesSeedsOpen(l.root)
	if l.seedsAreOpen {
		l.sweep.Common = !l.earlierSeeds
	}
}

// writeSeeds adds the default of sweep.common to the tree, so that a later default cannot change
// what as-run.yaml means. Fits and designs for sensitivity have no use for the key.
func (l *loader) writeSeeds() {
	section := l.root.Present("sweep")
	design := designOf(section)
	isDrawn := (design == latinDesign || design == sobolDesign) && section.Present("common") == nil
	if !isDrawn && !leavesSeedsOpen(l.root) {
		return
	}
	at := place{File: l.file}
	common := !isDrawn && !l.earlierSeeds
	// The section has keys, so it is a mapping.
	_ = section.Put(at, "common", &node{Kind: yamltree.Scalar, At: at, Text: strconv.FormatBool(common)})
}

// KeepsSeeds reports whether the sweep would have Template.KeepsSeeds, without reading its inputs.
// It is for the engine.
func (id Identity) KeepsSeeds() bool {
	if index, err := contentsOf(id.Bundle); err != nil || !index.hasEarlierSeeds() {
		return false
	}
	a, err := BundleAsRun(id.Bundle, id.Options)
	if err != nil {
		return false
	}
	l, err := a.overridden()
	return err == nil && leavesSeedsOpen(l.root)
}

// WithEarlierSeeds returns a bundle whose alternatives have seeds of their own by default. The
// engine uses it to continue sweeps.
func WithEarlierSeeds(bundle []byte) ([]byte, error) {
	u, err := unpack(bundle, true)
	if err != nil {
		return nil, bundleProblem(err)
	}
	if u.index.Defaults != nil {
		u.index.Defaults.SharedSeeds = false
	}
	return u.pack()
}
