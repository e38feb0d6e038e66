package command

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestInputsFlagNamesATableOrAnOutputDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(name, text string) {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	command := func(args ...string) string {
		r := simnode(t.Context(), args...)
		return r.stdout + r.stderr
	}
	digest := func(args ...string) string {
		text := command(args...)
		found := regexp.MustCompile(`digest +([0-9a-f]{16})`).FindStringSubmatch(text)
		if found == nil {
			t.Fatalf("%q: %s", args, text)
		}
		return found[1]
	}
	if err := os.Mkdir("sub", 0o777); err != nil {
		t.Fatal(err)
	}
	write("sub/s.yaml", "model: cartpole\ninputs: missing.csv\n")
	write("inputs.csv", "time,entity,right\n50 ms,cart,yes\n")
	free := digest("run", "sub/s.yaml", "--set", "inputs=")
	want := digest("run", "sub/s.yaml", "--inputs", "inputs.csv", "--set", "params.carts=1", "--out", "first")
	if got := digest("check", "sub/s.yaml", "--inputs", "."); got != want || want == free {
		t.Errorf("digest %s with the table, %s in a check and %s without it", want, got, free)
	}
	write("inputs.csv", "time,entity,right,participant,sequence\n")
	if digest("run", "first") != want || digest("run", "first", "--inputs", "inputs.csv") != free {
		t.Error("as-run.yaml must read its copy of the table, and --inputs the file")
	}
	for want, args := range map[string][]string{
		"the directory has no inputs.csv":        {"run", "cartpole", "--inputs", "sub"},
		"a run accepts only one table of inputs": {"sweep", "cartpole", "--inputs", "a", "--inputs", "b"},
		"input push, for cart":                   {"validate", "cartpole"},
		"is answered by input push":              {"models", "cartpole"},
	} {
		if text := command(args...); !strings.Contains(text, want) {
			t.Errorf("%q: %s\nwant %s", args, text, want)
		}
	}
}
