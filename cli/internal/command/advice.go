package command

import (
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// The engine writes advice without knowing who will read it. It calls the program simnode, and
// names the flags of the command that usually runs it. This file adapts both for the reader.

// usualProgram is the program's name in the texts of the engine and of the help.
const usualProgram = "simnode"

// naming puts the program's name into the commands that a text mentions. The zero value changes
// nothing.
type naming struct {
	program  string
	commands []string
	// mention matches "simnode WORD", and quoted text, which is the user's own.
	mention *regexp.Regexp
	// instead pairs advice that the running command cannot follow with its replacement.
	instead [][2]string
}

// nameProgram makes the messages and the help of all commands use the program's name.
func (c *Console) nameProgram(root *cobra.Command) {
	if c.Program == usualProgram {
		return
	}
	c.naming = naming{program: c.Program, mention: regexp.MustCompile(
		`"(?:[^"\\\n]|\\.)*"|(?:^|[\s(\x60'])` + usualProgram + ` (\w[\w./@=-]*)`)}
	for _, cmd := range root.Commands() {
		c.commands = append(c.commands, cmd.Name())
	}
	c.nameInHelp(root)
}

// adviseFor adapts messages to the command that runs.
func (n *naming) adviseFor(cmd *cobra.Command) {
	for _, a := range []struct{ flag, advice, instead string }{
		{"fresh", "start over with --fresh", "start over with run --fresh"},
		{"at", "select it with --at ", "after the run's name, write @"},
	} {
		if cmd.Flags().Lookup(a.flag) == nil {
			n.instead = append(n.instead, [2]string{a.advice, a.instead})
		}
	}
}

func (n naming) nameInHelp(cmd *cobra.Command) {
	cmd.Short = n.named(cmd.Short)
	cmd.Long = n.named(cmd.Long)
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Usage = n.named(f.Usage) })
	for _, sub := range cmd.Commands() {
		n.nameInHelp(sub)
	}
}

// named returns a text in which the commands of simnode are those of this program. The name of the
// product stays, as in "this version of simnode".
func (n naming) named(text string) string {
	for _, pair := range n.instead {
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	if n.mention == nil || !strings.Contains(text, usualProgram+" ") {
		return text
	}
	return n.mention.ReplaceAllStringFunc(text, func(found string) string {
		word := n.mention.FindStringSubmatch(found)[1]
		if !slices.Contains(n.commands, strings.TrimSuffix(word, ".")) {
			return found
		}
		return strings.Replace(found, usualProgram, n.program, 1)
	})
}

// podAdvice pairs a pattern of advice that a rank or a part gives with what a user of k8s run can
// do instead, who does not write the pods' command line.
func podAdvice() [][2]string {
	return [][2]string{
		{`\(on Kubernetes, another --name or --path\)`,
			"(on Kubernetes, another --name, or k8s run --fresh to start over)"},
		{`another --archive \(on Kubernetes, ([^)]*)\)`, "$1"},
		{`with sweep --fresh or, on Kubernetes, with k8s run --fresh`, "with k8s run --fresh"},
		{` or, on Kubernetes, with `, ", or with "}, // as the images of earlier releases say it
		{`with (run |sweep )?--fresh`, "with k8s run --fresh"},
		{`or with a new job( or archive)?`, "or with another --name"},
		{`resume with (--set|--end)`, "start over with k8s run --fresh and $1"},
		{`(choose another one|use another directory) with --data`, "check the disk of the pod's node"},
		{`free some space, or choose another disk with --paging-dir`,
			"reserve the disk space that a pod needs with --value resources.requests.ephemeral-storage=SIZE"},
		{`choose a directory on a local disk with --paging-dir`,
			"mount a disk with the values extraVolumes and extraVolumeMounts, and add --value extraArgs=[--paging-dir=DIR]"},
		{`choose another directory with --out`, "choose another --name or --path"},
		{`choose another place with --out or, in a run without files, with TMPDIR`,
			"check the free space of the store and of the pod's node"},
		{`choose another address with --(api|bind|health)( \([^)]*\))?`,
			"check whether a sidecar uses that port"},
		{`; set --advertise`, "; set SIMNODE_ADVERTISE in the value extraEnv"},
		{`, or finish the sweep of the part that started last with .* --complete`, ""},
		{`check --name, --cert and --key, or issue a certificate with .*`,
			"give --secret a certificate that lists this name"},
		{`the same program, --job,`, "the same program, scenario,"},
		{`stop it and submit it with --nodes`, "repeat k8s run with --ranks"},
		{`use more nodes, or --balance`, "use more --ranks, or --balance"},
		{`--pace none, or one process`, "--pace none, or --ranks 1"},
		{`\(--rank-wait all\)`, "(--value run.rankWait=all)"},
	}
}

// FromPod returns a message of a rank or a part on Kubernetes as the k8s commands pass it on.
func (c *Console) FromPod(message string) string {
	message = strings.TrimPrefix(message, usualProgram+": ")
	if strings.Contains(message, "--") {
		for _, advice := range podAdvice() {
			message = regexp.MustCompile(advice[0]).ReplaceAllString(message, advice[1])
		}
	}
	return c.named(message)
}
