package command

import "testing"

// Cobra keeps each flag with completion, and through it all commands, until the process ends.
func TestOnlyARequestForCompletionsRegistersThem(t *testing.T) {
	for first, want := range map[string]bool{"run": false, "__complete": true, "__completeNoDesc": true} {
		e := &Env{args: []string{first}}
		if _, has := subcommand(e.root(), "run").GetFlagCompletionFunc("record"); has != want {
			t.Errorf("with %s, the flag --record has completion: %t", first, has)
		}
	}
}
