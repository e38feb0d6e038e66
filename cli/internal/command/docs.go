package command

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/site"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/usage"
)

func (e *Env) docsCommand() *cobra.Command {
	if e.extras.Manual == nil {
		return LeftOut("docs", ByLight, UseFull)
	}
	cmd := &cobra.Command{
		Use:   "docs [PAGE | WORDS...] [flags]",
		Short: "Read and search the manual in the browser",
		Long: `Serves the manual of this version until Ctrl-C, and opens it in the browser. It needs no network.

PAGE is a name such as install, or a path such as docs/install.md. Any other words are searched for, and may be a
question, such as: docs how do I resume a run.`,
	}
	flags := cmd.Flags()
	dir := flags.String("out", "", "write the manual into `DIR` as a static site, which also works without a server")
	address := flags.String("listen", "127.0.0.1:0", "address `HOST:PORT` of the manual; port 0 is any free port")
	asText := flags.Bool("print", false, "print PAGE, or the table of contents, as Markdown")
	cmd.MarkFlagsMutuallyExclusive("out", "listen", "print")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := NotEmpty(flags, "out", "listen"); err != nil {
			return err
		}
		manual, err := e.manual()
		if err != nil {
			return err
		}
		words := strings.TrimSpace(strings.Join(args, " "))
		if *dir != "" {
			return e.writeManual(manual, *dir, words)
		}
		name, anchor, _ := strings.Cut(words, "#")
		if words == "" {
			name = site.Front
		}
		page, found := manual.Find(name)
		start := url.URL{Path: "/" + page.File, Fragment: anchor}
		switch {
		case found && *asText:
			return e.Printf("%s", page.Text)
		case found:
		case *asText, strings.HasSuffix(name, ".md") && !strings.Contains(name, " "):
			return usage.Errorf("the manual has no page %q: %s%s docs --print lists the pages",
				name, spelling.DidYouMean(name, slices.Sorted(maps.Keys(manual.Pages))), e.Program)
		default:
			start = url.URL{Path: "/", RawQuery: "q=" + url.QueryEscape(words)}
		}
		return e.serveManual(cmd.Context(), manual, *address, start)
	})
	return cmd
}

// manual builds the site of the manual, which the program must have.
func (e *Env) manual() (*site.Site, error) {
	return site.New(e.extras.Manual, "version "+version.Number)
}

func (e *Env) writeManual(manual *site.Site, dir, words string) error {
	if words != "" {
		return usage.Errorf("--out writes the whole manual: omit %q", words)
	}
	if err := manual.Write(dir); usage.Is(err) {
		return err
	} else if err != nil {
		return usage.Errorf("cannot write the manual: %w; choose another directory with --out", err)
	}
	front := filepath.Join(dir, manual.Pages[site.Front].File)
	return e.Printf("wrote the manual: open %s in a browser\n", usage.Quote(front))
}

// serveManual serves the manual until ctx is done, and opens the browser at start.
func (e *Env) serveManual(ctx context.Context, manual *site.Site, address string, start url.URL) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return usage.Errorf("the manual cannot be served on %q: %w; "+
			"specify another HOST:PORT, or port 0 for a free one", address, err)
	}
	server := &http.Server{Handler: manual, ReadHeaderTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	start.Scheme = "http"
	start.Host = listener.Addr().String()
	fmt.Fprintf(e.Stderr, "manual: %s\nit stays open until Ctrl-C; the search needs a browser, but --print PAGE does not\n", &start)
	if e.onTerminal() {
		openBrowser(start.String())
	}
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
