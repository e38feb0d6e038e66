package spotcheck

import (
	"fmt"
	"runtime"
	"strings"

	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// maxNamed is the number of edits or series that a Change names.
const maxNamed = 12

// Change records that a run has passed from one program to a program with other rules or
// declarations.
type Change struct {
	From  Author `json:"from"`
	Model string `json:"model"`
	// Corrections lists what only the later program corrects, as far as the scenario uses it.
	Corrections []string `json:"corrections,omitempty"`
	// Unrepeatable is set if Corrections has one of simnode's, for which the run would have been
	// computed again if that had been possible.
	Unrepeatable bool `json:"unrepeatable,omitempty"`
	// Unsure is set if the earlier program did not record its corrections, and so may have had these.
	Unsure bool `json:"unsure,omitempty"`
	// Undone is the number of corrections that only the earlier program has.
	Undone int `json:"undone,omitempty"`
	// Differs is set if the later program could not reproduce the sample.
	Differs bool `json:"differs,omitempty"`
	// Edits lists the changes of declarations, and of the events that setup schedules.
	Edits Names `json:"edits,omitzero"`
	// Starts lists the events that the handlers of OnStart schedule or send differently.
	Starts Names `json:"starts,omitzero"`
	// Series is what older samples have in place of Values.
	Series Names `json:"series,omitzero"`
	// Values lists the fields, events and series that differ in the edited program's sample.
	Values Names `json:"values,omitzero"`
	// Excuse says why a harmless edit may have changed those values.
	Excuse string `json:"excuse,omitempty"`
	// Unchecked says what the spot check of an edit has not compared, and why.
	Unchecked string `json:"unchecked,omitempty"`
	// Purpose is that of the later program. It is Run for every Change that is stored.
	Purpose Purpose `json:"-"`

	// setup is not stored.
	setup schema.SetupEdits
}

// Author is the program that took a sample, as in Sample.
type Author struct {
	Program string `json:"program,omitempty"`
	Build   string `json:"build,omitempty"`
}

func (s *Sample) author() Author { return Author{s.Program, s.Build} }

func (a Author) String() string {
	if a == (Author{}) {
		return "an earlier release"
	}
	return summary.OneLine(fmt.Sprintf("another program (%s, build %s)", a.Program, a.Build))
}

// Names is the beginning of a list, and the number of further items.
type Names struct {
	First []string `json:"first"`
	More  int      `json:"more,omitempty"`
}

func abridge(list []string) Names {
	n := min(len(list), maxNamed)
	return Names{First: list[:n], More: len(list) - n}
}

func (n Names) String() string {
	text := strings.Join(n.First, "; ")
	if n.More > 0 {
		text += fmt.Sprintf("; and %d more", n.More)
	}
	return text
}

// changeTo compares what the programs of two samples declare. now describes p. It returns an error
// if p cannot read the run of s.
func (s *Sample) changeTo(now *Sample, p *sim.Program, bundled []string) (Change, error) {
	if err := s.checkVersion(p.Model); err != nil {
		return Change{}, err
	}
	edits, err := s.Declarations.editsTo(now.Declarations)
	if err != nil {
		return Change{}, fmt.Errorf("%w; the run is from %v", err, s.author())
	}
	setup := s.setupEditsTo(now)
	lacked := s.unmentioned(p, bundled)
	c := Change{
		From:         s.author(),
		Model:        p.Model.Name,
		Corrections:  append(lacked, compat.OfAuthor(p, s.Corrections)...),
		Unrepeatable: len(lacked) > 0,
		Unsure:       s.omitsCorrections(),
		Undone:       max(s.Corrections-now.Corrections, 0),
		Edits:        abridge(append(setup.Phrases, edits...)),
		setup:        setup,
	}
	if s.hasOldRounding() {
		c.Corrections = append(c.Corrections, Rounding)
	}
	return c, nil
}

// omitsCorrections reports whether s is from a release that counted corrections only in a sample
// with events. The releases without any sample had no corrections.
func (s *Sample) omitsCorrections() bool {
	return s.Build != "" && s.At == 0 && s.Corrections == 0 && s.Declarations == nil
}

// Rounding names the correction that arithmetic.IsOld describes.
const Rounding = "floating-point rounding on " + runtime.GOARCH

// IsEdit reports whether the declarations or setup's events have changed, so that digests cannot be
// compared. c may be nil.
func (c *Change) IsEdit() bool { return c != nil && len(c.Edits.First) > 0 }

func (c *Change) matters() bool {
	return len(c.Corrections) > 0 || c.Undone > 0 || c.Differs || c.IsEdit() || len(c.Starts.First) > 0
}

// Cause says how the programs differ. It is empty if no difference is known.
func (c *Change) Cause() string {
	var causes []string
	add := func(format string, args ...any) { causes = append(causes, fmt.Sprintf(format, args...)) }
	switch corrections := strings.Join(c.Corrections, "; "); {
	case corrections != "" && c.Unsure:
		add("model %s may have since been corrected (%s)", c.Model, corrections)
	case corrections != "":
		add("model %s has since been corrected (%s)", c.Model, corrections)
	case c.Differs:
		add("model %s has since changed its results, although none of its corrections is known to "+
			"affect this scenario", c.Model)
	}
	if c.Undone > 0 {
		add("the program that took over lacks the last %d of its corrections of model %s",
			c.Undone, c.Model)
	}
	if c.IsEdit() {
		add("model %s has since been edited (%v)", c.Model, c.Edits)
	}
	if cause := c.startsCause(); cause != "" {
		add("%s", cause)
	}
	if len(c.Series.First) > 0 {
		add("the edit changes the values of existing series (%v)", c.Series)
	}
	switch {
	case c.Excuse != "":
		add("the start of the run differs (%v), perhaps only because %s", c.Values, c.Excuse)
	case len(c.Values.First) > 0:
		add("the start of the run differs (%v)", c.Values)
	}
	if c.Unchecked != "" {
		add("%s", c.Unchecked)
	}
	return strings.Join(causes, ", and ")
}

// String returns the warning for the user.
func (c *Change) String() string {
	const startOver = "start over with run --fresh, or with a new job or archive"
	var outcome string
	switch {
	case c.Purpose == View:
		outcome = "this program computes the replay, which may differ from the run"
	case c.Purpose == Results:
		outcome = "the run had finished, so its states and recorded values come from the earlier " +
			"program: for the results of one program, " + startOver
	case c.Purpose == Report && len(c.Corrections) > 0:
		outcome = "the run had finished, so its results are not corrected: for corrected results, " +
			startOver
	case c.Purpose == Report:
		outcome = "the run had finished, so its results come from the earlier program: for this " +
			"program's results, " + startOver
	case c.Unrepeatable:
		outcome = "the run cannot be computed again, since its journal has rolled over, so it continues " +
			"from its checkpoint under today's rules, and the results mix both: for corrected results, " +
			startOver
	default:
		outcome = "results before the checkpoint come from the earlier program, so the results mix " +
			"both programs: for the results of one program, " + startOver
	}
	return fmt.Sprintf("the run is from %v, and %s; %s", c.From, c.Cause(), outcome)
}

func (s *Sample) changesWarning() string {
	notes := []string{s.Mixed}
	for _, c := range s.Changes {
		notes = append(notes, c.String())
	}
	return JoinNotes(notes...)
}

// Warning returns all that a summary must say about the programs of the run. client is nil unless
// the run is a job whose client has identified itself.
func (s *Sample) Warning(client *Client) string {
	return JoinNotes(s.changesWarning(), s.buildsWarning(client))
}
