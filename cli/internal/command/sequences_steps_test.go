//go:build unix && !nocloud

package command_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/command"
)

// This file has what the user does. A step that finds nothing to work on does nothing.

const (
	// defaultOut is the output directory of s.yaml without --out.
	defaultOut = "out/s"
	storeOut   = bucket + "sweep"
)

// habits returns the steps of this user, the usual ones several times. Users differ, because a fault
// that takes four steps of one kind is rare in an even mix.
func (q *sequence) habits() []func() {
	onDisk := []func(){
		q.run, q.run, q.liveRun, q.liveRun, q.replay, q.replay, q.trial, q.trial, q.resume, q.resume, q.improvise,
		q.sweepToDirectory, q.renameProject, q.renameProject, q.copyProject, q.changeProject, q.moveRunDirectory, q.addFile, q.editResult, q.tidyUp,
	}
	inStore := []func(){q.sweepToStore, q.sweepToStore, q.sweepToStore, q.changeObject, q.tidyUp}
	switch q.random.IntN(8) {
	case 0:
		return inStore
	case 1:
		return append(onDisk, inStore...)
	}
	onDisk = slices.DeleteFunc(onDisk, func(func()) bool { return q.oneIn(3) })
	return append(onDisk, oneOf(q, q.run, q.liveRun))
}

// newRun is the command run while its flags are being drawn.
type newRun struct {
	intent
	storedRun
	data string
}

func (r *newRun) add(args ...string) { r.args = append(r.args, args...) }

func (q *sequence) drawOut() string { return oneOf(q, "day", "day", "day", defaultOut) }

func (q *sequence) drawRun(end string) *newRun {
	r := new(newRun)
	r.runSpec = runSpec{seed: oneOf(q, "1", "2"), end: end}
	r.out = q.drawOut()
	r.add("run", "s.yaml", "--seed", r.seed, "--end", end)
	if r.out != defaultOut {
		r.add("--out", r.out)
	}
	return r
}

func (q *sequence) drawCtrlC() int { return oneOf(q, 0, 0, 3, 12, 12, 25) }

// drawOutage returns an outage for any requests, or for those with one of the words.
func (q *sequence) drawOutage(words ...string) outage {
	if q.oneIn(3) {
		return outage{}
	}
	o := outage{count: oneOf(q, 1, 1000)}
	o.method = oneOf(q, "", "", "GET", "GET", "PUT", "LIST")
	o.word = oneOf(q, append(words, "", "")...)
	if o.word == "" {
		o.spared = q.random.IntN(oneOf(q, 8, 50))
	}
	return o
}

func (q *sequence) addData(r *newRun) {
	r.data = oneOf(q, "long", "long", "other")
	r.add("--data", r.data)
	_, isOccupied := q.owed.runs[q.pathOf(r.data)]
	if q.oneIn(2) {
		r.add("--fresh")
	} else {
		r.mayBeRefused = r.mayBeRefused || isOccupied
	}
	if q.oneIn(6) {
		r.add("--archive", q.unique(bucket+"archive"))
		r.outage = q.drawOutage()
	}
}

func (q *sequence) run() {
	r := q.drawRun("60s")
	r.ctrlC = q.drawCtrlC()
	if !q.oneIn(3) {
		q.addData(r)
	}
	q.start(r)
}

func (q *sequence) trial() {
	r := q.drawRun("5s")
	switch q.random.IntN(6) {
	case 0:
		r.add("--record", oneOf(q, "off", "summary", "raw"))
	case 1:
		r.add("--set", "params.fails=3")
		r.fails = true
	case 2:
		r.ctrlC = atOnce
	case 3:
		q.addData(r)
	}
	q.start(r)
}

