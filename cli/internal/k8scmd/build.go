//go:build !nok8s

package k8scmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/usage"
)

// builtVariable holds the build and the name of the program to which --build hands its command.
const builtVariable = "SIMNODE_BUILT"

// buildFlags holds the flags with which a program travels through the store.
type buildFlags struct {
	dir           string
	architectures []string
	// name is that of the program. It is set once that program is the running one.
	name string
}

// addBuildFlags adds --build to a command whose RunE is set. With that flag, the command compiles
// the program for this machine and hands the command line over to it, since only the new program is
// sure to have the current model.
func (e *env) addBuildFlags(cmd *cobra.Command, b *buildFlags) *cobra.Command {
	cmd.Flags().StringVar(&b.dir, "build", "",
		"compile the main package in `DIR`, and run it in the pods in place of the image's program")
	cmd.Flags().StringSliceVar(&b.architectures, "arch", nil,
		"with --build: `LIST` of the nodes' architectures, amd64 or arm64 (default: that of one usable node)")
	own := cmd.RunE
	handOver := e.WrapRun(func(cmd *cobra.Command, _ []string) error { return e.handOver(cmd.Context(), b) })
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := b.check(cmd.Flags()); err != nil {
			return err
		}
		if b.dir == "" {
			return own(cmd, args)
		}
		if name, ok := strings.CutPrefix(os.Getenv(builtVariable), version.Build()+" "); ok {
			b.name = name
			return own(cmd, args)
		}
		return handOver(cmd, args)
	}
	return cmd
}

func isNodeArchitecture(name string) bool { return name == "amd64" || name == "arm64" }

// check finds mistakes before the compilation, which can take minutes.
func (b *buildFlags) check(flags *pflag.FlagSet) error {
	if err := command.NotEmpty(flags, "build"); err != nil {
		return err
	}
	isUnknown := func(name string) bool { return !isNodeArchitecture(name) }
	upload := flags.Lookup("upload")
	switch info, err := os.Stat(b.dir); {
	case b.dir == "" && flags.Changed("arch"):
		return usage.Errorf("--arch needs a program to compile: add --build DIR")
	case b.dir == "":
	case err != nil || !info.IsDir():
		return usage.Errorf("--build %q is not a directory: specify that of a main package", b.dir)
	case flags.Changed("arch") && (len(b.architectures) == 0 || slices.ContainsFunc(b.architectures, isUnknown)):
		return usage.Errorf("--arch %q: expected amd64, arm64 or amd64,arm64", strings.Join(b.architectures, ","))
	case upload != nil && upload.Value.String() != "true":
		return usage.Errorf("--build needs --upload, because the program travels through the store")
	}
	return nil
}

// handOver compiles the program for this machine, and lets it carry out the command.
func (e *env) handOver(ctx context.Context, b *buildFlags) error {
	c := compiler{b.dir, runtime.GOOS, runtime.GOARCH}
	importPath, needs, err := c.checkPackage(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(needs, "github.com/simnode/simnode/internal/run/study") {
		return usage.Errorf("program %s does not call cli.Main of a version of simnode that has --build: "+
			"require version %s or later in its go.mod", importPath, version.Number)
	}
	b.name = programName(importPath)
	file, executable, err := e.compile(ctx, c, b.name)
	if err != nil {
		return err
	}
	return e.HandOver(ctx, file, builtVariable+"="+version.BuildOf(executable)+" "+b.name)
}

// programName returns the name that go build gives a package, as far as the chart allows it.
func programName(importPath string) string {
	name := path.Base(regexp.MustCompile(`/v\d+$`).ReplaceAllString(importPath, ""))
	name = strings.TrimLeft(regexp.MustCompile(`[^\w.-]`).ReplaceAllString(name, "-"), "._-")
	if name == "" {
		return "model"
	}
	return name[:min(len(name), 100)]
}

// compile builds the program, and returns its file and content. The file is kept in the user's
// cache, so that go does not link an unchanged program again.
func (e *env) compile(ctx context.Context, c compiler, name string) (string, []byte, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", nil, usage.Errorf("--build has no directory for the program: %w", err)
	}
	source, err := filepath.Abs(c.dir)
	if err != nil {
		return "", nil, err
	}
	folder := stored.Hash([]byte(source))[:16] + "-" + c.system + "-" + c.arch
	file := filepath.Join(cache, "simnode", "programs", folder, name)
	if c.system == "windows" {
		file += ".exe"
	}
	line := fmt.Sprintf("compiling %s for %s", name, c.platform())
	if _, err := os.Stat(file); err != nil {
		line += ", which can take minutes the first time"
	}
	e.Notify(line)
	executable, err := c.build(ctx, file)
	return file, executable, err
}

// addProgram compiles the program of --build for the nodes, and pins it in the values of a release.
// It returns upload, which may be nil, with the executables. args are those of an existing job.
func (e *env) addProgram(
	ctx context.Context, c *client.Client, r *k8sRelease, b *buildFlags, upload *client.Upload, args []string,
) (*client.Upload, error) {
	if b.dir == "" {
		return upload, nil
	}
	architectures, err := b.chooseArchitectures(ctx, c, r, args)
	if err != nil {
		return nil, err
	}
	if upload == nil {
		upload = &client.Upload{}
	}
	hashes := map[string]any{}
	for _, arch := range architectures {
		executable, err := e.executableFor(ctx, b, arch, len(architectures) > 1)
		if err != nil {
			return nil, err
		}
		hash := stored.Hash(executable)
		hashes[arch] = hash
		build := version.BuildOf(executable)
		upload.Files = append(upload.Files, tablestore.SharedFile{
			What:   fmt.Sprintf("the program %s for %s", b.name, arch),
			SHA256: hash, Bytes: int64(len(executable)), Program: true, Build: build,
			Write: func(w io.Writer) error {
				_, err := w.Write(executable)
				return err
			},
		})
		e.builds = append(e.builds, build)
	}
	builds := strings.Join(e.program().Builds, ",")
	r.Values["program"] = map[string]any{"name": b.name, "sha256": hashes, "builds": builds}
	return upload, nil
}

