package feed

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// place is where lines come from or go to.
type place struct {
	// text is the place as the user wrote it.
	text string
	// network is tcp or unix for a socket, and otherwise empty.
	network string
	// address is that of a socket, or a path.
	address string
	listens bool
	// public lets in others than the user.
	public bool
}

// IsStandard reports whether the place is standard input or output.
func (p *place) IsStandard() bool { return p.text == "-" }

func (p *place) isFile() bool { return p.network == "" && !p.IsStandard() }

func parsePlace(text string, public bool) (p place, err error) {
	scheme, rest, isURL := strings.Cut(text, "://")
	p = place{text: text, address: rest, listens: strings.HasPrefix(scheme, "listen") && isURL, public: public}
	switch {
	case public && !p.listens:
		return p, errors.New("public applies only to listen://HOST:PORT and listen-unix://PATH")
	case text == "" || (isURL && rest == ""):
		return p, errors.New("expected -, a file, tcp://HOST:PORT or listen://HOST:PORT")
	case !isURL:
		p.address, err = textfile.ExpandHome(text)
		return p, err
	case scheme == "unix" || scheme == "listen-unix":
		p.network = "unix"
		p.address, err = textfile.ExpandHome(rest)
		return p, err
	case scheme != "tcp" && scheme != "listen":
		return p, fmt.Errorf("%s:// is not supported: use tcp://, listen://, unix:// or listen-unix://, or a pipe with another program", scheme)
	}
	host, port, err := net.SplitHostPort(rest)
	if n, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil || (n == 0 && !p.listens) {
		return p, fmt.Errorf("expected %s://HOST:PORT, such as %[1]s://127.0.0.1:9000", scheme)
	}
	if (host == "" && !public) || (host == "localhost" && p.listens) {
		host = "127.0.0.1"
	}
	if ip, _ := netip.ParseAddr(host); p.listens && !public && !ip.IsLoopback() {
		return p, fmt.Errorf("%s is not a loopback address, so anyone who can reach it can connect without credentials: "+
			"add public=yes, or use an SSH tunnel", host)
	}
	p.network, p.address = "tcp", net.JoinHostPort(host, port)
	return p, nil
}

// Options are the parts of a specification after the first. Reading one takes it out.
type Options struct {
	keys   []string
	values map[string]string
	// known lists the keys that were asked for, and err is the first problem with a value.
	known []string
	err   error
}

// SplitSpec splits a specification at its commas. A part with a comma is quoted as in CSV.
func SplitSpec(text string) (first string, o *Options, err error) {
	parts := csvtext.Split(text, ',', csvtext.Lax)
	if parts == nil {
		return "", nil, errors.New("expected one line, with commas before the options")
	}
	o = &Options{values: map[string]string{}}
	for _, part := range parts[1:] {
		key, value, _ := strings.Cut(part, "=")
		switch key, value = strings.TrimSpace(key), strings.TrimSpace(value); {
		case key == "" || value == "":
			return "", nil, fmt.Errorf("option %q: expected NAME=VALUE; put a path with a comma in double quotes", part)
		case o.values[key] != "":
			return "", nil, fmt.Errorf("option %s is given twice", key)
		}
		o.keys, o.values[key] = append(o.keys, key), value
	}
	return strings.TrimSpace(parts[0]), o, nil
}

// Text returns the value of an option, which is empty unless it was given.
func (o *Options) Text(key string) string {
	o.known, o.keys = append(o.known, key), slices.DeleteFunc(o.keys, func(k string) bool { return k == key })
	return o.values[key]
}

// Word is Text for one of some values.
func (o *Options) Word(key string, allowed ...string) string {
	value := o.Text(key)
	if value != "" && !slices.Contains(allowed, value) {
		o.err = cmp.Or(o.err, fmt.Errorf("%s=%s: %s", key, value, spelling.Help(value, "values", allowed)))
	}
	return value
}

// Duration returns 0 unless the option was given.
func (o *Options) Duration(key string, least sim.Duration) sim.Duration {
	value := o.Text(key)
	d, err := sim.ParseDuration(value)
	if value != "" && (err != nil || d < least) {
		o.err = cmp.Or(o.err, fmt.Errorf("%s=%s: expected a time of at least %v, such as 5s", key, value, least))
	}
	return d
}

// Path is Text with ~ expanded.
func (o *Options) Path(key string) string {
	path, err := textfile.ExpandHome(o.Text(key))
	o.err = cmp.Or(o.err, err)
	return path
}

// Named returns the names of the options that are written PREFIX.NAME, in their order.
func (o *Options) Named(prefix string) (names []string) {
	o.known = append(o.known, prefix+".NAME")
	for _, key := range o.keys {
		if name, ok := strings.CutPrefix(key, prefix+"."); ok {
			names = append(names, name)
		}
	}
	return names
}

// Expected notes that the value of an option is not what it should be.
func (o *Options) Expected(key, what string) {
	o.err = cmp.Or(o.err, fmt.Errorf("%s=%s: expected %s", key, o.values[key], what))
}

