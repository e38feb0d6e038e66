package client

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
	"k8s.io/klog/v2"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// Fetch copies the results of a job that is Done, or was ended early, into an output directory,
// where they replace those of an earlier run, and returns the content of summary.json. The
// directory's files change only after all new files have arrived.
func (c *Client) Fetch(ctx context.Context, j *Job, dir string) ([]byte, error) {
	return c.FetchAfter(ctx, nil, j, dir)
}

// FetchAfter is Fetch after a visit, whose error leaves the files in dir as they are.
func (c *Client) FetchAfter(ctx context.Context, visit study.Visit, j *Job, dir string) ([]byte, error) {
	got, err := c.fetch(ctx, j, dir, func(arriving string) ([]string, error) {
		return c.receiveResults(ctx, visit, j, dir, arriving)
	})
	// The summary of a run that has recorded nothing is no loss, since the caller prints it.
	if err == nil && got.dir != dir && got.files > 1 {
		return nil, usage.Errorf("%s keeps its earlier results, since those of job %s are not complete: "+
			"take these from %s, or %w", dir, j.Name, got.dir, diagnosis.OtherOut())
	}
	return got.summary, err
}

// fetched describes results that have arrived.
type fetched struct {
	// summary is the content of summary.json.
	summary []byte
	// dir has the results; see written.Deliver.
	dir   string
	files int
}

// fetch delivers to an output directory the results that receive writes to an empty one, and names.
func (c *Client) fetch(
	ctx context.Context, j *Job, dir string, receive func(arriving string) ([]string, error),
) (none fetched, _ error) {
	lock, err := c.lockOutput(ctx, dir)
	if err != nil {
		return none, err
	}
	defer lock.Close()
	if err := saved.CheckClaim(dir, saved.Claimant{}); err != nil {
		return none, err
	}
	if err := saved.ClaimOutput(dir, ""); err != nil {
		return none, err
	}
	arriving, err := written.Scratch(dir)
	if err != nil {
		return none, err
	}
	defer os.RemoveAll(arriving)

	names, err := receive(arriving)
	if err != nil {
		return none, fmt.Errorf("fetching the results of job %s: %w", j.Name, err)
	}

	file := filepath.Join(arriving, summary.File)
	text, err := os.ReadFile(file)
	if err == nil && j.Shape != "sweep" {
		if text, err = withOutputs(text, dir, names); err == nil {
			err = os.WriteFile(file, text, 0o666)
		}
	}
	if err != nil {
		return none, fmt.Errorf("%s of job %s: %w", summary.File, j.Name, err)
	}
	place, err := written.Deliver(arriving, dir)
	return fetched{summary: text, dir: place, files: len(names)}, err
}

// receiveResults writes the results of a job to the empty directory arriving, and returns their
// names. It takes large tables from this machine if it can, as from the output directory dir.
func (c *Client) receiveResults(
	ctx context.Context, visit study.Visit, j *Job, dir, arriving string,
) (names []string, err error) {
	var local localTables
	unpack := func(r io.Reader) (err error) {
		names, err = unpackResults(r, arriving)
		return err
	}
	err = c.withTransferPod(ctx, j.place, func(t transfer) (err error) {
		if err := t.runVisit(ctx, visit); err != nil {
			return err
		}
		if local, err = t.findTables(ctx, j.Results, dir); err != nil {
			return err
		}
		args := append([]string{"get", j.Results}, slices.Sorted(maps.Keys(local))...)
		return t.receive(ctx, unpack, args...)
	})
	if err != nil {
		return nil, err
	}
	return names, local.fillGaps(arriving)
}

// receive runs a command, and passes its output to read.
func (t transfer) receive(ctx context.Context, read func(io.Reader) error, args ...string) error {
	r, w := io.Pipe()
	sent := make(chan error, 1)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		err := t.run(ctx, nil, w, args...)
		w.CloseWithError(err)
		sent <- err
	}()
	err := read(r)
	cancel()
	r.Close()
	failed := <-sent
	wasCutOff := errors.Is(failed, context.Canceled) || errors.Is(failed, io.ErrClosedPipe)
	if err != nil && failed != nil && !wasCutOff {
		return failed
	}
	return err
}

// withOutputs makes a run's summary list the local files instead of those in the store, and words
// its advice for k8s run.
func withOutputs(text []byte, dir string, names []string) ([]byte, error) {
	s, err := summary.Parse(text)
	if err != nil {
		return nil, err
	}
	s.Unarchived = wordFullStore(s.Unarchived)
	s.Outputs = nil
	for _, name := range names {
		if !agentfiles.IsKey(name) { // the index lists those
			s.Outputs = append(s.Outputs, filepath.Join(dir, name))
		}
	}
	return s.JSON()
}

// lockPolls is how long Fetch waits for another writer of its directory, in polls.
const lockPolls = 600

// lockOutput locks an output directory. Another client that follows the same job may be fetching to
// it, so it waits a while for the lock.
func (c *Client) lockOutput(ctx context.Context, dir string) (lock io.Closer, err error) {
	polls := 0
	err = c.await(ctx, func() (_ bool, err error) {
		if lock, err = saved.LockOutput(dir); !errors.Is(err, saved.ErrOutputLocked) || polls == lockPolls {
			return true, err
		}
		if polls++; polls == 1 {
			c.notify("waiting for another process that is writing to " + dir)
		}
		return false, nil
	})
	return lock, err
}

// exec runs a command in a pod. Like kubectl, it tries WebSocket first and SPDY if a proxy refuses
// that.
func (c *Client) exec(ctx context.Context, pod string, command []string, stdin io.Reader, stdout io.Writer) error {
	r := c.request("POST", pods(), pod, "exec").Param("container", containerName).
		Param("stdin", fmt.Sprint(stdin != nil)).Param("stdout", "true").Param("stderr", "true")
	for _, word := range command {
		r.Param("command", word)
	}
	webSocket, err := remotecommand.NewWebSocketExecutor(c.config, "GET", r.URL().String())
	if err != nil {
		return err
	}
	spdy, err := remotecommand.NewSPDYExecutor(c.config, "POST", r.URL())
	if err != nil {
		return err
	}
	either, err := remotecommand.NewFallbackExecutor(webSocket, spdy, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err != nil {
		return err
	}
	var stderr bytes.Buffer
	// client-go would also log the errors that it returns
	quiet := klog.NewContext(ctx, klog.Logger{})
	err = either.StreamWithContext(quiet, remotecommand.StreamOptions{Stdin: stdin, Stdout: stdout, Stderr: &stderr})
	switch exit, hasExited := errors.AsType[exec.CodeExitError](err); {
	case err == nil:
		return nil
	case hasExited:
		text, said := fromPod(stderr.String())
		exit.Err = errors.New(cmp.Or(text, err.Error()))
		err = said.Cause.Wrap(exit)
	case ctx.Err() != nil || errors.As(err, new(*apierrors.StatusError)):
		return c.classify(ctx, err)
	case stderr.Len() > 0: // a command that fails before it has read its input breaks the connection
		text, _ := fromPod(stderr.String())
		err = errors.New(text)
	}
	return fmt.Errorf("pod %s: %w", pod, err)
}
