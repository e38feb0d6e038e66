package turns

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/version"
)

const (
	// unnamed is the BUILD of --resume for a release that did not identify itself.
	unnamed = "earlier"
	// mostNamed is the number of programs that a notice names.
	mostNamed = 5
)

// IsBuild reports whether a text can be the BUILD of --resume.
func IsBuild(text string) bool {
	return text == unnamed || regexp.MustCompile(`^[0-9a-f]{16}$`).MatchString(text)
}

// CheckBuild refuses a BUILD of --resume that no store can have. Choose does that too, and also lists
// the builds of its store. An empty text is no request.
func CheckBuild(text string) error {
	if text == "" || IsBuild(text) {
		return nil
	}
	return fmt.Errorf("%q is not a build: expected --resume without a value, or with 16 hexadecimal digits", text)
}

// name returns the BUILD by which --resume asks for the turn's program.
func (t Turn) name() string {
	if i := slices.IndexFunc(t.Program, IsBuild); i >= 0 {
		return t.Program[i]
	}
	return unnamed
}

func (t Turn) isNamed(build string) bool {
	return build == t.name() || slices.Contains(t.Program, build)
}

// Program describes the work of one program to the user.
type Program struct {
	// Build is the BUILD of --resume.
	Build string `json:"build"`
	// Continues names the programs whose run this one has continued, the latest first. Only Prune
	// sets it.
	Continues []string `json:"continues,omitempty"`
	// Started is the program's last start, or zero if that is not known.
	Started time.Time `json:"started,omitzero"`
	Bytes   int64     `json:"bytes"`

	// continuedBytes is the size of what the starting program has computed from this work, in an
	// adoption that has ended.
	continuedBytes int64
}

// Whose names the authors of the work.
func (p Program) Whose() string {
	switch len(p.Continues) {
	case 0:
		return p.Build
	case 1:
		return fmt.Sprintf("%s, continuing %s", p.Build, p.Continues[0])
	}
	return fmt.Sprintf("%s, continuing %s and %d more", p.Build, p.Continues[0], len(p.Continues)-1)
}

func (p Program) String() string {
	about := bytesize.Format(uint64(max(p.Bytes, 0)))
	if !p.Started.IsZero() {
		about += p.Started.UTC().Format(", started 2006-01-02 15:04 UTC")
	}
	text := fmt.Sprintf("build %s (%s)", p.Build, about)
	if p.continuedBytes > 0 {
		text += fmt.Sprintf(" with this program's continuation of it (%s)", bytesize.Format(uint64(p.continuedBytes)))
	}
	return text
}

func join(programs []Program) string {
	var texts []string
	for _, p := range programs {
		texts = append(texts, p.String())
	}
	return strings.Join(texts, ", ")
}

// Notice tells the user whose work a start adopts, and whose work it leaves aside. It returns "" if
// there is nothing to tell. where is the store, and prune is the command that removes the work of
// other programs from it. remedy is the flag in the text.
func (c Choice) Notice(where, prune string) (text string, remedy diagnosis.Remedy) {
	var sentences []string
	if c.Adopts != "" {
		sentences = append(sentences,
			fmt.Sprintf("this program (build %s) will adopt the work of build %s, unless the spot check "+
				"finds a difference", c.Turn.name(), c.Adopts))
	}
	if len(c.Aside) == 0 {
		return strings.Join(sentences, ""), remedy
	}
	named := c.Aside[:min(len(c.Aside), mostNamed)]
	list := join(named)
	if older := c.Aside[len(named):]; len(older) > 0 {
		list += fmt.Sprintf(", and %d more, which %s --dry-run lists", len(older), prune)
	}
	remedy = diagnosis.Flag("--resume=" + named[0].Build)
	sentences = append(sentences,
		fmt.Sprintf("%s keeps work that this program (build %s) does not use, because the models of other "+
			"programs may differ: %s", where, c.Turn.name(), list),
		fmt.Sprintf("To use such work, name its build, as in %v; to remove it, use %s", remedy, prune))
	if version.IsStamped() {
		sentences = append(sentences,
			"Each commit of your repository makes another program, unless you add -buildvcs=false to go build")
	}
	return strings.Join(sentences, ". "), remedy
}

// UnknownBuildError refuses a request for a build that has no work in the store.
type UnknownBuildError struct {
	Build string
	// Programs lists the other programs that have work.
	Programs []Program
}

func (e *UnknownBuildError) Error() string {
	if len(e.Programs) == 0 {
		return fmt.Sprintf("there is no work of build %s, or of any other program: omit that build", e.Build)
	}
	return fmt.Sprintf("there is no work of build %s: name one of %s", e.Build, join(e.Programs))
}
