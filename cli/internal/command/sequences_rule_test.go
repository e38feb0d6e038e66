//go:build unix && !nocloud

package command_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/command"
)

// This file is the oracle. It knows what the user has done and seen, and not how simnode keeps track.

// debts is what simnode owes the user.
type debts struct {
	// files has the user's own files and edited results.
	files map[string]string
	// notes has the recorded inputs, each as PROJECT/NOTE. They may move within their project.
	notes map[string]bool
	// runs has the runs by their run directories.
	runs map[string]storedRun
	// doubts has the places that simnode may refuse, because it cannot know who needs them.
	doubts map[string]bool
}

func newDebts() debts {
	return debts{map[string]string{}, map[string]bool{}, map[string]storedRun{}, map[string]bool{}}
}

// storedRun is a run with --data. Its names are relative to its project.
type storedRun struct {
	runSpec
	out, emitted string
	// live has the flags that a resume must repeat.
	live      []string
	isStopped bool
	// isChecked is set if the run has resumed on a copy, and none of its files has changed since.
	isChecked bool
}

// copyFolder gives a new folder the debts of another.
func (d debts) copyFolder(from, to string) {
	copyKeys(d.files, from, to)
	copyKeys(d.notes, from, to)
	copyKeys(d.runs, from, to)
	copyKeys(d.doubts, from, to)
}

func copyKeys[T any](m map[string]T, from, to string) {
	for path, value := range maps.Clone(m) {
		if isIn(path, from) {
			m[to+path[len(from):]] = value
		}
	}
}

func (d debts) forgetFolder(folder string) {
	deleteKeys(d.files, folder)
	deleteKeys(d.notes, folder)
	deleteKeys(d.runs, folder)
	deleteKeys(d.doubts, folder)
}

func deleteKeys[T any](m map[string]T, folder string) {
	maps.DeleteFunc(m, func(path string, _ T) bool { return isIn(path, folder) })
}

// isTaken reports whether a command may refuse to write to a place, because it holds something of
// the user's or of a stopped run. The run in the directory own does not count.
func (q *sequence) isTaken(name, own string) bool {
	place := q.pathOf(name)
	for data, r := range q.owed.runs {
		isOther := isIn(data, q.project) && data != q.pathOf(own)
		if isOther && r.isStopped && (r.out == name || r.emitted == name) {
			return true
		}
	}
	isInTheWay := func(file, _ string) bool { return isIn(file, place) && file != place+"/notes.txt" }
	return q.owed.doubts[place] || len(snapshot(q.owed.files).find(isInTheWay)) > 0
}

// intent is a command with what the user may expect of it.
type intent struct {
	invocation
	// hasTypo demands a refusal, and mayBeRefused allows one.
	hasTypo, mayBeRefused bool
	// fails is set if the model is going to fail.
	fails bool
	// reads is the path of a recording that the command replays, or empty.
	reads string
}

// perform executes a command, and checks what holds for all commands.
func (q *sequence) perform(in intent) outcome {
	must(q.t, os.Chdir(q.onDisk(q.project)))
	o := q.execute(q.t, in.invocation)
	q.tell("%s$ %s", q.project, describe(in.invocation, o))
	before := q.files
	q.update()
	if o.code == command.BadUsage {
		if changes := before.changes(q.files); len(changes) > 0 {
			q.fail("a refused command has changed %q", changes)
		}
	}
	if in.reads != "" && q.files[in.reads] != before[in.reads] {
		q.fail("the command has not kept %s, which it reads", in.reads)
	}
	for _, file := range before.find(isCompleteSummary) {
		if !isCompleteSummary(file, q.files[file]) {
			q.fail("the complete results of %s have not given way to complete ones", file)
		}
	}
	q.checkExitCode(in, o)
	return o
}

func describe(in invocation, o outcome) string {
	text := "simnode " + strings.Join(in.args, " ")
	if in.ctrlC != 0 {
		text += fmt.Sprintf("  # Ctrl-C at %d", in.ctrlC)
	}
	if in.outage.count > 0 && o.hasStoreFailed {
		text += fmt.Sprintf("  # outage %+v", in.outage)
	}
	said := strings.ReplaceAll(strings.TrimSpace(o.stderr), "\n", "\n\t")
	return fmt.Sprintf("%s\n\texit %d  %s", text, o.code, said)
}