func (q *sequence) liveRun() {
	r := q.drawRun("60s")
	r.ctrlC = q.drawCtrlC()
	feed := q.unique("feed") + ".csv"
	r.inputs = fmt.Sprintf("time,entity,text\n1s,1,%[1]s-a\n10s,1,%[1]s-b\n40s,1,%[1]s-c\n", q.unique("note"))
	q.write(q.pathOf(feed), r.inputs)
	r.live = []string{"--feed", feed}
	if q.oneIn(4) {
		r.emitted = "emitted.csv"
		r.live = append(r.live, "--emit", "rows=emitted.csv,every=20s")
	}
	r.add(r.live...)
	if q.oneIn(3) {
		q.addData(r)
	} else if q.oneIn(6) {
		r.add("--set", "params.fails=20")
		r.fails = true
	}
	q.start(r)
}

func (q *sequence) replay() {
	recordings := q.recordings(q.project, "note-")
	if len(recordings) == 0 {
		return
	}
	r := q.drawRun("60s")
	r.ctrlC = oneOf(q, 0, 0, 12)
	r.reads = oneOf(q, recordings...)
	r.inputs = q.files[r.reads]
	name := q.nameOf(r.reads)
	if _, hasScenario := q.files[path.Dir(r.reads)+"/as-run.yaml"]; hasScenario && path.Base(name) == "inputs.csv" {
		name = oneOf(q, name, path.Dir(name))
	}
	r.add("--inputs", name)
	r.mayBeRefused = isIn(name, r.out+"/new-results") // The run would record there.
	if q.oneIn(4) {
		q.addData(r)
	}
	q.start(r)
}

// improvise gives a command a place that has another purpose. It may end in any way that loses nothing.
func (q *sequence) improvise() {
	out := q.drawOut()
	in := intent{mayBeRefused: true, fails: true}
	lines := []string{
		"run " + out + " --out " + out, "run " + out + "/new-results --out " + out,
		"run s.yaml --out " + out + "/new-results", "sweep w.yaml --replications 2 --out " + out + "/new-results",
		"run s.yaml --out long",
	}
	line := oneOf(q, lines...)
	if recordings := q.recordings(q.project, "note-"); len(recordings) > 0 && q.oneIn(3) {
		in.reads = oneOf(q, recordings...)
		line = "run s.yaml --out " + out + " --feed " + q.nameOf(in.reads)
	}
	in.args = strings.Fields(line)
	place := in.args[slices.Index(in.args, "--out")+1]
	if q.perform(in).code != command.BadUsage && place != out {
		q.owed.doubts[q.pathOf(strings.TrimSuffix(place, "/new-results"))] = true
	}
}

// mistype adds a mistake to some commands.
func (q *sequence) mistype(in *intent) {
	// A run that records nothing ignores its --out.
	if !q.oneIn(5) || slices.Contains(in.args, "off") {
		return
	}
	mistakes := [][]string{{"--set", "params.nosuch=1"}, {"--end", "soon"}, {"--nosuch"}}
	if in.args[0] == "sweep" {
		mistakes = append(mistakes, []string{"--vary", "params.nosuch=1,2"}, []string{"--runs-csv", "s.yaml"},
			[]string{"--set", "sweep.outputs=[series.nosuch.mean]"}, []string{"--inputs", "nosuch.csv"})
	} else {
		q.write(q.pathOf("lines.csv"), "time,entity,text\n30s,1,late\n")
		mistakes = append(mistakes, []string{"--feed", "nosuch.csv"}, []string{"--feed", "lines.csv,entity=nosuch"},
			[]string{"--feed", "lines.csv,input=nosuch"}, []string{"--feed", "lines.csv,nosuch=text"},
			[]string{"--emit", "nosuch=emitted.csv"}, []string{"--emit", "rows=s.yaml"},
			[]string{"--emit", "rows=nosuch/rows.csv"}, []string{"--cpuprofile", "s.yaml"},
			[]string{"--out", "s.yaml"}, []string{"--archive", "s.yaml"})
	}
	in.args = append(in.args, oneOf(q, mistakes...)...)
	in.hasTypo = true
}

