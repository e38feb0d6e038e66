package spotcheck

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

const clientRemedy = "restart the nodes with the client's program, or submit with the nodes' program"

// Client describes the program that has submitted a job. The client computes none of the result,
// but its user expects the job to run the client's model.
type Client struct {
	// Sample only names the program and the model, unless a node has asked for more.
	Sample Sample `json:"sample"`
	// Sampled is set if the client has tried to take a sample.
	Sampled bool `json:"sampled,omitempty"`
	// Allowed, unless empty, lists the only builds that may run the job. It is only sent, not stored.
	Allowed []string `json:"allowed,omitempty"`
	// CheckedBy is the hash of the build that has accepted the job.
	CheckedBy string `json:"checked_by,omitempty"`
	// Same is set if the build CheckedBy has computed the whole run of a built-in model with the same
	// results as the client.
	Same bool `json:"same,omitempty"`
}

// Difference says how this program's model differs from that of a Client. Its text is for the nodes
// of a standing cluster.
type Difference struct {
	other Sample
	model sim.Model
	// what names what differs in the sample. It is empty if the versions differ.
	what string
}

func (d *Difference) Error() string {
	if d.what == "" {
		return fmt.Sprintf("the client has version %d of model %s, but this node has version %d: %s",
			d.other.ModelVersion, d.model.Name, d.model.Version, clientRemedy)
	}
	return fmt.Sprintf("the client is %s, and model %s gives different %s in the first %v on this "+
		"node (build %s): %s",
		d.other.author(), d.model.Name, d.what, d.other.At, version.Build(), clientRemedy)
}

// Between describes the difference without a remedy, given names for the two programs.
func (d *Difference) Between(this, other string) string {
	this += fmt.Sprintf(" (%v)", ThisBuild())
	other += fmt.Sprintf(" (%v)", d.other.ownBuild())
	if d.what == "" {
		return fmt.Sprintf("the programs differ: model %s has version %d in %s, but version %d in %s",
			d.model.Name, d.model.Version, this, d.other.ModelVersion, other)
	}
	return fmt.Sprintf("the programs differ: in the first %v, model %s gives other %s in %s than in %s",
		d.other.At, d.model.Name, d.what, this, other)
}

// Variable holds the Client of a Kubernetes Job in its pods, encoded. Earlier releases ignore it.
const Variable = "SIMNODE_CLIENT"

// NewClient describes this program as the client of a job with model m. start is nil until a node
// has asked for a sample.
func NewClient(m sim.Model, start *Start) *Client {
	c := &Client{Sample: *identify(m), Sampled: start != nil}
	c.Sample.Rules = ruleset.Latest
	if start != nil {
		c.Sample.Start = *start
		c.Sample.Series = nil // a submission has little room
		c.Sample.Arithmetic = arithmetic.Of(m)
	}
	return c
}

// TakeForClient returns the Start for NewClient. It is zero if the scenario is large or fails.
func (sc *Scenario) TakeForClient(ctx context.Context) Start {
	if sc.NoRoom != nil || sc.isLarge() {
		return Start{}
	}
	start, _ := sc.take(ctx, sharedRoom) // the job reports what is wrong with the setup
	return start
}

// CheckClient returns a usage error if this program computes differently from the client of a job.
// c may be nil.
func (sc *Scenario) CheckClient(ctx context.Context, c *Client) error {
	m := sc.Program.Model
	if !c.NeedsRepeat(m) || sc.NoRoom != nil {
		return nil
	}
	isCorrected := c.lacksCorrection(sc.Program)
	end := sc.end()
	was := c.Sample.Start
	was.End = sc.Program.End // the job's own settings count, whatever the client has sent
	again, err := sc.repeat(ctx, was)
	if errors.Is(err, footprint.ErrFull) {
		return nil // as with NoRoom, the results say that nothing was compared
	} else if err != nil {
		return err
	}
	difference := c.compare(again, m, end)
	if isCorrected {
		return nil
	}
	return difference
}

// lacksCorrection reports whether simnode has corrected the results of p since the client's release.
func (c *Client) lacksCorrection(p *sim.Program) bool {
	rules := cmp.Or(c.Sample.Rules, ruleset.Release14) // The count tells of earlier releases.
	stored := compat.Stored{Corrections: c.Sample.Corrections, Rules: rules}
	return compat.Decide(stored, p).Action != compat.Continue
}

// Build returns the client's build, or nil for a nil client.
func (c *Client) Build() *Build {
	if c == nil {
		return nil
	}
	return new(c.Sample.ownBuild())
}

// CheckVersion returns a usage error if models has another version of the client's model.
func (c *Client) CheckVersion(models []sim.Model) error {
	for _, m := range models {
		if c.Sample.checkVersion(m) != nil {
			return usage.Wrap(&Difference{other: c.Sample, model: m})
		}
	}
	return nil
}

// NeedsRepeat reports whether this program has yet to repeat the client's sample. A client with
// other arithmetic may submit, although its sample cannot be compared. c may be nil.
func (c *Client) NeedsRepeat(m sim.Model) bool {
	if c == nil || c.Sample.At <= 0 || c.Sample.IsOwn() || c.CheckedBy == version.Build() {
		return false
	}
	return c.Sample.Arithmetic == arithmetic.Of(m)
}

// compare returns a usage error if a repetition differs from the client's sample, unless the model
// was corrected since the client was built. It sets Same; end is Scenario.end.
func (c *Client) compare(again Start, m sim.Model, end sim.Time) error {
	c.Same = arithmetic.IsBuiltIn(m) && c.Sample.showsSameRun(again, end)
	what := c.Sample.difference(again, true)
	if what == "" || c.Sample.Corrections < len(m.Corrections) {
		return nil
	}
	return usage.Wrap(&Difference{other: c.Sample, model: m, what: what})
}

// Encode returns the text in which a sample or a client is sent and logged. It is empty for nil.
func Encode[T Sample | Client](v *T) string {
	if v == nil {
		return ""
	}
	text, _ := json.Marshal(v) // plain data
	return string(text)
}

// Decode reads the result of Encode.
func Decode[T Sample | Client](text string) (*T, error) {
	if text == "" {
		return nil, nil
	}
	v := new(T)
	if err := json.Unmarshal([]byte(text), v); err != nil {
		return nil, fmt.Errorf("the description of a program cannot be read: %w", err)
	}
	return v, nil
}
