package archive

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// racedNames is the number of names that each writer tries to create.
const racedNames = 200

// raceAsWriter is a process of TestOneOfSeveralProcessesCreatesEachName. It creates names once
// standard input is closed, and prints those that it won.
func raceAsWriter(t *testing.T, dir string) {
	b := &dirBucket{dir: dir, mode: privateMode, link: os.Link}
	if os.Getenv("WRITER_LINKS") == "false" {
		b.link = func(string, string) error { return errors.ErrUnsupported }
	}
	// The files are written first, so that the writers meet where it matters.
	own := t.TempDir()
	for i := range racedNames {
		must(t, os.WriteFile(filepath.Join(own, strconv.Itoa(i)), []byte(strconv.Itoa(os.Getpid())), 0o600))
	}
	fmt.Print("+")
	_, _ = io.Copy(io.Discard, os.Stdin)
	for i := range racedNames {
		exists, err := b.moveIfAbsent(t.Context(), filepath.Join(own, strconv.Itoa(i)), filepath.Join(dir, "d", strconv.Itoa(i)))
		if must(t, err); !exists {
			fmt.Println("won", i)
		}
	}
}

//simnode:race
func TestOneOfSeveralProcessesCreatesEachName(t *testing.T) {
	if dir := os.Getenv("WRITER_DIR"); dir != "" {
		raceAsWriter(t, dir)
		return
	}
	for _, links := range []string{"true", "false"} {
		dir := t.TempDir()
		must(t, os.Mkdir(filepath.Join(dir, "d"), privateMode))
		gate, opener, err := os.Pipe()
		must(t, err)
		outputs := map[*exec.Cmd]io.Reader{}
		for range 4 {
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
			cmd.Env, cmd.Stdin = append(os.Environ(), "WRITER_DIR="+dir, "WRITER_LINKS="+links), gate
			outputs[cmd], err = cmd.StdoutPipe()
			must(t, errors.Join(err, cmd.Start()))
			_, err = outputs[cmd].Read(make([]byte, 1))
			must(t, err)
		}
		must(t, errors.Join(gate.Close(), opener.Close()))
		wins := 0
		for cmd, output := range outputs {
			text, _ := io.ReadAll(output)
			if err := cmd.Wait(); err != nil {
				t.Fatalf("%v: %s", err, text)
			}
			for line := range strings.SplitSeq(string(text), "\n") {
				if name, won := strings.CutPrefix(line, "won "); won {
					wins++
					if by, _ := os.ReadFile(filepath.Join(dir, "d", name)); string(by) != strconv.Itoa(cmd.Process.Pid) {
						t.Errorf("links %s: process %d created %s, but it is of %s", links, cmd.Process.Pid, name, by)
					}
				}
			}
		}
		if listed, err := openAt(t, dir).List(t.Context(), "d"); wins != racedNames || len(listed) != racedNames {
			t.Errorf("links %s: %d names were created and %d are listed, want %d: %v", links, wins, len(listed), racedNames, err)
		}
	}
}
