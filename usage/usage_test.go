package usage

import (
	"os/exec"
	"strings"
	"testing"
)

//simnode:norace it only starts a shell
func TestShellReadsQuotedWordsUnchanged(t *testing.T) {
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("needs bash")
	}
	words := []string{"params.x={a,b}", "~/out", "Zürich.yaml"}
	for c := rune(1); c < 128; c++ {
		words = append(words, string(c), "a"+string(c)+"b")
	}
	script := `printf '%s\0'`
	for _, word := range words {
		script += " " + Quote(word)
	}
	cmd := exec.Command(bash, "-c", script)
	cmd.Dir = t.TempDir()
	got, err := cmd.Output()
	if want := strings.Join(words, "\x00") + "\x00"; err != nil || string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}
