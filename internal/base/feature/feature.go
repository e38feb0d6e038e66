// Package feature names what a scenario can use. Setup reports those names, and the table of
// corrections in package compat says which of them each correction concerns. They are not stored.
//
// Besides the constants, the compiler of platforms reports each part and service ("store"), and each
// of their settings, members and events that are used ("store.drain").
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
	// Watcher is a part that watches other platforms, such as a sensor.
	Watcher = "watcher"
	// ParentLook is a script that may look at the platform which has spawned its own.
	ParentLook = "look at a parent"
	TimeShares = "shares of time"
	// ManyLabels is a part on more platforms than its statistics have labels for.
	ManyLabels = "too many labels"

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
	// Map is a parameter of a Go model with shapes or roads.
	Map     = "map as a parameter"
	Parquet = "Parquet table"
	// Totals is a row that sums others up, and JoinedTimes a table that has its dates and its times of
	// day in two columns.
	Totals      = "row of totals"
	JoinedTimes = "date beside a time of day"
)

// The features of the model grid.
const (
	Feeders     = "feeders"
	ZeroInLines = "zero in a table of lines"
)

// The features of stored work, which no setup reports.
const (
	// Fork is work that is forked or split.
	Fork = "fork"
	// ZeroOfSample is a 0 in a sweep's row that may be a statistic of a sample without values.
	ZeroOfSample = "zero of a sample"
)
