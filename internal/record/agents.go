package record

import (
	"errors"
	"io"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/formats/agentfiles"
)

// The regions write agents and fields themselves. The recorder keeps the index of their files,
// and removes those that it does not list.

// planIndex sets up the output for the index, if the run writes agents.
func (r *Recorder) planIndex() {
	if r.options.Agents {
		r.index = r.output(agentfiles.Index, nil)
		r.index.saved = r.options.Resumable
		r.outputs = append(r.outputs, r.index)
	}
}

// takeReceipt adds files to the index.
func (r *Recorder) takeReceipt(receipt agents.Receipt) error {
	if failure := receipt.Failure(); failure != "" {
		return errors.New(failure)
	}
	if r.index == nil {
		return nil
	}
	if _, err := r.index.out.Write(receipt); err != nil {
		return r.index.fail(err)
	}
	return nil
}

// pruneAgents removes the files that the index does not list: those of an earlier run, those from
// after the checkpoint of a resume, and those of a region that was ahead when the run failed.
func (r *Recorder) pruneAgents() error {
	if r.index == nil {
		return nil
	}
	out := r.index.out
	if err := out.flush(); err != nil {
		return r.index.fail(err)
	}
	listed, err := agentfiles.ReadIndex(io.NewSectionReader(out.file, 0, out.length))
	if err != nil {
		return err
	}
	if err := agentfiles.Prune(r.options.Dir, listed); err != nil {
		return &DirError{r.options.Dir, err}
	}
	return nil
}

// compareAgents refuses a resume that would leave the index incomplete. One may begin to write
// agents, or change the interval or the sample.
func (r *Recorder) compareAgents(s *saved) error {
	if r.options.Agents || r.options.Level == Off || s.find(r.output(agentfiles.Index, nil)) < 0 {
		return nil
	}
	resume := resumeWith("record.agents=end")
	return &ChangeError{What: "recording of agents", Saved: "on", Asked: "off",
		Remedy: "to keep their files and write only the final ones, " + resume.Text, action: resume}
}
