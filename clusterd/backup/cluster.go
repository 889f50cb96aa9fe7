package backup

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/remote/wholefile"
)

// Cluster is a verified backup of a whole cluster. It keeps no files open.
type Cluster struct {
	dir      string
	manifest manifest
}

// Summary describes a cluster backup.
type Summary struct {
	// Time is when the durable entities were captured. The other stores were copied afterwards.
	Time time.Time `json:"time"`
	// Pause is the longest time for which a node held back writes to capture them.
	Pause time.Duration `json:"pause_ns"`
	// Stores lists the contents.
	Stores []StoreSummary `json:"stores"`
	// Omitted describes data that backups of this cluster do not cover, and redundant replicas that
	// could not be copied.
	Omitted []string `json:"not_included,omitempty"`
	// Losses describes data that may be missing because too few nodes took part.
	Losses []string `json:"losses,omitempty"`
}

// StoreSummary describes one store in a cluster backup.
type StoreSummary struct {
	// Content is the name of a [Service], or describes a store of the program itself.
	Content string `json:"content"`
	// Dir is where the store is restored, relative to a node's directory.
	Dir string `json:"directory"`
	// Files is the number of its files.
	Files int `json:"files"`
	// Bytes is their total size.
	Bytes int64 `json:"bytes"`
}

// OpenCluster verifies the backup in a directory that [Save] has written, without changing it. It checks
// the manifest, every file's checksum, and the records of Pando's services. progress may be nil.
func OpenCluster(ctx context.Context, dir string, progress func(Progress)) (*Cluster, error) {
	m, err := readManifest(dir)
	if err != nil {
		return nil, err
	}
	c := &Cluster{dir, m}
	if _, err := c.verify(ctx, progress); err != nil { // the manifest has the losses
		return nil, err
	}
	return c, nil
}

// Summary describes the backup.
func (c *Cluster) Summary() Summary {
	m := c.manifest
	sum := Summary{Time: m.Time, Pause: m.Pause, Omitted: slices.Clone(m.Omitted), Losses: slices.Clone(m.Losses)}
	for _, s := range m.Stores {
		one := StoreSummary{Content: s.String(), Dir: s.Dir, Files: len(s.Files)}
		for _, f := range s.Files {
			one.Bytes += f.Size
		}
		sum.Stores = append(sum.Stores, one)
	}
	return sum
}

// Restore creates the directories of the first nodes of a new cluster, like [Set.Restore]. Each store
// gets the subdirectory that [StoreSummary.Dir] names.
//
// The program's own stores, and differing values in merged maps, cannot be combined offline. They need
// one directory for each old node, or the error matches [ErrIncomplete].
func (c *Cluster) Restore(ctx context.Context, dirs []string, o Options) error {
	if err := CheckDirs(dirs); err != nil {
		return err
	}
	unions, unmerged, err := c.combineReplicated(ctx, len(dirs))
	if err != nil {
		return err
	}
	losses, nodes := slices.Concat(c.manifest.Losses, unmerged), c.nodesWithOwnData()
	if len(nodes) > len(dirs) {
		losses = append(losses, fmt.Sprintf("%d nodes have stores that cannot be merged, and each needs its own directory", len(nodes)))
	}
	if err := checkLosses(losses, o.AcceptLoss); err != nil || o.DryRun {
		return err
	}
	return fillDirs(dirs, func(staged []string) error {
		if err := c.createStoreDirs(staged); err != nil {
			return err
		}
		for i, s := range c.manifest.Stores {
			one := Options{Progress: func(done, all int) {
				if o.Progress != nil {
					o.Progress(i*all+done, len(c.manifest.Stores)*all)
				}
			}}
			if err := c.restoreStore(ctx, s, unions[s], staged, one); err != nil {
				return fmt.Errorf("restore %s: %w", s, err)
			}
		}
		return ctx.Err()
	})
}

