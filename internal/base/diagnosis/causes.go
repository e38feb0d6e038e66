package diagnosis

// A Cause says why something has failed, has ended or waits. The values pass between releases, so
// they never change, and a reader ignores those that it does not know.
type Cause string
