package command

import (
	"fmt"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// pinnedFork holds the flags by which k8s run ties the parts of a sweep to the checkpoint
// that it has checked. A name such as base@7d may come to mean another one.
type pinnedFork struct {
	// id is the checkpoint's reference, which has its hash.
	id string
	// store, unless empty, has a copy of the checkpoint as a large table. --from then only names it.
	store string
	// rules and note are the Rules and the ForkNote of a Spec, which that copy lacks.
	rules int
	note  string
}

func (p *pinnedFork) add(flags *pflag.FlagSet) {
	const internal = "set by k8s run for its pods: "
	flags.StringVar(&p.id, "fork-id", "", internal+"the `ID` of the checkpoint that --from must lead to")
	flags.StringVar(&p.store, "fork-store", "", internal+"the `PLACE` of a copy of that checkpoint")
	flags.IntVar(&p.rules, "fork-rules", 0, internal+"the rule version `N` of that copy")
	flags.StringVar(&p.note, "fork-note", "", internal+"the `TEXT` of a warning about that copy")
}

// PinFork returns the flags that make a part fork from the checkpoint of a sweep. The part reads it
// from a store of large tables, which has those of s.Parcel(0), or else at from.
func PinFork(s *sweep.Sweep, from, store string) []string {
	flags := []string{"--from=" + from, "--fork-id=" + forkID(s)}
	if store == "" {
		return flags
	}
	if s.Spec.ForkNote != "" {
		flags = append(flags, "--fork-note="+s.Spec.ForkNote)
	}
	return append(flags, "--fork-store="+store, fmt.Sprint("--fork-rules=", int(s.Spec.Rules)))
}

func forkID(s *sweep.Sweep) string { return string(s.Parcel(0).Spec.Fork) }

// prepare makes a spec use the copy of the checkpoint, if there is one.
func (p *pinnedFork) prepare(s *sweep.Spec) {
	if p.store != "" {
		s.Fork = []byte(p.id)
		s.Rules = ruleset.Version(p.rules)
		s.ForkNote = p.note
		s.LargeTables.Stores = []string{p.store}
	}
}

// check refuses a sweep that has read another checkpoint.
func (p *pinnedFork) check(s *sweep.Sweep) error {
	if p.id == "" || p.id == forkID(s) {
		return nil
	}
	return usage.Errorf("the checkpoint %s has been replaced since this job was created: to fork "+
		"from the new one, repeat k8s run with --fresh", s.Spec.From)
}
