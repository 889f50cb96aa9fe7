package backup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/internal/storage/boltfile"
)

// SaveOptions configures [Save]. The zero value is valid.
type SaveOptions struct {
	// AcceptLoss keeps the backup even if too few nodes took part in it. See [Summary.Losses].
	AcceptLoss bool
	// Progress, if not nil, is called frequently.
	Progress func(Progress)
}

// Save stores the stream of a cluster backup in a new or empty directory, and verifies it. The stream
// comes from [Agent.Stream] or from POST /backup-cluster of the admin service. If the backup fails, Save
// removes what it has written. Canceling ctx does not interrupt a Read that blocks.
func Save(ctx context.Context, stream io.Reader, dir string, o SaveOptions) (*Cluster, error) {
	if err := CheckDirs([]string{dir}); err != nil {
		return nil, err
	}
	c := new(Cluster)
	err := fillDirs([]string{dir}, func(staged []string) error {
		c.dir = staged[0]
		d := download{dir: c.dir, report: o.Progress, catalog: catalog{manifest: &c.manifest}}
		if err := d.run(ctx, stream); err != nil {
			return err
		}
		losses, err := c.verify(ctx, o.Progress)
		c.manifest.Losses = append(c.manifest.Losses, losses...)
		if err := cmp.Or(err, checkLosses(c.manifest.Losses, o.AcceptLoss)); err != nil {
			return err
		}
		return c.manifest.write(c.dir)
	})
	if err != nil {
		return nil, err
	}
	c.dir = dir
	return c, nil
}

// download writes the parts of a stream to files.
type download struct {
	dir     string
	report  reporter
	catalog catalog
	in      clusterbackup.Reader
	parts   int    // how many parts have begun
	step    string // describes the current part
	size    int64  // its expected size
}

func (d *download) run(ctx context.Context, stream io.Reader) (err error) {
	d.step = "starting the backup"
	d.in = clusterbackup.Reader{From: stream, OnFrame: func(status string) error {
		d.report.progress(cmp.Or(status, d.step), d.in.Count(), d.size)
		return ctx.Err()
	}}
	if d.catalog.plan, err = d.in.Plan(); err != nil {
		return err
	}
	if len(d.catalog.plan.Shares) > 0 {
		if err := d.saveEntities(ctx); err != nil {
			return err
		}
	}
	for i, part := range d.catalog.plan.Stores {
		if err := d.saveStore(part, fmt.Sprintf("%s%04d.db", storeFilePrefix, i+1)); err != nil {
			return err
		}
	}
	return d.catalog.finish()
}

func (d *download) nextPart(what, node string) (clusterbackup.Header, error) {
	d.parts++
	all := len(d.catalog.plan.Shares) + len(d.catalog.plan.Stores)
	d.step, d.size = fmt.Sprintf("copying %s of %s (part %d of %d)", what, node, d.parts, all), 0
	h, err := d.in.Next()
	d.size = h.Size
	return h, err
}

// saveEntities merges the shares of all primaries into one file, which has the format of a node's backup.
func (d *download) saveEntities(ctx context.Context) error {
	path := filepath.Join(d.dir, entitiesFile)
	b, err := boltfile.Create(path)
	if err != nil {
		return err
	}
	defer b.Close()
	for _, part := range d.catalog.plan.Shares {
		if err := d.saveShare(b, part); err != nil {
			return err
		}
	}
	if err := cmp.Or(b.Finish(), b.Close()); err != nil {
		return err
	}
	file, err := hashFile(ctx, path, d.report)
	d.catalog.addEntities(file)
	return err
}

func (d *download) saveShare(into *boltfile.Builder, part clusterbackup.Part) error {
	if _, err := d.nextPart("the entities", part.Node); err != nil {
		return err
	}
	for {
		key, value, err := clusterbackup.ReadPair(&d.in)
		if err == io.EOF {
			return nil
		}
		if err == nil {
			err = into.Put(key, value)
		}
		if err != nil {
			return err
		}
	}
}

func (d *download) saveStore(part clusterbackup.Part, name string) error {
	h, err := d.nextPart(storeLabel(part.Store), part.Node)
	if err != nil {
		return err
	}
	if h.Failure != "" || h.Durable {
		d.catalog.addEmptyPart(part, h)
		_, err := io.Copy(io.Discard, &d.in)
		return err
	}
	path, sum := filepath.Join(d.dir, name), sha256.New()
	err = createFile(path, func(w io.Writer) error {
		n, err := io.Copy(io.MultiWriter(w, sum), &d.in)
		if err == nil && n != h.Size {
			err = fmt.Errorf("the snapshot of %s of %s has %d bytes, want %d", storeLabel(part.Store), part.Node, n, h.Size)
		}
		return err
	})
	if err != nil {
		return err
	}
	switch k, err := classify(path, h); {
	case err != nil:
		h.Failure = err.Error()
	case k == kindEntities:
		h.Durable = true
	default:
		d.catalog.addFile(k, part.Store, savedFile{name, part.Node, h.Size, fmt.Sprintf("%x", sum.Sum(nil))})
		return nil
	}
	d.catalog.addEmptyPart(part, h)
	return os.Remove(path)
}
