// Package feature names what a scenario can use. Setup reports those names, and the table of
// corrections in package compat says which of them each correction concerns. They are not stored.
//
// Besides the constants, the compiler of platforms reports each part and service ("store"), and each
// of their settings and members that the scenario names ("store.drain").
package feature

// The features of the model platforms.
const (
	// Platforms is reported by every scenario of the model.
	Platforms = "platforms"
	Process   = "process"
	Spawn     = "spawn"
	Stop      = "stop"
	Earth     = "earth"
	Plane     = "plane"

	// When, Every and At are keys of rules.
	When  = "when"
	Every = "every"
	At    = "at"

	// NoLookahead is a lookahead of 0, and ShortLookahead any other below the usual one.
	NoLookahead    = "lookahead 0"
	ShortLookahead = "short lookahead"
	// DefaultLookahead is reported by a scenario without the key lookahead.
	DefaultLookahead = "default lookahead"

	// SettingOverTime is a setting that a part follows in time. SettingAfterEvents is one that reads
	// what events change, such as a variable or another part.
	SettingOverTime    = "setting over time"
	SettingAfterEvents = "setting after events"
)

// The sorts of files.
const (
	Shapes        = "file of shapes"
	OpenStreetMap = "file of OpenStreetMap"
	Heights       = "file of heights"
	Roads         = "file of roads"
	Tracks        = "table of tracks"
	// KnownExport is a table of tracks in the layout of a known provider.
	KnownExport = "known export"
	// Roster is a table of platforms.
	Roster = "table of platforms"
)
