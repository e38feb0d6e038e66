// Package setting declares the settings of a run, such as --seed and --sync, and carries their
// values.
//
// A setting is declared once, in All. The commands derive their flags from that list. Sessions, run
// directories, jobs and the cluster API pass on a run's Values as a whole, so only the code that
// acts on a setting names it.
//
// The layout of a run (regions, workers and nodes) and its checkpoint policy are not declared here,
// because their meanings and limits differ between one process and a cluster.
package setting

import (
	"fmt"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
)

// The names of the settings.
const (
	Seed    = "seed"
	End     = "end"
	Pace    = "pace"
	Record  = "record"
	Sync    = "sync"
	Balance = "balance"
	Stretch = "stretch"
	Paging  = "paging"
)

// The values of a setting that is a Switch.
const (
	On  = "on"
	Off = "off"
)

// All returns the declarations of all settings.
func All() []Setting {
	return []Setting{
		{
			Name:        Seed,
			Placeholder: "S",
			Help:        "random seed S",
			Default:     "from the scenario",
			Example:     "7",
			Traits:      OverridesScenario | ChangesOutput | AppliesToSweeps,
		},
		{
			Name:        End,
			Placeholder: "T",
			Help:        `end time T, such as "6 h"`,
			Default:     "from the scenario",
			Example:     "20s",
			Traits:      OverridesScenario | ChangesOutput | AppliesToSweeps,
		},
		{
			Name:        Pace,
			Placeholder: "X",
			Help:        "run at most X simulated seconds per second: 1 is real time, none is unlimited",
			Default:     "from the scenario",
			Example:     "1000",
			Traits:      OverridesScenario,
		},
		{
			Name:        Record,
			Placeholder: "LEVEL",
			Help:        "override the scenario's recording level",
			Example:     "summary",
			Traits:      OverridesScenario | ChangesOutput,
		},
		{
			Name:        Sync,
			Placeholder: "HOW",
			Help: "how regions synchronise: conservative regions wait, " +
				"speculative regions run ahead and roll back, and auto chooses",
			Default:  "auto",
			Example:  "conservative",
			Expected: "auto, conservative or speculative",
			Check:    parsesWith(lbts.ParseSync),
		},
		{
			Name:        Balance,
			Placeholder: "WHEN",
			Help: "when region borders move to balance the load: " +
				"auto, off, or every=T in simulated time",
			Default:  "auto",
			Example:  "every=30s",
			Expected: "auto, off or every=T",
			Check:    parsesWith(loadbalance.ParsePolicy),
		},
		{
			Name:        Stretch,
			Placeholder: "MOST",
			Help: "how far a paced run that falls behind may stretch the periods that its model allows: " +
				"auto, off, or a largest factor",
			Default:  "auto",
			Example:  "4",
			Expected: "auto, off or a whole number from 1 to 1000",
			Check:    parsesWith(ParseStretch),
		},
		{
			Name:        Paging,
			Placeholder: "on|off",
			Help:        "keep states in a file on disk, so that a run can outgrow its memory; Linux only",
			Default:     Off,
			Example:     Off,
			Expected:    "on or off",
			Check:       checkSwitch,
			Traits:      Switch,
		},
	}
}

// Setting declares one setting of a run.
type Setting struct {
	// Name is the setting's flag, and its key in stored data and in the API.
	Name string
	// Placeholder stands for the value in help.
	Placeholder string
	// Help describes the flag.
	Help string
	// Default tells the reader of the help what a new run does without the setting.
	Default string
	// Example is a valid value, for messages and tests.
	Example string
	// Expected describes the values that Check accepts.
	Expected string
	// Check returns an error for an invalid value. It is nil for a setting that overrides the
	// scenario, because such a value is checked when the scenario is set up.
	Check  func(text string) error
	Traits Traits
}

// Traits say where a setting applies. A setting without traits tunes the engine: every command that
// starts a single run has its flag, and a resumed run keeps the value that was given last.
type Traits uint8

const (
	// OverridesScenario marks a setting that replaces a value of the scenario. After a change, the
	// scenario must be set up again.
	OverridesScenario Traits = 1 << iota
	// ChangesOutput marks a setting on which the results or the recorded files depend. A job that
	// continues an archived run cannot change such a setting.
	ChangesOutput
	// AppliesToSweeps marks a setting that sweep.Spec has too. A sweep refuses all others.
	AppliesToSweeps
	// Switch marks a setting that is On or Off. Its flag alone turns it on.
	Switch
)

// Has reports whether the setting has the trait.
func (s Setting) Has(trait Traits) bool { return s.Traits&trait != 0 }

// Named returns the declaration of a setting, or the zero Setting if the name is unknown.
func Named(name string) Setting {
	for _, s := range All() {
		if s.Name == name {
			return s
		}
	}
	return Setting{}
}

// Names returns the names of all settings.
func Names() []string {
	return namesWhere(func(Setting) bool { return true })
}

// NamesWith returns the names of the settings that have the trait.
func NamesWith(trait Traits) []string {
	return namesWhere(func(s Setting) bool { return s.Has(trait) })
}

// NamesWithout returns the names of the settings that lack the trait.
func NamesWithout(trait Traits) []string {
	return namesWhere(func(s Setting) bool { return !s.Has(trait) })
}

func namesWhere(wanted func(Setting) bool) []string {
	var names []string
	for _, s := range All() {
		if wanted(s) {
			names = append(names, s.Name)
		}
	}
	return names
}

func checkSwitch(text string) error {
	if text != On && text != Off {
		return fmt.Errorf("%.40q: expected %s or %s", text, On, Off)
	}
	return nil
}

// parsesWith returns a check that accepts the texts which parse accepts.
func parsesWith[T any](parse func(string) (T, error)) func(string) error {
	return func(text string) error {
		_, err := parse(text)
		return err
	}
}
