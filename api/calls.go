package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/scenario"
)

// calls implements the RPCs of simnode.proto. Each validates its request, calls the backend and
// converts the result.
type calls struct{ *Server }

func (c calls) Status(ctx context.Context, r *connect.Request[pb.StatusRequest]) (*connect.Response[pb.StatusResponse], error) {
	b := c.config.Backend
	stale := c.readBarrier(ctx)
	k := b.Cluster()
	out := &pb.StatusResponse{Cluster: k.Cluster, Node: k.Node, Leader: k.Leader, Term: k.Term, Old: stale}
	jobs := b.Jobs()
	queue, ownership := control.Queue(jobs), c.ownershipOf(ctx, jobs)
	for _, j := range jobs {
		if r.Msg.Job != "" && r.Msg.Job != j.ID {
			continue
		}
		var progress *pb.Progress
		if p, known := b.Progress(j.ID); known {
			progress = toProgress(p)
		}
		described := toJob(j, progress)
		described.Place = clampCount(slices.Index(queue, j) + 1)
		ownership.describe(j, described)
		if j.Newest() != nil && !j.Phase.Ended() {
			described.ArchiveTrouble = b.ArchiveTrouble(ctx, j.ID)
		}
		if cluster := c.config.Cluster; cluster != nil {
			describeCopies(cluster, j, described)
			addPrediction(described, cluster)
		}
		out.Jobs = append(out.Jobs, described)
	}
	if r.Msg.Job != "" && len(out.Jobs) == 0 {
		j, p, err := c.archivedJob(ctx, r.Msg.Job, noJob(r.Msg.Job, jobs, stale))
		if err != nil {
			return nil, c.clientError("Status", err)
		}
		described := toJob(j, toProgress(p))
		ownership.describe(j, described)
		out.Jobs = append(out.Jobs, described)
	}
	return connect.NewResponse(out), nil
}

// readBarrierTimeout is how long a request waits for Backend.Fresh before it goes on with state
// that may be stale.
const readBarrierTimeout = time.Second

// readBarrier waits, for at most readBarrierTimeout, until this node's state is current. It returns
// "" on success, and otherwise the reason why the state may be stale.
func (s *Server) readBarrier(ctx context.Context) (stale string) {
	ctx, cancel := context.WithTimeout(ctx, readBarrierTimeout)
	defer cancel()
	if err := s.config.Backend.Fresh(ctx); err != nil {
		return err.Error()
	}
	return ""
}

// noJob returns the error for a job that is not in known. stale is the reason why known may be
// stale, or "".
func noJob(job string, known []*control.Job, stale string) *Error {
	number := control.JobNumber(job)
	for _, j := range known {
		if number > 0 && number < control.JobNumber(j.ID) {
			return Errorf(NotFound, "%s was deleted, or the date until which it was kept has passed", job)
		}
	}
	if stale != "" {
		return Errorf(Unavailable, "job %q is unknown to this node, whose state may be stale: %s", clip(job), stale)
	}
	return Errorf(NotFound, "no job %q; simnode status lists the jobs", clip(job))
}

// job looks up a job by ID, after a read barrier. It skips the barrier for a job that has ended
// and is not kept, as in a local run. stale is the reason why the result may be stale, or "".
func (s *Server) job(ctx context.Context, id string) (j *control.Job, stale string, _ *Error) {
	if id == "" {
		return nil, "", Errorf(Invalid, "no job specified; pass a job ID such as job-1")
	}
	if j = s.find(id); j == nil || !j.Phase.Ended() || j.Team.IsKept() {
		stale = s.readBarrier(ctx)
		j = s.find(id)
	}
	if j == nil {
		return nil, stale, noJob(id, s.config.Backend.Jobs(), stale)
	}
	return j, stale, nil
}

func (s *Server) find(id string) *control.Job {
	if s.config.Cluster != nil {
		return s.config.Cluster.FindJob(id)
	}
	for _, j := range s.config.Backend.Jobs() {
		if j.ID == id {
			return j
		}
	}
	return nil
}

func (c calls) Nodes(context.Context, *connect.Request[pb.NodesRequest]) (*connect.Response[pb.NodesResponse], error) {
	return connect.NewResponse(&pb.NodesResponse{Nodes: convert(c.config.Backend.Nodes(), toNode)}), nil
}

// streaming returns a child of ctx that is also cancelled when the server shuts down.
func (s *Server) streaming(ctx context.Context) (context.Context, context.CancelFunc) {
	return wait.Either(ctx, s.closing)
}

