package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/scenario"
)

// The replicated state is in the memory of every node, so it holds a job's bundle only until the
// job has ended. From then on the bundle is a file on each node that may coordinate:
//
//   - Such a node writes the file from the state. If the state no longer has the bundle, the node
//     copies the file from another node.
//   - The leader drops the bundle from the state once most of these nodes have the file.
//   - To resume the job, a node uploads the bundle to the state again.
//   - A node removes the file when the last job with that bundle has been deleted.

// bundlesDir is the subdirectory of the data directory with these files, each named by its hash.
const bundlesDir = "bundles"

// bundleFiles is a node's bundlesDir.
type bundleFiles struct {
	dir string
	// changing is held while a file is written or removed.
	changing sync.Mutex
}

// names returns the sorted names of the files. A crash may have left a temporary file among them.
func (f *bundleFiles) names() []string {
	entries, _ := stray.ReadDirWithout(f.dir) // there is no directory before the first file
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

// among returns the hashes in the list for which this node has a bundle file.
func (f *bundleFiles) among(hashes []string) []string {
	names := f.names()
	return slices.DeleteFunc(slices.Clone(hashes), func(hash string) bool { return !inSorted(names, hash) })
}

func inSorted(list []string, s string) bool {
	_, found := slices.BinarySearch(list, s)
	return found
}

// size returns the size of a file in bytes, or 0 if there is no such file.
func (f *bundleFiles) size(name string) int64 {
	info, err := os.Stat(filepath.Join(f.dir, name))
	if err != nil {
		return 0
	}
	return info.Size()
}

func (f *bundleFiles) write(hash string, data []byte) error {
	f.changing.Lock()
	defer f.changing.Unlock()
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return err
	}
	if err := stored.SyncDir(filepath.Dir(f.dir)); err != nil {
		return err
	}
	return stored.WriteFile(filepath.Join(f.dir, hash), data)
}

func (f *bundleFiles) remove(name string) error {
	f.changing.Lock()
	defer f.changing.Unlock()
	return os.RemoveAll(filepath.Join(f.dir, name))
}

// read returns a bundle. It removes a damaged file, so that the node fetches a good copy.
func (f *bundleFiles) read(hash string) ([]byte, error) {
	path := filepath.Join(f.dir, hash)
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if stored.Hash(data) != hash {
		return nil, errors.Join(fmt.Errorf("%s is damaged", path), f.remove(hash))
	}
	return data, nil
}

var (
	// askBundles returns those of the hashes that have a file on a node.
	askBundles = calls.Kind[bundlesRequest, []string]{Name: "bundles"}
	// askBundle reads a piece of such a file.
	askBundle = calls.Kind[bundleRequest, []byte]{Name: "bundle"}
)

type bundlesRequest struct {
	// Hashes is sorted.
	Hashes []string
}

type bundleRequest struct {
	Hash   string
	Offset int64
}

func (f *bundleFiles) serveCalls(p *calls.Peers) {
	askBundles.Serve(p, func(_ context.Context, q bundlesRequest) ([]string, error) {
		return f.among(q.Hashes), nil
	})
	askBundle.Serve(p, func(_ context.Context, q bundleRequest) ([]byte, error) {
		return f.readPiece(q.Hash, q.Offset)
	})
}

// readPiece answers askBundle with pieceBytes of a bundle, or with fewer at its end.
func (f *bundleFiles) readPiece(hash string, offset int64) ([]byte, error) {
	if !scenario.IsTableHash(hash) {
		return nil, calls.ErrIncomplete
	}
	if offset == 0 { // a transfer begins with a check of the whole file
		data, err := f.read(hash)
		return data[:min(len(data), pieceBytes)], err
	}
	file, err := os.Open(filepath.Join(f.dir, hash))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.NewSectionReader(file, offset, pieceBytes))
}

// bundle returns the data of a bundle that is complete in the replicated state, or nil.
func (n *Node) bundle(hash string) []byte {
	if b := n.machine.state.Load().Bundle(hash); b != nil && b.Complete {
		return b.Data
	}
	return nil
}

// ownBundle returns a bundle from the replicated state or from this node's disk.
func (n *Node) ownBundle(hash string) ([]byte, error) {
	if data := n.bundle(hash); data != nil {
		return data, nil
	}
	return n.bundleFiles.read(hash)
}

// findBundle returns the bundle of any job, from this node or from another.
func (n *Node) findBundle(ctx context.Context, job *control.Job) ([]byte, error) {
	if data, err := n.ownBundle(job.Bundle); err == nil {
		return data, nil
	}
	for _, node := range n.otherKeepers() {
		if data, err := n.downloadBundle(ctx, node.Name, job.Bundle); err == nil {
			return data, nil
		}
	}
	return nil, api.Errorf(api.Conflict, "the scenario and input files of %s cannot be read from any "+
		"coordinator node that is running: start a node whose data directory has %s/%s, "+
		"or submit the scenario as a new job, with --from if the archive has its checkpoints",
		job.ID, bundlesDir, job.Bundle)
}

// keepsBundles reports whether the nodes of a role keep the bundles of ended jobs as files.
func keepsBundles(role control.Role) bool { return role != control.Works }

// otherKeepers returns the other nodes that keep bundles and are running.
func (n *Node) otherKeepers() []control.Node {
	return slices.DeleteFunc(n.nodes.except(n.config.Name), func(node control.Node) bool {
		return !keepsBundles(node.Role) || !node.Alive || node.Leaving
	})
}

// bundlesAt returns those of the hashes that have a file on a node, or none if it does not answer.
func (n *Node) bundlesAt(ctx context.Context, node string, hashes []string) []string {
	found, err := askBundles.Ask(ctx, n.peers, node, bundlesRequest{Hashes: hashes})
	if err != nil {
		return nil
	}
	return found
}

func (n *Node) downloadBundle(ctx context.Context, node, hash string) ([]byte, error) {
	var data []byte
	for len(data) <= control.MaxBundle {
		next, err := askBundle.Ask(ctx, n.peers, node, bundleRequest{Hash: hash, Offset: int64(len(data))})
		if err != nil {
			return nil, err
		}
		data = append(data, next...)
		if len(next) < pieceBytes {
			break
		}
	}
	if stored.Hash(data) != hash {
		return nil, fmt.Errorf("node %s has sent a damaged copy of %s/%s", node, bundlesDir, hash)
	}
	return data, nil
}
