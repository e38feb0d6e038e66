package command

import (
	"strings"
	"testing"
)

func TestWindowsRefusesCheckpointsAndNodes(t *testing.T) {
	for line, refused := range map[string]bool{
		"run s.yaml --regions 4": false, "validate s.yaml": false, "submit s.yaml --nodes 3": false, "resume job-1": false, "nodes": false,
		"run s.yaml --nodes 2": true, "run s.yaml --data d": true, "node": true, "checkpoint ls d": true,
	} {
		cmd, args, err := (&Env{Console: Console{Program: "simnode"}, extras: Everything}).root().Find(strings.Fields(line))
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.ParseFlags(args); err != nil {
			t.Fatal(err)
		}
		if err := checkPlatform("windows", cmd); (err != nil) != refused {
			t.Errorf("%s on Windows: %v", line, err)
		}
		if err := checkPlatform("darwin", cmd); err != nil {
			t.Errorf("%s on macOS: %v", line, err)
		}
	}
}
