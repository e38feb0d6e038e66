package api

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// codes returns the Connect code and the HTTP status for a kind of error.
func codes(k Kind) (connect.Code, int) {
	switch k {
	case Invalid:
		return connect.CodeInvalidArgument, http.StatusBadRequest
	case NotFound:
		return connect.CodeNotFound, http.StatusNotFound
	case Conflict:
		return connect.CodeFailedPrecondition, http.StatusConflict
	case Unavailable:
		return connect.CodeUnavailable, http.StatusServiceUnavailable
	case Exhausted:
		return connect.CodeResourceExhausted, http.StatusTooManyRequests
	case Unauthenticated:
		return connect.CodeUnauthenticated, http.StatusUnauthorized
	case Forbidden:
		return connect.CodePermissionDenied, http.StatusForbidden
	}
	return connect.CodeInternal, http.StatusInternalServerError
}

func httpStatus(k Kind) int { _, status := codes(k); return status }

// wireError converts an Error into a Connect error.
func wireError(e *Error) *connect.Error {
	code, _ := codes(e.Kind)
	return connect.NewError(code, e)
}

// kindOf returns the kind for a Connect code, or 0 for any other code, such as that of an internal
// error.
func kindOf(code connect.Code) Kind {
	for k := Invalid; k <= Forbidden; k++ {
		if c, _ := codes(k); c == code {
			return k
		}
	}
	return 0
}

var errInternal = errors.New("internal error on the node; see its log for details (simnode logs)")

// clientError converts a backend's error into one for the client. An *Error keeps its text and a
// context error its code. Any other error is logged and replaced by errInternal.
func (s *Server) clientError(call string, err error) error {
	var e *Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &e):
		return wireError(e)
	case errors.Is(err, context.Canceled):
		return connect.NewError(connect.CodeCanceled, context.Canceled)
	case errors.Is(err, context.DeadlineExceeded):
		return connect.NewError(connect.CodeDeadlineExceeded, context.DeadlineExceeded)
	}
	s.log.Error("API call failed", "call", call, "error", err)
	return connect.NewError(connect.CodeInternal, errInternal)
}

// phases returns the phases in the order of the protobuf enumeration.
func phases() []control.Phase {
	return []control.Phase{"", control.Initialising, control.Running, control.Paused, control.Stopping, control.Done, control.Failed,
		control.Suspending, control.Suspended}
}

func toPhase(p control.Phase) pb.Phase {
	return max(pb.Phase(slices.Index(phases(), p)), pb.Phase_PHASE_UNSPECIFIED)
}

func fromPhase(p pb.Phase) control.Phase {
	if list := phases(); p >= 0 && int(p) < len(list) {
		return list[p]
	}
	return ""
}

func toSpec(s control.Spec) *pb.Spec {
	return &pb.Spec{
		Seed:         s.Seed,
		End:          s.End,
		Record:       s.Record,
		Pace:         s.Pace,
		Balance:      s.Balance,
		Sync:         s.Sync,
		Settings:     s.Extra,
		Set:          s.Set,
		Regions:      clampCount(s.Regions),
		Nodes:        clampCount(s.Nodes),
		Workers:      clampCount(s.Workers),
		Checkpoints:  fromCheckpoints(s.Checkpoints),
		Sweep:        s.Sweep,
		Priority:     int32(max(math.MinInt32, min(s.Priority, math.MaxInt32))),
		TimeLimitMs:  s.TimeLimit,
		Participants: convert(s.Participants, toTerms),
	}
}

func fromSpec(s *pb.Spec) control.Spec {
	if s == nil {
		return control.Spec{}
	}
	fields := setting.Values{
		Seed: s.Seed, End: s.End, Record: s.Record, Pace: s.Pace, Balance: s.Balance, Sync: s.Sync,
	}
	return control.Spec{
		Values:       fields.Over(setting.FromMap(s.Settings)),
		Set:          s.Set,
		Regions:      int(s.Regions),
		Nodes:        int(s.Nodes),
		Workers:      int(s.Workers),
		Checkpoints:  toCheckpoints(s.Checkpoints),
		Sweep:        s.Sweep,
		Priority:     int(s.Priority),
		TimeLimit:    s.TimeLimitMs,
		Participants: convert(s.Participants, fromTerms),
	}
}

func toTerms(t participant.Terms) *pb.Participant {
	return &pb.Participant{Name: t.Name, SilenceNs: int64(t.Silence), Release: t.Release}
}

func fromTerms(t *pb.Participant) participant.Terms {
	return participant.Terms{Name: t.GetName(), Silence: time.Duration(t.GetSilenceNs()), Release: t.GetRelease()}
}

// clampCount limits n to the range from 0 to 1<<30, so that it fits a uint32 field.
func clampCount(n int) uint32 { return uint32(max(0, min(n, 1<<30))) }

