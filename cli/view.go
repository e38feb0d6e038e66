package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/session"
)

// viewIdle is how long the view of a run that has ended stays open without being used, where nobody can press Ctrl-C.
const viewIdle = 10 * time.Second

// addView adds the flags for a live view.
func (f *runFlags) addView(flags *pflag.FlagSet) {
	flags.StringVar(&f.view, "view", "", "serve a live view for the browser and for commands such as step; --view=`HOST:PORT` chooses its address")
	flags.Lookup("view").NoOptDefVal = "127.0.0.1"
	flags.BoolVar(&f.Paused, "paused", false, "begin paused, before the first event; needs --view")
}

// onTerminal reports whether somebody reads the standard error.
func (e *env) onTerminal() bool {
	f, ok := e.stderr.(*os.File)
	return ok && enableEscapes(f)
}

// openView opens a view that tells its address as soon as there is something to see.
func (e *env) openView(address string, say func(string)) (*session.View, error) {
	return session.OpenView(address, func(v *session.View) {
		say("view: " + v.URL())
		switch {
		case v.Token != "":
			say("the connection is not encrypted, and whoever has this address can steer the run; give commands the whole address as --cluster")
		case v.Address != defaultCluster():
			say(fmt.Sprintf("commands such as %s step need --cluster %s", e.program, v.Address))
		}
		if e.onTerminal() {
			openBrowser(v.URL())
		}
	})
}

// openBrowser tries to show a page. The user has its address in any case.
func openBrowser(url string) {
	args := browserCommand(runtime.GOOS, os.Getenv("BROWSER"), url)
	if cmd := exec.Command(args[0], args[1:]...); startDetached(cmd) == nil {
		go cmd.Wait()
	}
}

// browserCommand reads browser as is usual for $BROWSER: a list of commands, in which %s may stand for the address.
func browserCommand(goos, browser, url string) []string {
	for choice := range strings.SplitSeq(browser, string(os.PathListSeparator)) {
		if _, err := exec.LookPath(choice); err == nil { // a path may have spaces
			return []string{choice, url}
		}
		if !strings.Contains(choice, "%s") {
			choice += " %s"
		}
		args := strings.Fields(strings.ReplaceAll(choice, "%s", url))
		if _, err := exec.LookPath(args[0]); err == nil {
			return args
		}
	}
	switch goos {
	case "darwin":
		return []string{"open", url}
	case "windows":
		return []string{"rundll32", "url.dll,FileProtocolHandler", url}
	}
	return []string{"xdg-open", url}
}

// linger keeps the view of a run that has ended open for whoever may still want it.
func (e *env) linger(ctx context.Context, v *session.View, say func(string)) {
	switch {
	case ctx.Err() != nil:
	case e.onTerminal():
		say("the run has ended; its view stays open until Ctrl-C")
		<-ctx.Done()
	case v.Idle() < viewIdle:
		say(fmt.Sprintf("the run has ended; its view stays open until it has not been used for %v", viewIdle))
		for idle := v.Idle(); idle < viewIdle && ctx.Err() == nil; idle = v.Idle() {
			select {
			case <-ctx.Done():
			case <-time.After(viewIdle - idle):
			}
		}
	}
}
