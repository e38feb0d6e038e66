package scenario

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// Identity is a run as its user wrote it. The engine uses it to recognise stored runs.
type Identity struct {
	// Bundle may be nil for a stored run of which only Hash is left.
	Bundle []byte
	// Options has the overrides. Match takes Models from the given run, and Tables too if the
	// stored run has none.
	Options Options
	// Hash is Scenario.Hash in hexadecimal, or empty if it is not known.
	Hash string
	// ModelVersion is valid if there are both a Hash and a Bundle.
	ModelVersion int
	// Declarations is the Scenario.Declarations that belongs to Hash, or empty.
	Declarations string
}

// Strictness says what must be equal for Match.
type Strictness int

const (
	// SameResults compares what can change a result, however it is written.
	SameResults Strictness = iota
	// SameValues compares the text of what can change the result of one run. It runs no setup.
	SameValues
	// SameText also compares the title, pace, recording and sweep.
	SameText
)

// presentationKeys returns the top-level keys that cannot change the result of one run.
func presentationKeys() []string { return []string{"title", "pace", "record", "sweep", apartKey} }

// Match decides whether given is the stored run. Only what the user wrote counts: no default, no
// correction, and not the content of a built-in scenario. If that content has changed, note says
// so. The error names what differs.
func Match(stored, given Identity, strictness Strictness) (note string, err error) {
	sameHash := strictness == SameResults && stored.Hash != "" && stored.Hash == given.Hash
	if sameHash && (stored.Bundle == nil || bytes.Equal(stored.Bundle, given.Bundle)) {
		return "", nil
	}
	now, err := unpack(given.Bundle, true)
	if err != nil {
		return "", bundleProblem(err)
	}
	if stored.Bundle == nil {
		return "", matchHash(stored.Hash, now, given.Options)
	}
	was, err := unpack(stored.Bundle, true)
	if err != nil {
		return "", bundleProblem(err)
	}
	if now.follow(was) {
		note = changedExample(now.path).Text
	}
	if sameHash {
		return note, nil
	}
	stored.Options.Models = given.Options.Models
	if stored.Options.Tables == nil {
		stored.Options.Tables = given.Options.Tables
	}
	c := comparison{was: side{Identity: stored, files: was}, now: side{Identity: given, files: now}}
	return note, c.compare(strictness)
}

// matchHash is Match for a run of which an earlier release has stored only the hash.
func matchHash(hash string, given *bundleSource, o Options) error {
	for index := range given.index.earlierForms() {
		given.index = index
		if given.hash(o) == hash {
			return nil
		}
	}
	return errors.New("the as-run.yaml among its results shows its model, seed, end, parameters " +
		"and input files")
}

// hash sets the scenario up without its states, and returns its hash, or "" if it is refused.
func (u *bundleSource) hash(o Options) string {
	o.Keep = keepNoState
	o.Rules = min(o.Rules.OrLatest(), ruleset.Spared)
	u.store = o.Tables
	s, err := loadFrom(u, u.path, u.scenario, o)
	if err != nil {
		return ""
	}
	return hex.EncodeToString(s.Hash[:])
}

// comparison collects the differences between a stored run and a given one.
type comparison struct {
	was, now    side
	differences []string
}

type side struct {
	Identity
	files *bundleSource
	// loader has the tree with all overrides applied.
	loader *loader
}

func (s *side) read(strictness Strictness) (err error) {
	if s.loader, err = s.files.asRun(s.Options).overridden(); err != nil {
		return err
	}
	s.loader.writeKeptDefaults()
	if err := s.loader.err(); err != nil {
		return err
	}
	if strictness != SameText {
		s.loader.root.Remove(presentationKeys()...)
	}
	for _, key := range []string{titlesKey, warning.AcceptKey} {
		if !s.loader.modelOwns(key) {
			s.loader.root.Remove(key)
		}
	}
	return nil
}

// version returns the version of the model with which the run started, if that is known.
func (s *side) version() (version int, known bool) {
	if d := s.files.index.Defaults; d != nil {
		return d.Version, true
	}
	return s.ModelVersion, s.Hash != ""
}

// shown returns the value at path for a message. n is nil if the user has not written one.
func (s *side) shown(path string, n *node) string {
	if n != nil {
		return shorten(n.Flow())
	}
	if path == "seed" {
		return "1"
	}
	if f := maps.Collect(s.loader.declaredFields())[path]; f != nil && f.defaultText != "" {
		return f.defaultText
	}
	return "not set"
}

func (c *comparison) compare(strictness Strictness) error {
	if err := cmp.Or(c.was.read(strictness), c.now.read(strictness)); err != nil {
		return err
	}
	model := c.now.loader.scenario.Model
	if was := c.was.loader.scenario.Model.Name; was != model.Name {
		return fmt.Errorf("model was %s and is now %s", was, model.Name)
	}
	if was, known := c.was.version(); known && was != model.Version {
		return fmt.Errorf("the version of model %s was %d and is now %d", model.Name, was, model.Version)
	}
	c.compareNodes("", c.was.loader.root, c.now.loader.root)
	c.compareListedDefaults()
	// Which files are read also depends on the program, so only a setup shows whether they matter.
	unpaired := c.compareFiles()
	if len(c.differences) == 0 && strictness == SameResults {
		c.differences = unpaired
	}
	if len(c.differences) == 0 || (strictness == SameResults && c.haveSameMeaning()) {
		return nil
	}
	const most = 5
	c.differences = wording.Abridge(c.differences, most)
	return errors.New(strings.Join(c.differences, "; "))
}

