package command_test

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode"
	"github.com/simnode/simnode/cli"
	"github.com/simnode/simnode/cli/internal/chaoscmd"
	"github.com/simnode/simnode/cli/internal/checkpointcmd"
	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/cli/internal/gatewaycmd"
	"github.com/simnode/simnode/cli/internal/k8scmd"
	"github.com/simnode/simnode/cli/light"
)

func init() {
	command.Everything = command.Extras{
		Commands:     []func(*command.Env) *cobra.Command{checkpointcmd.Command, k8scmd.Command, chaoscmd.Command, gatewaycmd.RTI, gatewaycmd.FOM},
		OpenGateways: gatewaycmd.Open,
		Manual:       simnode.Manual(),
	}
}

func TestTheTestsHaveTheCommandsOfPackageCli(t *testing.T) {
	for _, line := range []string{"simnode --help", "simnode run --help"} {
		var got, want strings.Builder
		command.Run(t.Context(), strings.Fields(line), &got, &got)
		if code := cli.Run(t.Context(), strings.Fields(line), &want, &want); code != cli.Done || got.String() != want.String() {
			t.Errorf("%s prints\n%s\nbut with package cli it exits with %d and prints\n%s", line, &got, code, &want)
		}
	}
}

func runLight(t *testing.T, line string) (code int, stdout, stderr string) {
	var out, errs strings.Builder
	code = light.Run(t.Context(), strings.Fields("flock "+line), &out, &errs)
	return code, out.String(), errs.String()
}

func TestLightProgramSaysHowToGetWhatItLacks(t *testing.T) {
	const how = ` was left out of this program by light.Main: in its main.go, import "github.com/simnode/simnode/cli" and call cli.Main instead`
	for line, what := range map[string]string{
		"k8s":                               "the command k8s",
		"k8s --help":                        "the command k8s",
		"k8s image --out image.tar":         "the command k8s",
		"k8s store get results":             "the command k8s",
		"docs install":                      "the command docs",
		"chaos --seeds 1":                   "the command chaos",
		"rti 127.0.0.1:0":                   "the command rti",
		"fom a.yaml":                        "the command fom",
		"run a.yaml --hla 127.0.0.1:0":      "--hla",
		"run a.yaml --dis 127.0.0.1:0":      "--dis",
		"run a.yaml --insecure":             "--insecure",
		"resume --data d --hla 127.0.0.1:0": "--hla",
		"feed --dis 127.0.0.1:0":            "--dis",
	} {
		if code, stdout, stderr := runLight(t, line); code != cli.BadUsage || stdout != "" || stderr != "flock: "+what+how+"\n" {
			t.Errorf("%s: got exit %d and %q, want bad usage and %q", line, code, stdout+stderr, what+how)
		}
	}
	if code, stdout, _ := runLight(t, "help k8s"); code != cli.Done || !strings.Contains(stdout, how) {
		t.Errorf("help k8s: got exit %d and %q, want success and %q", code, stdout, how)
	}
}

func TestLightHelpDiffersOnlyInWhatIsLeftOut(t *testing.T) {
	for line, want := range map[string]string{
		"--help": "fom rti docs k8s chaos", "run --help": "--dis --hla --insecure", "resume --help": "--dis --hla --insecure",
		"feed --help": "--dis --hla --insecure", "node --help": "", "checkpoint --help": "",
	} {
		var full strings.Builder
		cli.Run(t.Context(), strings.Fields("flock "+line), &full, &full)
		_, help, _ := runLight(t, line)
		var marked []string
		for row := range strings.Lines(help) {
			if strings.HasSuffix(row, "(left out by light.Main)\n") {
				marked = append(marked, strings.Fields(row)[0])
			} else if !strings.Contains(full.String(), row) {
				t.Errorf("%s: the full program lacks the line %q", line, row)
			}
		}
		if got := strings.Join(marked, " "); got != want || strings.Count(help, "\n") != strings.Count(full.String(), "\n") {
			t.Errorf("%s marks %q, not %q, or lacks a line:\n%s", line, got, want, help)
		}
	}
}
