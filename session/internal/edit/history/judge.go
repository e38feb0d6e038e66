package history

import "slices"

// maxJudgedBytes bounds the older versions that are parsed for one save of another program.
const maxJudgedBytes = 4 << 20

// judge sets and clears the marks of a log, for a text that is about to be added.
type judge struct {
	log  *Log
	text string
	// documents has the versions that have been parsed, by their IDs.
	documents map[int]*document
}

// newText stands for the ID that the judge's text does not have yet.
const newText = -1

func newJudge(l *Log, text string) judge { return judge{l, text, map[int]*document{}} }

// document returns nil for a version that is gone or unreadable.
func (j judge) document(id int) *document {
	d, ok := j.documents[id]
	if ok {
		return d
	}
	if id == newText {
		d = parse(j.text)
	} else if text, err := j.log.Text(id); err == nil {
		d = parse(text)
	}
	j.documents[id] = d
	return d
}

// fate tells what the version later has made of the edits that lead from base to edited. Nothing is
// known if a version cannot be read: no mark is then set or cleared.
func (j judge) fate(base, edited, later int) fate {
	documents := []*document{j.document(base), j.document(edited), j.document(later)}
	if slices.Contains(documents, nil) {
		return fate{}
	}
	return fateOf(documents[0], documents[1], documents[2])
}

// clearReturned clears the marks of the versions whose edits are all in the text.
func (j judge) clearReturned() {
	for i, v := range j.log.versions {
		if !v.IsLacking() {
			continue
		}
		if f := j.fate(v.Base, v.ID, newText); f.kept > 0 && f.undone+f.changed == 0 {
			j.log.versions[i].Mark = ""
		}
	}
}

// markOverwritten marks the version that the text replaces, if the text may be a stale save.
//
// A stale save comes from some earlier version, its base, and so has none of the edits since. One
// edit that it does have proves that its writer has read the file, and changes the rest on purpose.
func (j judge) markOverwritten() {
	earlier := j.earlier()
	lastOfPage := slices.IndexFunc(earlier, func(v *Version) bool { return v.Origin == Page })
	if lastOfPage < 0 || earlier[0].Mark == Dismissed {
		return
	}
	replaced := earlier[0]
	page := earlier[lastOfPage]
	replaced.Mark = ""
	mostUndone := 0
	for _, base := range affordable(earlier[lastOfPage+1:]) {
		f := j.fate(base, replaced.ID, newText)
		switch {
		case f.kept > 0:
		case f.undone > mostUndone && j.costsEdits(base, page.ID, replaced.ID):
			mostUndone = f.undone
			replaced.Mark = Lost
			replaced.Base = base
		case f.changed > 0 && replaced == page && replaced.Mark == "":
			replaced.Mark = Changed
			replaced.Base = base
		}
	}
}

// costsEdits reports whether the text undoes edits of the page that the file still had. Another
// program may take back its own changes as it likes.
func (j judge) costsEdits(base, page, replaced int) bool {
	return j.fate(base, page, newText).undone > 0 && j.fate(base, page, replaced).kept > 0
}

// earlier returns the versions that the file has had, newest first. It leaves out another program's
// latest saves while they are not YAML, so that the save which mends a typo is judged in their
// place, and more exactly.
func (j judge) earlier() (versions []*Version) {
	for i, v := range slices.Backward(j.log.versions) {
		isPassing := versions == nil && v.Origin == Outside && !j.isYAML(v.ID)
		if v.Origin != Unsaved && !isPassing {
			versions = append(versions, &j.log.versions[i])
		}
	}
	return versions
}

func (j judge) isYAML(id int) bool {
	d := j.document(id)
	return d != nil && d.tree != nil
}

// affordable returns the IDs of the first versions, up to maxJudgedBytes, and in any case that of
// the first version from outside, which a text editor most likely holds.
func affordable(versions []*Version) (ids []int) {
	firstOutside := slices.IndexFunc(versions, func(v *Version) bool { return v.Origin == Outside })
	bytes := 0
	for i, v := range versions {
		if bytes < maxJudgedBytes || i == firstOutside {
			ids = append(ids, v.ID)
		}
		bytes += v.Bytes
	}
	return ids
}
