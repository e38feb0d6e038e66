package scenario

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/flate"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/scenario/internal/workbook"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// AsRun is a scenario as an output directory holds it: as-run.yaml, a scenario with all overrides
// applied, and as-run.inputs.zip, a copy of its input files. Load accepts the first and finds the
// second beside it. Neither depends on the place, pace, regions or nodes of the run.
type AsRun struct {
	// Level, unless empty, overrides record.level.
	Level string
	// From is the checkpoint that the replications of a sweep start from, if any.
	From string
	// Builds names the executables that have computed the results, if any have yet.
	Builds []string
	// Origins says what those of Builds that are not this program were built from, if that is known.
	Origins []version.Origin

	path     string
	text     []byte
	options  Options
	verbatim bool
	files    map[string][]byte
	large    []LargeTable
	sheets   sheetChoices
	shown    func(name string) string
	// defaults is nil unless the scenario comes from a bundle.
	defaults *defaults
	// listed is nil unless the scenario is itself an as-run.yaml.
	listed listedDefaults
	// earlierSeeds is the result of hasEarlierSeeds.
	earlierSeeds bool
}

// asRunInput describes an input file in the as_run section.
type asRunInput struct {
	// Name is the name that the scenario uses.
	Name string `yaml:"name"`
	// Copy is the name in the zip file.
	Copy   string `yaml:"copy"`
	Bytes  int64  `yaml:"bytes"`
	SHA256 string `yaml:"sha256"`
	// Either data is set or, for a table that is not in memory, large.
	data  []byte
	large *LargeTable
}

// LoadAsRun is like Load, but also returns the scenario text and input files that it read. Unlike
// Pack, it has no size limit of its own. With Options.Cache, it reuses the setup of an earlier call
// that differs only in the seed, if the model allows that and no file has changed.
func LoadAsRun(path string, o Options) (*Scenario, *AsRun, error) {
	f, err := find(path, o)
	if err != nil {
		return nil, nil, err
	}
	c := toCompile(f, o)
	if s, a := o.Cache.findCompiled(c).instance(o); s != nil {
		return s, a, nil
	}
	files := &keepingSource{source: f.files, left: math.MaxInt64 - 1, kept: map[string][]byte{}}
	l, err := loaded(files, f.path, f.text, o)
	if err != nil {
		return nil, nil, err
	}
	a := &AsRun{path: f.path, text: f.text, options: o, verbatim: isVerbatim(files), files: files.kept}
	a.shown, a.large = f.files.shown, files.largeTables()
	a.sheets = files.sheets
	a.earlierSeeds = l.earlierSeeds
	a.listed = l.listed
	if packed, ok := f.files.(packedScenario); ok {
		a.options.Tables = packed.store
	} else if o.Tables == nil {
		a.options.Tables = InPlace
	}
	if c != nil {
		c.loader, c.asRun = l, a
		if s, own := c.instance(o); s != nil {
			o.Cache.keepCompiled(c)
			return s, own, nil
		}
	}
	return l.scenario, a, nil
}

// BundleAsRun returns the scenario or sweep in a bundle, which has been loaded with o.
func BundleAsRun(bundle []byte, o Options) (*AsRun, error) {
	b, err := unpack(bundle, true)
	if err != nil {
		return nil, bundleProblem(err)
	}
	return b.asRun(o), nil
}

func (u *bundleSource) asRun(o Options) *AsRun {
	return &AsRun{path: u.path, text: u.scenario, options: o, verbatim: isVerbatim(u), files: u.files,
		large: u.large, sheets: u.index.Sheets, shown: u.shown, defaults: u.index.Defaults,
		listed: u.index.Listed, earlierSeeds: u.index.hasEarlierSeeds()}
}

