package spotcheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// Build identifies an executable. The zero value is a release that did not identify itself.
type Build struct {
	// Hash is version.Build.
	Hash string `json:"hash"`
	// Commit is version.Commit.
	Commit string `json:"commit,omitempty"`
	// Origin is nil for the releases up to 1.4, and in the rows of a sweep.
	Origin *version.Origin `json:"origin,omitempty"`
}

// ThisBuild returns the build of the running program.
func ThisBuild() Build {
	return Build{Hash: version.Build(), Commit: version.Commit(), Origin: new(version.ThisOrigin())}
}

// String names the build. Builds with the same name have the same models.
func (b Build) String() string {
	switch {
	case b.Commit != "":
		return "the build of commit " + summary.OneLine(b.Commit)
	case b.Hash != "":
		return "build " + summary.OneLine(b.Hash)
	}
	return "the build of an earlier release"
}

// Listed returns builds as result files list them: each hash once, and "unknown" for a release that
// did not identify itself.
func Listed(builds []Build) (hashes []string) {
	for _, b := range builds {
		if hash := cmp.Or(b.Hash, "unknown"); !slices.Contains(hashes, hash) {
			hashes = append(hashes, hash)
		}
	}
	return hashes
}

// Origins returns the origins that some builds have stored.
func Origins(builds []Build) (known []version.Origin) {
	for _, b := range builds {
		if b.Origin != nil {
			known = append(known, *b.Origin)
		}
	}
	return known
}

// programName is String, but gives all builds of this program the name of the running one.
func (b Build) programName() string {
	if version.IsThisProgram(b.Hash) {
		b = ThisBuild()
	}
	return b.String()
}

// BuildsWarning returns the warning for results that several builds have computed, or that another
// build has requested. It returns "" if all builds have the same name. requester may be nil.
func BuildsWarning(computed []Build, requester *Build) string {
	var names []string
	for _, b := range computed {
		names = append(names, b.programName())
	}
	slices.Sort(names)
	names = slices.Compact(names)
	text := "these results were computed by " + joinBuilds(names)
	if requester != nil && len(names) > 0 && !slices.Contains(names, requester.programName()) {
		text += fmt.Sprintf(", but requested by %v", requester)
	} else if len(names) < 2 {
		return ""
	}
	return text + ", and a spot check cannot show that these programs have the same model: if the " +
		"model was edited, start over with one build"
}

// Headline returns the first line for results of model m that another program than the requester
// has computed, at least in part. It returns "" for a built-in model, or if requester is nil.
func Headline(m sim.Model, computed []Build, requester *Build) string {
	if requester == nil || arithmetic.IsBuiltIn(m) {
		return ""
	}
	var others []string
	extent := ""
	for _, b := range computed {
		if b.programName() == requester.programName() {
			extent = " partly"
		} else {
			others = append(others, b.programName())
		}
	}
	if len(others) == 0 {
		return ""
	}
	slices.Sort(others)
	return fmt.Sprintf("These results are%s from another program (%s) than the one that asked for them (%v).",
		extent, joinBuilds(slices.Compact(others)), requester)
}

// joinBuilds names a few builds, and counts the rest.
func joinBuilds(names []string) string {
	const mostNamed = 3
	if len(names) <= mostNamed+1 {
		return strings.Join(names, " and ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:mostNamed], ", "), len(names)-mostNamed)
}

// Builds returns the builds that have computed the run. The build that took the sample is last.
func (s *Sample) Builds() []Build {
	return append(slices.Clip(s.Others), s.ownBuild())
}

// Hashes returns the hashes of Builds.
func (s *Sample) Hashes() (hashes []string) {
	for _, b := range s.Builds() {
		hashes = append(hashes, b.Hash)
	}
	return hashes
}

func (s *Sample) ownBuild() Build { return Build{Hash: s.Build, Commit: s.Commit, Origin: s.Origin} }

// hasBuild reports whether the build with the given hash is among Builds.
func (s *Sample) hasBuild(hash string) bool {
	return slices.ContainsFunc(s.Builds(), func(b Build) bool { return b.Hash == hash })
}

// inheritBuilds copies the builds of the earlier sample was to s. end is Scenario.end.
func (s *Sample) inheritBuilds(was *Sample, end sim.Time) {
	s.Others = slices.DeleteFunc(was.Builds(), func(b Build) bool { return b.Hash == s.Build })
	s.MayDiffer = was.MayDiffer || !was.showsSameRun(s.Start, end)
	s.Skipped = was.Skipped || was.At == 0 || s.At == 0
}

// continuedUnchecked returns a copy of the sample for a run that this program, which now describes,
// continues without a repetition.
func (s *Sample) continuedUnchecked(now *Sample) *Sample {
	next := *s
	next.Declarations = now.Declarations
	if !s.hasBuild(version.Build()) {
		next.Others = append(slices.Clip(s.Others), ThisBuild())
		next.MayDiffer = true
		next.Skipped = true
	}
	return &next
}

// buildsWarning returns the part of Warning that names the builds of the run, or "" if they are
// known to give the same result.
func (s *Sample) buildsWarning(client *Client) string {
	if client != nil {
		verified := client.Same && s.hasBuild(client.CheckedBy)
		if !verified && !s.hasBuild(client.Sample.Build) {
			warning := BuildsWarning(s.Builds(), client.Build())
			return noteSkipped(warning, s.Skipped || client.Sample.At == 0)
		}
	}
	if s.MayDiffer {
		return noteSkipped(BuildsWarning(s.Builds(), nil), s.Skipped)
	}
	return ""
}

func noteSkipped(warning string, skipped bool) string {
	if warning == "" || !skipped {
		return warning
	}
	return JoinNotes(warning, "not even the start of the run was compared, because there is no sample")
}

// JoinNotes joins the notes that are not empty.
func JoinNotes(notes ...string) string {
	return strings.Join(slices.DeleteFunc(notes, func(note string) bool { return note == "" }), "; ")
}

// checkVersion returns an error if m is another version of the sample's model.
func (s *Sample) checkVersion(m sim.Model) error {
	if s.Model != m.Name || s.ModelVersion == m.Version {
		return nil
	}
	return fmt.Errorf("the run is from %s with version %d of model %s, but this program has version %d",
		s.author(), s.ModelVersion, m.Name, m.Version)
}