func (q *sequence) checkExitCode(in intent, o outcome) {
	isRight := false
	switch o.code {
	case command.Done:
		isRight = !in.hasTypo
	case command.BadUsage:
		isRight = in.hasTypo || in.mayBeRefused
		if o.hasStoreFailed && !isRight {
			q.fail("a failure of the store is taken for bad usage")
		}
	case command.Stopped, command.Interrupted:
		isRight = in.ctrlC == atOnce || (in.ctrlC > 0 && !in.hasTypo)
	case command.Failed:
		isRight = in.fails || o.hasStoreFailed
	case command.DiskHangs:
		isRight = o.hasStoreFailed
	}
	if !isRight {
		q.fail("the last command has no reason for exit code %d", o.code)
	}
}

// isCompleteSummary reports whether a file marks the main results of a place as complete.
func isCompleteSummary(file, text string) bool {
	if path.Base(file) != "summary.json" || !slices.Contains([]string{"day", "s", "sweep"}, path.Base(path.Dir(file))) {
		return false
	}
	var s struct{ Interrupted, Partial bool }
	return json.Unmarshal([]byte(text), &s) == nil && !s.Interrupted && !s.Partial
}

// update takes a new snapshot, and notes which stopped runs must be checked again.
func (q *sequence) update() {
	before := q.files
	q.files = q.takeSnapshot()
	changes := before.changes(q.files)
	for data, r := range q.owed.runs {
		project := path.Dir(data)
		isOfRun := func(file string) bool {
			return isIn(file, data) || isIn(file, project+"/"+r.out) || file == project+"/"+r.emitted
		}
		r.isChecked = r.isChecked && !slices.ContainsFunc(changes, isOfRun)
		q.owed.runs[data] = r
	}
}

func (q *sequence) checkNothingIsLost() {
	for file, text := range q.owed.files {
		if q.files[file] != text {
			q.fail("the user's %s is changed or gone", file)
		}
	}
	for key := range q.owed.notes {
		project, note := path.Split(key)
		if len(q.recordings(path.Clean(project), note)) == 0 {
			q.fail("the recorded input %s is gone", key)
		}
	}
	for _, data := range slices.Sorted(maps.Keys(q.owed.runs)) {
		if r := q.owed.runs[data]; r.isStopped && !r.isChecked {
			q.checkResumes(data, r)
			r.isChecked = true
			q.owed.runs[data] = r
		}
	}
}

// recordings lists the tables of inputs in a project that have a note.
func (q *sequence) recordings(project, note string) []string {
	return q.files.find(func(file, text string) bool {
		isTable := strings.Contains(path.Base(file), "inputs") && path.Ext(file) == ".csv"
		return isTable && isIn(file, project) && strings.Contains(text, note)
	})
}

// checkResumes resumes a stopped run on a copy of its project. The copy takes the project's place
// meanwhile, so that the run finds all paths as the user's own resume would.
func (q *sequence) checkResumes(data string, r storedRun) {
	project := path.Dir(data)
	want := q.digestOf(q.t, r.runSpec)
	place := q.onDisk(project)
	must(q.t, os.Rename(place, place+".original"))
	for file, text := range q.files {
		// The user would move a file that is in the way.
		_, isUsers := q.owed.files[file]
		if isIn(file, project) && !(isUsers && isIn(file, project+"/"+r.out)) {
			writeFile(q.t, q.onDisk(file), text)
		}
	}
	must(q.t, os.Chdir(place))
	in := invocation{args: append([]string{"resume", path.Base(data)}, r.live...)}
	if o := q.execute(q.t, in); o.code != command.Done || o.digest != want {
		q.fail("the stopped run %s does not resume to the digest %s, but %q: %s", data, want, o.digest, describe(in, o))
	}
	q.store.setObjects(q.files)
	must(q.t, os.RemoveAll(place))
	must(q.t, os.Rename(place+".original", place))
	if len(q.projects) > 1 {
		if changes := q.files.changes(q.takeSnapshot()); len(changes) > 0 {
			q.fail("a resume of %s changes %q in another project", data, changes)
		}
	}
}
