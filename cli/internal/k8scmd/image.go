//go:build !nok8s

package k8scmd

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/k8s/image"
	"github.com/simnode/simnode/usage"
)

func (e *env) k8sImageCommand() *cobra.Command {
	var out, tag, executable string
	cmd := &cobra.Command{
		Use:   "image [flags]",
		Short: "Build a container image of this program, without Docker",
		Long: `Writes a container image with this program, its models and this machine's CA certificates to an OCI archive.
Load it with "ctr -n k8s.io images import", "docker load" or "kind load image-archive", or push it with skopeo.

The executable must be a statically linked Linux binary: CGO_ENABLED=0 GOOS=linux go build.`,
		Args: command.NoArguments,
	}
	cmd.Flags().StringVar(&out, "out", "simnode-image.tar", "write the archive to `FILE`")
	cmd.Flags().StringVar(&tag, "tag", image.DefaultTag, "name `REF` of the image")
	cmd.Flags().StringVar(&executable, "executable", "", "pack the program in `FILE` (default: this one)")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, _ []string) (err error) {
		if err := command.NotEmpty(cmd.Flags(), "out", "tag", "executable"); err != nil {
			return err
		}
		if executable == "" {
			if executable, err = os.Executable(); err != nil {
				return usage.Errorf("cannot find this program's file: %w; specify it with --executable", err)
			}
		}
		m := image.Image{Tag: tag}
		if m.Executable, err = os.ReadFile(executable); err != nil {
			return usage.Errorf("reading the executable: %w", err)
		}
		if m.Certificates, err = image.SystemCertificates(); err != nil {
			return err
		}
		digest, err := writeImage(m, out)
		if err != nil {
			return err
		}
		return e.Printf("wrote %s to %s\ndigest %s\n", tag, out, digest)
	})
	return cmd
}

// writeImage writes the image archive to a temporary file and then renames it to path.
func writeImage(m image.Image, path string) (digest string, err error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return "", usage.Errorf("--out %s is not a regular file: specify a file such as simnode-image.tar", path)
	}
	file, err := atomicfile.Create(path, atomicfile.Options{Suffix: ".partial", Mode: 0o666})
	if err != nil {
		return "", usage.Errorf("--out %s: %w", path, err)
	}
	defer file.Discard()
	if digest, err = m.Write(file); err != nil {
		return "", err
	}
	return digest, file.Commit()
}