// haveSameMeaning reports whether the two sides differ only in spelling, units and the like.
func (c *comparison) haveSameMeaning() bool {
	hash := c.now.files.hash(c.now.Options)
	return hash != "" && (hash == c.was.Hash || hash == c.was.files.hash(c.was.Options))
}

func (c *comparison) addf(format string, args ...any) {
	c.differences = append(c.differences, fmt.Sprintf(format, args...))
}

// compareNodes compares two values, of which one or both may be nil.
func (c *comparison) compareNodes(path string, was, now *node) {
	alike := was != nil && now != nil && was.Kind == now.Kind
	switch {
	case was == nil && now == nil:
	case path == "params" || (c.holdsParams(path) && mayBeGroup(was) && mayBeGroup(now)),
		alike && was.Kind == yamltree.Mapping:
		c.compareMappings(path, was, now)
	case alike && len(was.Items) != len(now.Items):
		c.addf("%s had %d elements and now has %d", path, len(was.Items), len(now.Items))
	case alike && was.Kind == yamltree.List:
		for i := range was.Items {
			c.compareNodes(fmt.Sprintf("%s[%d]", path, i), was.Items[i], now.Items[i])
		}
	case !alike || was.Text != now.Text:
		c.addf("%s was %s and is now %s", path, c.was.shown(path, was), c.now.shown(path, now))
	}
}

// holdsParams reports whether the keys at path are parameters, whose order does not matter.
func (c *comparison) holdsParams(path string) bool {
	return path == "params" || c.now.loader.isGroup(path)
}

func (c *comparison) compareMappings(path string, was, now *node) {
	before := len(c.differences)
	keys := slices.Concat(keysOf(was), keysOf(now))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		c.compareNodes(join(path, key), was.Present(key), now.Present(key))
	}
	ordered := path != "" && !c.holdsParams(path)
	if ordered && len(c.differences) == before && !slices.Equal(keysOf(was), keysOf(now)) {
		c.addf("the keys of %s were %s and are now %s", path,
			shorten(fmt.Sprint(keysOf(was))), shorten(fmt.Sprint(keysOf(now))))
	}
}

func mayBeGroup(n *node) bool { return n == nil || n.Kind == yamltree.Mapping }

func keysOf(n *node) (keys []string) {
	if n == nil {
		return nil
	}
	for _, e := range n.Entries {
		keys = append(keys, e.Key)
	}
	return keys
}

// compareFiles compares the files that both sides have, and describes the others.
func (c *comparison) compareFiles() (unpaired []string) {
	was := c.was.files.fileHashes()
	now := c.now.files.fileHashes()
	for _, name := range slices.Sorted(maps.Keys(was)) {
		if now[name] == "" {
			unpaired = append(unpaired, "input file "+quote(name)+" is missing")
		} else if now[name] != was[name] {
			c.addf("input file %s has changed", quote(name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if was[name] == "" {
			unpaired = append(unpaired, "input file "+quote(name)+" is new")
		}
	}
	return unpaired
}

// CheckStored returns an error unless s, which was loaded from the bundle of a stored run, can
// continue that run. It adds to s.Warnings if the run may have started with other defaults.
func (s *Scenario) CheckStored(run Identity) error {
	switch {
	case s.Model.Version != run.ModelVersion:
		return fmt.Errorf("the run started with version %d of model %s, but this program has version %d",
			run.ModelVersion, s.Model.Name, s.Model.Version)
	case hex.EncodeToString(s.Hash[:]) == run.Hash:
		return nil
	case s.assumed != "":
		s.Warnings = append(s.Warnings, warning.Markf(warning.EarlierRules, "model",
			"model %s has other parameters or defaults than "+
				"when the run started, and that release did not store them: the run continues with %s; if "+
				"it started with other values, %s", s.Model.Name, s.assumed, startOverHelp))
		return nil
	case run.Declarations != "" && run.Declarations != s.Declarations:
		return nil // The hashes cannot be compared, and loading has reviewed each declaration.
	}
	return fmt.Errorf("this program sets the scenario up differently: model %s gets other values "+
		"from the same parameters and input files, or has another version of a part", s.Model.Name)
}

// assumedDefaults lists the defaults that a Go model uses, unless its bundle has stored them.
func (l *loader) assumedDefaults() string {
	if l.stored != nil || l.hasSections {
		return ""
	}
	list := []string{fmt.Sprint("end ", l.scenario.Program.End)}
	if space := l.chosen.Space; space != l.space && space == l.scenario.Space {
		list = append(list, fmt.Sprintf("space %+v", space))
	}
	for path, f := range l.declaredFields() {
		if f.hasDefault && !l.isGiven(path) {
			list = append(list, path+" "+quote(f.defaultText))
		}
	}
	return strings.Join(list, ", ")
}
