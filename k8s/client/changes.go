package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// This file compares the Job of a study with the one that a command describes.

// scenarioMount is where pods see the ConfigMap with their scenario.
const scenarioMount = "/scenario/"

// explainReplacement returns the line that tells the user why old is replaced by next, or an error
// if old must not be replaced.
//
// A different study is refused only if old is known to have worked on its own. Any other job says
// nothing about the store, where an earlier job may have worked, so the pods of next make that
// check. isAnew is set if those pods will compute anew, whatever the scenario of the stored work.
func (c *Client) explainReplacement(
	ctx context.Context, order *study.Order, old *Job, next *batchJob, isAnew bool,
) (news string, err error) {
	news = fmt.Sprintf("replacing job %s (%s)", old.Name, old.State)
	changes := changedSettings(old.object, next)
	if len(changes) == 0 && old.Reason != "" { // the user may not have seen it
		news = fmt.Sprintf("replacing job %s (failed: %s)", old.Name, old.Reason)
	}
	active := old.isRunning()
	refusal := fmt.Sprintf("job %s in namespace %s (%s)", old.Name, c.Namespace, old.State)
	stopArgs := old.Name
	if old.object.Labels[queueLabel] != "" {
		stopArgs += " --delete"
	}
	stop := fmt.Sprintf("stop it with k8s stop %s -n %s and repeat this command", stopArgs, c.Namespace)
	if there := (place{job: next}); there.String() != old.place.String() {
		moved := fmt.Sprintf("its place was %s and is now %s", old.place, there)
		if active {
			return "", usage.Errorf("%s works on another study: %s; choose another --name, or %s",
				refusal, moved, stop)
		}
		return withDetails(news, append(changes, moved, "the earlier place keeps its data")), nil
	}
	model := clientOf(old.object).Model
	isSameModel := model == "" || model == clientOf(next).Model
	if isAnew && isSameModel && changedShape(old.object, next) == "" {
		return withDetails(news, changes), nil
	}
	difference := c.otherStudy(ctx, order, old, next)
	bothSweeps := old.Shape == "sweep" && next.Labels[componentLabel] == "sweep"
	switch {
	case ctx.Err() != nil:
		return "", ctx.Err()
	case difference == "":
		return withDetails(news, changes), nil
	case bothSweeps && active:
		return "", usage.Errorf("%s works on another sweep: %s; choose another --name, or %s",
			refusal, difference, stop)
	case bothSweeps:
		return fmt.Sprintf("%s with a new sweep: %s. Its results replace those of the earlier sweep, "+
			"whose runs stay in the store for its command", news, difference), nil
	case active || old.State == Done || c.storeForbids(ctx, old, next):
		return "", usage.Errorf("%s belongs to another study: %s; use the earlier settings, "+
			"choose another --name, or add --fresh to delete that study and start over", refusal, difference)
	}
	return news + ": " + difference, nil
}

func withDetails(line string, details []string) string {
	if len(details) == 0 {
		return line
	}
	return line + ": " + strings.Join(details, "; ")
}

// storeForbids reports whether the store's content rules out next, whose study differs from that of
// old. It does if the pods of a stopped job have worked there, or if next would overwrite results
// of another shape. The transfer pod gets the image of next, since the image of old may not exist.
func (c *Client) storeForbids(ctx context.Context, old *Job, next *batchJob) bool {
	p := place{job: next}
	shape := next.Labels[componentLabel]
	if (old.State != Stopped && old.Shape == shape) || c.isEmpty(ctx, p) {
		return false
	}
	var s *Stored
	if err := c.ask(ctx, p, &s, "show", p.where()); err != nil {
		return true
	}
	return s != nil && ((old.State == Stopped && s.isOf(old)) || (s.State == Done && s.Shape != shape))
}

// isOf reports whether a job is the last one that has worked at a place.
func (s *Stored) isOf(j *Job) bool {
	return s.Last.UID == string(j.object.UID) || (s.Last.UID == "" && !s.Last.Started.Before(j.Created))
}

