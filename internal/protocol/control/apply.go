package control

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/lbts"
)

// Apply returns the state after a command, and the command's answer. It does not modify s or
// anything that s points to. A command whose key is still in s.Keys changes nothing and returns its
// original answer. A command that the state does not allow is answered with an error.
func (s *State) Apply(cmd Command) (*State, Answered) {
	if cmd.Key == "" {
		return s, Answered{Error: "a command needs a unique key"}
	}
	for _, a := range s.Keys {
		if a.Key == cmd.Key {
			return s, a
		}
	}
	next := *s
	job, err := next.apply(&cmd)
	if err != nil {
		next = *s
	} else if ends(s.Job(job), next.Job(job)) {
		next.retire(job, &cmd)
	}
	answer := Answered{Key: cmd.Key, Job: job}
	if err != nil {
		answer.Error = err.Error()
	}
	next.Applied++
	keys := next.Keys[max(0, len(next.Keys)+1-keptKeys):]
	next.Keys = slices.Concat(keys, []Answered{answer})
	return &next, answer
}

// apply executes cmd on s. The slices of s are shared with the previous state, so they must be
// replaced, never written to.
func (s *State) apply(cmd *Command) (job string, err error) {
	if err := cmd.check(); err != nil {
		return "", err
	}
	switch {
	case cmd.Found != nil:
		return "", s.found(cmd.Found)
	case cmd.Upload != nil:
		return "", s.upload(cmd.Upload)
	case cmd.Submit != nil:
		return s.submit(cmd)
	case cmd.Start != nil:
		return cmd.Start.Job, s.start(cmd.Start, cmd.Turn)
	case cmd.Resume != nil:
		return cmd.Resume.Job, s.resume(cmd.Resume)
	case cmd.Move != nil && cmd.Before12:
		return cmd.Move.Job, s.moveBefore12(cmd.Move)
	case cmd.Move != nil:
		return cmd.Move.Job, s.move(cmd.Move)
	case cmd.Begin != nil:
		return cmd.Begin.Job, s.begin(cmd.Begin)
	case cmd.Commit != nil:
		return cmd.Commit.Job, s.commit(cmd.Commit, cmd.At)
	case cmd.Save != nil:
		return cmd.Save.Job, s.save(cmd.Save)
	case cmd.Recover != nil:
		return cmd.Recover.Job, s.recover(cmd.Recover, cmd.Turn)
	case cmd.SetPace != nil:
		return cmd.SetPace.Job, s.setPace(cmd.SetPace)
	case cmd.Rebalance != nil:
		return cmd.Rebalance.Job, s.rebalance(cmd.Rebalance)
	case cmd.SetSample != nil:
		return cmd.SetSample.Job, s.setSample(cmd.SetSample)
	case cmd.Correct != nil:
		return cmd.Correct.Job, s.correct(cmd.Correct)
	case cmd.Sweep != nil:
		return cmd.Sweep.Job, s.sweep(cmd.Sweep, cmd.Turn)
	case cmd.NoteStop != nil:
		return cmd.NoteStop.Job, s.noteStop(cmd.NoteStop)
	case cmd.Archived != nil:
		return cmd.Archived.Job, s.archived(cmd.Archived)
	case cmd.Defer != nil:
		s.deferJobs(cmd.Defer)
		return "", nil
	case cmd.Take != nil:
		return cmd.Take.Job, s.take(cmd.Take)
	case cmd.Spend != nil:
		return cmd.Spend.Job, s.spend(cmd.Spend)
	case cmd.SetAside != nil:
		return cmd.SetAside.Job, s.setAside(cmd.SetAside)
	case cmd.Team != nil:
		return s.applyTeam(cmd)
	}
	return cmd.End.Job, s.end(cmd.End)
}

func (s *State) found(c *Found) error {
	if s.Cluster != "" && s.Cluster != c.Cluster {
		return fmt.Errorf("this cluster is %q, not %q: a data directory serves one cluster", s.Cluster, c.Cluster)
	}
	s.Cluster = c.Cluster
	s.ID = cmp.Or(s.ID, c.ID)
	return nil
}

// Bundle returns the bundle with the given hash, or nil.
func (s *State) Bundle(hash string) *Bundle {
	for _, b := range s.Bundles {
		if b.Hash == hash {
			return b
		}
	}
	return nil
}

