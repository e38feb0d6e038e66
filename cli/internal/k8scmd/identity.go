//go:build !nok8s

package k8scmd

import (
	"encoding/base64"
	"strings"

	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/stored"
)

// keepScenario gives a release the packed scenario of its existing job, which may be nil, since
// another program packs the same files into other bytes. If they differ, it returns how.
func (r *k8sRelease) keepScenario(existing []byte, o scenario.Options, say func(string)) error {
	if existing == nil || r.packed == nil || k8s.Get(r.Values, "scenario.packed") == nil {
		return nil
	}
	// The overrides are arguments of the pods, which Client.Apply compares.
	was := scenario.Identity{Bundle: existing, Options: o}
	note, err := scenario.Match(was, scenario.Identity{Bundle: r.packed, Options: o}, scenario.SameText)
	if err != nil {
		return err
	}
	if note != "" {
		say("warning: " + note)
	}
	k8s.Set(r.Values, "scenario.packed", base64.StdEncoding.EncodeToString(existing))
	return nil
}

// uploadDir returns the directory for a packed scenario in the store. It depends on what the user
// wrote, so that a different scenario yields a different job. args are those of an existing job.
func uploadDir(packed []byte, args []string) (string, error) {
	written, err := scenario.Written(packed)
	dir := dirFor([]byte(written))
	command := strings.Join(args, " ")
	if err != nil || command == "" || strings.Contains(command, dir) {
		return dir, err
	}
	for form := range scenario.EarlierForms(packed) {
		if earlier := dirFor(form); strings.Contains(command, earlier) {
			return earlier, nil
		}
	}
	return dir, nil
}

func dirFor(content []byte) string { return "scenario-" + stored.Hash(content)[:10] + "/" }
