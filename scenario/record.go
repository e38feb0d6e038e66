package scenario

import "reflect"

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
	return append([]string{"level", "formats", "report", "details", "tracks"}, trackOptions()...)
}

func recordLevels() []string  { return []string{"off", "summary", "statistical", "raw"} }
func recordFormats() []string { return []string{"csv", "parquet"} }

func (l *loader) readRecord() {
	r := Record{Level: "statistical", Formats: []string{"csv"}, Report: true}
	n := l.section("record")
	l.knownKeys(n, "record", recordKeys())
	flag := &field{kind: boolField, typ: reflect.TypeFor[bool]()}
	l.bindKey(n, "record", "level", textList(recordLevels()).elem, &r.Level)
	l.bindKey(n, "record", "formats", textList(recordFormats()), &r.Formats)
	l.bindKey(n, "record", "report", flag, &r.Report)
	l.bindKey(n, "record", "details", flag, &l.traceDetails)
	if len(r.Formats) == 0 {
		l.reject("record.formats", "to record nothing write \"level: off\"; "+choiceHelp("", "formats", recordFormats()), "the list is empty")
	}
	l.checkRepeats("record.formats", r.Formats, shorten)
	l.readTracks(n)
	l.scenario.Record = r
}