// Job returns the job with the given ID, or nil.
func (s *State) Job(id string) *Job {
	if i, found := s.search(id); found {
		return s.Jobs[i]
	}
	return nil
}

// search returns the index of a job in s.Jobs, where the numbers in the IDs ascend.
func (s *State) search(id string) (index int, found bool) {
	return slices.BinarySearchFunc(s.Jobs, id, func(j *Job, id string) int {
		return cmp.Or(cmp.Compare(len(j.ID), len(id)), strings.Compare(j.ID, id))
	})
}

func (s *State) upload(c *Upload) error {
	b := s.Bundle(c.Hash)
	if b == nil || (!b.Complete && b.Size != c.Size && c.Offset == 0) {
		b = &Bundle{Hash: c.Hash, Size: c.Size}
	}
	end := c.Offset + len(c.Data)
	switch {
	case b.Size != c.Size:
		return fmt.Errorf("bundle %s has %d bytes, not %d", short(c.Hash), b.Size, c.Size)
	case end <= len(b.Data) && bytes.Equal(b.Data[c.Offset:end], c.Data):
		return nil
	case b.Complete:
		return fmt.Errorf("piece at byte %d differs from bundle %s, which is complete", c.Offset, short(c.Hash))
	case c.Offset > len(b.Data):
		return fmt.Errorf("piece of bundle %s at byte %d, but byte %d is next", short(c.Hash), c.Offset, len(b.Data))
	}
	// A piece replaces what differs from it, so that a damaged upload can be sent again.
	n := *b
	n.Data = slices.Concat(b.Data[:c.Offset], c.Data)
	if len(n.Data) == n.Size {
		if sum := stored.Hash(n.Data); sum != n.Hash {
			return fmt.Errorf("bundle %s was received in full but is damaged: send it again", short(n.Hash))
		}
		n.Complete = true
	}
	s.dropBundle(n.Hash)
	s.Bundles = append(slices.Clip(s.Bundles), &n)
	s.dropIdle()
	return nil
}

// short abbreviates a hash for messages.
func short(hash string) string { return hash[:min(12, len(hash))] }

func (s *State) dropBundle(hash string) {
	s.Bundles = slices.DeleteFunc(slices.Clone(s.Bundles), func(b *Bundle) bool { return b.Hash == hash })
}

// neededBundles returns the hashes of the bundles of unfinished and kept jobs. The map must not be
// iterated.
func (s *State) neededBundles() map[string]bool {
	needed := map[string]bool{}
	for _, j := range s.Jobs {
		if !j.Phase.Ended() || j.Team.IsKept() {
			needed[j.Bundle] = true
		}
	}
	return needed
}

// dropIdle drops the oldest bundles that no job needs, until at most MaxIdle of them remain.
func (s *State) dropIdle() {
	needed := s.neededBundles()
	idle := count(s.Bundles, func(b *Bundle) bool { return !needed[b.Hash] })
	if idle <= MaxIdle {
		return
	}
	s.Bundles = slices.DeleteFunc(slices.Clone(s.Bundles), func(b *Bundle) bool {
		if idle <= MaxIdle || needed[b.Hash] {
			return false
		}
		idle--
		return true
	})
}

// count returns the number of elements that match.
func count[T any](list []T, matches func(T) bool) (n int) {
	for _, x := range list {
		if matches(x) {
			n++
		}
	}
	return n
}

// noBundle is a stored mark, and must not change: a refusal passes between nodes as text.
const noBundle = "is not here or not whole"

// BundleMissing reports whether refusal, the error text of a Submit or Resume, says that the job's
// bundle is not in the state. This can happen even after an upload, because a bundle is dropped
// when all jobs that have it have ended.
func BundleMissing(refusal string) bool { return strings.Contains(refusal, noBundle) }

func (s *State) checkBundle(hash string) error {
	if b := s.Bundle(hash); b == nil || !b.Complete {
		return fmt.Errorf("bundle %s %s: upload it before the job", short(hash), noBundle)
	}
	return nil
}

