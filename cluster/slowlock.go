package cluster

// slowLock is a mutex that may be held for seconds, while Raft shuts down. Unlike a sync.Mutex, it
// lets the fake clock of testing/synctest advance while goroutines wait for it.
type slowLock chan struct{}

func newSlowLock() slowLock { return make(slowLock, 1) }

func (l slowLock) Lock()   { l <- struct{}{} }
func (l slowLock) Unlock() { <-l }