// inputs describes the input files in the order of their names. A copy's name has no directory, so
// that unpacking the zip file by hand is safe.
func (a *AsRun) inputs() (list []asRunInput) {
	byName := map[string]asRunInput{}
	for name, data := range a.files {
		byName[name] = asRunInput{Name: name, Bytes: int64(len(data)), SHA256: stored.Hash(data), data: data}
	}
	for _, t := range a.large {
		byName[t.Name] = asRunInput{Name: t.Name, Bytes: t.Bytes, SHA256: t.SHA256, large: &t}
	}
	for i, name := range slices.Sorted(maps.Keys(byName)) {
		in := byName[name]
		in.Copy = fmt.Sprintf("%d-%s", i+1, path.Base(strings.ReplaceAll(name, `\`, "/")))
		list = append(list, in)
	}
	return list
}

// writeZip writes the copies of the inputs. Equal inputs give equal bytes.
func (a *AsRun) writeZip(to io.Writer, inputs []asRunInput) error {
	date := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	z := zip.NewWriter(to)
	z.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(w, flate.BestSpeed)
	})
	for _, in := range inputs {
		h := &zip.FileHeader{Name: in.Copy, Method: zip.Deflate, Modified: date}
		if in.large != nil {
			h.Method = zip.Store // It is streamed from where it is in the zip file.
		}
		w, err := z.CreateHeader(h)
		if err == nil && in.large != nil {
			err = in.large.Copy(w, a.options.Tables)
		} else if err == nil {
			_, err = w.Write(in.data)
		}
		if err != nil {
			return err
		}
	}
	return errors.Join(z.SetComment(asrun.InputsComment), z.Close())
}

// Write writes the files to dir, replacing those of an earlier run, and returns their names. It
// refuses to replace a file that a user has written or edited.
func (a *AsRun) Write(dir string) (names []string, err error) {
	inputs := a.inputs()
	for i, in := range inputs {
		if inputs[i], err = a.withoutUnreadSheets(in); err != nil {
			return nil, err
		}
	}
	var writeZip func(io.Writer) error
	if len(inputs) > 0 {
		writeZip = func(to io.Writer) error { return a.writeZip(to, inputs) }
	}
	text, err := a.render(inputs)
	if err == nil {
		err = asrun.Write(dir, asrun.Seal(text), writeZip, a.Modes(dir))
	}
	if err != nil {
		return nil, err
	}
	return asrun.Names(dir), nil
}

// Modes returns the modes with which copies in dir are no easier to read than the user's files.
func (a *AsRun) Modes(dir string) asrun.Modes {
	var text, files []secret.Source
	if !isEmbedded(a.path+".yaml", a.text) {
		text = append(text, sourceAt(a.path, int64(len(a.text))))
	}
	for name, data := range a.files {
		if !isEmbedded(name, data) {
			files = append(files, sourceAt(a.shown(name), workbook.Size(data)))
		}
	}
	for _, t := range a.large {
		files = append(files, sourceAt(a.shown(t.Name), t.Bytes))
	}
	return asrun.Modes{Scenario: secret.CopyMode(dir, text...), Inputs: secret.CopyMode(dir, files...)}
}

// sourceAt returns the file on the disk from which some bytes were read. For a run that repeats
// another, that is one of the other's copies, whose size is not theirs.
func sourceAt(shown string, bytes int64) secret.Source {
	for _, path := range []string{shown, filepath.Dir(shown)} {
		if asrun.Is(filepath.Base(path)) {
			return secret.Source{Path: path, Bytes: secret.AnySize}
		}
	}
	return secret.Source{Path: shown, Bytes: bytes}
}

// overridden returns a loader whose tree has all overrides applied. It has read no parameter.
func (a *AsRun) overridden() (*loader, error) {
	o := a.options
	l := newLoader(nil, a.path, o)
	l.stored = a.defaults
	l.listed = a.listed
	l.earlierSeeds = a.earlierSeeds
	if l.root = parseYAML(l.file, migrateText(a.text, l.isSpared()), &l.problemList); l.root == nil {
		return nil, l.err()
	}
	l.root.Kind = yamltree.Mapping // An empty file gets everything from overrides.
	l.applySets("model")
	l.readModel()
	l.applySets("")
	l.applyVary()
	flags := [][2]string{{"seed", o.Seed}, {"end", o.End}, {"record.level", a.Level}}
	if o.Replications > 0 {
		l.root.Present("sweep").Remove("until", "fewest", "most")
		flags = append(flags, [2]string{"sweep.replications", strconv.Itoa(o.Replications)})
	}
	for _, flag := range flags {
		at := (place{File: setFlag})
		if flag[1] != "" {
			if f := l.set(at, flag[0], &node{Kind: yamltree.Scalar, At: at, Text: flag[1]}); f != nil {
				l.add(at, flag[0], f)
			}
		}
	}
	return l, l.err()
}

// render returns as-run.yaml without its checksum.
func (a *AsRun) render(inputs []asRunInput) ([]byte, error) {
	l, err := a.overridden()
	if err != nil {
		return nil, err
	}
	l.root.Remove("pace")
	l.writeSeeds()
	if l.hasSections {
		l.own.wrapTexts(l.root.Present("params"))
	}
	w := new(bytes.Buffer)
	fmt.Fprintf(w, "# The scenario as it ran. To repeat it, pass this file to the run or sweep command.\n")
	for _, key := range l.sections() {
		if e := l.root.Get(key); e != nil {
			w.WriteString(e.Block("", a.path))
		}
	}
	fmt.Fprintf(w, "\n%s:\n  program: %s\n", asRunKey, yamltree.Quote(version.SharedProgram()))
	fmt.Fprintf(w, "  model_version: %d\n", l.scenario.Model.Version)
	asrun.WritePrograms(w, a.Builds, a.Origins)
	if a.From != "" {
		fmt.Fprintf(w, "  from: %s  # pass this to sweep --from\n", yamltree.Quote(filepath.ToSlash(a.From)))
	}
	if a.verbatim {
		fmt.Fprintf(w, "  verbatim: true  # tables are plain CSV, as an earlier release read them\n")
	}
	l.writeDefaults(w)
	if len(inputs) > 0 {
		fmt.Fprintf(w, "  inputs:  # read from their copies in %s\n", asrun.Inputs)
	}
	for _, in := range inputs {
		fmt.Fprintf(w, "    - name: %q\n      copy: %q\n      bytes: %d\n      sha256: %q\n",
			in.Name, in.Copy, in.Bytes, in.SHA256)
		if whole := in.sourceHash(); whole != in.SHA256 {
			fmt.Fprintf(w, "      # only the sheets that were read; the whole workbook had the SHA-256 %s\n", whole)
		}
	}
	return w.Bytes(), nil
}
