package scenario

import (
	"bytes"
	"io/fs"
	"iter"
	"maps"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/sim"
)

func keepNoState(sim.EntityID, uintptr) bool { return false }

// fileHashes returns the SHA-256 of each input file, by name.
func (u *bundleSource) fileHashes() map[string]string {
	hashes := map[string]string{}
	for _, input := range u.asRun(Options{}).inputs() {
		hashes[input.Name] = input.sourceHash()
	}
	return hashes
}

// isEmbedded reports whether this program has a built-in file with that name and content.
func isEmbedded(name string, data []byte) bool {
	own, err := fs.ReadFile(scenarios.Files(), name)
	return err == nil && bytes.Equal(own, data)
}

// isExample reports whether the scenario is a built-in one, as this program has it.
func (u *bundleSource) isExample() bool { return isEmbedded(u.path+".yaml", u.scenario) }

// ownFiles lists the files of the example named path that its user has replaced.
func ownFiles(path string, text []byte, files map[string][]byte) (names []string) {
	example, ok := scenarios.Find(path)
	if !ok {
		return nil
	}
	if !isEmbedded(path+".yaml", text) {
		names = append(names, path)
	}
	for _, name := range example.Data {
		if data, read := files[name]; read && !isEmbedded(name, data) {
			names = append(names, name)
		}
	}
	return names
}

// isOwn reports whether the bundle is known to have its user's file in place of a built-in one.
func (u *bundleSource) isOwn(name string) bool {
	return u.index.Defaults != nil && slices.Contains(u.index.Defaults.OwnFiles, name)
}

func changedExample(name string) *fault {
	return faultf("for the new one, "+startOverHelp, "the built-in scenario %s has changed since "+
		"the run started, so the run continues from its stored copy", name)
}

// reviewExample warns if a run is of a built-in scenario that has changed since it was packed.
func (l *loader) reviewExample() {
	bundle, ok := l.files.(*bundleSource)
	if !ok || bundle.index == nil {
		return
	}
	text, err := fs.ReadFile(scenarios.Files(), bundle.path+".yaml")
	if err != nil || !sameExample(text, bundle.scenario) {
		text = bundle.scenario
	}
	differing := ownFiles(bundle.path, text, bundle.files)
	if len(slices.DeleteFunc(differing, bundle.isOwn)) > 0 {
		l.warn(warning.EarlierRules, place{File: l.file}, "", changedExample(bundle.path))
	}
}

// follow replaces everything in the bundle that the user has not written, such as defaults, by what
// the bundle of a stored run has. It reports whether that has changed a built-in scenario.
func (u *bundleSource) follow(run *bundleSource) (changed bool) {
	index := *u.index
	index.Corrections = run.index.Corrections
	index.Tolerant = run.tolerant
	index.Defaults = nil
	if was := run.index.Defaults; was != nil {
		index.Defaults = was.forAllOverrides()
		for _, declared := range was.Fields {
			if declared.Default != nil {
				u.addFile(run, *declared.Default)
			}
		}
	}
	u.index = &index
	u.tolerant = run.tolerant
	u.followWorkbooks(run)
	u.followZone(run)
	return u.followExample(run)
}

func (d defaults) forAllOverrides() *defaults {
	if d.Setup != nil {
		d.Setup = new(*d.Setup)
		d.Setup.Values = ""
	}
	return &d
}

// addFile copies a file from another bundle, if only that bundle has it.
func (u *bundleSource) addFile(from *bundleSource, name string) {
	_, has := u.files[name]
	if data, ok := from.files[name]; ok && !has {
		u.files[name] = data
	}
}

// followExample is follow for the text and the files of a built-in scenario.
func (u *bundleSource) followExample(run *bundleSource) (changed bool) {
	if !u.isExample() || run.path != u.path || run.isOwn(run.path) {
		return false
	}
	changed = !sameExample(u.scenario, run.scenario)
	if !sameButForTitles(u.scenario, run.scenario) {
		u.takeText(run.scenario)
	}
	for name, data := range run.files {
		u.addFile(run, name)
		if isEmbedded(name, u.files[name]) && !run.isOwn(name) {
			changed = changed || !bytes.Equal(u.files[name], data)
			u.files[name] = data
		}
	}
	return changed
}

// takeText gives a built-in scenario an earlier text, and drops the built-in files that it has
// gained since. The identity of stored work covers the files of its bundle.
func (u *bundleSource) takeText(earlier []byte) {
	maps.DeleteFunc(u.files, func(name string, data []byte) bool {
		isGained := bytes.Contains(u.scenario, []byte(name)) && !bytes.Contains(earlier, []byte(name))
		return isGained && isEmbedded(name, data)
	})
	u.scenario = earlier
}

// Continued returns a bundle with what the user wrote in given, and with the defaults, corrections
// and built-in scenario of the bundle of a stored run. The engine uses it to continue sweeps.
func Continued(run, given []byte) ([]byte, error) {
	was, err := unpack(run, true)
	if err != nil {
		return nil, bundleProblem(err)
	}
	now, err := unpack(given, true)
	if err != nil {
		return nil, bundleProblem(err)
	}
	// An as-run.yaml contains its overrides, so only its files can stand for a built-in scenario.
	if filepath.Base(was.path) == asrun.Scenario && now.isExample() {
		was.path = now.path
		was.scenario = now.releasedText()
	}
	now.follow(was)
	now.index.Defaults = was.index.Defaults
	return now.pack()
}

// Written returns a short text that stands for what the user wrote in a bundle: the name of an
// unchanged built-in scenario, or else a hash. The engine keeps it where it cannot keep the bundle.
func Written(bundle []byte) (string, error) {
	u, err := unpack(bundle, true)
	if err != nil {
		return "", bundleProblem(err)
	}
	hashes := u.fileHashes()
	text := stored.Hash(u.scenario)
	if u.isExample() {
		text = u.path
		maps.DeleteFunc(hashes, func(name, _ string) bool { return isEmbedded(name, u.files[name]) })
		if len(hashes) == 0 {
			return text, nil
		}
	}
	h := newHasher()
	h.text(text)
	for _, name := range slices.Sorted(maps.Keys(hashes)) {
		h.text(name)
		h.text(hashes[name])
	}
	return h.short(), nil
}

// EarlierForms yields the bundles into which earlier releases may have packed the same files, for
// the engine to compare with the hashes that they have kept. A damaged bundle has none.
func EarlierForms(bundle []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		u, err := unpack(bundle, true)
		if err != nil {
			return
		}
		if u.isExample() {
			u.takeText(u.releasedText())
		}
		for index := range u.index.earlierForms() {
			u.index = index
			if data, err := u.pack(); err != nil || !yield(data) {
				return
			}
		}
	}
}

// earlierForms yields the index as the releases that stored no defaults may have written it. They
// listed at most two corrections.
func (c contents) earlierForms() iter.Seq[*contents] {
	const mostTried = 8 // A bundle from a client may list any number.
	corrections := c.Corrections[:min(len(c.Corrections), mostTried)]
	c.Defaults = nil
	c.Listed = nil
	c.Sheets = nil
	c.Corrections = nil
	forms := []*contents{new(c)}
	for i, first := range corrections {
		c.Corrections = []string{first}
		forms = append(forms, new(c))
		for _, second := range corrections[i+1:] {
			c.Corrections = []string{first, second}
			forms = append(forms, new(c))
		}
	}
	return slices.Values(forms)
}
