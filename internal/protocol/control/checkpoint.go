package control

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/sim"
)

// Checkpoints is a job's checkpoint schedule and retention policy. It does not affect results.
type Checkpoints struct {
	// Every is the wall time between checkpoints in milliseconds. 0 disables this trigger.
	Every int64 `json:"every,omitempty"`
	// EverySim is the simulated time between checkpoints in ticks. 0 disables this trigger.
	EverySim sim.Duration `json:"every_sim,omitempty"`
	// MTBF is the mean time between failures in milliseconds. If it is not 0, YoungInterval derives
	// the wall time between checkpoints from it and their measured cost, and Every applies only
	// while no cost is known.
	MTBF int64 `json:"mtbf,omitempty"`
	// KeepLast is the number of newest checkpoints to retain. 0 means DefaultKeepLast.
	KeepLast int `json:"keep_last,omitempty"`
	// KeepEvery retains more checkpoints: for each multiple of KeepEvery, the first whose number is
	// at or above that multiple. 0 disables this.
	KeepEvery uint64 `json:"keep_every,omitempty"`
}

// Checkpoint describes a committed checkpoint. Exactly the events before At have run, and every
// part is durable on the nodes that it names.
type Checkpoint struct {
	// Number increases, and is never reused within a job.
	Number uint64 `json:"number"`
	// Parent is the number of the previous committed checkpoint, or 0.
	Parent uint64 `json:"parent,omitempty"`
	// Epoch is the epoch in which the checkpoint was taken. The first checkpoint of an epoch
	// depends on no other.
	Epoch uint64   `json:"epoch"`
	At    sim.Time `json:"at"`
	// Committed is the wall time of the commit in Unix milliseconds. It is for display only.
	Committed int64 `json:"committed,omitempty"`
	// Cost is the wall time in milliseconds from the cut until all parts were durable, or 0 if it
	// was not measured.
	Cost int64 `json:"cost,omitempty"`
	// Chain lists the checkpoints of the epoch whose increments this one may need, in ascending
	// order and ending with Number.
	Chain []uint64 `json:"chain"`
	// Recorder is the index of the part that holds the recording.
	Recorder int `json:"recorder"`
	// Parts holds one part for each member, in member order.
	Parts []CheckpointPart `json:"parts"`
}

// CheckpointPart is what one member stored of a checkpoint.
type CheckpointPart struct {
	// Member is the name of the node that stored the part, or that has taken its copy over.
	Member string `json:"member"`
	// Boot is the boot ID of the node that stored the part. It is empty after a takeover.
	Boot string `json:"boot"`
	// Partner is the name of the node that holds a copy, or empty. It need not be a member.
	Partner string `json:"partner,omitempty"`
	// Archived is set if the archive holds a copy.
	Archived bool `json:"archived,omitempty"`
	// Regions lists the part's regions in ascending order.
	Regions []int `json:"regions"`
	// Root is the store's hash of the whole part, in hexadecimal.
	Root string `json:"root,omitempty"`
	// Base is the oldest checkpoint whose increment the part needs.
	Base uint64 `json:"base"`
	// Chunks is the number of chunks that this checkpoint wrote for the part.
	Chunks int `json:"chunks,omitempty"`
	// Bytes is the size of what this checkpoint wrote for the part, without earlier increments.
	Bytes uint64 `json:"bytes,omitempty"`
	// Entities is the number of entities in the part's regions.
	Entities uint64 `json:"entities,omitempty"`
	// Events is the number of pending events in the part's regions.
	Events uint64 `json:"events,omitempty"`
	// Digest is the digest of the state of the part's regions.
	Digest uint64 `json:"digest,omitempty"`
}

// Restore is the checkpoint that an epoch resumes from.
type Restore struct {
	Number uint64   `json:"number"`
	At     sim.Time `json:"at"`
	// Sources holds the source of each part, in part order.
	Sources []Source `json:"sources"`
}

// Source names the node whose copy of a checkpoint part is read, or the member that reads the part
// from the archive. The parts of a node that is no member are divided among the members to read.
type Source struct {
	Part    int    `json:"part"`
	Node    string `json:"node"`
	Archive bool   `json:"archive,omitempty"`
}

