package checkpoint

import "github.com/dgraph-io/badger/v4"

// database is what a Store needs of Badger. No field or method of the store names Badger's DB, Txn
// or WriteBatch, because each importer would then compile the generic caches inside them again.
type database interface {
	newTransaction(version uint64, update bool) transaction
	newBatch(version uint64) batch
	Tables() []badger.TableInfo
	DropPrefix(prefixes ...[]byte) error
	Close() error
}

type transaction interface {
	// newIterator returns an iterator over the keys that have the prefix. It reads no value ahead.
	newIterator(prefix []byte) iterator
	Set(key, value []byte) error
	Delete(key []byte) error
	CommitAt(version uint64, callback func(error)) error
	Discard()
}

type batch interface {
	SetMaxPendingTxns(most int)
	Set(key, value []byte) error
	Delete(key []byte) error
	Flush() error
	Cancel()
}

type iterator interface {
	Rewind()
	Seek(key []byte)
	Valid() bool
	Next()
	// key returns the current key, which is valid until the iterator moves.
	key() []byte
	// appendValue appends the current value to data.
	appendValue(data []byte) ([]byte, error)
	Close()
}

// badgerDatabase does not embed the DB. The compiler would give it wrappers of Badger's private
// methods, whose arithmetic "simnode portable" takes for that of a model.
type badgerDatabase struct{ db *badger.DB }

type (
	badgerTransaction struct{ *badger.Txn }
	badgerIterator    struct{ *badger.Iterator }
)

func (d badgerDatabase) newTransaction(version uint64, update bool) transaction {
	return badgerTransaction{d.db.NewTransactionAt(version, update)}
}

func (d badgerDatabase) newBatch(version uint64) batch { return d.db.NewWriteBatchAt(version) }

func (d badgerDatabase) Tables() []badger.TableInfo { return d.db.Tables() }

func (d badgerDatabase) DropPrefix(prefixes ...[]byte) error { return d.db.DropPrefix(prefixes...) }

func (d badgerDatabase) Close() error { return d.db.Close() }

func (t badgerTransaction) newIterator(prefix []byte) iterator {
	o := badger.DefaultIteratorOptions
	o.Prefix = prefix
	o.PrefetchValues = false
	return badgerIterator{t.NewIterator(o)}
}

func (it badgerIterator) key() []byte { return it.Item().Key() }

func (it badgerIterator) appendValue(data []byte) ([]byte, error) {
	err := it.Item().Value(func(value []byte) error {
		data = append(data, value...)
		return nil
	})
	return data, err
}
