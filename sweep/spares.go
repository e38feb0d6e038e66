package sweep

import "github.com/simnode/simnode/sweep/internal/workers"

// Spares keeps worker processes from one sweep for the next, since starting them costs more than a
// small sweep. It keeps only those of built-in models, which carry nothing from run to run. The
// zero value is ready, and safe for concurrent use.
type Spares struct{ processes workers.Spares }

// Close ends the workers that are waiting.
func (s *Spares) Close() { s.processes.Close() }