// Damage identifies an unreadable copy of a checkpoint part. Node is Archive for the archive's
// copy.
type Damage struct {
	Number uint64 `json:"number"`
	Part   int    `json:"part"`
	Node   string `json:"node"`
}

// Archive stands for the archive in fields that name the node which holds a part.
const Archive = "archive"

// Limits on the checkpoint records of a job.
const (
	// DefaultKeepLast is the default of Checkpoints.KeepLast.
	DefaultKeepLast = 3
	// MostKept is the maximum number of retained checkpoints.
	MostKept = 32
	// MaxChain is the maximum length of Checkpoint.Chain.
	MaxChain = 4096
	// maxDamaged, maxExcluded and maxLosses limit the lengths of Job.Damaged, Job.Excluded and
	// Job.Losses.
	maxDamaged  = 4096
	maxExcluded = 256
	maxLosses   = 16
	// maxLoss is the maximum length in bytes of the reason for a loss.
	maxLoss = 2048
)

type (
	// Begin reserves the number of a checkpoint that the coordinator is about to start. The number
	// must be above Job.Begun.
	Begin struct {
		Job    string `json:"job"`
		Epoch  uint64 `json:"epoch"`
		Number uint64 `json:"number"`
	}
	// Commit records a checkpoint whose parts and copies are all durable. Its epoch must be the
	// job's, and its number must be reserved and above all committed ones. Parent and Chain are
	// derived from earlier checkpoints and must be left empty.
	Commit struct {
		Job        string     `json:"job"`
		Checkpoint Checkpoint `json:"checkpoint"`
		// Asked is set if the checkpoint satisfies the request in Job.Asked.
		Asked bool `json:"asked,omitempty"`
	}
	// Save requests a checkpoint as soon as possible.
	Save struct {
		Job string `json:"job"`
	}
	// Archived records that all parts of a checkpoint are in the archive.
	Archived struct {
		Job    string `json:"job"`
		Number uint64 `json:"number"`
	}
	// Recover gives a job a new epoch, which resumes from the newest committed checkpoint, or
	// starts from the scenario if there is none. Epoch is the old epoch. If a part of the newest
	// checkpoint has no good copy left, Lost is that checkpoint's number; the epoch then resumes
	// from an older retained checkpoint, and all later ones are dropped.
	Recover struct {
		Lost     uint64   `json:"lost,omitempty"`
		Job      string   `json:"job"`
		Epoch    uint64   `json:"epoch"`
		Members  []string `json:"members"`
		Boots    []string `json:"boots"`
		Owner    []int    `json:"owner"`
		Sheets   []int    `json:"sheets,omitempty"`
		Lacking  []string `json:"lacking,omitempty"`
		Recorder int      `json:"recorder"`
		Restore  *Restore `json:"restore,omitempty"`
		// Reason describes the loss. It is empty for a handover, a new Hop, or the resumption of a
		// suspended job.
		Reason string `json:"reason,omitempty"`
		// Excluded is appended to Job.Excluded.
		Excluded []string `json:"excluded,omitempty"`
		// Damaged is appended to Job.Damaged.
		Damaged []Damage `json:"damaged,omitempty"`
		// Hop, if not 0, is the new Job.Hop.
		Hop float64 `json:"hop,omitempty"`
		// Rollback says what has required Hop.
		Rollback diagnosis.Rollback `json:"rollback,omitempty"`
		// OutOfTurn lets a job resume that is not the current one. Only the migration of an older
		// log sets it, so that its commands have the effect that they had.
		OutOfTurn bool `json:"out_of_turn,omitempty"`
	}
)

// Newest returns the newest committed checkpoint of a job, nil if there is none.
func (j *Job) Newest() *Checkpoint {
	if len(j.Checkpoints) == 0 {
		return nil
	}
	return &j.Checkpoints[len(j.Checkpoints)-1]
}

// Base returns the oldest checkpoint whose increment c needs.
func (c *Checkpoint) Base() uint64 {
	base := c.Number
	for i := range c.Parts {
		base = min(base, c.Parts[i].Base)
	}
	return base
}

