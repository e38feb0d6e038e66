package saved

import (
	"cmp"
	"encoding/hex"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Settings are the stored options of a run. Of those that affect results, only the end time can
// change.
type Settings struct {
	Format int `json:"format"`
	// ID distinguishes this run's checkpoints and archive from those of other runs.
	ID string `json:"id"`
	// Name is the scenario as the user gave it.
	Name         string `json:"name"`
	Model        string `json:"model"`
	ModelVersion int    `json:"model_version"`
	// Hash is the hash of the scenario with Seed, End and Set applied.
	Hash string `json:"hash"`
	// Declarations belongs to Hash; see scenario.Scenario. Earlier releases did not store it.
	Declarations string `json:"declarations,omitempty"`
	// Bundle is the hash of the bundle.
	Bundle string `json:"bundle"`
	// Rules is the rule version that the run began with; see Dir.FindRules.
	Rules ruleset.Version `json:"rules,omitempty"`
	// Corrected is the line that says why the run has been computed again, or empty.
	Corrected string `json:"corrected,omitempty"`
	// Arch is the architecture whose floating-point results the run has, wherever it ran.
	Arch string `json:"arch"`
	setting.Values
	Set []string `json:"set,omitempty"`
	// Participants lists the outside programs that take part in the run.
	Participants []gate.Terms `json:"participants,omitempty"`
	// Out is the output directory: absolute, or relative to the run directory.
	Out string `json:"out"`
	// Regions, Workers and Nodes are as given at the start; 0 selects the default.
	Regions int `json:"regions,omitempty"`
	Workers int `json:"workers,omitempty"`
	Nodes   int `json:"nodes,omitempty"`
	// Pending is set only by earlier releases; see Dir.MergePending.
	Pending string `json:"pending,omitempty"`
	Policy  Policy `json:"saving"`
	// After is the highest checkpoint number that the run has used elsewhere, such as in its
	// archive.
	After uint64 `json:"after,omitempty"`
	// Abandoned lists the checkpoints that became obsolete when the run resumed from an older one.
	Abandoned []Range `json:"dropped,omitempty"`
}

// Range is a range of checkpoint numbers, both ends included.
type Range struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// NewSettings returns the settings of a new run of s, which was loaded from bundle with spec.
func NewSettings(name string, s *scenario.Scenario, bundle []byte, spec control.Spec, policy Policy) Settings {
	hash, packed := hex.EncodeToString(s.Hash[:]), stored.Hash(bundle)
	return Settings{
		Format:       runFormat().Version(),
		ID:           stored.Hash([]byte(hash + " " + packed)),
		Name:         name,
		Model:        s.Program.Model.Name,
		ModelVersion: s.Program.Model.Version,
		Hash:         hash,
		Declarations: s.Declarations,
		Bundle:       packed,
		Rules:        s.Program.Rules,
		Arch:         arithmetic.Of(s.Program.Model),
		Values:       spec.Values,
		Set:          spec.Set,
		Participants: spec.Participants,
		Out:          resultsName,
		Policy:       policy,
	}
}

// Identity returns what identifies the run, given its bundle.
func (s *Settings) Identity(bundle []byte) scenario.Identity {
	return scenario.Identity{
		Bundle:       bundle,
		Options:      scenario.Options{Seed: s.Seed, End: s.End, Set: s.Set},
		Hash:         s.Hash,
		ModelVersion: s.ModelVersion,
		Declarations: s.Declarations,
	}
}

// CheckArch returns an error if this program may compute the run's model with other floating-point
// results. A model that is missing from the list is left for setup to report.
func (s *Settings) CheckArch(models []sim.Model) error {
	for _, m := range models {
		if m.Name == s.Model {
			return arithmetic.Check(m, s.Arch)
		}
	}
	return nil
}

// Spec returns the settings as a job's spec.
func (s *Settings) Spec() control.Spec {
	return control.Spec{
		Values:       s.Values,
		Set:          s.Set,
		Regions:      s.Regions,
		Workers:      s.Workers,
		Nodes:        s.Nodes,
		Rules:        s.Rules,
		Checkpoints:  s.Policy.Job(),
		Participants: s.Participants,
	}
}

func (s *Settings) isAbandoned(n uint64) bool {
	return slices.ContainsFunc(s.Abandoned, func(r Range) bool { return r.First <= n && n <= r.Last })
}

// portable returns the settings without those that apply only to their run directory.
func (s Settings) portable() Settings {
	s.Out = resultsName
	s.Policy.Archive = ""
	s.Abandoned = nil
	s.Pending = ""
	return s
}

// Policy determines when checkpoints are taken, which are kept, and where they are archived.
type Policy struct {
	// Every is the wall time between checkpoints. If Auto is set, Every applies only to the first
	// interval.
	Every time.Duration `json:"every,omitempty"`
	// Auto derives the intervals after the first from the cost of a checkpoint and from MTBF.
	Auto bool `json:"auto,omitempty"`
	// EverySim is the simulated time between checkpoints.
	EverySim sim.Duration `json:"every_sim,omitempty"`
	// MTBF is the machine's mean time between failures, from which Auto derives the interval.
	MTBF time.Duration `json:"mtbf"`
	// Keep is the number of recent checkpoints to keep.
	Keep int `json:"keep"`
	// KeepEvery, if not 0, also keeps the first checkpoint whose number is at or above each
	// multiple of KeepEvery.
	KeepEvery int `json:"keep_every,omitempty"`
	// Archive is the directory or URL that checkpoints are copied to, or empty for none.
	Archive string `json:"archive,omitempty"`
	// Grace is how long a stopping run may take for its final checkpoint.
	Grace time.Duration `json:"grace"`
	// Never disables checkpoints by wall time.
	Never bool `json:"-"`
}

// DefaultPolicy returns the default checkpoint policy.
func DefaultPolicy() Policy {
	return Policy{Every: 30 * time.Second, MTBF: 24 * time.Hour, Keep: control.DefaultKeepLast, Grace: 30 * time.Second}
}

// Over returns base overridden by the non-zero fields of p. The schedule (Every, Auto, EverySim) is
// replaced as a whole.
func (p Policy) Over(base Policy) (Policy, error) {
	if p.Every < 0 || p.EverySim < 0 || p.MTBF < 0 || p.Keep < 0 || p.KeepEvery < 0 || p.Grace < 0 {
		return base, usage.Errorf("checkpoint intervals and counts must not be negative: use 0 for the default")
	}
	if p.Never && p.EverySim == 0 && p.Keep+p.KeepEvery > 0 {
		return base, usage.Errorf("--keep and --keep-every cannot be used with --checkpoint-every none")
	}
	if p.Auto {
		p.Every = cmp.Or(p.Every, DefaultPolicy().Every)
	}
	if p.Every > 0 || p.EverySim > 0 || p.Never {
		base.Every = p.Every
		base.Auto = p.Auto
		base.EverySim = p.EverySim
	}
	if p.MTBF > 0 && !base.Auto {
		return base, usage.Errorf("--mtbf requires --checkpoint-every auto")
	}
	base.MTBF = cmp.Or(p.MTBF, base.MTBF)
	base.Grace = cmp.Or(p.Grace, base.Grace)
	base.Archive = cmp.Or(p.Archive, base.Archive)
	base.Keep, base.KeepEvery = cmp.Or(p.Keep, base.Keep), cmp.Or(p.KeepEvery, base.KeepEvery)
	return base, nil
}

// Job converts the policy to its form in a cluster's log. The log tracks at most control.MostKept
// checkpoints, fewer than a run directory can keep.
func (p Policy) Job() control.Checkpoints {
	if p.Every == 0 && p.EverySim == 0 {
		return control.Checkpoints{}
	}
	c := control.Checkpoints{Every: p.Every.Milliseconds(), EverySim: p.EverySim, KeepLast: min(p.Keep, control.MostKept), KeepEvery: uint64(p.KeepEvery)}
	if p.Auto {
		c.MTBF = p.MTBF.Milliseconds()
	}
	return c
}

// PolicyOf converts a policy back from its form in a cluster's log; see Policy.Job. Fields that the
// log lacks, such as Grace, are those of DefaultPolicy.
func PolicyOf(c control.Checkpoints) Policy {
	p := DefaultPolicy()
	p.Every = time.Duration(c.Every) * time.Millisecond
	p.Auto = c.MTBF > 0
	p.EverySim = c.EverySim
	p.MTBF = cmp.Or(time.Duration(c.MTBF)*time.Millisecond, p.MTBF)
	p.Keep = cmp.Or(c.KeepLast, p.Keep)
	p.KeepEvery = int(c.KeepEvery)
	return p
}