// otherStudy says how the study of a job differs from the given one, or returns "".
func (c *Client) otherStudy(ctx context.Context, order *study.Order, old *Job, next *batchJob) string {
	given := order.Given
	if text := changedShape(old.object, next); text != "" {
		return text
	}
	was := flagsOf(old.object)
	now := flagsOf(next)
	// The id has the checkpoint's hash. Its name may be spelled in many ways, or have been reused.
	if lastOf(was["fork-id"]) != lastOf(now["fork-id"]) {
		return cmp.Or(change("--from", shownFork(was), shownFork(now)),
			"the checkpoint "+shownFork(now)+" has changed")
	}
	bundle, err := c.bundleOf(ctx, old, next, given.Bundle)
	if err != nil {
		return fmt.Sprintf("the packed scenario was %s and is now %s",
			archive.Shown(scenarioOf(old.object)), archive.Shown(scenarioOf(next)))
	}
	stored := scenario.Identity{Bundle: bundle, Options: scenario.Options{
		Seed: lastOf(was[setting.Seed]), End: lastOf(was[setting.End]), Set: was["set"],
	}}
	strictness := scenario.SameResults
	if old.Shape == "sweep" { // as package sweep does, since only its points can be set up
		strictness = scenario.SameValues
	}
	_, err = scenario.Match(stored, given, strictness)
	if err != nil && order.AllowLaterEnd != nil {
		err = order.AllowLaterEnd(stored, given, err)
	}
	if err != nil {
		return err.Error()
	}
	// Ranks cannot change the recording of a stored run.
	return change("--"+setting.Record, lastOf(was[setting.Record]), lastOf(now[setting.Record]))
}

// shownFork returns the checkpoint that pods with the given flags fork from, or "".
func shownFork(flags map[string][]string) string {
	from := lastOf(flags["from"])
	i := max(strings.LastIndex(from, "@"), 0)
	return archive.Shown(from[:i]) + from[i:]
}

// bundleOf returns the packed scenario of a job. own is that of next.
func (c *Client) bundleOf(ctx context.Context, old *Job, next *batchJob, own []byte) ([]byte, error) {
	packed, _ := c.Scenario(ctx, old.Name)
	where := scenarioOf(old.object)
	switch {
	case packed != nil:
		return packed, nil
	case strings.HasPrefix(where, scenarioMount):
		return nil, fmt.Errorf("the ConfigMap of job %s cannot be read", old.Name)
	case where == scenarioOf(next): // if it has been overwritten, only the pods can compare
		return own, nil
	}
	// Unless the job's pods have started, its image may not exist.
	p := old.place
	if old.State != Running && old.State != Done {
		p = place{job: next}
	}
	if c.isEmpty(ctx, p) {
		return nil, nothingAt(p)
	}
	err := c.ask(ctx, p, &packed, "get-scenario", where)
	return packed, err
}

func containerOf(job *batchJob) corev1.Container {
	for _, container := range job.Spec.Template.Spec.Containers {
		if container.Name == containerName {
			return container
		}
	}
	return corev1.Container{}
}

// commandOf returns the command line of a Job's pods, and the words before it that name a program
// in the store.
func commandOf(job *batchJob) (command, program []string) {
	args := containerOf(job).Args
	i := slices.Index(args, "--")
	return args[i+1:], args[:max(i, 0)]
}

// flagsOf returns the values of the flags that the pods of a Job get, by name.
func flagsOf(job *batchJob) map[string][]string {
	flags := map[string][]string{}
	command, _ := commandOf(job)
	for _, arg := range command {
		flag, isFlag := strings.CutPrefix(strings.ReplaceAll(arg, "$$", "$"), "--")
		if name, value, hasValue := strings.Cut(flag, "="); isFlag && hasValue {
			flags[name] = append(flags[name], value)
		}
	}
	return flags
}

func lastOf(values []string) string {
	if len(values) == 0 {
		return ""
	}
	return values[len(values)-1]
}