// ended returns the error with which a stream ends: Unavailable if the server is shutting down,
// ctx's error if ctx is done, and otherwise nil.
func (s *Server) ended(ctx context.Context) error {
	if s.closing.Err() != nil {
		return wireError(Errorf(Unavailable, "this node is shutting down; try another node"))
	}
	return s.clientError("", ctx.Err())
}

func (c calls) Watch(ctx context.Context, r *connect.Request[pb.WatchRequest], to *connect.ServerStream[pb.WatchResponse]) error {
	if _, _, err := c.job(ctx, r.Msg.Job); err != nil {
		return wireError(err)
	}
	ctx, cancel := c.streaming(ctx)
	defer cancel()
	from, err := c.config.Backend.Watch(ctx, r.Msg.Job)
	if err != nil {
		return c.clientError("Watch", err)
	}
	for p := range from {
		if err := to.Send(&pb.WatchResponse{Progress: toProgress(p)}); err != nil {
			return err
		}
	}
	return c.ended(ctx)
}

// Limits of a log query.
const (
	defaultLines = 100
	maxLines     = 10_000
	// linesPerMessage is the maximum number of lines in one stream message.
	linesPerMessage = 256
)

func (c calls) Logs(ctx context.Context, r *connect.Request[pb.LogsRequest], to *connect.ServerStream[pb.LogsResponse]) error {
	q := LogQuery{Node: r.Msg.Node, Follow: r.Msg.Follow, Lines: int(r.Msg.Lines)}
	switch {
	case q.Lines == 0:
		q.Lines = defaultLines
	case q.Lines > maxLines:
		return wireError(Errorf(Invalid, "%d lines requested; at most %d are kept", q.Lines, maxLines))
	}
	if q.Node != "" && !c.knows(q.Node) {
		return wireError(Errorf(NotFound, "no node %q; simnode nodes lists them", clip(q.Node)))
	}
	ctx, cancel := c.streaming(ctx)
	defer cancel()
	from, err := c.config.Backend.Logs(ctx, q)
	if err != nil {
		return c.clientError("Logs", err)
	}
	for line := range from {
		if err := to.Send(&pb.LogsResponse{Lines: gather(line, from)}); err != nil {
			return err
		}
	}
	return c.ended(ctx)
}

// gather returns first and the lines that are already waiting in from, at most linesPerMessage in
// all. It does not block.
func gather(first LogLine, from <-chan LogLine) []*pb.LogLine {
	lines := []*pb.LogLine{toLine(first)}
	for len(lines) < linesPerMessage {
		select {
		case line, more := <-from:
			if !more {
				return lines
			}
			lines = append(lines, toLine(line))
		default:
			return lines
		}
	}
	return lines
}

func (s *Server) knows(node string) bool {
	return slices.ContainsFunc(s.config.Backend.Nodes(), func(n NodeStatus) bool { return n.Name == node })
}

func (c calls) Results(ctx context.Context, r *connect.Request[pb.ResultsRequest]) (*connect.Response[pb.ResultsResponse], error) {
	results, err := c.results(ctx, r.Msg.Job)
	if err != nil {
		return nil, c.clientError("Results", err)
	}
	out := &pb.ResultsResponse{Summary: string(results.Summary)}
	for _, f := range results.Files {
		out.Files = append(out.Files, &pb.FileInfo{Name: f.Name, Size: f.Size})
	}
	return connect.NewResponse(out), nil
}

// results returns the results of a job that has ended.
func (s *Server) results(ctx context.Context, id string) (Results, error) {
	j, stale, missing := s.job(ctx, id)
	switch {
	case missing != nil:
		if _, _, err := s.archivedJob(ctx, id, missing); err != nil {
			return Results{}, err
		}
	case !j.Phase.Ended() && stale != "":
		return Results{}, Errorf(Unavailable, "%s is %s according to this node, whose state may be stale: %s", id, j.Phase, stale)
	case j.Phase == control.Suspended:
		return Results{}, Errorf(Conflict, "%s is suspended and has no results yet; simnode resume %[1]s continues it", id)
	case !j.Phase.Ended():
		return Results{}, Errorf(Conflict, "%s is %s and has no results yet; simnode watch %s waits for it to finish", id, j.Status(), id)
	}
	return s.config.Backend.Results(ctx, id)
}

