package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/archive/turns"
)

// resumeFlag is the value of --resume for sweeps and ranks: true, false, or a build.
type resumeFlag struct {
	resume *bool
	build  *string
}

// AddResumeFlag adds --resume, which adopts the work in a store. where names that store in the
// help.
func AddResumeFlag(flags *pflag.FlagSet, resume *bool, build *string, where string) {
	flags.Var(resumeFlag{resume, build}, "resume", "after a rebuild of your own model, adopt the work in "+where+
		" of the newest other program, unless this one has work there; --resume=BUILD adopts that build's")
	flags.Lookup("resume").NoOptDefVal = "true"
}

// Type makes the help show the flag without a value.
func (f resumeFlag) Type() string { return "bool" }

func (f resumeFlag) String() string {
	if f.resume == nil || !*f.resume {
		return "false"
	}
	return cmp.Or(*f.build, "true")
}

// Set takes any other text than true or false as a build. A mistyped build is refused where the store
// is known, so that the error can list the right ones.
func (f resumeFlag) Set(text string) error {
	if text == "" {
		return errors.New("expected no value, or the 16 hexadecimal digits of a build")
	}
	resume, err := strconv.ParseBool(text)
	*f.resume = resume
	*f.build = ""
	if err != nil {
		*f.resume = true
		*f.build = text
	}
	return nil
}

// checkDetachedBuild refuses "--resume BUILD" without an equals sign, which makes BUILD an argument
// of the command.
func checkDetachedBuild(cmd *cobra.Command, args []string) error {
	flag := cmd.Flags().Lookup("resume")
	i := slices.IndexFunc(args, turns.IsBuild)
	if flag == nil || !flag.Changed || i < 0 {
		return nil
	}
	if _, takesBuild := flag.Value.(resumeFlag); !takesBuild {
		return nil
	}
	return fmt.Errorf("%s got extra argument %q: write --resume=%s", cmd.Name(), args[i], args[i])
}