// createStoreDirs makes nodes refuse to create any of the stores while the restore is unfinished,
// including those that it has not begun to write.
func (c *Cluster) createStoreDirs(staged []string) error {
	for _, staging := range staged {
		for _, s := range c.manifest.Stores {
			if err := os.MkdirAll(filepath.Join(staging, s.Dir), 0o700); err != nil {
				return err
			}
		}
	}
	return nil
}

// verify reads all files, and returns the losses that their contents show.
func (c *Cluster) verify(ctx context.Context, report reporter) (losses []string, err error) {
	for _, s := range c.manifest.Stores {
		for _, f := range s.Files {
			if err := f.verify(ctx, c.dir, report); err != nil {
				return nil, err
			}
		}
		if !s.Kind.merged() {
			continue
		}
		set, err := Open(ctx, c.paths(s), report.counter("checking "+s.String()))
		if err != nil {
			return nil, fmt.Errorf("verify %s: %w", s, err)
		}
		losses = append(losses, set.losses...)
		_ = set.Close() // it was only read
	}
	return losses, nil
}

func (c *Cluster) paths(s *savedStore) (paths []string) {
	for _, f := range s.Files {
		paths = append(paths, filepath.Join(c.dir, f.Name))
	}
	return paths
}

// nodesWithOwnData returns the sorted addresses of the nodes that have stores of the program itself.
func (c *Cluster) nodesWithOwnData() (nodes []string) {
	for _, s := range c.manifest.Stores {
		for _, f := range s.Files {
			if s.Kind.perNode() {
				nodes = append(nodes, f.Node)
			}
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

func (c *Cluster) restoreStore(ctx context.Context, s *savedStore, union *tables.Union, nodeDirs []string, o Options) error {
	var dirs []string
	for _, dir := range nodeDirs {
		dirs = append(dirs, filepath.Join(dir, s.Dir))
	}
	if union != nil {
		defer o.Progress(1, 1)
		return fillStores(dirs[:1], func(into []store.Store) error { return union.Store(into[0]) })
	}
	if s.Kind == kindEntities {
		return restoreEntities(ctx, c.paths(s), dirs, o)
	}
	if s.Kind.merged() {
		set, err := Open(ctx, c.paths(s), nil)
		if err != nil {
			return err
		}
		defer set.Close()
		return set.write(ctx, dirs, o)
	}
	nodes := c.nodesWithOwnData()
	for i, path := range c.paths(s) {
		target := len(s.Files) - 1 - i // the last file has the newest replicated data
		if s.Kind.perNode() {
			target = slices.Index(nodes, s.Files[i].Node)
		}
		if target < len(dirs) {
			if err := restoreFile(ctx, s.Kind, path, dirs[target]); err != nil {
				return err
			}
		}
		o.Progress(i+1, len(s.Files))
	}
	return nil
}

// restoreEntities omits the pass in which [Open] verifies the files, because the restore checks what it reads.
func restoreEntities(ctx context.Context, paths, dirs []string, o Options) error {
	var set Set
	defer set.Close()
	if err := set.openFiles(paths); err != nil {
		return invalidError{err}
	}
	return fillStores(dirs, func(into []store.Store) error { return layout.Restore(ctx, into, set.files, o.Progress) })
}

// opaqueFile is the name under which a snapshot in the program's own format is restored.
const opaqueFile = "snapshot"

// restoreFile restores one node's store unchanged.
func restoreFile(ctx context.Context, k kind, path, dir string) error {
	if k == kindOpaque {
		copyTo := func(w io.Writer) error {
			_, err := readFile(ctx, w, path, func(_, _ int64) {})
			return err
		}
		return cmp.Or(os.MkdirAll(dir, 0o700), createFile(filepath.Join(dir, opaqueFile), copyTo), wholefile.SyncDir(dir))
	}
	from, err := datadir.OpenCopy(path)
	if err != nil {
		return err
	}
	defer from.Close()
	return fillStores([]string{dir}, func(into []store.Store) error { return tables.Restore(ctx, into[0], from) })
}