// open opens a file of a job, but only one that the job's results list, or their index of agents.
func (s *Server) open(ctx context.Context, job, name string) (io.ReadCloser, error) {
	results, err := s.results(ctx, job)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, f := range results.Files {
		if f.Name == name || (f.Name == agentfiles.Index && agentfiles.IsKey(name)) {
			return s.config.Backend.OpenFile(ctx, job, name)
		}
		names = append(names, f.Name)
	}
	if len(names) == 0 {
		return nil, Errorf(NotFound, "%s produced no files; was it run with record off?", job)
	}
	return nil, Errorf(NotFound, "%s has no file %q; it has %s", job, clip(name), strings.Join(names, ", "))
}

// pieceSize is the maximum number of bytes of a file in one stream message.
const pieceSize = 64 << 10

func (c calls) File(ctx context.Context, r *connect.Request[pb.FileRequest], to *connect.ServerStream[pb.FileResponse]) error {
	ctx, cancel := c.streaming(ctx)
	defer cancel()
	file, err := c.open(ctx, r.Msg.Job, r.Msg.Name)
	if err != nil {
		return c.clientError("File", err)
	}
	defer file.Close()
	piece := make([]byte, pieceSize)
	for {
		n, err := io.ReadFull(file, piece)
		if n > 0 {
			if err := to.Send(&pb.FileResponse{Data: piece[:n]}); err != nil {
				return err
			}
		}
		switch {
		case err == io.EOF, err == io.ErrUnexpectedEOF: // from ReadFull; the file's own are wrapped
			return nil
		case ctx.Err() != nil:
			return c.ended(ctx)
		case err != nil:
			return c.clientError("File", err)
		}
	}
}

// download serves a job's file over plain HTTP, for browsers and curl.
func (s *Server) download(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	file, err := s.open(r.Context(), r.PathValue("job"), name)
	if err != nil {
		s.plainError(r.Context(), w, "download", err)
		return
	}
	defer file.Close()
	h := w.Header()
	h.Set("Content-Type", contentType(name))
	h.Set("X-Content-Type-Options", "nosniff")
	// A page that a model generated must not act with the user's authority.
	h.Set("Content-Security-Policy", "sandbox allow-scripts")
	if _, err := io.Copy(w, file); err != nil {
		s.log.Warn("file transfer incomplete", "file", name, "error", err)
		panic(http.ErrAbortHandler) // so that the client sees that the file is incomplete
	}
}

// contentType returns a file's media type. Its table is fixed, so that all machines agree.
func contentType(name string) string {
	kind := map[string]string{
		".html": "text/html; charset=utf-8", ".json": "application/json", ".csv": "text/csv; charset=utf-8", ".svg": "image/svg+xml",
	}[path.Ext(name)]
	return cmp.Or(kind, "application/octet-stream")
}

func (c calls) Submit(ctx context.Context, r *connect.Request[pb.SubmitRequest]) (*connect.Response[pb.SubmitResponse], error) {
	s := Submission{Name: r.Msg.Name, Bundle: r.Msg.Bundle, Spec: fromSpec(r.Msg.Spec), From: r.Msg.From, Key: r.Msg.Key}
	s.Client, s.MaxNodes = r.Msg.Client, int(r.Msg.MaxNodes)
	if err := checkSubmission(s); err != nil {
		return nil, wireError(err)
	}
	job, err := c.config.Backend.Submit(ctx, s)
	if errors.Is(err, ErrSampleWanted) {
		return answer(&pb.SubmitResponse{SampleWanted: true}, nil)
	}
	return answer(&pb.SubmitResponse{Job: job}, c.clientError("Submit", err))
}

// ErrSampleWanted is the answer to a Submission whose Client is of another build than the node, and
// has no sample for a spot check. No job was added.
var ErrSampleWanted = errors.New("the node has a different build and needs a sample of the client's model")

// Limits of a submission.
const (
	maxName   = 200
	maxWord   = 200
	maxClient = 8 << 10
	maxSets   = 1000
	maxSet    = 1 << 20
	maxCounts = control.MaxRegions
)

