package scenario

import (
	"fmt"
	"reflect"
	"slices"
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
	return append([]string{"level", "formats", "report", "details", "tracks"}, trackOptions()...)
}

func recordLevels() []string  { return []string{"off", "summary", "statistical", "raw"} }
func recordFormats() []string { return []string{"csv", "parquet"} }

func (l *loader) readRecord() {
	r := Record{Level: "statistical", Formats: []string{"csv"}, Report: true}
	n := l.section("record")
	l.knownKeys(n, "record", recordKeys())
	text := reflect.TypeFor[string]()
	level := &field{kind: textField, typ: text, enum: recordLevels()}
	flag := &field{kind: boolField, typ: reflect.TypeFor[bool]()}
	l.bindKey(n, "level", level, &r.Level)
	l.bindKey(n, "formats", textList(recordFormats()), &r.Formats)
	l.bindKey(n, "report", flag, &r.Report)
	l.bindKey(n, "details", flag, &l.traceDetails)
	if len(r.Formats) == 0 {
		l.add(l.place("record.formats"), "record.formats", faultf("to record nothing write \"level: off\"; "+choiceHelp("", "formats", recordFormats()), "the list is empty"))
	}
	l.refuseRepeats("record.formats", r.Formats)
	l.readTracks(n)
	l.scenario.Record = r
}

func (l *loader) refuseRepeats(path string, list []string) {
	for i, item := range list {
		if slices.Contains(list[:i], item) {
			path := fmt.Sprintf("%s[%d]", path, i)
			l.add(l.place(path), path, faultf("keep one", "%s is given twice", item))
		}
	}
}

func (l *loader) bindKey(n *node, key string, f *field, to any) {
	if e := n.Get(key); e != nil {
		l.bind(f, "record."+key, e.Value, reflect.ValueOf(to).Elem())
	}
}
