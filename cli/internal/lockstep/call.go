package lockstep

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// call is a request in JSON. Call says which of the other fields count.
type call struct {
	Call string `json:"call"`
	// Release lists objects that the client has dropped. It goes with any call.
	Release []uint32 `json:"release"`
	// ID identifies the object that is called, and New is the ID for an object that the call
	// creates. From identifies a snapshot, or the object to copy or save.
	ID   uint32 `json:"id"`
	New  uint32 `json:"new"`
	From uint32 `json:"from"`

	// open; Seed also for fork.
	Scenario string          `json:"scenario"`
	Seed     *uint64         `json:"seed"`
	End      string          `json:"end"`
	Set      []string        `json:"set"`
	Session  *sessionOptions `json:"session"`

	// join
	Client map[string]string `json:"client"`
	Job    string            `json:"job"`
	Name   string            `json:"name"`

	// advance has one of By and To. For send, To is the time of the inputs.
	By *duration `json:"by"`
	To *instant  `json:"to"`

	// send; each list of Values has one value for all entities, or one for each.
	Input    string           `json:"input"`
	Entities []any            `json:"entities"`
	Values   map[string][]any `json:"values"`

	// write, with Input and To; Fields is as participant.Input.Values. arrays follows the JSON.
	Columns []string       `json:"columns"`
	Fields  map[string]any `json:"fields"`
	arrays  []byte

	// read; also for advance if Read is set, which saves a round trip.
	Read       bool     `json:"read"`
	Kinds      []string `json:"kinds"`
	Attributes []string `json:"attributes"`

	// subscribe and rows
	Table string `json:"table"`
	Row   int64  `json:"row"`

	// group; its environments continue those of the group From, or those that save_group has
	// returned as Saved.
	Agents    []string `json:"agents"`
	Copies    int      `json:"copies"`
	Autoreset bool     `json:"autoreset"`
	MostSteps int      `json:"most_steps"`
	Saved     string   `json:"saved"`

	// close
	Lost bool `json:"lost"`
}

// sessionOptions are those of session.Options. View is an address.
type sessionOptions struct {
	Regions, Workers, Nodes       int
	Out, Data, Pace, Record, View string
	Resume                        bool
}

func (c *call) seedText() string {
	if c.Seed == nil {
		return ""
	}
	return strconv.FormatUint(*c.Seed, 10)
}

