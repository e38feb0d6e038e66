package control

import (
	"errors"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

// The next version renames a field of commands and one of states.
func TestLogMigration(t *testing.T) {
	next := logFormat()
	next.Migrations = append(next.Migrations, func(d stored.Document) error {
		old := map[string]string{commandDocument: "key", stateDocument: "cluster"}[d.Kind]
		d.Fields["name"] = d.Fields[old]
		delete(d.Fields, old)
		return nil
	})
	command, err := MarshalCommand(Command{Key: "x", At: 1<<60 + 1})
	if err != nil {
		t.Fatal(err)
	}
	state, err := MarshalState(&State{Cluster: "x", Applied: 7})
	if err != nil {
		t.Fatal(err)
	}
	var c struct {
		Command
		Name string `json:"name"`
	}
	var s struct {
		State
		Name string `json:"name"`
	}
	for _, writer := range []string{"current", "next"} {
		if err := decodeVersioned(next, commandDocument, command, &c); err != nil || c.Name != "x" || c.At != 1<<60+1 {
			t.Fatalf("command of the %s version: %+v, %v", writer, c, err)
		}
		if err := decodeVersioned(next, stateDocument, state, &s); err != nil || s.Name != "x" || s.Applied != 7 {
			t.Fatalf("state of the %s version: %+v, %v", writer, s, err)
		}
		if command, err = encodeVersioned(next, c); err != nil {
			t.Fatal(err)
		}
		if state, err = encodeVersioned(next, s); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := UnmarshalCommand(command); !errors.As(err, new(*stored.FormatError)) {
		t.Errorf("a newer command: %v", err)
	}
	if _, err := UnmarshalState(state); !errors.As(err, new(*stored.FormatError)) {
		t.Errorf("a newer state: %v", err)
	}
}
