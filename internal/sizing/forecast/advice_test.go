package forecast

import (
	"strings"
	"testing"
	"time"
)

func TestBusyNoteNeedsALongSlowedSample(t *testing.T) {
	if note := BusyNote(4*time.Second, time.Second); !strings.Contains(note, "only 25 %") {
		t.Errorf("a slowed sample: %q", note)
	}
	if note := BusyNote(time.Second, time.Second) + BusyNote(time.Millisecond, 0); note != "" {
		t.Errorf("a quiet or short sample: %q", note)
	}
}
