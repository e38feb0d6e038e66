package command

import (
	"cmp"
	"errors"
	"strconv"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/run/turns"
)

// resumeFlag is the value of --resume for sweeps and ranks: true, false, or a build.
type resumeFlag struct {
	resume *bool
	build  *string
}

// AddResumeFlag adds --resume for the work in a store, which the help calls where.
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

func (f resumeFlag) Set(text string) error {
	if turns.IsBuild(text) {
		*f.resume = true
		*f.build = text
		return nil
	}
	resume, err := strconv.ParseBool(text)
	if err != nil {
		return errors.New("expected no value, or the 16 hexadecimal digits of a build, which a start without --resume lists")
	}
	*f.resume = resume
	*f.build = ""
	return nil
}