// checkSubmission validates a submission's fields, but does not load its scenario.
func checkSubmission(s Submission) *Error {
	if err := cmp.Or(checkSpec(s.Spec), checkNodes(s)); err != nil {
		return err
	}
	if err := gate.CheckTerms(s.Spec.Participants); err != nil {
		return Errorf(Invalid, "%v", err)
	}
	if s.Spec.Sweep && len(s.Spec.Participants) > 0 {
		return Errorf(Invalid, "a sweep cannot have participants: submit a single run")
	}
	if len(s.Name) > maxName || !printable(s.Name) {
		return Errorf(Invalid, "name: expected at most %d bytes of printable text", maxName)
	}
	if len(s.Key) > control.MaxKey || !printable(s.Key) {
		return Errorf(Invalid, "key: expected at most %d bytes of printable text", control.MaxKey)
	}
	if len(s.Client) > maxClient {
		return Errorf(Invalid, "client: %d bytes; at most %d are allowed", len(s.Client), maxClient)
	}
	if s.From != "" && !s.Spec.Sweep {
		return checkFrom(s)
	}
	switch {
	case len(s.Bundle) == 0:
		return Errorf(Invalid, "bundle: it is empty; simnode submit packs a scenario with all its files")
	case len(s.Bundle) > MaxBundle:
		return Errorf(Invalid, "bundle: %d bytes; at most %d are allowed", len(s.Bundle), MaxBundle)
	case s.Spec.Sweep:
		return checkSweep(s)
	}
	if _, err := scenario.CheckBundle(s.Bundle); err != nil {
		return Errorf(Invalid, "%s", err.Error())
	}
	return nil
}

// checkFrom validates a submission that resumes an archived run.
func checkFrom(s Submission) *Error {
	s.Spec.End = "" // a run may continue to another end
	isEnd := func(name string) bool { return name == "end" }
	switch {
	case len(s.Bundle) > 0:
		return Errorf(Invalid, "specify either a scenario or an archived run, not both")
	case s.Spec.Values.Any(setting.ChangesOutput) || len(s.Spec.Set) > 0:
		return Errorf(Invalid, "an archived run keeps its original settings: %s and set cannot be used with from",
			strings.Join(slices.DeleteFunc(setting.NamesWith(setting.ChangesOutput), isEnd), ", "))
	}
	_, _, err := ParseFrom(s.From)
	return err
}

// ParseFrom parses NAME or NAME@NUMBER of an archived run. For a bare NAME it returns number 0,
// which stands for the newest checkpoint. NAME@0 is an error.
func ParseFrom(text string) (name string, number uint64, _ *Error) {
	name, digits, numbered := strings.Cut(text, "@")
	if len(name) == 0 || len(name) > maxName || strings.HasPrefix(name, ".") || strings.Trim(name, runNameChars) != "" {
		return "", 0, Errorf(Invalid, "%q is not a valid name for an archived run; simnode archives lists them", clip(text))
	}
	if !numbered {
		return name, 0, nil
	}
	number, err := strconv.ParseUint(digits, 10, 62)
	if err != nil || number == 0 {
		return "", 0, Errorf(Invalid, "%q: expected a checkpoint number after @, such as %s@7", clip(text), clip(name))
	}
	return name, number, nil
}

// runNameChars holds the characters that are valid in the name of an archived run.
const runNameChars = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-_"

func checkSpec(s control.Spec) *Error {
	for _, name := range setting.Names() {
		if text := s.Values.Get(name); len(text) > maxWord || !printable(text) {
			return Errorf(Invalid, "spec.%s: expected at most %d bytes of printable text", name, maxWord)
		}
	}
	if err := s.Values.Check(); err != nil {
		return Errorf(Invalid, "spec.%v", err)
	}
	if s.Record != "" {
		if _, err := record.ParseLevel(s.Record); err != nil {
			return Errorf(Invalid, "spec.record: %s", err.Error())
		}
	}
	total := 0
	for _, set := range s.Set {
		total += len(set)
	}
	if len(s.Set) > maxSets || total > maxSet {
		return Errorf(Invalid, "spec.set: %d overrides of %d bytes; the limit is %d overrides and %d bytes in total", len(s.Set), total, maxSets, maxSet)
	}
	for _, count := range []struct {
		name string
		n    int
	}{{"regions", s.Regions}, {"nodes", s.Nodes}, {"workers", s.Workers}} {
		if count.n < 0 || count.n > maxCounts {
			return Errorf(Invalid, "spec.%s: %d; use a number from 1 to %d, or 0 for the default", count.name, count.n, maxCounts)
		}
	}
	if err := (&control.Spec{Priority: s.Priority, TimeLimit: s.TimeLimit}).Check(); err != nil {
		return Errorf(Invalid, "spec: %v", err)
	}
	return nil
}

func printable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}

func (c calls) Pause(ctx context.Context, r *connect.Request[pb.PauseRequest]) (*connect.Response[pb.PauseResponse], error) {
	return answer(&pb.PauseResponse{}, c.move(ctx, r.Msg.Job, control.Paused))
}

