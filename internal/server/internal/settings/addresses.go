package settings

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/archive"
)

const (
	maxName   = 63
	nameChars = "abcdefghijklmnopqrstuvwxyz0123456789-."
)

// Name reads a name that must be valid in a certificate.
func (r *Reader) Name(name, def string) string {
	return r.checked(name, def, func(text string) error {
		badCharacter := strings.Trim(strings.ToLower(text), nameChars) != ""
		badEnd := text != strings.Trim(text, "-.")
		if len(text) > maxName || badCharacter || badEnd {
			return fmt.Errorf("%q is not a valid name: use at most %d letters, digits, dashes and dots, starting and ending with a letter or digit", text, maxName)
		}
		return nil
	})
}

// NodeName reads the node's name. The default is the host name, changed into a valid name.
func (r *Reader) NodeName(name string) string {
	if _, ok := r.Values[name]; ok {
		return r.Name(name, "")
	}
	host, err := os.Hostname()
	host = strings.Map(func(c rune) rune {
		if strings.ContainsRune(nameChars, c) {
			return c
		}
		return '-'
	}, strings.ToLower(host))
	host = strings.Trim(host[:min(len(host), maxName)], "-.")
	if err != nil || host == "" {
		r.Fail(errors.Join(errors.New("the host name is not usable as a node name: set one with --name"), err))
	}
	return host
}

// Address reads HOST:PORT.
func (r *Reader) Address(name, def string) string { return r.checked(name, def, checkAddress) }

func checkAddress(text string) error {
	host, port, err := net.SplitHostPort(text)
	if err != nil || strings.ContainsAny(host, " \t\n") {
		return fmt.Errorf("%q is not a valid address: expected HOST:PORT, such as 10.0.0.5:7374 or [::1]:7374", text)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("%q has no valid port: expected a number from 0 to 65535", text)
	}
	return nil
}

// Nodes reads a list of HOST:PORT or HOST, which may be empty.
func (r *Reader) Nodes(name string) []string {
	return read(r, name, nil, func(text string) (list []string, err error) {
		if text == "" {
			return nil, nil
		}
		for item := range strings.SplitSeq(text, ",") {
			item = strings.TrimSpace(item)
			if item == "" || strings.ContainsAny(item, " \t\n") {
				return nil, fmt.Errorf("%q is not a valid node list: expected comma-separated HOST:PORT or HOST", text)
			}
			hasPort := strings.Contains(item, ":") && net.ParseIP(item) == nil
			if err := checkAddress(item); hasPort && err != nil {
				r.Fail(r.Values[name].Wrap(err))
			}
			list = append(list, item)
		}
		return list, nil
	})
}

// Archive reads an archive's location. It checks a URL by opening it, which creates the directory
// of a file:// URL but does not contact an object store. A plain path is not checked.
func (r *Reader) Archive(name string) string {
	return r.checked(name, "", func(where string) error {
		if !archive.IsURL(where) {
			return nil
		}
		a, err := archive.Open(context.Background(), where)
		if err == nil {
			_ = a.Close() // nothing was written
		}
		return err
	})
}

// RequireLoopback refuses a listen address that other machines can reach. It is for a node without
// TLS.
func (r *Reader) RequireLoopback(name, address string) {
	if !OnLoopback(address) {
		r.Fail(r.Values[name].Wrap(fmt.Errorf("%s is reachable from other machines, but TLS is not configured: "+
			"set --ca, --cert and --key (simnode certs generates them), use a loopback address such as 127.0.0.1, or pass --insecure on a trusted network", address)))
	}
}

// OnLoopback reports whether an address can be reached from this machine only.
func OnLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && (host == "localhost" || net.ParseIP(host).IsLoopback())
}
