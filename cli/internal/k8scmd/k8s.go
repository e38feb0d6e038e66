//go:build !nok8s

// Package k8scmd implements the k8s commands. The build tag nok8s leaves only their refusal.
package k8scmd

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"math"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/textfile"
	"github.com/simnode/simnode/usage"
)

// maxInConfigMap is the largest packed scenario that fits into a ConfigMap of 1 MiB.
const maxInConfigMap = 1000 << 10

// env lets the commands of this package be methods.
type env struct {
	*command.Env
	// own is the scenario of FILE as this program sets it up. It is nil until FILE is packed.
	own *ownModel
	// builds lists the other builds that --build has made of this program.
	builds []string
}

// Command returns the parent of the k8s commands.
func Command(shared *command.Env) *cobra.Command {
	e := &env{Env: shared}
	cmd := &cobra.Command{
		Use:   "k8s COMMAND",
		Short: "Run scenarios on Kubernetes",
		Long:  "Runs a scenario, a sweep or a standing cluster on Kubernetes, or prints the manifests for doing so.",
		Args:  command.KnownCommand,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(e.k8sRenderCommand(), e.k8sPackCommand(), e.k8sRoleCommand())
	cmd.AddCommand(e.k8sImageCommand(), e.k8sRunCommand(), e.k8sStatusCommand(), e.k8sLogsCommand(), e.k8sStopCommand(), e.k8sResultsCommand(), e.k8sStoreCommand())
	cmd.AddCommand(e.k8sCheckpointCommand(), e.k8sProgramCommand())
	cmd.AddCommand(e.k8sListCommand(), e.k8sDeleteCommand(), e.k8sPruneCommand(), e.k8sStoredProgramCommand())
	return cmd
}

// k8sFlags holds the flags that describe a release. Most set chart values; see k8sValueFlags.
type k8sFlags struct {
	name, namespace string
	files, values   []string
	once, resume    bool
	resumeBuild     string
	run             *command.RunFlags
	design          *command.SweepFlags
	base            forkBase
	// sweep is what packScenario has loaded, or nil for a run.
	sweep *sweep.Sweep
	// plan is what packScenario has loaded, or nil for a sweep.
	plan  *session.Plan
	build buildFlags
}

// valueFlag is a flag that describes a release.
type valueFlag struct {
	flag string
	// key is the value of the chart that the flag sets. With extraArgsKey, the pods get the flag as
	// it is. It is empty if the flag takes effect in another way.
	key string
	// shapes lists the shapes to which the flag applies. It is empty if the flag applies to all.
	shapes string
}

func k8sValueFlags() []valueFlag {
	flags := []valueFlag{
		{"shape", "shape", ""}, {"image", "image", ""}, {"workers", "workers", ""}, {"queue", "queueName", ""},
		{"cpu", "resources.requests.cpu", ""}, {"cpu", "resources.limits.cpu", ""},
		{"memory", "resources.requests.memory", ""}, {"memory", "resources.limits.memory", ""},
		{"claim", "storage.existingClaim", ""}, {"store", "storage.url", ""}, {"store-secret", "storage.credentialsSecret", ""},
		{"path", "storage.path", ""}, {"grace", "graceSeconds", ""},
		{"ranks", "ranks", "run cluster"}, {"secret", "security.existingSecret", "run cluster"},
		{"packed-at", "scenario.location", "run sweep"}, {"regions", "regions", "run sweep"},
		{"set", "scenario.set", "run sweep"}, {"resume", "resume", "run sweep"},
		{"checkpoint-every", "run.checkpointEvery", "run"}, {"checkpoint-every-sim", "run.checkpointEverySim", "run"},
		{"mtbf", "run.mtbf", "run"}, {"keep", "run.keep", "run"}, {"keep-every", "run.keepEvery", "run"},
		{"parts", "sweep.parts", "sweep"}, {"parallelism", "sweep.parallelism", "sweep"},
		{"replications", "sweep.replications", "sweep"}, {"vary", "sweep.vary", "sweep"}, {"yes", "sweep.allowManyPoints", "sweep"},
		{"lost-after", extraArgsKey, "sweep"}, {"from", "", "sweep"}, {"runs-csv", "", "sweep"},
		{"tracks", "", "run"}, {"profile", "", "run"}, {"agents", "", "run"}, {"agent-sample", "", "run"},
	}
	for _, s := range setting.All() {
		shapes := "run"
		if s.Has(setting.AppliesToSweeps) {
			shapes = "run sweep"
		}
		flags = append(flags, valueFlag{s.Name, chartKey(s.Name), shapes})
	}
	return flags
}

// settingsKey is the value of the chart that holds a run's settings by name.
const settingsKey = "run.settings"

// chartKey returns the key of a run's setting in the chart. Only the settings that have fields in
// setting.Values have keys of their own.
func chartKey(name string) string {
	switch name {
	case setting.Seed, setting.End:
		return "scenario." + name
	case setting.Pace, setting.Record, setting.Sync, setting.Balance:
		return "run." + name
	}
	return settingsKey + "." + name
}

// settingsIn returns the settings of a run that the chart's values give to the pods.
func settingsIn(values map[string]any) setting.Values {
	settings := map[string]string{}
	byName, _ := k8s.Get(values, settingsKey).(map[string]any)
	for name, value := range byName {
		settings[name] = fmt.Sprint(value)
	}
	for _, name := range setting.Names() {
		if value := k8s.Get(values, chartKey(name)); value != nil && value != "" {
			settings[name] = fmt.Sprint(value)
		}
	}
	return setting.FromMap(settings)
}

// newK8sFlags adds the flags that determine which files a scenario reads.
func (e *env) newK8sFlags(flags *pflag.FlagSet) *k8sFlags {
	f := &k8sFlags{run: e.NewRunFlags(), design: command.NewSweepFlags()}
	f.run.AddOverrides(flags)
	f.design.AddDesign(flags)
	flags.BoolVar(&f.once, "once", false, "start a single run even if the scenario has a sweep section")
	return f
}

// releaseFlags adds all flags that describe a release.
func (e *env) releaseFlags(cmd *cobra.Command) *k8sFlags {
	flags := cmd.Flags()
	f := e.newK8sFlags(flags)
	flags.StringVar(&f.name, "name", "", "`NAME` of the release and its objects (default: derived from FILE)")
	flags.StringVarP(&f.namespace, "namespace", "n", "", "Kubernetes `NAMESPACE` (default: from the current context)")
	flags.String("image", "", "container `IMAGE` of this program, or with --build of any simnode (default SIMNODE_IMAGE, or localhost/simnode:dev)")
	flags.Var(&command.Count{Most: 1024}, "ranks", "number of pods of a run or a cluster (default 3)")
	flags.Var(&command.Count{Most: 100_000}, "parts", "number of parts of a sweep, each run by one pod (default 4)")
	flags.Var(&command.Count{Most: 100_000}, "parallelism", "number of parts of a sweep that run at once (default: all)")
	flags.String("cpu", "", "`CPUS` that each pod requests and is limited to, such as 4 or 500m (default: 100m, no limit)")
	flags.String("memory", "", "`BYTES` that each pod requests and is limited to, such as 8Gi (default: 128Mi, no limit)")
	flags.String("claim", "", "`NAME` of a ReadWriteMany claim as the store for checkpoints and results (default: a new one)")
	flags.String("store", "", "object store `URL` to use instead of a claim: s3://BUCKET/PREFIX?region=REGION, gs://BUCKET/PREFIX or azblob://CONTAINER/PREFIX")
	flags.String("store-secret", "", "`NAME` of a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for --store")
	flags.String("path", "",
		"path `PLACE` of the run within the store; reuse an earlier release's path to continue its run (default: --name)")
	flags.String("packed-at", "",
		"`PLACE` where the pods find the output of k8s pack for FILE: a path within the store, or an object store's URL")
	flags.String("secret", "", "`NAME` of a Secret with the certificate, gossip key and tokens (default: a new one)")
	command.AddResumeFlag(flags, &f.resume, &f.resumeBuild, "the store")
	flags.String("queue", "", "`NAME` of a Kueue queue")
	flags.StringArrayVar(&f.files, "values", nil, "YAML `FILE` with values of the Helm chart; other flags override it (repeatable)")
	flags.StringArrayVar(&f.values, "value", nil, "set a value of the Helm chart with `key=value`, such as storage.size=50Gi (repeatable)")
	f.run.AddForPods(cmd)
	e.addSharedFlags(cmd, f)
	return f
}

// k8sRelease is a release whose values and scenario have been checked.
type k8sRelease struct {
	k8s.Release
	// shape is run, sweep or cluster.
	shape string
	// packed is the bundle of FILE, or nil if there is no FILE.
	packed []byte
	// tables has the large tables that packed names.
	tables scenario.TableStore
	// tooLarge is set if the bundle or its tables do not fit into a ConfigMap, so that it is not in
	// the values. The caller must then call planUpload.
	tooLarge bool
	// forkFiles has the checkpoint of a sweep of forks and its tables, unless the pods can read them
	// where they are.
	forkFiles []tablestore.SharedFile
}

// release builds the release that the flags describe. args holds FILE, unless the shape or the
// values make it unnecessary.
func (e *env) release(cmd *cobra.Command, f *k8sFlags, args []string) (*k8sRelease, error) {
	flags := cmd.Flags()
	if err := cmp.Or(f.run.Parse(flags), command.NotEmpty(flags, "namespace", "runs-csv"),
		f.design.ParseLostAfter(), f.design.CheckRunsCSV()); err != nil {
		return nil, err
	}
	// Kubernetes reads 512m as half a byte, and the pod then fails without a useful message.
	if memory := flags.Lookup("memory"); memory.Changed && !regexp.MustCompile(`^(\d*\.?\d+[MGT]i?|\d{5,}(k|Ki)|\d{8,})$`).MatchString(memory.Value.String()) {
		return nil, usage.Errorf("--memory %q: expected a size such as 512Mi or 8Gi", memory.Value)
	}
	values, err := f.chartValues(flags)
	if err != nil {
		return nil, err
	}
	r := &k8sRelease{Release: k8s.Release{Name: cmp.Or(f.name, "simnode"), Namespace: f.namespace, Values: values}}
	all, err := r.AllValues()
	if err != nil {
		return nil, err
	}
	f.takeOverrides(all)
	if len(args) > 0 {
		f.run.File = e.Locate(args[0])
		r.Name = cmp.Or(f.name, releaseName(f.run.File))
	}
	r.shape, _ = values["shape"].(string)
	if r.shape, err = f.pickShape(cmd.Context(), flags, r.shape); err != nil {
		return nil, err
	}
	values["shape"] = r.shape
	e.Warn(unusedStorage(values, all))
	if len(args) == 0 {
		if r.shape != "cluster" && (values["scenario"] == nil || flags.Changed("from")) {
			return nil, usage.Errorf("%s needs a scenario: %s", cmd.Name(), cmd.UseLine())
		}
		return r, nil
	}
	if err := f.findBase(cmd.Context(), r); err != nil {
		return nil, err
	}
	if r.packed, err = e.packScenario(cmd, f, r.shape); err != nil {
		return nil, err
	}
	r.tables = tablestore.OfScenario(f.run.File).Open
	f.pinFork(r)
	if f.plan != nil {
		e.adviseOnMemory(f.plan, r, all)
		f.plan = nil
	}
	switch {
	case k8s.Get(all, "scenario.location") != "":
	case archive.IsObjectStore(f.run.File):
		k8s.Set(values, "scenario.location", f.run.File)
	case len(r.packed) > maxInConfigMap, len(scenario.LargeTables(r.packed)) > 0:
		r.tooLarge = true
	default:
		k8s.Set(values, "scenario.packed", base64.StdEncoding.EncodeToString(r.packed))
		k8s.Set(values, "scenario.name", releaseName(f.run.File))
	}
	return r, nil
}

// unusedStorage warns of given values that describe the chart's claim, if it makes none. They are
// not refused, because one values file may serve a release and those that continue it.
func unusedStorage(given, all map[string]any) (warnings []string) {
	if k8s.Get(all, "storage.existingClaim") == "" && k8s.Get(all, "storage.url") == "" {
		return nil
	}
	for _, key := range []string{"storage.size", "storage.storageClass", "storage.accessMode"} {
		if k8s.Get(given, key) != nil {
			warnings = append(warnings, "value "+key+" has no effect with --claim or --store: "+
				"it describes the claim that a release creates itself")
		}
	}
	return warnings
}

// chartValues merges the values from the environment, --values, the other flags and --value. Later
// sources override earlier ones.
func (f *k8sFlags) chartValues(flags *pflag.FlagSet) (map[string]any, error) {
	values := map[string]any{}
	if image := os.Getenv("SIMNODE_IMAGE"); image != "" {
		values["image"] = image
	}
	for _, file := range f.files {
		more, err := readValues(file)
		if err != nil {
			return nil, usage.Errorf("--values %s: %w", file, err)
		}
		k8s.Merge(values, more)
	}
	for _, v := range k8sValueFlags() {
		if !flags.Changed(v.flag) || v.key == "" {
			continue
		}
		if err := command.NotEmpty(flags, v.flag); err != nil {
			return nil, err
		}
		flag := flags.Lookup(v.flag)
		if v.key == extraArgsKey {
			addArgs(values, "--"+flag.Name+"="+flag.Value.String())
		} else {
			k8s.Set(values, v.key, f.valueOf(flag))
		}
	}
	if err := turns.CheckBuild(f.resumeBuild); err != nil {
		return nil, usage.Errorf("%w; k8s prune NAME --dry-run lists the builds", err)
	}
	if flags.Changed("resume") {
		values["resumeBuild"] = f.resumeBuild
	}
	for _, assignment := range f.values {
		more, err := k8s.ParseValue(assignment)
		if err != nil {
			return nil, usage.Errorf("--value %q: %w", assignment, err)
		}
		k8s.Merge(values, more)
	}
	return values, nil
}

func readValues(file string) (map[string]any, error) {
	file, err := textfile.ExpandHome(file)
	if err != nil {
		return nil, err
	}
	data, err := textfile.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return k8s.ParseValues(data)
}

// valueOf returns the value of a flag in the type that the chart expects.
func (f *k8sFlags) valueOf(flag *pflag.Flag) any {
	switch v := flag.Value.(type) {
	case *command.Count:
		return v.N
	case pflag.SliceValue:
		return v.GetSlice()
	}
	switch flag.Name {
	case "grace":
		return math.Ceil(f.run.Checkpoints.Grace.Seconds())
	case "yes":
		return f.design.Yes
	case "resume":
		return f.resume
	}
	return flag.Value.String()
}

// takeOverrides copies the overrides that the pods will receive from the chart values into the
// flags, so that they apply when the scenario is checked and packed.
func (f *k8sFlags) takeOverrides(values map[string]any) {
	text := func(key string) string { return fmt.Sprint(k8s.Get(values, key)) }
	number := func(key string) int { return int(k8s.Get(values, key).(int64)) }
	list := func(key string) (texts []string) {
		for _, item := range k8s.Get(values, key).([]any) {
			texts = append(texts, item.(string))
		}
		return texts
	}
	r, d := f.run, f.design
	r.SetValues(settingsIn(values))
	r.Set = list("scenario.set")
	r.Regions = number("regions")
	d.Spec.Vary = list("sweep.vary")
	d.Replications.N = number("sweep.replications")
	f.resumeBuild = text("resumeBuild")
	f.resume = text("resume") == "true" || f.resumeBuild != ""
	d.Yes = text("sweep.allowManyPoints") == "true"
}

// pickShape returns the given shape or, if that is empty, chooses between a run and a sweep as
// submit does. It rejects flags that do not apply to the shape.
func (f *k8sFlags) pickShape(ctx context.Context, flags *pflag.FlagSet, shape string) (string, error) {
	switch {
	case f.once && shape != "" && shape != "run":
		return "", usage.Errorf("--once requests a single run, but the shape is %s: use only one", shape)
	case shape == "cluster" && f.run.File != "":
		return "", usage.Errorf("a standing cluster takes no scenario: omit %q, and send it with submit later", f.run.File)
	case shape != "":
	case f.once:
		shape = "run"
	case f.design.Replications.N > 0, len(f.design.Spec.Vary) > 0, f.design.Spec.From != "",
		session.IsSweep(ctx, f.run.Options):
		shape = "sweep"
	default:
		shape = "run"
	}
	for _, v := range k8sValueFlags() {
		if !flags.Changed(v.flag) || v.shapes == "" || strings.Contains(v.shapes, shape) {
			continue
		}
		help := map[string]string{
			"run":   ", or start a sweep with --replications or --vary",
			"sweep": ", or start a single run with --once",
		}
		if v.flag == "ranks" {
			help["sweep"] = " and use --parts" + help["sweep"]
		}
		if f.once {
			help["run"] = ", or omit --once"
		}
		return "", usage.Errorf("--%s does not apply to a %s: omit it%s", v.flag, shape, help[shape])
	}
	return shape, nil
}

// packScenario checks the scenario of a run or a sweep, and packs it with the files that it reads.
func (e *env) packScenario(cmd *cobra.Command, f *k8sFlags, shape string) ([]byte, error) {
	if shape == "sweep" {
		spec := &f.design.Spec
		spec.Seed = f.run.Seed
		spec.End = f.run.End
		spec.Set = f.run.Set
		s, err := e.LoadSweep(cmd, f.design, f.run.File)
		if err != nil {
			return nil, err
		}
		f.sweep = s
		e.own = e.modelOfSweep(s)
		return s.Spec.Bundle, s.CheckOutput(f.run.Out)
	}
	plan, err := session.PackOutline(cmd.Context(), f.run.Options)
	if err != nil {
		return nil, err
	}
	if err := e.WarnOfInput(plan.Warnings, plan.AcceptWarnings); err != nil {
		return nil, err
	}
	f.plan = plan
	e.own = e.modelOfRun(plan)
	return plan.Bundle, cmp.Or(plan.Check(), plan.CheckDownload(f.run.Out))
}

// releaseName derives a valid Kubernetes name from the name of a scenario file.
func releaseName(file string) string {
	name := regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(strings.ToLower(session.ScenarioName(file)), "-")
	if name = strings.Trim(name, "-"); name == "" || name[0] < 'a' {
		name = "sim-" + name
	}
	return strings.TrimRight(name[:min(len(name), 52)], "-")
}