func (s *State) submit(cmd *Command) (string, error) {
	c := cmd.Submit
	if i := slices.IndexFunc(s.Jobs, func(j *Job) bool { return j.Key == c.Key }); i >= 0 && c.Key != "" {
		if j := s.Jobs[i]; j.Bundle != c.Bundle || !j.Spec.equal(&c.Spec) || j.Team.MaxNodes != c.Team.MaxNodes {
			return "", fmt.Errorf("key %q belongs to %s, which has a different scenario or settings: choose another key", c.Key, j.ID)
		}
		return s.Jobs[i].ID, nil
	}
	if err := s.checkBundle(c.Bundle); err != nil {
		return "", err
	}
	full := cmp.Or(s.checkQueue(), s.checkRoom())
	if cmd.Before12 {
		full = s.checkQueueBefore12()
	}
	if full != nil {
		return "", full
	}
	s.NextJob++
	j := &Job{
		ID: fmt.Sprintf("job-%d", s.NextJob), Name: c.Name, User: c.User, Key: c.Key, Bundle: c.Bundle, Spec: c.Spec,
		MostRegions: c.MostRegions, WithinGhosts: c.WithinGhosts, Apart: c.Apart, Pace: c.Pace,
		Submitted: cmd.At, Phase: Initialising, Client: c.Client,
		Written: c.Written, Closing: c.Closing, Programs: c.Programs,
	}
	j.Team = team.Job{Request: c.Team, OwnerUse: s.Team.Usage.Owners[c.User]}
	if err := s.admit(j); err != nil {
		return "", err
	}
	s.setOrigin(j, c.From)
	j.Gate = gate.New(c.Spec.Participants, c.From.at(), nil)
	j.Begun = max(j.Begun, c.After)
	if c.Gate != "" {
		if err := s.seedGate(j, c.Gate); err != nil {
			return "", err
		}
	}
	s.Jobs = append(slices.Clip(s.Jobs), j)
	return j.ID, nil
}

// find returns a shallow copy of a job, for the caller to modify and pass to put.
func (s *State) find(id string) (*Job, error) {
	j := s.Job(id)
	if j == nil {
		return nil, fmt.Errorf("no job %q: it was never submitted, or has been deleted or has expired", id)
	}
	n := *j
	return &n, nil
}

// put replaces the job that has j's ID with j.
func (s *State) put(j *Job) {
	s.Jobs = slices.Clone(s.Jobs)
	if i, found := s.search(j.ID); found {
		s.Jobs[i] = j
	}
}

func (s *State) start(c *Start, turn *team.Turn) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if j.Phase != Initialising || j.Epoch != 0 || j.Spec.Sweep {
		return fmt.Errorf("%s is %s in epoch %d: it cannot start", j.ID, j.Phase, j.Epoch)
	}
	if turn != nil {
		if err := s.allotNodes(j, c.Members, turn); err != nil {
			return err
		}
	} else if first := s.Current(); first.ID != j.ID {
		return fmt.Errorf("%s cannot start: %s comes before it and has not ended", j.ID, first.ID)
	}
	if most := j.MostRegions; most > 0 && len(c.Owner) > most {
		return fmt.Errorf("%s cannot start in %d regions: it allows %d at most", j.ID, len(c.Owner), most)
	}
	if err := j.checkSheets(c.Sheets, c.Lacking, len(c.Owner)); err != nil {
		return err
	}
	if err := c.Restore.fits(j.Newest(), c.Members); err != nil {
		return fmt.Errorf("%s: %w", j.ID, err)
	}
	s.LastEpoch++
	j.Epoch, j.Deferred = s.LastEpoch, false
	j.Members = c.Members
	j.Boots = c.Boots
	j.Owner = c.Owner
	j.Recorder = c.Recorder
	j.Restore = c.Restore
	j.Sheets, j.Lacking = c.Sheets, c.Lacking
	s.put(j)
	return nil
}

func (s *State) end(c *End) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	switch {
	case j.Phase.Ended():
		return fmt.Errorf("%s is already %s", j.ID, j.Phase)
	case j.Epoch != c.Epoch:
		return fmt.Errorf("%s is in epoch %d: the end of epoch %d does not apply to it", j.ID, j.Epoch, c.Epoch)
	}
	for i := range j.Checkpoints {
		if n := &j.Checkpoints[i]; c.Unreadable && j.inArchive(n, c.Damaged) {
			return fmt.Errorf("%s can resume from checkpoint %d, which is in the archive", j.ID, n.Number)
		}
	}
	j.Phase = c.Phase
	j.Reason = c.Reason
	j.Result = c.Result
	j.Unreadable = c.Unreadable
	s.Outcomes.add(c.Outcome)
	s.put(j)
	return nil
}