// Err names an option that was not read, or else the first problem with a value.
func (o *Options) Err() error {
	if len(o.keys) > 0 {
		return fmt.Errorf("unknown option %q: %s", o.keys[0], spelling.Help(o.keys[0], "options", o.known))
	}
	return o.err
}

// Spec describes a feed.
type Spec struct {
	place
	// entity and input serve the lines that name none.
	entity, input string
	// columns holds those that the options name, by field or by time, entity and input.
	columns []column
	// untimed makes every line take effect at once.
	untimed bool
	// origin and follow are empty unless they were given.
	origin, follow string
	dropsLate      bool
	delay, every   sim.Duration
	state          string
	// optionNames serves to explain a field that is a misspelt option.
	optionNames []string
}

// column says where a line has a value, and how to read it.
type column struct{ field, name, unit string }

// ParseSpec reads SOURCE[,OPTION=VALUE...].
func ParseSpec(text string) (*Spec, error) {
	source, o, err := SplitSpec(text)
	if err != nil {
		return nil, err
	}
	s := &Spec{
		entity: o.Text("entity"), input: o.Text("input"), origin: o.Word("origin", "start", "first", "now"),
		follow: o.Word("follow", "yes", "no"), dropsLate: o.Word("late", "apply", "drop") == "drop",
		delay: o.Duration("delay", 0), every: o.Duration("every", 1), state: o.Path("state"),
	}
	if s.place, err = parsePlace(source, o.Word("public", "yes", "no") == "yes"); err != nil || o.err != nil {
		return nil, cmp.Or(err, o.err)
	}
	if s.follow != "" && !s.isFile() {
		return nil, errors.New("follow applies only to a file")
	}
	s.optionNames = append(o.known, "time", "entity-column", "input-column")
	for _, key := range o.keys {
		c, err := parseColumn(key, o.values[key])
		switch {
		case err != nil:
			return nil, err
		case key == "time" && c.name == "none":
			s.untimed = true
		default:
			s.columns = append(s.columns, c)
		}
	}
	return s, nil
}

// parseColumn reads FIELD=COLUMN[:UNIT].
func parseColumn(key, value string) (c column, err error) {
	c.field = strings.TrimPrefix(key, "field.")
	if key == "entity-column" || key == "input-column" {
		c.field = strings.TrimSuffix(key, "-column")
	}
	c.name = value
	if i := strings.LastIndex(c.name, ":"); i >= 0 {
		c.name, c.unit = c.name[:i], strings.TrimSpace(c.name[i+1:])
	}
	if c.name = strings.TrimSpace(c.name); c.name == "" {
		return c, fmt.Errorf("%s=%s: expected the name of a column, with :UNIT after it if it has one", key, value)
	}
	return c, nil
}

// EmitSpec describes a stream of a table's rows.
type EmitSpec struct {
	place
	table string
	csv   bool
	every sim.Duration
	state string
}

// ParseEmitSpec reads TABLE[=DESTINATION][,OPTION=VALUE...].
func ParseEmitSpec(text string) (*EmitSpec, error) {
	first, o, err := SplitSpec(text)
	if err != nil {
		return nil, err
	}
	table, to, named := strings.Cut(first, "=")
	if !named {
		to = "-"
	}
	s := &EmitSpec{table: strings.TrimSpace(table), every: o.Duration("every", 1), state: o.Path("state")}
	format := o.Word("format", "json", "csv")
	s.place, err = parsePlace(strings.TrimSpace(to), o.Word("public", "yes", "no") == "yes")
	s.csv = format == "csv" || (format == "" && s.isFile() && strings.HasSuffix(strings.ToLower(s.address), ".csv"))
	switch {
	case s.table == "":
		return nil, errors.New("expected the name of a table")
	case len(o.keys) > 0:
		return nil, o.Err()
	}
	return s, cmp.Or(err, o.err)
}

// CheckTogether returns an error if two of the feeds and streams would get in each other's way.
func CheckTogether(feeds []*Spec, emits []*EmitSpec) error {
	for i, f := range feeds {
		if f.IsStandard() && slices.ContainsFunc(feeds[:i], func(o *Spec) bool { return o.IsStandard() }) {
			return errors.New("two feeds read standard input: give one of them a file or a socket")
		}
	}
	for i, e := range emits {
		if slices.ContainsFunc(emits[:i], func(o *EmitSpec) bool { return (e.IsStandard() && o.IsStandard()) || e.isSameFile(&o.place) }) {
			return fmt.Errorf("two tables go to %s: give each its own destination, as in TABLE=FILE", e.text)
		}
		if slices.ContainsFunc(feeds, func(f *Spec) bool { return e.isSameFile(&f.place) }) {
			return fmt.Errorf("table %s would replace %s, which a feed reads: choose another file", e.table, e.text)
		}
	}
	return nil
}
