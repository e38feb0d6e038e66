// Package feature names what a scenario can use. Setup reports those names, and the table of
// corrections in package compat says which of them each correction concerns. They are not stored.
//
// Besides the constants, the compiler of platforms reports each part and service ("store"), each of
// their settings, members and events that is used ("store.drain"), and each function that a script
// calls ("log10()").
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
	Torus     = "torus"
	// LateStart is a start at another time of day than midnight.
	LateStart = "start after midnight"
	// Fertile is a template that can have descendants of its own kind.
	Fertile = "spawn of its own kind"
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
	// Condition is any condition that is awaited: by a rule, a process or a setting.
	Condition = "condition"
	// RuleWork is a when rule that follows the work which its action begins.
	RuleWork = "work of a rule"
	// FollowedOthers is a setting that is told of changes in other platforms.
	FollowedOthers = "setting that follows others"
	// HeldArrivals is a queue that sorts the requests of spawned platforms, under a lookahead.
	HeldArrivals = "held arrivals"
	// EventWait is a process's wait for an event, rather than for a command or a duration.
	EventWait = "wait for an event"
	// PausingWork is a process whose work a resource can interrupt.
	PausingWork = "work that pauses"
	// Unawaited is a command of a process whose end no script follows.
	Unawaited = "command without a wait"
	// EndlessWait is a period or a delay that may change to or from inf.
	EndlessWait = "length that may be inf"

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

// The features of scripts.
const (
	While = "while"
	// Comparison is one of numbers or positions.
	Comparison = "comparison"
	// Arithmetic is a sum, a difference, a remainder, or a product or quotient without a unit.
	Arithmetic = "arithmetic"
	// Direction is a course or a bearing.
	Direction = "course or bearing"
	// Lookup is the use of a table as a function.
	Lookup = "lookup"
)

// The sorts of files.
const (
	Shapes        = "file of shapes"
	OpenStreetMap = "file of OpenStreetMap"
	Heights       = "file of heights"
	Roads         = "file of roads"
	Tracks        = "table of tracks"
	// Voids is a terrain with cells without data.
	Voids = "voids of terrain"
	// ProjectedMap is a map or a position that is converted from one projection or unit of length to
	// another, or to the earth.
	ProjectedMap = "converted projection"
	// KnownExport is a table of tracks in the layout of a known provider.
	KnownExport = "known export"
	// RivalExport is one whose speeds show other units than its headings have elsewhere.
	RivalExport = "export that its speeds identify"
	// MeasuredTimes is a table of tracks that gives the time or the age of each position.
	MeasuredTimes = "times of positions"
	// Hemispheres is a table of tracks that gives the signs of its coordinates as letters.
	Hemispheres = "letters of hemispheres"
	// OnGround is a report that says that it is on the ground.
	OnGround = "report on the ground"
	// OwnPace is a track that is sparser or faster than the usual limits allow.
	OwnPace = "track with its own pace"
	// OrbitHistory is a file of elements that says more about a satellite than one set does, such as
	// its decay, or from which a satellite is left out.
	OrbitHistory = "history of a satellite"
	// Roster is a table of platforms.
	Roster = "table of platforms"
	// Map is a parameter of a Go model with shapes or roads.
	Map = "map as a parameter"
	// LinesOrFerries is such a map, unless it is plainly of OpenStreetMap and has no ferry.
	LinesOrFerries = "map that may have lines or ferries"
	Parquet        = "Parquet table"
	// Totals is a row that sums others up, and JoinedTimes a table that has its dates and its times of
	// day in two columns.
	Totals      = "row of totals"
	JoinedTimes = "date beside a time of day"
)

// The features of road networks.
const (
	// LinkColumns is a table of links with directions under another heading than one_way, or with
	// capacities per lane, a factor for them, or values for the way back.
	LinkColumns = "further columns of links"
	// FittedLengths is a TNTP network whose unit of length comes from the positions of its nodes.
	FittedLengths = "unit of length from the nodes"
	// RoadProperties is a file of lines whose classes or directions are told by their values.
	RoadProperties = "road properties by their values"
	// JoinedEnds is a file of lines in which an end is joined to a line across a gap.
	JoinedEnds = "ends of lines across a gap"
	// Ferry is a network with a ferry or a shuttle train.
	Ferry = "ferry"
	// MatrixLayout is a matrix that has periods, destinations in its rows, or a mapping that leaves
	// out, weighs or adds up its trips.
	MatrixLayout = "periods or directions of a matrix"
	// CountPeriods is a table of counts with hours from 1 to 24, or with periods such as 0700_0800.
	CountPeriods = "numbered hours of counts"
)

// The features of the models grid and queue.
const (
	// InexactRoutes is a station whose routes add up to almost 1.
	InexactRoutes = "routes that add up to almost 1"
	Feeders       = "feeders"
	ZeroInLines   = "zero in a table of lines"
)

// Total is reported by every model that has a sim.Total.
const Total = "total"

// The features of stored work, which no setup reports.
const (
	// RandomWait is a wait whose rest a fork draws anew, given its age.
	RandomWait = "random wait"
	// Fork is work that is forked or split.
	Fork = "fork"
	// ZeroOfSample is a 0 in a sweep's row that may be a statistic of a sample or total without values.
	ZeroOfSample = "zero of a sample"
)
