package server

import "time"

// spinFor is how long an idle node polls for the next message before it sleeps.
const spinFor = time.Millisecond

// spin keeps a process with one processor from sleeping between batches of inputs that follow each
// other closely, because waking the process costs both sender and receiver more than a message
// does. With more processors, another thread would sleep on the sockets anyway. spin returns when
// the loop has ended.
func (l *loop) spin() {
	var since time.Duration
	// After an error the node sleeps instead.
	_ = whileIdle(func() bool {
		if len(l.handled) == 0 && time.Since(l.start)-since < spinFor {
			return true
		}
		_, open := <-l.handled
		since = time.Since(l.start)
		return open
	})
}