// executableFor returns the program for nodes of one architecture. mixed is set if a job may also
// have nodes of the other.
func (e *env) executableFor(ctx context.Context, b *buildFlags, arch string, mixed bool) ([]byte, error) {
	var file string
	var executable []byte
	var err error
	if runtime.GOOS == "linux" && runtime.GOARCH == arch {
		file, _ = os.Executable() // without it, the warning says that the scan has failed
		executable, err = version.ReadExecutable()
	} else {
		file, executable, err = e.compile(ctx, forLinux(b.dir, arch), b.name)
	}
	if err == nil && mixed && arch == "arm64" {
		p := program{name: b.name}
		p.warnOfRounding(file)
		e.Warn(p.warnings)
	}
	return executable, err
}

// chooseArchitectures returns the architectures to compile for. Reading nodes would need rights
// beyond the namespace, so if nothing else tells, it asks a pod that is placed as the job's are.
func (b *buildFlags) chooseArchitectures(
	ctx context.Context, c *client.Client, r *k8sRelease, args []string,
) ([]string, error) {
	selected, _ := k8s.Get(r.Values, `nodeSelector.kubernetes\.io/arch`).(string)
	isExcluded := func(arch string) bool { return selected != "" && arch != selected }
	switch pinned := pinnedIn(args); {
	case slices.ContainsFunc(b.architectures, isExcluded):
		return nil, usage.Errorf("--arch %s names nodes that nodeSelector excludes with %s: omit --arch",
			strings.Join(b.architectures, ","), selected)
	case len(b.architectures) > 0:
		return slices.Compact(slices.Sorted(slices.Values(b.architectures))), nil
	case selected == "" && len(pinned) > 0: // another pod might land on another kind of node
		return slices.Sorted(maps.Keys(pinned)), nil
	case selected == "":
		var err error
		if selected, err = askArchitecture(ctx, c, r); err != nil {
			return nil, err
		}
	}
	if !isNodeArchitecture(selected) {
		return nil, usage.Errorf("--build serves nodes with amd64 or arm64, not %s: "+
			"choose such nodes with --arch, or make an image with k8s image", selected)
	}
	return []string{selected}, nil
}

func askArchitecture(ctx context.Context, c *client.Client, r *k8sRelease) (arch string, err error) {
	visit := func(ask study.Ask) error { return ask(&arch, "architecture") }
	err = uploadFor(ctx, c, r.forUpload(), &client.Upload{Visit: visit})
	return arch, err
}

// forUpload returns a release with a Job whose pods see the store as those of r do.
func (r *k8sRelease) forUpload() k8s.Release {
	job := r.Release
	job.Values = maps.Clone(r.Values)
	job.Values["scenario"] = map[string]any{"builtin": "none"}
	if r.shape == "cluster" {
		job.Values["shape"] = "sweep"
		delete(job.Values, "monitoring")
	}
	return job
}

// uploadWithProgram implements render --upload. upload may be nil if there is --build.
func (e *env) uploadWithProgram(
	ctx context.Context, c *client.Client, r *k8sRelease, b *buildFlags, upload *client.Upload,
) error {
	if b.dir == "" {
		return uploadFor(ctx, c, r.Release, upload)
	}
	if err := r.checkStore(); err != nil {
		return err
	}
	_, args := c.Scenario(ctx, r.Name)
	upload, err := e.addProgram(ctx, c, r, b, upload, args)
	if err == nil {
		err = uploadFor(ctx, c, r.forUpload(), upload)
	}
	if err == nil {
		e.Notify(r.helmAdvice())
	}
	return err
}

// checkStore refuses a standing cluster without a store, which forUpload would give a claim.
func (r *k8sRelease) checkStore() error {
	all, err := r.AllValues()
	hasStore := k8s.Get(all, "storage.url") != "" || k8s.Get(all, "storage.existingClaim") != ""
	if err == nil && r.shape == "cluster" && !hasStore && k8s.Get(all, "cluster.archive") != true {
		return usage.Errorf("--build needs a store, which this cluster lacks: " +
			"add --value cluster.archive=true, --claim or --store")
	}
	return err
}

// helmAdvice says how Helm gets the program that addProgram has pinned.
func (r *k8sRelease) helmAdvice() string {
	advice := fmt.Sprintf("to install this release with Helm instead, add --set program.name=%v",
		k8s.Get(r.Values, "program.name"))
	hashes, _ := k8s.Get(r.Values, "program.sha256").(map[string]any)
	for _, arch := range slices.Sorted(maps.Keys(hashes)) {
		advice += fmt.Sprintf(" --set-string program.sha256.%s=%v", arch, hashes[arch])
	}
	builds := strings.ReplaceAll(r.text("program.builds"), ",", `\,`) // Helm splits at a comma
	return advice + " --set-string " + usage.Quote("program.builds="+builds)
}
