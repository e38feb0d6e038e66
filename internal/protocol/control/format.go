package control

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/simnode/simnode/internal/base/stored"
)

// logFormat lists the migrations of the documents in the Raft log: commands in its entries and
// states in its snapshots. The migrations run in memory on every node and must be deterministic.
//
// A node skips commands that it cannot decode. A new version here therefore also needs a new
// server.Protocol and a new version of the server's data directory, which keep older programs away
// from the log.
func logFormat() stored.Format[stored.Document] {
	return stored.Format[stored.Document]{Oldest: 1, Migrations: []func(stored.Document) error{
		func(stored.Document) error { return nil }, // version 2 adds sweeps, keys and stops
		func(stored.Document) error { return nil }, // version 3 adds the hop of a job
		allowOutOfTurn, // version 4 adds the order of the queue
		func(stored.Document) error { return nil }, // version 5 adds participants
		func(stored.Document) error { return nil }, // version 6 adds sets that are kept apart
		func(stored.Document) error { return nil }, // version 7 adds the synchronization of a job
		func(stored.Document) error { return nil }, // version 8 adds the roll-over of a journal, and blocks
		markUnordered, // version 9 adds the order in which jobs end, and their clients and samples
		func(stored.Document) error { return nil }, // version 10 adds jobs that are set aside
		func(stored.Document) error { return nil }, // version 11 adds jobs that run side by side
		markBefore12, // version 12 keeps every job that has ended
		markBefore13, // version 13 drops the bundles of ended jobs, and moves their dates
		func(stored.Document) error { return nil }, // version 14 adds jobs that are computed again
		func(stored.Document) error { return nil }, // version 15 adds jobs that keep to one node
	}}
}

// allowOutOfTurn sets Recover.OutOfTurn in a command.
func allowOutOfTurn(d stored.Document) (err error) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(d.Fields["recover"], &fields) != nil || fields == nil {
		return nil // another command, or one that decoding refuses
	}
	fields["out_of_turn"] = json.RawMessage("true")
	d.Fields["recover"], err = json.Marshal(fields)
	return err
}

// markUnordered sets Command.Unordered in a command that can end a job.
func markUnordered(d stored.Document) error {
	if d.Fields["end"] != nil || d.Fields["move"] != nil {
		d.Fields["unordered"] = json.RawMessage("true")
	}
	return nil
}

// markBefore12 sets Command.Before12.
func markBefore12(d stored.Document) error {
	if d.Kind == commandDocument {
		d.Fields["before_12"] = json.RawMessage("true")
	}
	return nil
}

// markBefore13 sets Command.Before13.
func markBefore13(d stored.Document) error {
	if d.Kind == commandDocument {
		d.Fields["before_13"] = json.RawMessage("true")
	}
	return nil
}

// The kinds of document in logFormat.
const (
	commandDocument = "command"
	stateDocument   = "state"
)

// A document of version 1 is bare JSON. Later versions start with a line such as "format 2".
const (
	unmarkedVersion = 1
	versionPrefix   = "format "
)

func encodeVersioned(format stored.Format[stored.Document], v any) ([]byte, error) {
	data, err := json.Marshal(v)
	if err != nil || format.Version() == unmarkedVersion {
		return data, err
	}
	return fmt.Appendf(nil, "%s%d\n%s", versionPrefix, format.Version(), data), nil
}

func decodeVersioned(format stored.Format[stored.Document], kind string, data []byte, v any) (err error) {
	version := unmarkedVersion
	if rest, ok := bytes.CutPrefix(data, []byte(versionPrefix)); ok {
		number, body, _ := bytes.Cut(rest, []byte{'\n'})
		if version, err = strconv.Atoi(string(number)); err != nil {
			return fmt.Errorf("its format is %.20q; expected a number", number)
		}
		data = body
	}
	if data, err = stored.UpgradeJSON(format, "it", version, kind, data); err != nil {
		return err
	}
	return strict(data, v)
}
