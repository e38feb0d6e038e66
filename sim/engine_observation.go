package sim

// Op is what an observation does to its series.
type Op uint8

// OpAdd adds to a counter or gauge; OpSet sets a gauge or gives a sample's value; OpRow is a row.
const (
	OpAdd Op = iota
	OpSet
	OpRow
)

// Observation is one observed value, row or (series TraceSeries) handled event, with the key of the
// event in which it was made. Observations are in the order of (Time, Key, Seq, Index).
type Observation struct {
	Time Time
	// Key and Seq are those of the event, as in Message.
	Key, Seq uint64
	// Entity is the entity that handled the event.
	Entity EntityID
	Value  float64
	// Row is a row of a table, in the encoding that Column describes.
	Row []byte
	// Index counts the observations of one event.
	Index  uint32
	Series uint16
	// Kind is the kind of Entity.
	Kind uint16
	Op   Op
}

// Sink takes the observations of a run in order, from one goroutine. The slice and its rows are
// valid during the call. An error ends the run.
type Sink interface {
	Observe(obs []Observation) error
}