func (c calls) Stop(ctx context.Context, r *connect.Request[pb.StopRequest]) (*connect.Response[pb.StopResponse], error) {
	return answer(&pb.StopResponse{}, c.move(ctx, r.Msg.Job, control.Stopping))
}

func (c calls) Suspend(ctx context.Context, r *connect.Request[pb.SuspendRequest]) (*connect.Response[pb.SuspendResponse], error) {
	return answer(&pb.SuspendResponse{}, c.move(ctx, r.Msg.Job, control.Suspending))
}

func (c calls) Save(ctx context.Context, r *connect.Request[pb.SaveRequest]) (*connect.Response[pb.SaveResponse], error) {
	id := r.Msg.Job
	j, stale, missing := c.job(ctx, id)
	switch {
	case missing != nil:
		return nil, wireError(missing)
	case takesNoCheckpoints(j):
		return nil, wireError(noCheckpoints(j))
	case stale != "":
	case j.Phase.Ended() || j.Phase == control.Suspended || j.Epoch == 0:
		return nil, wireError(Errorf(Conflict, "%s is %s: only an active job can be saved", id, j.Phase))
	}
	out := &pb.SaveResponse{}
	if n := j.Newest(); n != nil {
		out.After = n.Number
	}
	return answer(out, c.clientError("Save", c.config.Backend.Save(ctx, id)))
}

func takesNoCheckpoints(j *control.Job) bool { return j.Spec.Checkpoints == (control.Checkpoints{}) }

func noCheckpoints(j *control.Job) *Error {
	if j.Spec.Sweep {
		return Errorf(Conflict,
			"%s is a sweep, which stores each run as it finishes and takes no checkpoints; suspend, pause or stop it instead", j.ID)
	}
	return Errorf(Conflict, "%s takes no checkpoints, so it could not be resumed; resubmit it with --checkpoint-every 30s (a local run needs --data), or pause it", j.ID)
}

func (c calls) Archives(ctx context.Context, _ *connect.Request[pb.ArchivesRequest]) (*connect.Response[pb.ArchivesResponse], error) {
	where, runs, err := c.config.Backend.Archives(ctx)
	return answer(&pb.ArchivesResponse{Where: where, Runs: convert(runs, toArchivedRun)}, c.clientError("Archives", err))
}

// answer returns err if it is not nil, and otherwise a response that holds empty.
func answer[T any](message *T, err error) (*connect.Response[T], error) {
	if err != nil {
		return nil, err
	}
	return connect.NewResponse(message), nil
}

// move requests a change of a job's phase. Requesting the current phase is not an error. The
// backend decides whether a change is allowed, but move first rejects the changes that it knows to
// be invalid, with a clearer message.
func (s *Server) move(ctx context.Context, id string, to control.Phase) error {
	j, stale, missing := s.job(ctx, id)
	if missing != nil {
		return wireError(missing)
	}
	verb := map[control.Phase]string{control.Paused: "paused", control.Running: "resumed", control.Stopping: "stopped", control.Suspending: "suspended"}[to]
	live := j.Phase == control.Running || j.Phase == control.Paused
	switch {
	case to == control.Suspending && takesNoCheckpoints(j) && !j.Spec.Sweep && !j.Away && !j.Phase.Ended():
		return wireError(noCheckpoints(j))
	case stale != "": // the phase may have changed, so leave the decision to the backend
	case to == control.Suspending && (j.Cause == control.Outranked || j.Cause == control.LacksNodes):
		// The job would resume by itself.
	case to == control.Suspending && j.Phase == control.Suspended:
		return nil
	case j.Phase == to:
		if s.config.Cluster != nil && to == control.Paused {
			s.config.Cluster.Steer(ctx, id, to)
		}
		return nil
	case j.Phase.Ended():
		return wireError(Errorf(Conflict, "%s has ended (%s) and cannot be %s", id, j.Phase, verb))
	case to == control.Running && j.Phase != control.Paused && j.Phase != control.Suspended,
		to == control.Paused && j.Phase != control.Running, to == control.Suspending && !live:
		return wireError(Errorf(Conflict, "%s is %s and cannot be %s; %s", id, j.Status(), verb, wantedPhase(to)))
	}
	return s.clientError(fmt.Sprintf("move to %s", to), s.config.Backend.Move(ctx, id, to))
}

func wantedPhase(to control.Phase) string {
	switch to {
	case control.Running:
		return "only a paused or suspended job can"
	case control.Suspending:
		return "only a running or paused job can"
	}
	return "only a running job can"
}
