//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// openObjectStore opens a location for which IsObjectStore holds. Its errors leave out the
// parameters and any password, which a user may have put there by mistake.
func openObjectStore(ctx context.Context, where string) (*Archive, error) {
	scheme, _, _ := strings.Cut(where, "://")
	u, err := url.Parse(where)
	if err != nil {
		return nil, fmt.Errorf("archive %s://...: the URL is malformed: use %s", scheme, urlForm(scheme))
	}
	shown := (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String()
	prefix := strings.Trim(u.Path, "/")
	if u.Host == "" || u.User != nil || u.Fragment != "" || (prefix != "" && path.Clean("/"+prefix) != "/"+prefix) {
		return nil, fmt.Errorf("archive %s: use %s, with credentials in the environment", shown, urlForm(scheme))
	}
	query := u.Query()
	stallTimeout, badTimeout := takeStallTimeout(query)
	allowOverwrites, badSwitch := takeSwitch(query, "allow_overwrites", false)
	if err := cmp.Or(badTimeout, badSwitch); err != nil {
		return nil, fmt.Errorf("archive %s: %w", shown, err)
	}
	var s store
	switch client := newHTTPClient(stallTimeout); scheme {
	case "gs":
		s, err = openGoogle(client, u.Host, query)
	case "azblob":
		s, err = openAzure(client, u.Host, query)
	default:
		s, err = openS3(ctx, client, u.Host, query)
	}
	if err != nil {
		return nil, fmt.Errorf("archive %s: %w", shown, newStoreError(err))
	}
	a := newArchive(&cloudBucket{s, requestPause, minUploadPart}, shown)
	a.trusted.Store(allowOverwrites)
	if prefix != "" {
		a.prefix = prefix + "/"
	}
	return a, nil
}

// takeStallTimeout removes the parameter stall_timeout from a query and returns its value.
func takeStallTimeout(query url.Values) (time.Duration, error) {
	const name = "stall_timeout"
	if !query.Has(name) {
		return defaultStallTimeout, nil
	}
	defer query.Del(name)
	d, err := time.ParseDuration(query.Get(name))
	if err != nil || d <= 0 {
		return 0, fmt.Errorf("%s is %q: expected a positive duration such as 90s", name, query.Get(name))
	}
	return d, nil
}

// takeSwitch removes a boolean parameter from a query and returns its value.
func takeSwitch(query url.Values, name string, byDefault bool) (bool, error) {
	if !query.Has(name) {
		return byDefault, nil
	}
	defer query.Del(name)
	on, err := strconv.ParseBool(query.Get(name))
	if err != nil {
		return false, fmt.Errorf("%s is %q: expected true or false", name, query.Get(name))
	}
	return on, nil
}

// checkParameters refuses a query with a parameter that is not among those known.
func checkParameters(query url.Values, known ...string) error {
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if !slices.Contains(known, name) {
			return errors.New("unknown parameter " + strconv.Quote(name) + ": expected " + strings.Join(known, ", ") +
				", stall_timeout or allow_overwrites; credentials belong in the environment")
		}
	}
	return nil
}