func toProgress(p Progress) *pb.Progress {
	return &pb.Progress{Phase: toPhase(p.Phase), NowNs: int64(p.Now), EndNs: int64(p.End), Events: p.Events,
		EventsPerS: p.Rate, WallS: p.Wall.Seconds(), Reason: p.Reason, CheckpointTrouble: p.CheckpointTrouble, Pace: p.Pace, Load: toLoad(p.Load),
		Sweep: toSweep(p.Sweep), Federates: toFederates(p.Federation), Stretch: clampCount(p.Stretch), Cause: string(p.Cause),
		Done: &p.Done}
}

func fromProgress(p *pb.Progress) Progress {
	return Progress{Phase: fromPhase(p.GetPhase()), Now: sim.Time(p.GetNowNs()), End: sim.Time(p.GetEndNs()), Events: p.GetEvents(),
		Rate: p.GetEventsPerS(), Wall: time.Duration(p.GetWallS() * float64(time.Second)), Reason: p.GetReason(),
		CheckpointTrouble: p.GetCheckpointTrouble(), Pace: p.GetPace(), Load: fromLoad(p.GetLoad()), Sweep: fromSweep(p.GetSweep()),
		Federation: fromFederates(p.GetFederates()), Stretch: int(p.GetStretch()), Cause: Cause(p.GetCause()),
		Done: doneOf(p)}
}

func doneOf(p *pb.Progress) float64 {
	done := p.GetDone()
	if p.GetEndNs() > 0 && p.Done == nil {
		done = float64(p.GetNowNs()) / float64(p.GetEndNs())
	}
	if !(done > 0) {
		return 0
	}
	return min(done, 1)
}

func toNode(n NodeStatus) *pb.Node {
	return &pb.Node{Name: n.Name, Role: string(n.Role), Address: n.Address, Api: n.API, Workers: clampCount(n.Workers), State: n.State,
		Voter: n.Voter, Leader: n.Leader, HeardMs: toMillis(n.Heard), Version: n.Version, Labels: label.Split(n.Labels),
		Problem: n.Problem, Job: n.Job, Owner: n.Owner}
}

func fromNode(n *pb.Node) NodeStatus {
	return NodeStatus{Name: n.GetName(), Role: control.Role(n.GetRole()), Address: n.GetAddress(), API: n.GetApi(), Workers: int(n.GetWorkers()),
		State: n.GetState(), Voter: n.GetVoter(), Leader: n.GetLeader(), Heard: fromMillis(n.GetHeardMs()), Version: n.GetVersion(),
		Labels: strings.Join(n.GetLabels(), ","), Problem: n.GetProblem(), Job: n.GetJob(), Owner: n.GetOwner()}
}

func toMillis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

func fromMillis(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}

// toJob converts a job for clients, without the fields that are internal to the cluster.
func toJob(j *control.Job, p *pb.Progress) *pb.Job {
	out := &pb.Job{Id: j.ID, Name: j.Name, Phase: toPhase(j.Phase), Spec: toSpec(j.Spec), SubmittedMs: j.Submitted,
		Members: j.Members, Regions: clampCount(len(j.Owner)), Epoch: j.Epoch, Reason: j.Reason, Progress: p,
		Recoveries: clampCount(j.Recoveries), LastLoss: j.LastLoss, SaveAsked: j.Asked, Key: j.Key, Stops: j.Stops, LackingLabels: j.Lacking,
		Owner: j.User, State: j.Status(), EndOrder: j.EndOrder}
	out.Nodes = j.Nodes()
	out.MinNodes, out.MaxNodes = clampCount(leastNodes(j)), clampCount(j.Team.MaxNodes)
	out.KeptUntilMs = j.Team.DeletedAt()
	if n := j.Newest(); n != nil {
		out.Checkpoint = toCheckpoint(n)
	}
	for i := range j.Checkpoints {
		if c := &j.Checkpoints[i]; !j.Origin(c) && inArchive(c) {
			out.Archived = c.Number
		}
	}
	if j.From != nil {
		out.From = fmt.Sprintf("%s@%d", j.From.Run, j.From.Checkpoint.Number)
	}
	if j.Recorder >= 0 && j.Recorder < len(j.Members) {
		out.Recorder = j.Members[j.Recorder]
	}
	return out
}