// start performs the command run, and notes what simnode owes from then on.
func (q *sequence) start(r *newRun) {
	q.mistype(&r.intent)
	for _, place := range []string{r.out, r.data, r.emitted} {
		r.mayBeRefused = r.mayBeRefused || (place != "" && q.isTaken(place, r.data))
	}
	before := q.files
	o := q.perform(r.intent)
	if o.code == command.BadUsage {
		return
	}
	for data, other := range q.owed.runs {
		file := path.Dir(data) + "/" + other.emitted
		if other.isStopped && data != q.pathOf(r.data) && before[file] != "" && q.files[file] != before[file] {
			q.fail("%s is changed, which the stopped run %s continues", file, data)
		}
	}
	if r.data != "" { // Any earlier run there was named with --fresh.
		q.abandon(q.pathOf(r.data))
	}
	q.conclude(r.data, r.storedRun, o)
}

// abandon forgets a run that the user has given up.
func (q *sequence) abandon(data string) {
	if r := q.owed.runs[data]; r.isStopped {
		q.doubtPlacesOf(r)
	}
	delete(q.owed.runs, data)
}

// doubtPlacesOf notes that simnode cannot know whether a run still needs its files.
func (q *sequence) doubtPlacesOf(r storedRun) {
	q.owed.doubts[q.pathOf(r.out)] = true
	if r.emitted != "" {
		q.owed.doubts[q.pathOf(r.emitted)] = true
	}
}

// conclude notes what a run or resume that was not refused has left.
func (q *sequence) conclude(data string, r storedRun, o outcome) {
	if len(r.live) > 0 {
		for _, note := range o.notes {
			q.owed.notes[q.pathOf(note)] = true
		}
	}
	if o.code == command.Done {
		if want := q.digestOf(q.t, r.runSpec); o.digest != want {
			q.fail("the digest is %s, and that of an undisturbed run %s", o.digest, want)
		}
	}
	if data == "" {
		return
	}
	r.isChecked = false
	r.isStopped = o.code == command.Stopped || (r.isStopped && o.code != command.Done)
	if o.code == command.Done || r.isStopped {
		q.owed.runs[q.pathOf(data)] = r
	} else {
		q.owed.doubts[q.pathOf(data)] = true
		q.doubtPlacesOf(r)
	}
}

// drawStoredRun returns the path of a run directory in this project, or "".
func (q *sequence) drawStoredRun() string {
	all := slices.Sorted(maps.Keys(q.owed.runs))
	here := slices.DeleteFunc(all, func(data string) bool { return !isIn(data, q.project) })
	if len(here) == 0 {
		return ""
	}
	return oneOf(q, here...)
}

func (q *sequence) resume() {
	data := q.drawStoredRun()
	if data == "" {
		return
	}
	r := q.owed.runs[data]
	earlierOut := r.out
	name := q.nameOf(data)
	in := intent{mayBeRefused: !r.isStopped || q.isTaken(r.out, name)}
	in.args = append([]string{"resume", name}, r.live...)
	in.ctrlC = oneOf(q, 0, 0, 30, 70)
	if !r.isStopped {
		r.end = cmp.Or(map[string]string{"5s": "60s", "60s": "100s"}[r.end], r.end)
		in.args = append(in.args, "--end", r.end)
	} else {
		q.mistype(&in)
	}
	if out := q.drawOut(); out != r.out && !in.hasTypo && q.oneIn(2) {
		in.args = append(in.args, "--out", out)
		in.mayBeRefused = in.mayBeRefused || q.isTaken(out, name)
		r.out = out
	}
	in.outage = q.drawOutage()
	o := q.perform(in)
	if o.code == command.BadUsage {
		return
	}
	if r.out != earlierOut { // A copy of the run directory may still need the files there.
		q.owed.doubts[q.pathOf(earlierOut)] = true
	}
	q.conclude(name, r, o)
}

func (q *sequence) sweepToDirectory() { q.sweep(q.drawOut()) }

func (q *sequence) sweepToStore() { q.sweep(storeOut) }