// answer is the reply to a call. Now and Over are those of the run that was called or made.
type answer struct {
	Now  sim.Time `json:"now"`
	Over bool     `json:"over"`
	// Value is what was asked for.
	Value any `json:"value,omitempty"`
	// Count is the length of the arrays.
	Count    int      `json:"count,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// SeriesValues accompanies the results.
	SeriesValues map[string]*float64 `json:"series_values,omitempty"`
	// BuiltIn answers open with Config.BuiltIn. Only then may the client open further runs.
	BuiltIn bool `json:"built_in,omitempty"`

	// arrays, unless nil, appends what follows the JSON.
	arrays func([]byte) []byte
}

func (a *answer) follow(data []byte) { a.arrays = func(b []byte) []byte { return append(b, data...) } }

func (s *server) call(body, reply []byte) ([]byte, error) {
	defer s.waitsFor.Store(nil)
	var c call
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	d.DisallowUnknownFields()
	if err := d.Decode(&c); err != nil {
		return nil, usage.Wrap(err)
	}
	c.arrays = body[d.InputOffset():]
	for _, id := range c.Release {
		_ = s.release(id, true) // nobody is left to hear of an error
	}
	var a answer
	r, err := s.dispatch(&c, &a)
	if err != nil {
		return nil, err
	}
	if r != nil {
		a.Now, a.Over = r.status()
	}
	text, err := json.Marshal(&a)
	text = append(text, "       "[:-len(text)&7]...)
	reply = append(binary.LittleEndian.AppendUint64(reply, uint64(len(text))), text...)
	if a.arrays != nil {
		reply = a.arrays(reply)
	}
	return reply, err
}

// dispatch performs a call, and returns the run that it concerns, if any.
func (s *server) dispatch(c *call, a *answer) (r run, err error) {
	switch c.Call {
	case "close":
		return nil, s.release(c.ID, c.Lost)
	case "rows":
		return nil, s.rows(c, a)
	case "open":
		r, a.Warnings, err = s.open(c)
		a.BuiltIn = s.BuiltIn
	case "join":
		r, err = s.attach(c)
	case "fork":
		r, err = s.fork(c)
	case "copy":
		r, err = s.copyRun(c)
	case "save_group":
		return nil, s.saveGroup(c, a)
	default:
		if r, err = find[run](s, c.ID); err != nil {
			return nil, err
		}
		s.running, _ = r.(*memory)
		return r, s.callRun(r, c, a)
	}
	if err == nil {
		s.keep(c.New, r)
	}
	return r, err
}

// keep stores an object in place of any other with its number.
func (s *server) keep(id uint32, object any) {
	_ = s.release(id, true)
	s.objects[id] = object
}

func (s *server) release(id uint32, lost bool) error {
	object := s.objects[id]
	delete(s.objects, id)
	switch object := object.(type) {
	case run:
		return object.close(lost)
	case *subscription:
		*object = subscription{closed: true}
	}
	return nil
}

func (s *server) open(c *call) (run, []string, error) {
	if c.Session != nil {
		return s.startSession(c)
	}
	loaded, source, err := s.load(c)
	if err != nil {
		return nil, nil, err
	}
	if loaded.Pace > 0 {
		loaded.Warnings = append(loaded.Warnings, warning.Mark(warning.UnusedInput, "pace",
			"pace: not used by a run in memory: pass pace= for a paced run"))
	}
	m := &memory{server: s, source: source, accept: loaded.AcceptWarnings}
	warnings := slices.Concat(loaded.Warnings, loaded.Program.Warnings)
	return m, warning.Unaccepted(warnings, m.accept), m.start(loaded.Program)
}

func (s *server) load(c *call) (*scenario.Scenario, *scenario.Variant, error) {
	return scenario.LoadVariant(s.Locate(c.Scenario), scenario.Options{Models: s.Models, Seed: c.seedText(), End: c.End, Set: c.Set})
}

func (s *server) fork(c *call) (run, error) {
	from, err := find[*snapshot](s, c.From)
	if err != nil {
		return nil, err
	}
	m := &memory{server: s, accept: from.accept}
	return m, m.restore(from, c.Seed)
}

func (s *server) rows(c *call, a *answer) error {
	to, err := find[*subscription](s, c.ID)
	if err != nil {
		return err
	}
	data, n, err := to.appendFrom(nil, c.Row)
	a.Count = n
	a.follow(data)
	return err
}

func (s *server) callRun(r run, c *call, a *answer) (err error) {
	switch c.Call {
	case "status":
	case "describe":
		a.Value = r.describe()
	case "advance":
		// If the read fails, the client makes it again, and then hears why.
		if err = advance(r, c); err == nil && c.Read {
			a.Value = read(r, c, a) == nil
		}
	case "send":
		return send(r, c, a)
	case "write":
		return write(r, c, a)
	case "read":
		return read(r, c, a)
	case "subscribe":
		to := &subscription{table: c.Table}
		if _, err := r.describe().Table(c.Table); err != nil {
			return usage.Wrap(err)
		}
		if err = r.subscribe(to); err == nil {
			s.keep(c.New, to)
		}
	case "outcome":
		a.Value, err = r.outcome()
	case "results":
		var found results
		found, err = r.results()
		found.fill(a)
	default:
		m, ok := r.(*memory)
		if !ok {
			return usage.Errorf("%.70s needs a run in memory: open one without regions, workers, nodes, out, data, resume, record, view and pace", c.Call)
		}
		return s.callMemory(m, c, a)
	}
	return err
}

func (s *server) callMemory(m *memory, c *call, a *answer) (err error) {
	var made any
	switch c.Call {
	case "next_event":
		a.Value, err = m.nextEvent()
	case "snapshot":
		made, err = m.snapshot()
	case "group":
		made, err = newGroup(m, c)
	case "restore":
		from, err := find[*snapshot](s, c.From)
		if err != nil {
			return err
		} else if from.source != m.source {
			return usage.Errorf("the snapshot belongs to a run that was opened separately: restore it in that run, or in a fork of it")
		}
		return m.restore(from, nil)
	case "inputs":
		table, err := m.inputs()
		a.follow(table)
		return err
	default:
		return usage.Errorf("unknown call %.70q", c.Call)
	}
	if made != nil && err == nil {
		s.keep(c.New, made)
	}
	return err
}

func advance(r run, c *call) error {
	now, _ := r.status()
	t := sim.Never
	if c.By != nil {
		t = now.Add(sim.Duration(*c.By))
	} else if to, err := c.To.in(r); err != nil {
		return usage.Wrap(err)
	} else if to != nil {
		t = *to
	}
	if t < now {
		return usage.Errorf("%v is in the past, since the run is at %v: to go back, restore a snapshot", t, now)
	}
	return r.advance(t)
}

func send(r run, c *call, a *answer) error {
	inputs := make([]participant.Input, len(c.Entities))
	for i, entity := range c.Entities {
		inputs[i] = participant.Input{Name: c.Input, Values: make(map[string]any, len(c.Values))}
		inputs[i].SetReceiver(entity)
		for name, values := range c.Values {
			if len(values) != 1 && len(values) != len(inputs) {
				return refusal{fmt.Sprintf("input %.70s: field %.70s has %d values, but there are %d entities: "+
					"pass one value, or one per entity",
					c.Input, name, len(values), len(inputs))}
			}
			inputs[i].Values[name] = values[i%len(values)]
		}
	}
	return sendAll(r, c, a, inputs)
}

// sendAll sends inputs for the time of a call.
func sendAll(r run, c *call, a *answer, inputs []participant.Input) error {
	at, err := c.To.in(r)
	if err != nil {
		return refusal{fmt.Sprintf("input %.70s: at: %v", c.Input, err)}
	}
	for i := range inputs {
		inputs[i].Time = at
	}
	err = r.send(inputs)
	if j, ok := r.(*joined); ok {
		a.Warnings, j.warnings = j.warnings, nil
		if err != nil && a.Warnings != nil {
			j.server.Notify(diagnosis.WarningMark + a.Warnings[0]) // an error has no place for it
		}
	}
	return err
}

// maxAttributes bounds those of one read.
const maxAttributes = 256

// read answers with the IDs, the values of each attribute, and the kinds.
func read(r run, c *call, a *answer) error {
	q, err := r.describe().Question(c.Kinds, c.Attributes)
	if err != nil {
		return usage.Wrap(err)
	} else if len(q.Attributes) > maxAttributes {
		return usage.Errorf("%d attributes: read at most %d at once", len(q.Attributes), maxAttributes)
	}
	x, err := r.read(q)
	if err != nil {
		return err
	}
	a.Count = len(x.IDs)
	a.arrays = func(b []byte) []byte {
		b = appendWords(b, x.IDs)
		for _, values := range x.Values {
			b = appendWords(b, values)
		}
		for _, kind := range x.Kinds {
			b = binary.LittleEndian.AppendUint16(b, kind)
		}
		return b
	}
	return nil
}
