package plan

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file keeps the table of inputs in an output directory. A run with participants or a
// governor writes it, and a run that replays it leaves it there.

// writesTable reports whether the run writes a table of inputs.
func (p *Plan) writesTable() bool {
	return (len(p.Spec.Participants) > 0 || p.isGoverned) && p.Level >= record.Summary
}

// tableName returns the name of that file. It does not depend on the recording, which a resume may
// change.
func (p *Plan) tableName() string {
	if p.Program == nil {
		return p.table
	}
	return asrun.JournalName(record.Names(p.Program, record.Options{Level: record.Statistical, CSV: true}))
}

// replaysTableIn reports whether the scenario's inputs are the table of inputs in dir.
func (p *Plan) replaysTableIn(dir string, scenario *scenario.AsRun) bool {
	path, table := filepath.Join(dir, p.tableName()), scenario.Table()
	if info, err := os.Stat(path); err != nil || table == nil || p.writesTable() || info.Size() != int64(len(table)) {
		return false
	}
	data, err := os.ReadFile(path)
	return err == nil && bytes.Equal(data, table)
}

// KeepEarlierTable prepares the directory work for a run that writes no table of inputs. It keeps
// a table that an earlier run has left there, or gives work the table in out if the run replays it.
func (p *Plan) KeepEarlierTable(out, work string) error {
	if p.writesTable() {
		return nil
	}
	if out == work {
		return written.KeepInputs(out, nil)
	}
	if !written.Owns(out, p.tableName()) {
		return nil
	}
	asRun, err := p.scenarioAsRun()
	if err != nil || !p.replaysTableIn(out, asRun) {
		return err
	}
	return written.Copy(out, work, p.tableName())
}

// tableOf returns all inputs in a program's journal as a table.
func tableOf(p *sim.Program) ([]byte, error) {
	var table bytes.Buffer
	err := scenario.WriteInputs(&table, p, p.Journal.All())
	return table.Bytes(), err
}

// replaceTable writes a table of inputs. It is as private as the journal, since it copies what
// participants have read.
func replaceTable(path string, table []byte) error {
	file := written.File{Dir: filepath.Dir(path), Name: filepath.Base(path), Durable: true}
	err := written.Write(file, secret.Private, func(f *os.File) error {
		_, err := f.Write(table)
		return err
	})
	if err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}

// KeepInputs writes the table of a run that has ended, if it has one, and gives as-run.yaml its own
// copy. Summarize calls it. A job that has failed calls it too, so that the failure can be replayed.
func (p *Plan) KeepInputs(dir string) error {
	if !p.writesTable() {
		return nil
	}
	table, err := tableOf(p.Program)
	if err != nil {
		return err
	}
	if err := replaceTable(filepath.Join(dir, p.tableName()), table); err != nil {
		return err
	}
	asRun, err := p.scenarioAsRun()
	if err == nil {
		err = writeAsRun(dir, asRun.WithTable(p.tableName(), table))
	}
	return err
}

// LiveTable is the table of inputs while a run on this machine takes them, so that a run that dies
// can be replayed. A nil LiveTable writes nothing.
type LiveTable struct {
	path    string
	program *sim.Program
	file    *os.File
	// size is that of the whole rows in file.
	size    int64
	rows    *scenario.InputWriter
	pending bytes.Buffer
	notify  func(string)
}

// OpenLiveTable replaces the table in the output directory by one with the inputs so far. It keeps
// the earlier table if that has any other inputs.
func (p *Plan) OpenLiveTable(dir string, notify func(string)) (*LiveTable, error) {
	if !p.writesTable() {
		return nil, nil
	}
	t := &LiveTable{path: filepath.Join(dir, p.tableName()), program: p.Program, notify: notify}
	table, err := tableOf(t.program)
	if err != nil {
		return nil, err
	}
	if err := written.KeepInputs(dir, table); err != nil {
		return nil, err
	}
	return t, t.open(table)
}

func (t *LiveTable) open(table []byte) (err error) {
	if err := replaceTable(t.path, table); err != nil {
		return err
	}
	if err := written.Open(filepath.Dir(t.path), filepath.Base(t.path)); err != nil {
		return err
	}
	t.size = int64(len(table))
	if t.rows, err = scenario.NewInputWriter(&t.pending, t.program); err != nil {
		return err
	}
	if t.file, err = os.OpenFile(t.path, os.O_WRONLY|os.O_APPEND, 0); err != nil {
		t.fallBehind(err) // Mounted cloud drives cannot append.
	}
	return nil
}

func (t *LiveTable) fallBehind(why error) {
	t.notify(fmt.Sprintf("%s will not include the latest inputs until the run ends: %v", t.path, why))
}

// Restart makes the table lose the inputs that the journal has lost.
func (t *LiveTable) Restart() {
	if t == nil {
		return
	}
	t.Close()
	table, err := tableOf(t.program)
	if err == nil {
		err = t.open(table)
	}
	if err != nil {
		t.fallBehind(err)
	}
}

// Add appends inputs. After a failure the run continues: it writes the whole table at its end.
func (t *LiveTable) Add(inputs []sim.Input) {
	if t == nil || t.file == nil || len(inputs) == 0 {
		return
	}
	t.pending.Reset()
	err := t.rows.Write(inputs)
	if err == nil {
		_, err = t.file.Write(t.pending.Bytes())
	}
	if err == nil {
		t.size += int64(t.pending.Len())
		return
	}
	t.fallBehind(err)
	// A part of a row might be read as another input. Windows cannot truncate a file through a
	// handle that only appends.
	t.Close()
	_ = os.Truncate(t.path, t.size)
	written.Close(filepath.Dir(t.path), filepath.Base(t.path))
}

// Close ends the appending.
func (t *LiveTable) Close() {
	if t != nil && t.file != nil {
		_ = t.file.Close() // every write has been checked
		t.file = nil
		written.Close(filepath.Dir(t.path), filepath.Base(t.path))
	}
}
