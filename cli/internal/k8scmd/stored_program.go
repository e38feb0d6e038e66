//go:build !nok8s

package k8scmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/server/rank"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

// storedProgramVerb is the command with which the chart starts a program that is in the store.
const storedProgramVerb = "run-stored-program"

func (e *env) k8sStoredProgramCommand() *cobra.Command {
	return &cobra.Command{
		Use:    storedProgramVerb + " NAME ARCHITECTURE=STORE/SHA256... -- ARGUMENT...",
		Short:  "Become a program from the store, inside a pod",
		Hidden: true,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.ArgsLenAtDash() < 2 || filepath.Base(args[0]) != args[0] {
				return fmt.Errorf("expected %s", cmd.UseLine())
			}
			return nil
		},
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			dash := cmd.ArgsLenAtDash()
			return becomeProgram(cmd.Context(), args[0], args[1:dash], args[dash:])
		}),
	}
}

// becomeProgram replaces this process, so that the program gets the pod's signals, answers its
// probes and writes its termination message.
func becomeProgram(ctx context.Context, name string, executables, args []string) error {
	where, ok := pinnedIn(executables)[runtime.GOARCH]
	if !ok {
		return usage.Errorf("program %s is not built for %s, the architecture of this node: "+
			"add that to --arch", name, runtime.GOARCH)
	}
	// The root file system is read-only, and a claim may forbid to execute its files or be changed
	// by others. A container that restarts finds its earlier copy here, and replaces it.
	file := filepath.Join(os.TempDir(), "simnode-program", name)
	err := fetchProgram(ctx, where, file)
	switch {
	case ctx.Err() != nil:
		return &session.StoppedError{State: "stopped before program " + name + " had started"}
	case errors.As(err, new(*archive.DamageError)):
		return usage.Errorf("program %s is not in the store as it was built: %v; "+
			"remove that file if it is there, and repeat the command with --build", name, err)
	case usage.Is(err):
		return err
	case err != nil:
		return &rank.Error{Err: fmt.Errorf("fetching program %s: %w", name, err)}
	}
	err = syscall.Exec(file, append([]string{name}, args...), os.Environ())
	return usage.Errorf("program %s cannot be started from %s: %v; "+
		"with the value extraEnv, set TMPDIR to a volume whose files may be executed", name, file, err)
}

// pinnedIn returns the locations of the executables among a pod's arguments, by architecture.
func pinnedIn(args []string) map[string]string {
	pinned := map[string]string{}
	for _, arg := range args {
		if arch, where, ok := strings.Cut(arg, "="); ok && isNodeArchitecture(arch) {
			pinned[arch] = where
		}
	}
	return pinned
}

// fetchProgram copies STORE/SHA256 to a new file. It leaves none unless the content has that hash.
func fetchProgram(ctx context.Context, where, file string) error {
	location := archive.Shown(where)
	parent, hash := path.Split(location)
	store, err := archive.Open(ctx, parent+where[len(location):])
	if err != nil {
		return err
	}
	defer store.Close()
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.RemoveAll(file)); err != nil {
		return err
	}
	out, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o500)
	if err != nil {
		return err
	}
	if err := errors.Join(store.GetTable(ctx, hash, out), out.Close()); err != nil {
		return errors.Join(err, os.Remove(file))
	}
	return nil
}
