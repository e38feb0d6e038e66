package command

import (
	"errors"
	"fmt"
	"html"
	"os"
	"os/exec"
	"runtime"
	"strings"
)

// openPrivately opens an address that holds a token. Every user of the machine can see a browser's
// arguments, so the browser gets a private file that forwards to the address. The caller calls
// remove when the address is no longer served.
func openPrivately(address string) (remove func()) {
	page, err := writeForwardingPage(address)
	if err == nil {
		openBrowser(page)
	}
	return func() { _ = os.Remove(page) } // only its owner can read a file that stays
}

// writeForwardingPage returns the path of a new page that only this user can read.
func writeForwardingPage(address string) (string, error) {
	file, err := os.CreateTemp("", "simnode-open-*.html")
	if err != nil {
		return "", err
	}
	_, err = fmt.Fprintf(file, `<!doctype html><meta http-equiv="refresh" content="0;url=%s"><title>simnode</title>`,
		html.EscapeString(address))
	return file.Name(), errors.Join(err, file.Close())
}

// openBrowser tries to open url in a browser. It ignores failure, because the address is also
// printed.
func openBrowser(url string) {
	args := browserCommand(runtime.GOOS, os.Getenv("BROWSER"), url)
	if cmd := exec.Command(args[0], args[1:]...); startDetached(cmd) == nil {
		go cmd.Wait()
	}
}

// browserCommand returns the command that opens url. browser follows the convention of $BROWSER: a
// list of commands, in which %s may stand for the URL.
func browserCommand(goos, browser, url string) []string {
	for choice := range strings.SplitSeq(browser, string(os.PathListSeparator)) {
		if _, err := exec.LookPath(choice); err == nil { // a path may contain spaces
			return []string{choice, url}
		}
		if !strings.Contains(choice, "%s") {
			choice += " %s"
		}
		args := strings.Fields(choice)
		for i, arg := range args {
			args[i] = strings.ReplaceAll(arg, "%s", url) // the path of a page may contain spaces
		}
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