// Needed lists the checkpoints whose increments the given ones need, ascending.
func Needed(kept []Checkpoint) (list []uint64) {
	for i := range kept {
		base := kept[i].Base()
		for _, n := range kept[i].Chain {
			if n >= base {
				list = append(list, n)
			}
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// keep returns the checkpoints in list that the policy retains, but at most the newest MostKept.
func (s *Checkpoints) keep(list []Checkpoint) (kept []Checkpoint) {
	last := cmp.Or(s.KeepLast, DefaultKeepLast)
	for i := range list {
		c := &list[i]
		if i >= len(list)-last || (s.KeepEvery > 0 && c.Number/s.KeepEvery > c.Parent/s.KeepEvery) {
			kept = append(kept, *c)
		}
	}
	return kept[max(0, len(kept)-MostKept):]
}

func (s *Checkpoints) check() error {
	switch {
	case s.Every < 0 || s.EverySim < 0:
		return fmt.Errorf("checkpoints every %d ms and every %v of simulated time: intervals must be positive, or 0 for none",
			s.Every, s.EverySim)
	case s.MTBF < 0 || (s.MTBF > 0 && s.Every == 0):
		return fmt.Errorf("checkpoints with a mean time between failures of %d ms and an initial interval of %d ms: "+
			"both must be positive", s.MTBF, s.Every)
	case s.KeepLast < 0 || s.KeepLast > MostKept:
		return fmt.Errorf("cannot keep the last %d checkpoints: use 1 to %d, or 0 for the default of %d",
			s.KeepLast, MostKept, DefaultKeepLast)
	}
	return nil
}

// inEpoch returns a shallow copy of a job, or an error if the job is unknown, has ended or is not
// in the given epoch. The argument what names the command in the error.
func (s *State) inEpoch(id string, epoch uint64, what string) (*Job, error) {
	j, err := s.find(id)
	switch {
	case err != nil:
		return nil, err
	case j.Phase.Ended():
		return nil, fmt.Errorf("%s is %s: it is too late for %s", j.ID, j.Phase, what)
	case j.Epoch != epoch || epoch == 0:
		return nil, fmt.Errorf("%s is in epoch %d: %s of epoch %d does not apply to it", j.ID, j.Epoch, what, epoch)
	}
	return j, nil
}

func (s *State) begin(c *Begin) error {
	j, err := s.inEpoch(c.Job, c.Epoch, "a checkpoint")
	if err != nil {
		return err
	}
	if c.Number <= j.Begun {
		return fmt.Errorf("checkpoint %d of %s has already started: the next one is at least %d", c.Number, j.ID, j.Begun+1)
	}
	j.Begun = c.Number
	s.put(j)
	return nil
}

func (s *State) commit(c *Commit, at int64) error {
	n := c.Checkpoint
	j, err := s.inEpoch(c.Job, n.Epoch, "a checkpoint")
	if err != nil {
		return err
	}
	newest := uint64(0)
	if was := j.Newest(); was != nil {
		newest = was.Number
		if n.At < was.At {
			return fmt.Errorf("checkpoint %d of %s is at %v, before checkpoint %d at %v", n.Number, j.ID, n.At, was.Number, was.At)
		}
	}
	if n.Number <= newest || n.Number > j.Begun {
		return fmt.Errorf("checkpoint %d of %s: only numbers above %d and up to %d can be committed", n.Number, j.ID, newest, j.Begun)
	}
	if err := n.fits(j); err != nil {
		return err
	}
	n.Parent, n.Committed = newest, at
	if n.Chain, err = j.chain(&n); err != nil {
		return err
	}
	j.Checkpoints = j.Spec.Checkpoints.keep(append(slices.Clip(j.Checkpoints), n))
	j.Asked = j.Asked && !c.Asked
	j.Fruitless, j.Losses = 0, nil
	oldest := j.Checkpoints[0].Number
	j.Damaged = slices.DeleteFunc(slices.Clone(j.Damaged), func(d Damage) bool { return d.Number < oldest })
	s.put(j)
	return nil
}

// fits returns an error unless the parts match the job's members, regions and recorder.
func (c *Checkpoint) fits(j *Job) error {
	if len(c.Parts) != len(j.Members) || c.Recorder != j.Recorder {
		return fmt.Errorf("checkpoint %d of %s has %d parts, with the recording in part %d: expected %d parts, "+
			"with the recording in part %d",
			c.Number, j.ID, len(c.Parts), c.Recorder, len(j.Members), j.Recorder)
	}
	region := 0
	for i := range c.Parts {
		p := &c.Parts[i]
		if p.Member != j.Members[i] || p.Boot != j.Boots[i] {
			return fmt.Errorf("part %d of checkpoint %d is from process %s of node %s: expected process %s of node %s",
				i, c.Number, p.Boot, p.Member, j.Boots[i], j.Members[i])
		}
		for _, r := range p.Regions {
			if r != region || j.Owner[r] != i {
				return fmt.Errorf("part %d of checkpoint %d contains region %d where region %d is expected", i, c.Number, r, region)
			}
			region++
		}
	}
	if region != len(j.Owner) {
		return fmt.Errorf("checkpoint %d contains %d of %d regions", c.Number, region, len(j.Owner))
	}
	return nil
}

// chain returns the Chain of the job's new checkpoint n: the numbers of this epoch's checkpoints
// from n's base up to n. It fails if a part's base is not among them, or if they exceed MaxChain.
func (j *Job) chain(n *Checkpoint) ([]uint64, error) {
	base := n.Base()
	chain := []uint64{}
	if was := j.Newest(); was != nil && was.Epoch == n.Epoch {
		for _, x := range was.Chain {
			if x >= base {
				chain = append(chain, x)
			}
		}
	}
	chain = append(chain, n.Number)
	for i := range n.Parts {
		if _, ok := slices.BinarySearch(chain, n.Parts[i].Base); !ok {
			return nil, fmt.Errorf("part %d of checkpoint %d needs checkpoint %d: only %v are available",
				i, n.Number, n.Parts[i].Base, chain)
		}
	}
	if len(chain) > MaxChain {
		return nil, fmt.Errorf("checkpoint %d needs %d others: the limit is %d", n.Number, len(chain), MaxChain)
	}
	return chain, nil
}

func (s *State) save(c *Save) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if j.Epoch == 0 || j.Phase.Ended() || j.Phase == Suspended {
		return fmt.Errorf("%s is %s in epoch %d: there is nothing to save", j.ID, j.Phase, j.Epoch)
	}
	j.Asked = true
	s.put(j)
	return nil
}

func (s *State) recover(c *Recover, turn *team.Turn) error {
	j, err := s.inEpoch(c.Job, c.Epoch, "a recovery")
	if err != nil {
		return err
	}
	if j.Phase == Suspended {
		return fmt.Errorf("%s is suspended: resume it first", j.ID)
	}
	if turn != nil {
		if err := s.allotNodes(j, c.Members, turn); err != nil {
			return err
		}
	} else if first := s.Current(); j.Away && !c.OutOfTurn && (first == nil || first.ID != j.ID) {
		return fmt.Errorf("%s cannot resume: it is not its turn", j.ID)
	}
	if most := j.MostRegions; most > 0 && len(c.Owner) > most {
		return fmt.Errorf("%s cannot resume in %d regions: it allows %d at most", j.ID, len(c.Owner), most)
	}
	if err := j.checkSheets(c.Sheets, c.Lacking, len(c.Owner)); err != nil {
		return err
	}
	from := j.Newest()
	if c.Lost != 0 {
		if from, err = j.fallback(c); err != nil {
			return err
		}
	}
	if err := c.Restore.fits(from, c.Members); err != nil {
		return fmt.Errorf("%s: %w", j.ID, err)
	}
	j.Checkpoints = slices.DeleteFunc(slices.Clone(j.Checkpoints), func(x Checkpoint) bool { return from == nil || x.Number > from.Number })
	s.LastEpoch++
	j.Epoch = s.LastEpoch
	j.Members = c.Members
	j.Boots = c.Boots
	j.Owner = c.Owner
	j.Recorder = c.Recorder
	j.Restore = c.Restore
	j.Sheets, j.Lacking = c.Sheets, c.Lacking
	// After a handover, request a checkpoint: the new members need copies of their own.
	j.Asked = j.Asked || (c.Reason == "" && c.Hop == 0 && !j.Away)
	j.Hop = max(j.Hop, c.Hop)
	j.Rollback = cmp.Or(c.Rollback, j.Rollback)
	j.Away, j.Deferred = false, false
	j.Result = nil
	if c.Reason != "" {
		j.Recoveries++
		if len(c.Damaged) == 0 { // damage is not counted, because the number of copies is finite
			j.Fruitless++
		}
		j.LastLoss = c.Reason
		j.Losses = appendBounded(j.Losses, maxLosses, c.Reason)
	}
	j.Excluded = appendBounded(j.Excluded, maxExcluded, c.Excluded...)
	j.Damaged = appendBounded(j.Damaged, maxDamaged, c.Damaged...)
	s.put(j)
	return nil
}

// appendBounded returns list with more appended, without modifying list. It drops elements from the
// front so that the result's length does not exceed most.
func appendBounded[T any](list []T, most int, more ...T) []T {
	if len(more) == 0 {
		return list
	}
	list = append(slices.Clip(list), more...)
	return list[max(0, len(list)-most):]
}

// fits returns an error unless r refers to the given checkpoint, newest, and each part comes from
// a member or a holder. A nil r fits a nil checkpoint.
func (r *Restore) fits(newest *Checkpoint, members []string) error {
	switch {
	case r == nil && newest == nil:
		return nil
	case r == nil:
		return fmt.Errorf("checkpoint %d was committed: the recovery must start from it", newest.Number)
	case newest == nil:
		return fmt.Errorf("the recovery starts from checkpoint %d, but there is no checkpoint", r.Number)
	case r.Number != newest.Number || r.At != newest.At:
		return fmt.Errorf("the recovery starts from checkpoint %d at %v, but the newest is %d at %v",
			r.Number, r.At, newest.Number, newest.At)
	case len(r.Sources) != len(newest.Parts):
		return fmt.Errorf("the recovery reads %d parts of checkpoint %d, which has %d", len(r.Sources), r.Number, len(newest.Parts))
	}
	for i, s := range r.Sources {
		isHolder := !s.Archive && newest.Parts[i].HeldBy(s.Node)
		if s.Part != i || (!isHolder && !slices.Contains(members, s.Node)) {
			return fmt.Errorf("part %d of checkpoint %d is read as part %d by node %s: expected the same part, read by a member or from a holder",
				i, r.Number, s.Part, s.Node)
		}
	}
	return nil
}

// fallback returns the older checkpoint that a recovery resumes from when the newest one is lost.
// It returns nil if an Unsaved job starts again from the scenario.
func (j *Job) fallback(recovery *Recover) (*Checkpoint, error) {
	lost, r := recovery.Lost, recovery.Restore
	if j.lastCommitted() != lost {
		return nil, fmt.Errorf("checkpoint %d of %s is not the newest, which is %d: it cannot be abandoned", lost, j.ID, j.lastCommitted())
	}
	if j.inArchive(j.Newest(), recovery.Damaged) {
		return nil, fmt.Errorf("checkpoint %d of %s is in the archive: it cannot be abandoned", lost, j.ID)
	}
	if r == nil && j.Unsaved() {
		return nil, nil
	}
	for i := range j.Checkpoints {
		if c := &j.Checkpoints[i]; r != nil && c.Number == r.Number && c.Number < lost {
			return c, nil
		}
	}
	return nil, fmt.Errorf("%s cannot resume from a checkpoint before %d that is no longer kept", j.ID, lost)
}

// inArchive reports whether every part of c is in the archive, with no archived copy listed in
// j.Damaged or damaged.
func (j *Job) inArchive(c *Checkpoint, damaged []Damage) bool {
	for i := range c.Parts {
		bad := Damage{c.Number, i, Archive}
		if !c.Parts[i].Archived || slices.Contains(j.Damaged, bad) || slices.Contains(damaged, bad) {
			return false
		}
	}
	return true
}

// archived marks all parts of a checkpoint as archived. It ignores a checkpoint that is no longer
// retained.
func (s *State) archived(c *Archived) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(j.Checkpoints, func(x Checkpoint) bool { return x.Number == c.Number })
	if i < 0 {
		return nil
	}
	j.Checkpoints = slices.Clone(j.Checkpoints)
	parts := slices.Clone(j.Checkpoints[i].Parts)
	for p := range parts {
		parts[p].Archived = true
	}
	j.Checkpoints[i].Parts = parts
	s.put(j)
	return nil
}
