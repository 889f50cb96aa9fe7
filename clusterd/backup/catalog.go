package backup

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// catalog builds a manifest from the parts of a stream. It groups the files by store, and works out
// what the backup lacks.
type catalog struct {
	*manifest
	plan   clusterbackup.Plan
	failed []failedPart
}

type failedPart struct {
	clusterbackup.Part
	reason string
}

// classify returns the kind of a store's file, or the reason why it is unusable.
func classify(path string, h clusterbackup.Header) (kind, error) {
	s, err := datadir.OpenCopy(path)
	if err != nil && h.Engine == "" {
		return kindOpaque, nil
	}
	if err != nil {
		return "", err
	}
	defer s.Close()
	switch {
	case storeformat.Durable.Owns(s):
		return kindEntities, nil
	case ring.IsStore(s):
		return kindRing, nil
	case storeformat.Replicated.Owns(s):
		if err := tables.CheckCopy(s); !errors.Is(err, tables.ErrStore) {
			return kindReplicated, err
		}
	}
	return kindCustom, nil
}

func (c *catalog) addEntities(file savedFile) {
	c.Stores = append(c.Stores, &savedStore{Kind: kindEntities, Files: []savedFile{file}})
}

func (c *catalog) addFile(k kind, name string, file savedFile) {
	s := c.find(func(s *savedStore) bool { return s.Kind == k && (!k.perNode() || s.Name == name) })
	if s == nil {
		s = &savedStore{Kind: k}
		c.Stores = append(c.Stores, s)
	}
	c.register(s, name)
	s.Files = append(s.Files, file)
}

// addEmptyPart records a store that has failed, or that the frozen shards replace.
func (c *catalog) addEmptyPart(part clusterbackup.Part, h clusterbackup.Header) {
	if entities := c.ofKind(kindEntities); h.Durable && entities != nil {
		c.register(entities, part.Store)
		return
	}
	c.failed = append(c.failed, failedPart{part, cmp.Or(h.Failure, "it has stored entities, which no node hosts")})
}

// register gives a store the name that the first node reports.
func (c *catalog) register(s *savedStore, name string) {
	if s.Dir != "" {
		return
	}
	dir := filepath.Clean(name)
	for n := 1; !filepath.IsLocal(dir) || c.find(func(o *savedStore) bool { return strings.EqualFold(o.Dir, dir) }) != nil; n++ {
		dir = string(s.Kind)
		if n > 1 {
			dir = fmt.Sprint(s.Kind, "-", n)
		}
	}
	s.Name, s.Dir, s.Engine = name, dir, clusterbackup.Engine
}

func (c *catalog) finish() error {
	c.Cluster, c.Time, c.Pause = c.plan.Cluster, c.plan.Time.UTC(), c.plan.Pause
	c.noteMissingFiles()
	c.noteMissingServices()
	switch entities := c.ofKind(kindEntities); { // no node may have registered their store
	case len(c.Stores) == 0:
		return fmt.Errorf("no store could be copied: %s", strings.Join(c.Losses, "; "))
	case entities != nil && len(c.Stores) == 1:
		c.register(entities, "")
	case entities != nil:
		c.register(entities, string(kindEntities))
	}
	return nil
}

// noteMissingFiles records the nodes and stores that could not be copied. For Pando's services that is
// not a loss in itself, because other nodes have replicas.
func (c *catalog) noteMissingFiles() {
	unreplicated := c.find(func(s *savedStore) bool { return s.Kind.perNode() }) != nil
	for _, a := range c.plan.Absent {
		c.note(unreplicated && !a.NoAgent, fmt.Sprintf("the stores of %s, because %s", a.Node, a.Reason))
	}
	for _, f := range c.failed {
		replicated := c.find(func(s *savedStore) bool { return s.Dir != "" && s.Name == f.Store && !s.Kind.perNode() }) != nil
		c.note(!replicated, fmt.Sprintf("%s of %s: %s", storeLabel(f.Store), f.Node, f.reason))
	}
}

func (c *catalog) noteMissingServices() {
	// A node that did not respond may have the store.
	unknown := slices.ContainsFunc(c.plan.Absent, func(a clusterbackup.Absence) bool { return !a.NoAgent })
	if c.plan.Ring && c.ofKind(kindRing) == nil {
		c.note(unknown, "the ring, because no node has provided its store")
	}
	if c.plan.Replicated && c.ofKind(kindReplicated) == nil {
		c.note(false, "replicated data, because no node has provided its store")
	}
	if c.plan.External != "" {
		c.note(false, fmt.Sprintf("the entities in %s; back up that database separately", c.plan.External))
	}
}

func (c *catalog) note(loss bool, what string) {
	if loss {
		c.Losses = append(c.Losses, "the backup lacks "+what)
	} else {
		c.Omitted = append(c.Omitted, what)
	}
}

func (c *catalog) ofKind(k kind) *savedStore {
	return c.find(func(s *savedStore) bool { return s.Kind == k })
}

func (c *catalog) find(match func(*savedStore) bool) *savedStore {
	if i := slices.IndexFunc(c.Stores, match); i >= 0 {
		return c.Stores[i]
	}
	return nil
}
