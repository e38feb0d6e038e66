package scenario

import (
	"reflect"

	"github.com/simnode/simnode/internal/base/warning"
)

// Record holds the recording settings of a run.
type Record struct {
	// Level is the amount of detail: off, summary, statistical or raw (every event).
	Level string
	// Formats lists the formats of the output files: csv, parquet or both.
	Formats []string
	// Report enables report.html.
	Report bool
}

func recordKeys() []string {
	keys := []string{"level", "formats", "report", "steady_state", "details", "profile", "interval",
		"by_label", "exact_sums", "agents", "agent_sample", "tracks"}
	return append(keys, trackOptions()...)
}

func recordLevels() []string  { return []string{"off", "summary", "statistical", "raw"} }
func recordFormats() []string { return []string{"csv", "parquet"} }

// recordExtras holds the keys of the section record that do not go into Record.
type recordExtras struct {
	traceDetails bool
	profile      bool
	steadyState  bool
	// exactSums matters only to runs that lack ruleset.ExactSums.
	exactSums bool
	agents    AgentRecord
	tracks    trackSettings
	timeline  timelineSettings
}

// hash adds the keys that change the stored runs of a sweep to its hash, if they are set.
func (e *recordExtras) hash(h *hasher) {
	e.timeline.hash(h)
	if e.exactSums {
		h.text("exact sums")
	}
}

// recordReader reads the section record, and applies its tracks to a program.
type recordReader struct {
	*binder
	*recordExtras
	sweeping bool
}

func (l *loader) recordReader() recordReader {
	return recordReader{&l.binder, &l.record, l.sweeping}
}

func (rr recordReader) readRecord() Record {
	r := Record{Level: "statistical", Formats: []string{"csv"}, Report: true}
	n := rr.section("record")
	rr.knownKeys(n, "record", recordKeys())
	flag := &field{kind: boolField, typ: reflect.TypeFor[bool]()}
	rr.bindKey(n, "record", "level", textList(recordLevels()).elem, &r.Level)
	rr.bindKey(n, "record", "formats", textList(recordFormats()), &r.Formats)
	rr.bindKey(n, "record", "report", flag, &r.Report)
	rr.bindKey(n, "record", "steady_state", flag, &rr.steadyState)
	rr.bindKey(n, "record", "exact_sums", flag, &rr.exactSums)
	rr.bindKey(n, "record", "details", flag, &rr.traceDetails)
	rr.bindKey(n, "record", "profile", flag, &rr.profile)
	if rr.profile && rr.sweeping {
		rr.warn(warning.UnusedInput, rr.place("record.profile"), "record.profile",
			faultf("to profile a single run, use the run command", "not used, because a sweep is not profiled"))
	}
	if len(r.Formats) == 0 {
		rr.reject("record.formats", "to record nothing write \"level: off\"; "+choiceHelp("", "formats", recordFormats()), "the list is empty")
	}
	rr.checkRepeats("record.formats", r.Formats, shorten)
	rr.readTimeline(n)
	rr.readTracks(n)
	rr.readAgents(n)
	return r
}