// check validates a command independently of the state.
func (c *Command) check() error {
	n := 0
	for _, set := range []bool{c.Found != nil, c.Upload != nil, c.Submit != nil, c.Start != nil, c.Move != nil, c.End != nil,
		c.Begin != nil, c.Commit != nil, c.Save != nil, c.Recover != nil, c.Archived != nil, c.Rebalance != nil, c.SetPace != nil, c.Sweep != nil, c.NoteStop != nil,
		c.Defer != nil, c.Spend != nil, c.Take != nil, c.SetSample != nil, c.SetAside != nil, c.Team != nil,
		c.Resume != nil, c.Correct != nil} {
		if set {
			n++
		}
	}
	if n != 1 {
		return fmt.Errorf("a command must contain exactly one operation, not %d", n)
	}
	if len(c.Key) > 256 {
		return fmt.Errorf("key of %d bytes: the limit is 256", len(c.Key))
	}
	switch {
	case c.Found != nil:
		return c.Found.check()
	case c.Upload != nil:
		return c.Upload.check()
	case c.Submit != nil:
		return c.Submit.check()
	case c.Start != nil:
		return c.Start.check()
	case c.Move != nil:
		return c.Move.check()
	case c.Begin != nil:
		return c.Begin.check()
	case c.Commit != nil:
		return c.Commit.check()
	case c.Save != nil:
		return checkText("job", c.Save.Job, 1, 64)
	case c.Recover != nil:
		return c.Recover.check()
	case c.SetPace != nil:
		return c.SetPace.check()
	case c.Rebalance != nil:
		return c.Rebalance.check()
	case c.SetSample != nil:
		return c.SetSample.check()
	case c.Correct != nil:
		return c.Correct.check()
	case c.Sweep != nil:
		return c.Sweep.check()
	case c.NoteStop != nil:
		return c.NoteStop.check()
	case c.Archived != nil:
		return checkText("job", c.Archived.Job, 1, 64)
	case c.Defer != nil:
		return c.Defer.check()
	case c.Take != nil:
		return c.Take.check()
	case c.SetAside != nil:
		return c.SetAside.check()
	case c.Resume != nil:
		return checkResume(c.Resume)
	case c.Team != nil:
		return c.Team.Check()
	case c.Spend != nil:
		return checkText("job", c.Spend.Job, 1, 64)
	}
	return c.End.check()
}

func (c *Found) check() error {
	return cmp.Or(checkText("cluster ID", c.ID, 0, 64), checkText("cluster name", c.Cluster, 1, 256))
}

func checkText(what, text string, least, most int) error {
	if len(text) < least || len(text) > most {
		return fmt.Errorf("%s has %d bytes: expected %d to %d", what, len(text), least, most)
	}
	return nil
}

func checkHash(hash string) error {
	if raw, err := hex.DecodeString(hash); err != nil || len(raw) != sha256.Size || hex.EncodeToString(raw) != hash {
		return fmt.Errorf("bundle hash %.80q: expected 64 lower-case hexadecimal digits", hash)
	}
	return nil
}

func (c *Upload) check() error {
	switch {
	case c.Size < 1 || c.Size > MaxBundle:
		return fmt.Errorf("bundle of %d bytes: 1 to %d are allowed", c.Size, MaxBundle)
	case len(c.Data) < 1 || len(c.Data) > MaxPiece:
		return fmt.Errorf("bundle piece of %d bytes: 1 to %d are allowed", len(c.Data), MaxPiece)
	case c.Offset < 0 || c.Offset > c.Size-len(c.Data):
		return fmt.Errorf("piece of %d bytes at byte %d is outside a bundle of %d bytes", len(c.Data), c.Offset, c.Size)
	}
	return checkHash(c.Hash)
}

func (c *Submit) check() error {
	if err := cmp.Or(
		checkHash(c.Bundle),
		checkText("scenario name", c.Name, 0, 4096),
		checkText("job key", c.Key, 0, MaxKey),
		checkText("user name", c.User, 0, MaxUser),
		checkText("client description", c.Client, 0, maxText),
		c.Programs.Check(),
	); err != nil {
		return err
	}
	if c.MostRegions < 0 {
		return fmt.Errorf("invalid region limit %d: use 0 for no limit, or 1 or more", c.MostRegions)
	}
	return cmp.Or(lbts.CheckPace(c.Pace), errors.Join(c.From.check(), checkApart(c.Apart)), c.Spec.Check(), c.Team.Check(c.Spec.Nodes))
}

