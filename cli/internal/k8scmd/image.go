//go:build !nok8s

package k8scmd

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/k8s/image"
	"github.com/simnode/simnode/usage"
)

// imageFlags holds the command line of k8s image.
type imageFlags struct {
	out, tag, executable string
	// dir holds the main package to compile. It is empty if an executable is packed.
	dir           string
	architectures []string
}

func (e *env) k8sImageCommand() *cobra.Command {
	f := &imageFlags{}
	cmd := &cobra.Command{
		Use:   "image [DIR] [flags]",
		Short: "Build a container image of a model's program, without Docker",
		Long: `Compiles the main package in DIR with go, for Linux on amd64 and arm64, and writes one image for both
to an OCI archive, with this machine's CA certificates. The program must call cli.Main.

Without DIR, it packs this program or --executable, which must be a static Linux binary.
That image runs on one architecture only.

The image's /LICENSES.txt covers simnode and its libraries, but no library that your model adds.`,
		Args: cobra.MaximumNArgs(1),
	}
	flags := cmd.Flags()
	flags.StringVar(&f.out, "out", "simnode-image.tar", "write the archive to `FILE`")
	flags.StringVar(&f.tag, "tag", image.DefaultTag, "name `REF` of the image")
	flags.StringVar(&f.executable, "executable", "", "pack the program in `FILE` (default: this one)")
	flags.StringSliceVar(&f.architectures, "arch", []string{"amd64", "arm64"},
		"compile DIR for this `LIST` of architectures")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := f.parse(flags, args); err != nil {
			return err
		}
		return e.buildImage(cmd.Context(), f)
	})
	return cmd
}

// parse finds mistakes before the compilation, which can take minutes.
func (f *imageFlags) parse(flags *pflag.FlagSet, args []string) error {
	if err := command.NotEmpty(flags, "out", "tag", "executable"); err != nil {
		return err
	}
	if len(args) > 0 {
		f.dir = args[0]
		if info, err := os.Stat(f.dir); err != nil || !info.IsDir() {
			return usage.Errorf("%q is not a directory: specify the directory of a main package, "+
				"or a compiled program with --executable", f.dir)
		}
	}
	switch {
	case f.dir != "" && f.executable != "":
		return usage.Errorf("both the directory %s and --executable give a program: use only one", f.dir)
	case f.dir == "" && flags.Changed("arch"):
		return usage.Errorf("--arch needs a main package to compile: add its directory, as in k8s image DIR")
	case len(f.architectures) == 0 || slices.ContainsFunc(f.architectures, isUnknownArchitecture):
		return usage.Errorf("--arch %q: expected Go's names of architectures, such as amd64,arm64",
			strings.Join(f.architectures, ","))
	}
	slices.Sort(f.architectures)
	f.architectures = slices.Compact(f.architectures)
	file, err := createArchive(f.out)
	if err != nil {
		return err
	}
	file.Discard() // Go would record the file as a change to the user's repository.
	return image.CheckTag(f.tag)
}

func isUnknownArchitecture(name string) bool {
	const known = "amd64 arm64 386 arm loong64 ppc64 ppc64le riscv64 s390x"
	return !slices.Contains(strings.Fields(known), name)
}

func (e *env) buildImage(ctx context.Context, f *imageFlags) error {
	certificates, err := image.SystemCertificates()
	if err != nil {
		return err
	}
	var p *program
	if f.dir == "" {
		p, err = readProgram(f.executable)
	} else {
		p, err = compileProgram(ctx, f.dir, f.architectures, e.Notify)
	}
	if err != nil {
		return err
	}
	m := image.Image{
		Tag:              f.tag,
		Executable:       p.executables[0],
		OtherExecutables: p.executables[1:],
		Certificates:     certificates,
	}
	platforms, err := m.Platforms()
	if err != nil {
		return err
	}
	digest, err := writeImage(m, f.out)
	if err != nil {
		return err
	}
	e.Warn(p.warnings)
	return e.Printf("wrote %s for %s to %s\nprogram %s\ndigest %s\n\n%s",
		f.tag, strings.Join(platforms, " and "), f.out, p.name, digest, e.imageAdvice(f, platforms))
}

// imageAdvice says how to get the image to the nodes with all of its platforms.
func (e *env) imageAdvice(f *imageFlags, platforms []string) string {
	var b strings.Builder
	if !strings.HasPrefix(f.tag, "localhost/") { // such a name has no registry
		fmt.Fprintf(&b, "Push it:            skopeo copy --all %s docker://%s\n",
			usage.Quote("oci-archive:"+f.out), f.tag)
	}
	file := usage.Quote(f.out)
	fmt.Fprintf(&b, "Load it on a node:  ctr -n k8s.io images import --all-platforms %s\n", file)
	fmt.Fprintf(&b, "Load it into kind:  kind load image-archive %s\n", file)
	fmt.Fprintf(&b, "Then start jobs with that program's own command: k8s run FILE --image %s\n", f.tag)
	if len(platforms) > 1 {
		fmt.Fprintf(&b, "\ndocker load may keep only %s.\n", platforms[0])
		return b.String()
	}
	fmt.Fprintf(&b, "\nOnly nodes with %s can start this image.\n", platforms[0])
	if f.dir == "" {
		fmt.Fprintf(&b, "For amd64 and arm64, give the directory of the main package: %s k8s image DIR\n",
			e.Program)
	}
	return b.String()
}

// writeImage writes the image archive to a temporary file and then renames it to path.
func writeImage(m image.Image, path string) (digest string, err error) {
	claim, err := written.ClaimFile(path)
	if err != nil {
		return "", err
	}
	defer claim.Done()
	file, err := createArchive(path)
	if err != nil {
		return "", err
	}
	defer file.Discard()
	if digest, err = m.Write(file); err != nil {
		return "", err
	}
	return digest, file.Commit()
}

func createArchive(path string) (*atomicfile.File, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, usage.Errorf("--out %s is not a regular file: specify a file such as simnode-image.tar", path)
	}
	file, err := atomicfile.Create(path, atomicfile.Options{Suffix: ".partial", Mode: 0o666})
	if err != nil {
		return nil, usage.Errorf("--out %s: %w", path, err)
	}
	return file, nil
}
