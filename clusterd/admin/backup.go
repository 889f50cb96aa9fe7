package admin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// backup streams a copy of the node's store, in place of the JSON of other commands.
func (h *Handler) backup(w http.ResponseWriter, r *http.Request) {
	dry, err := h.authorize(r, "store")
	var begin func() (Copy, error)
	if err == nil {
		begin, err = h.store(r.FormValue("store"))
	}
	if err != nil {
		respond(w, nil, err)
		return
	}
	clusterbackup.FlushTables(r.Context(), h.node)
	stream := newStreamWriter(w)
	stop := stream.reportProcessing()
	c, err := func() (Copy, error) { defer stop(); return begin() }()
	if err != nil {
		respond(w, nil, refuse(http.StatusInternalServerError, "cannot start the backup: %s", err))
		return
	}
	defer c.Close()
	if dry {
		respond(w, adminapi.Effect{DryRun: true, Text: fmt.Sprintf("%d bytes are copied", c.Size())}, nil)
		return
	}
	h.log.Info("admin command", "command", "backup", "from", r.RemoteAddr, "bytes", c.Size())
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Length", strconv.FormatInt(c.Size(), 10))
	if _, err := c.WriteTo(stream); err != nil {
		h.log.Warn("a backup was not completed", "to", r.RemoteAddr, "error", err)
		panic(http.ErrAbortHandler) // the client must notice that the backup is incomplete
	}
}

// store returns the function that starts a backup. With several stores there is no default, since one
// could be mistaken for all.
func (h *Handler) store(name string) (func() (Copy, error), error) {
	c := h.cfg
	if c.Backup == nil {
		c.Backup = clusterbackup.EntitySnapshot(h.node)
	}
	switch db := databaseOf(h.node); {
	case c.Stores[name] != nil:
		return c.Stores[name], nil
	case len(c.Stores) > 0:
		return nil, refuse(http.StatusBadRequest, "name one store of this node at a time: %s", abbreviate(slices.Sorted(maps.Keys(c.Stores))))
	case c.Backup == nil && db != nil:
		return nil, refuse(http.StatusNotFound, "this node has no store to back up: its entities are in %s, which has its own backup tools", db.System)
	case c.Backup == nil:
		return nil, refuse(http.StatusNotFound, "this node has no store to back up: its entities have none with snapshots, and its program does not set admin.Config.Backup")
	case name != "":
		return nil, refuse(http.StatusBadRequest, "this node has a single unnamed store: omit %q", name)
	}
	return c.Backup, nil
}

// streamWriter flushes each write immediately. Its time limit applies to each write, not to the whole
// response.
type streamWriter struct {
	w  http.ResponseWriter
	rc *http.ResponseController
}

func newStreamWriter(w http.ResponseWriter) *streamWriter {
	p := &streamWriter{w, http.NewResponseController(w)}
	_ = p.rc.SetReadDeadline(time.Time{}) // a server without deadlines has none to change
	return p
}

// reportProcessing sends interim responses until stop is called, so that the client keeps waiting
// while a large store prepares its snapshot. After an hour it lets the client time out.
func (p *streamWriter) reportProcessing() (stop func()) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	var sender sync.WaitGroup
	sender.Go(func() {
		for {
			_ = p.rc.SetWriteDeadline(time.Now().Add(requestTimeout))
			select {
			case <-ctx.Done():
				return
			case <-time.After(requestTimeout / 2):
				p.w.WriteHeader(http.StatusProcessing)
			}
		}
	})
	return func() { cancel(); sender.Wait() }
}

// Write implements io.Writer.
func (p *streamWriter) Write(b []byte) (int, error) {
	_ = p.rc.SetWriteDeadline(time.Now().Add(requestTimeout))
	n, err := p.w.Write(b)
	return n, errors.Join(err, p.rc.Flush())
}
