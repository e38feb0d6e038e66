package command

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/session"
)

// settingFlag is the flag of a run's setting. It keeps its value in the run's options.
type settingFlag struct {
	setting.Setting
	options *session.Options
}

func (f settingFlag) String() string { return f.options.Values().Get(f.Name) }
func (f settingFlag) Type() string   { return f.Placeholder }

func (f settingFlag) Set(text string) error {
	if f.Check != nil {
		if text == "" {
			return fmt.Errorf("expected %s, such as %s", f.Expected, f.Example)
		}
		if err := f.Check(text); err != nil {
			return err
		}
	}
	f.options.SetValues(f.options.Values().With(f.Name, text))
	return nil
}

// addSetting adds the flag of a setting. A command may first reword the setting's help.
func (f *RunFlags) addSetting(flags *pflag.FlagSet, s setting.Setting) {
	help := s.Help
	if s.Default != "" {
		help += " (default: " + s.Default + ")"
	}
	flags.Var(settingFlag{s, &f.Options}, s.Name, help)
	if s.Has(setting.Switch) {
		flags.Lookup(s.Name).NoOptDefVal = setting.On
	}
}

// tuningNames returns the names of the settings that tune the engine, such as sync.
func tuningNames() []string { return setting.NamesWithout(setting.OverridesScenario) }

// Format strings that describe a flag's default in the help. %s is the default for a new run.
const (
	defaultOfNewRun = "%s"
	defaultOfResume = "as last set for this run, or %s"
	defaultOfSubmit = "%s, or with --from that of the archived run"
)

// addTuning adds the flags of all settings that tune the engine.
func (f *RunFlags) addTuning(flags *pflag.FlagSet, defaultFormat string) {
	for _, name := range tuningNames() {
		s := setting.Named(name)
		s.Default = fmt.Sprintf(defaultFormat, s.Default)
		f.addSetting(flags, s)
	}
}

// addRecord adds --record, with the levels in its help and in shell completion.
func (f *RunFlags) addRecord(cmd *cobra.Command) {
	f.addRecordWithHelp(cmd, setting.Named(setting.Record).Help)
}

func (f *RunFlags) addRecordWithHelp(cmd *cobra.Command, help string) {
	f.record = Word{allowed: record.Levels(), name: setting.Named(setting.Record).Placeholder}
	f.record.Add(cmd, setting.Record, "", help+": "+strings.Join(record.Levels(), ", "))
}
