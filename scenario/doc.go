// Package scenario reads scenario files. A program needs it for three things:
//
//   - [Problems] is the error for a faulty scenario, with a [Problem] for each mistake.
//   - A model with sections of its own implements [Reader], and reads each [Node] of a [Document].
//   - A model whose defaults suit only some scenarios implements [Requirer].
//
// To run a scenario, use package session, sweep or simtest.
//
// # For simnode itself
//
// The other names turn a file, command-line overrides and a list of models into a program that an
// engine can run, or into a list of everything that is wrong. They may change. The package
// guarantees the following:
//
//   - The entire scenario is checked before anything runs: keys, types, units, ranges, files,
//     tables, the model's setup and every initial position. Load returns all problems at once, each
//     with its file, line, column and field, the allowed values and the closest valid spelling.
//   - Any input, however damaged or large, yields a scenario or problems. It never causes a panic,
//     a hang or unbounded memory use.
//   - A value with a dimension always names its unit ("250 km", "80 ms", "450 kt"). It is converted
//     exactly and rounded once, so equal values in different units are equal bit for bit.
//   - Input that is accepted but not used, or read under an assumption, is named in
//     Scenario.Warnings.
//   - Scenario.Hash covers everything that can change a result and nothing that cannot.
//   - A Bundle holds a scenario and all files that it reads in one value; loading it gives the same
//     scenario, hash and problems on any machine, and opens no file.
//   - There is no package-level state; any number of scenarios may be loaded at once.
//
// A scenario file is one YAML document without tags:
//
//	model: airspace
//	title: A day over the United States
//	seed: 1                 # whole number, 0 to 2^64-1, default 1
//	end: 1 d                # may be left out if the model sets an end
//	warm_up: 2 h            # statistics count from here on; default 0
//	space:                  # may be left out if the model sets a space
//	  kind: earth           # plane, torus or earth
//	  west: -125 deg        # east, south, north alike; default: the whole earth
//	params:                 # the model's own; see sim.Define
//	  airports: data/airports.csv
//	  radars: 40
//	mappings:               # for tables that have their own headings and values
//	  params.airports: {headings: {Code: iata}}
//	record:
//	  level: statistical    # off, summary, statistical (default) or raw
//	  formats: [csv]        # csv, parquet
//	  report: true          # write report.html
//	  interval: 1 d         # the time that each row of the timeline covers
//	  by_label: [cases]     # the series that get a curve for each label
//	  steady_state: false   # the model settles: estimate long-run means in the report
//	  details: false        # at level raw, also payloads and log lines
//	  profile: false        # list the wall time of the handlers
//	titles:                 # how results are shown; see sim.ResultTitle
//	  flights: {title: Flights flown, rank: 1}
//	accept_warnings: [unused-input] # not shown, and allowed by --strict
//
// A plane takes min (default 0) and max, lists of two or three lengths; a torus takes size, min
// (default 0) and periodic (a list of x, y, z; default: every axis).
//
// Tables are CSV or Parquet files, or sheets of workbooks, named relative to the scenario.
// Columns are matched by name,
// and other columns are ignored with a warning. A cell holds either a plain number in the unit of
// its column, or a number with a unit. The encoding, separator, header row and decimal mark are
// detected. Ambiguous input is reported as a problem that names the cause.
package scenario