// Check validates the settings independently of the scenario.
func (s *Spec) Check() error {
	switch {
	case s.Regions < 0 || s.Regions > MaxRegions:
		return fmt.Errorf("%d regions: use 1 to %d, or 0 for the default", s.Regions, MaxRegions)
	case s.Nodes < 0 || s.Nodes > MaxMembers:
		return fmt.Errorf("%d nodes: use 1 to %d, or 0 for the expected size of the cluster", s.Nodes, MaxMembers)
	case s.Workers < 0 || s.Workers > MaxRegions:
		return fmt.Errorf("%d workers: use 1 to %d, or 0 for one per processor", s.Workers, MaxRegions)
	case s.Priority < -MaxPriority || s.Priority > MaxPriority:
		return fmt.Errorf("priority %d: must be from %d to %d", s.Priority, -MaxPriority, MaxPriority)
	case s.TimeLimit < 0 || s.TimeLimit > MaxTimeLimit.Milliseconds():
		return fmt.Errorf("time limit of %d ms: use up to 100 years, or 0 for no limit", s.TimeLimit)
	}
	total := 0
	for _, text := range s.Values.ByName() {
		total += len(text)
	}
	for _, set := range s.Set {
		total += len(set)
	}
	if total > maxText || len(s.Set) > 4096 {
		return fmt.Errorf("%d settings of %d bytes in total: the limit is 4096 settings and %d bytes", len(s.Set), total, maxText)
	}
	if err := s.Values.Check(); err != nil {
		return err
	}
	if s.Sweep && len(s.Participants) > 0 {
		return errors.New("a sweep cannot have participants: add a table of inputs to its scenario")
	}
	return errors.Join(gate.CheckTerms(s.Participants), s.Checkpoints.check())
}

func (c *Start) check() error {
	return cmp.Or(checkText("job", c.Job, 1, 64), c.Restore.check(), checkMembers(c.Members, c.Boots, c.Owner, c.Recorder))
}

// checkMembers validates an assignment of regions to members. Names must be unique, and each member
// must own a non-empty block of consecutive regions, in member order.
func checkMembers(members, boots []string, owner []int, recorder int) error {
	switch {
	case len(members) < 1 || len(members) > MaxMembers:
		return fmt.Errorf("%d members: must be from 1 to %d", len(members), MaxMembers)
	case len(boots) != len(members):
		return fmt.Errorf("%d members with %d processes", len(members), len(boots))
	case len(owner) < 1 || len(owner) > MaxRegions:
		return fmt.Errorf("%d regions: must be from 1 to %d", len(owner), MaxRegions)
	case recorder < 0 || recorder >= len(members):
		return fmt.Errorf("the recorder is member %d, but there are %d members", recorder, len(members))
	}
	seen := make(map[string]bool, len(members)) // looked up, never iterated
	for i, name := range members {
		if err := cmp.Or(checkText("node name", name, 1, 256), checkText("node process ID", boots[i], 0, 256)); err != nil {
			return err
		}
		if seen[name] {
			return fmt.Errorf("node %s is listed twice as a member", name)
		}
		seen[name] = true
	}
	at := 0
	for region, m := range owner {
		if (region == 0 && m != 0) || (m != at && m != at+1) || m >= len(members) {
			return fmt.Errorf("region %d is owned by member %d of %d: each member must own a block of regions, in order",
				region, m, len(members))
		}
		at = m
	}
	if at != len(members)-1 {
		return fmt.Errorf("member %d owns no region", at+1)
	}
	return nil
}

func (c *End) check() error {
	if err := cmp.Or(checkText("job", c.Job, 1, 64), checkText("reason", c.Reason, 0, maxText)); err != nil {
		return err
	}
	if !c.Phase.Ended() {
		return fmt.Errorf("a job must end as done or failed, not %.40q", c.Phase)
	}
	if len(c.Damaged) > maxDamaged {
		return fmt.Errorf("%d damaged copies: the limit is %d", len(c.Damaged), maxDamaged)
	}
	if len(c.Result) > MaxResult {
		return fmt.Errorf("result of %d bytes: the limit is %d", len(c.Result), MaxResult)
	}
	return nil
}