func fromJob(j *pb.Job) JobStatus {
	out := JobStatus{ID: j.GetId(), Name: j.GetName(), Phase: fromPhase(j.GetPhase()), Spec: fromSpec(j.GetSpec()), Submitted: fromMillis(j.GetSubmittedMs()),
		Members: j.GetMembers(), Regions: int(j.GetRegions()), Epoch: j.GetEpoch(), Recorder: j.GetRecorder(), Reason: j.GetReason(),
		SaveAsked: j.GetSaveAsked(), Recoveries: int(j.GetRecoveries()), LastLoss: j.GetLastLoss(), LackingLabels: j.GetLackingLabels(),
		ArchiveTrouble: j.GetArchiveTrouble(), Archived: j.GetArchived(), From: j.GetFrom(), Key: j.GetKey(), Stops: j.GetStops(),
		Owner: j.GetOwner(), Place: int(j.GetPlace()), Foreign: j.GetForeign(), EndOrder: j.GetEndOrder()}
	out.State = j.GetState()
	out.Nodes, out.Locked = j.GetNodes(), j.GetLocked()
	out.KeptUntil = fromMillis(j.GetKeptUntilMs())
	out.MinNodes, out.MaxNodes = int(j.GetMinNodes()), int(j.GetMaxNodes())
	out.PredictedStart = fromMillis(j.GetPredictedStartMs())
	out.PredictedEnd, out.PredictedFrom = fromMillis(j.GetPredictedEndMs()), j.GetPredictedFrom()
	if c := j.GetCheckpoint(); c != nil {
		out.Checkpoint = fromCheckpoint(c)
	}
	if j.GetProgress() != nil {
		out.Progress = new(fromProgress(j.GetProgress()))
	}
	return out
}

func toCheckpoint(c *control.Checkpoint) *pb.Checkpoint {
	out := &pb.Checkpoint{Number: c.Number, AtNs: int64(c.At), CommittedMs: c.Committed, Parts: clampCount(len(c.Parts)), Archived: inArchive(c)}
	for i := range c.Parts {
		p := &c.Parts[i]
		out.Bytes += p.Bytes
		out.Entities += p.Entities
		out.Events += p.Events
	}
	return out
}

func fromCheckpoint(c *pb.Checkpoint) *CheckpointStatus {
	return &CheckpointStatus{Number: c.GetNumber(), At: sim.Time(c.GetAtNs()), Committed: fromMillis(c.GetCommittedMs()),
		Bytes: c.GetBytes(), Entities: c.GetEntities(), Events: c.GetEvents(), Parts: int(c.GetParts()), Archived: c.GetArchived(),
		Copies: fromCopies(c.GetCopies())}
}

// DescribeCheckpoint returns a checkpoint's status as clients see it, or nil if c is nil.
func DescribeCheckpoint(c *control.Checkpoint) *CheckpointStatus {
	if c == nil {
		return nil
	}
	return fromCheckpoint(toCheckpoint(c))
}

func inArchive(c *control.Checkpoint) bool {
	return !slices.ContainsFunc(c.Parts, func(p control.CheckpointPart) bool { return !p.Archived })
}

func toArchivedRun(r ArchivedRun) *pb.ArchivedRun {
	out := &pb.ArchivedRun{Name: r.Name, Title: r.Title, Model: r.Model, Problem: r.Problem}
	for _, c := range r.Checkpoints {
		out.Checkpoints = append(out.Checkpoints, &pb.ArchivedCheckpoint{Number: c.Number, AtNs: int64(c.At), CommittedMs: toMillis(c.Committed)})
	}
	return out
}

func fromArchivedRun(r *pb.ArchivedRun) ArchivedRun {
	out := ArchivedRun{Name: r.GetName(), Title: r.GetTitle(), Model: r.GetModel(), Problem: r.GetProblem()}
	for _, c := range r.GetCheckpoints() {
		out.Checkpoints = append(out.Checkpoints, ArchivedCheckpoint{c.GetNumber(), sim.Time(c.GetAtNs()), fromMillis(c.GetCommittedMs())})
	}
	return out
}

func toLine(l LogLine) *pb.LogLine {
	out := &pb.LogLine{TimeMs: toMillis(l.Time), Level: l.Level, Text: l.Text}
	for _, f := range l.Fields {
		out.Fields = append(out.Fields, &pb.LogField{Key: f.Key, Value: f.Value})
	}
	return out
}

func fromLine(l *pb.LogLine) LogLine {
	out := LogLine{Time: fromMillis(l.GetTimeMs()), Level: l.GetLevel(), Text: l.GetText()}
	for _, f := range l.GetFields() {
		out.Fields = append(out.Fields, LogField{f.GetKey(), f.GetValue()})
	}
	return out
}

func fromCheckpoints(c control.Checkpoints) *pb.Checkpoints {
	if c == (control.Checkpoints{}) {
		return nil
	}
	return &pb.Checkpoints{EveryMs: c.Every, EverySimNs: int64(c.EverySim), KeepLast: clampCount(c.KeepLast), KeepEvery: c.KeepEvery, MtbfMs: c.MTBF}
}

func toCheckpoints(c *pb.Checkpoints) control.Checkpoints {
	return control.Checkpoints{
		Every: c.GetEveryMs(), EverySim: sim.Duration(c.GetEverySimNs()), KeepLast: int(c.GetKeepLast()), KeepEvery: c.GetKeepEvery(),
		MTBF: c.GetMtbfMs(),
	}
}

// convert converts each item of a list. It returns nil for an empty list.
func convert[A, B any](list []A, one func(A) B) (out []B) {
	for _, item := range list {
		out = append(out, one(item))
	}
	return out
}