// scenarioOf returns the location of a Job's scenario, as its pods see it.
func scenarioOf(job *batchJob) string {
	if command, _ := commandOf(job); len(command) > 1 && command[0] == "sweep" {
		return strings.ReplaceAll(command[1], "$$", "$")
	}
	return lastOf(flagsOf(job)["job"])
}

// change describes a change of a setting, or returns "" if there is none.
func change(name, was, now string) string {
	const longest = 120
	switch {
	case was == now:
		return ""
	case max(len(was), len(now)) > longest:
		return name + " has changed"
	}
	return fmt.Sprintf("%s was %s and is now %s", name, cmp.Or(was, "not set"), cmp.Or(now, "not set"))
}

func changedShape(old, next *batchJob) string {
	if was, now := old.Labels[componentLabel], next.Labels[componentLabel]; was != now {
		return fmt.Sprintf("it was a %s and is now a %s", was, now)
	}
	return ""
}

// changedSettings describes how two Jobs differ.
func changedSettings(old, next *batchJob) []string {
	if text := changedShape(old, next); text != "" { // nearly all flags then differ
		return []string{text}
	}
	was := settingsOf(old)
	now := settingsOf(next)
	names := maps.Clone(was)
	maps.Copy(names, now)
	changes := changedLimits(old, next)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if text := change(name, was[name], now[name]); text != "" {
			changes = append(changes, text)
		}
	}
	if len(changes) == 0 && identityOf(old) != identityOf(next) {
		return []string{"the scenario's text, the program or a value of the chart has changed"}
	}
	return changes
}

// settingsOf returns what users choose most often for a Job's pods, under the names that they know.
// It omits whatever the server gives a default.
func settingsOf(job *batchJob) map[string]string {
	pod := job.Spec.Template.Spec
	container := containerOf(job)
	settings := map[string]string{}
	for name, values := range flagsOf(job) {
		if !slices.Contains([]string{"job", "expect", "part", "out", "archive"}, name) &&
			!strings.HasPrefix(name, "fork-") {
			settings["--"+name] = strings.Join(values, " ")
		}
	}
	if _, program := commandOf(job); len(program) > 0 {
		settings["the program"] = starterOf(job).String()
	}
	settings["--image"] = container.Image
	settings["--"+newJob(job).Unit()+"s"] = fmt.Sprint(count(job.Spec.Completions))
	for name, size := range container.Resources.Requests {
		settings["--"+string(name)] = size.String()
	}
	for name, size := range container.Resources.Limits {
		settings["--"+string(name)] = size.String()
	}
	for name, value := range map[string]any{
		"tolerations": pod.Tolerations, "nodeSelector": pod.NodeSelector, "affinity": pod.Affinity,
		"imagePullSecrets": pod.ImagePullSecrets, "priorityClassName": pod.PriorityClassName,
		"serviceAccountName": pod.ServiceAccountName, "podAnnotations": job.Spec.Template.Annotations,
	} {
		if text, _ := json.Marshal(value); string(text) != "null" && string(text) != `""` {
			settings[name] = string(text)
		}
	}
	return settings
}

// changedLimits describes how two Jobs differ outside their identity. What next does not set is no
// change, because the cluster may have given old a default.
func changedLimits(old, next *batchJob) (changes []string) {
	was := limitsOf(old)
	now := limitsOf(next)
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if now[name] != "" && now[name] != was[name] {
			changes = append(changes, change(name, was[name], now[name]))
		}
	}
	return changes
}

func limitsOf(job *batchJob) map[string]string {
	return map[string]string{
		"--queue":                     job.Labels[queueLabel],
		"job.activeDeadlineSeconds":   numberOf(job.Spec.ActiveDeadlineSeconds),
		"job.backoffLimitPerIndex":    numberOf(job.Spec.BackoffLimitPerIndex),
		"job.ttlSecondsAfterFinished": numberOf(job.Spec.TTLSecondsAfterFinished),
	}
}

func numberOf[T int32 | int64](n *T) string {
	if n == nil {
		return ""
	}
	return fmt.Sprint(*n)
}