func (q *sequence) sweep(out string) {
	in := intent{mayBeRefused: q.isTaken(out, "")}
	replications := oneOf(q, "2", "3")
	if q.oneIn(3) {
		replications = "90000"
		in.ctrlC = 1
	}
	in.args = []string{"sweep", "w.yaml", "--replications", replications, "--out", out}
	if q.oneIn(5) {
		in.args = append(in.args, "--fresh")
	}
	if _, hasResults := q.files[storeOut+"/summary.json"]; hasResults || q.oneIn(3) {
		in.outage = q.drawOutage("ledger", "sweep/summary.json", "sweep/summary.json", "points.csv", ".written")
	}
	q.mistype(&in)
	if o := q.perform(in); o.code == command.Done && q.files[q.pathOf(out)+"/points.csv"] != q.pointsOf(q.t, replications) {
		q.fail("points.csv is not that of an undisturbed sweep")
	}
}

func (q *sequence) rename(from, to string) {
	q.tell("mv %s %s", from, to)
	must(q.t, os.Rename(q.onDisk(from), q.onDisk(to)))
	q.owed.copyFolder(from, to)
	q.owed.forgetFolder(from)
	q.update()
}

func (q *sequence) renameProject() {
	to := q.unique("renamed")
	q.rename(q.project, to)
	q.projects[slices.Index(q.projects, q.project)] = to
	q.project = to
}

func (q *sequence) copyProject() {
	to := q.unique("copy")
	if !slices.Contains(q.projects, "study") { // A copy may take the place that paths still name.
		to = "study"
	}
	q.tell("cp -r %s %s", q.project, to)
	must(q.t, os.CopyFS(q.onDisk(to), os.DirFS(q.onDisk(q.project))))
	q.owed.copyFolder(q.project, to)
	q.projects = append(q.projects, to)
	q.project = to
	q.update()
}

func (q *sequence) changeProject() { q.project = oneOf(q, q.projects...) }

func (q *sequence) moveRunDirectory() {
	data := q.drawStoredRun()
	if data == "" {
		return
	}
	if q.oneIn(3) {
		q.tell("rm -r %s", data)
		must(q.t, os.RemoveAll(q.onDisk(data)))
		q.abandon(data)
		q.owed.forgetFolder(data)
		q.update()
		return
	}
	q.rename(data, q.pathOf(q.unique("moved")))
}

func (q *sequence) addFile() {
	out := q.drawOut()
	file := q.pathOf(oneOf(q, out+"/notes.txt", out+"/new-results/notes.txt", out+"/series.csv", out+"/rows.csv",
		out+"/points.csv", out+"/inputs.csv", "emitted.csv", "long/mine.txt"))
	if _, exists := q.files[file]; !exists {
		q.tell("echo mine >%s", file)
		q.write(file, q.unique("mine")+"\n")
	}
}

// editResult adds an empty line to a file of results, which still can be read afterwards.
func (q *sequence) editResult() {
	results := q.files.find(func(file, _ string) bool {
		_, hasEnded := q.files[path.Dir(file)+"/summary.json"]
		return hasEnded && isIn(file, q.project) && slices.Contains([]string{".csv", ".json", ".yaml"}, path.Ext(file))
	})
	if len(results) > 0 {
		file := oneOf(q, results...)
		q.tell("echo >>%s", file)
		q.write(file, q.files[file]+"\n")
	}
}

// changeObject writes or edits an object beside the results of a sweep.
func (q *sequence) changeObject() {
	object := storeOut + oneOf(q, "/points.csv", "/points.csv", "/summary.json", "/report.html", "/notes.txt")
	q.store.cold[object] = q.oneIn(2)
	q.tell("edit %s  # in an archive class: %t", object, q.store.cold[object])
	q.write(object, q.files[object]+"\n")
}

// tidyUp moves the user's files out of the places of results, as a refusal advises.
func (q *sequence) tidyUp() {
	for _, file := range slices.Sorted(maps.Keys(q.owed.files)) {
		switch {
		case isIn(file, storeOut):
			q.tell("remove %s", file)
			delete(q.owed.files, file)
			delete(q.store.cold, file)
			delete(q.files, file)
			q.store.setObjects(q.files)
		case isIn(file, q.project) && path.Dir(file) != q.project:
			q.rename(file, q.pathOf(q.unique("kept")+"-"+path.Base(file)))
		}
	}
}
