package crashtest

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// storageNodeVariable holds a storageNode as JSON. The test binary then runs that node.
const storageNodeVariable = "CRASHTEST_STORAGE_NODE"

type document struct {
	Edits int
	Text  string
}

var (
	documents = entity.Define[document]("document")
	edit      = entity.NewMethod[entity.None, int](documents, "edit")
)

// editDocument checks the text of the previous edit, and returns the number of edits.
func editDocument(c *entity.Context[document], _ entity.None) (int, error) {
	text := func() string { return strings.Repeat(fmt.Sprintf("%4s%4d", c.ID, c.State.Edits), 8<<10) }
	if c.State.Edits > 0 && c.State.Text != text() {
		return 0, errors.New("the text is corrupted")
	}
	c.State.Edits++
	c.State.Text = text()
	return c.State.Edits, nil
}

// storageNode is the configuration of a process that stores documents in one shard.
type storageNode struct {
	Listen, HTTP string
	Seeds        []string
	Data         string
	KillAt       stage
}

func (n storageNode) run(ctx context.Context) error {
	data, err := datadir.Open(n.Data)
	if err != nil {
		return err
	}
	host := entity.Host(embedded.New(durable.Config{Store: &fatalStore{data, n.KillAt}, Shards: 1}), edit.Handle(editDocument))
	cfg := clusterd.Config{Name: "documents", Listen: n.Listen, Seeds: n.Seeds, Services: []clusterd.Service{host}}
	member, err := clusterd.Start(ctx, cfg)
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/edit", func(w http.ResponseWriter, r *http.Request) {
		edits, err := edit.Call(r.Context(), member, r.FormValue("id"), entity.None{}, entity.Key(r.FormValue("key")))
		fmt.Fprint(w, edits, err)
	})
	mux.HandleFunc("/lead", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, durable.Transfer(r.Context(), member, 0, n.Listen))
	})
	go func() { log.Fatal(http.ListenAndServe(n.HTTP, mux)) }()
	<-member.Done()
	return member.Err()
}

// stage is a use of the store at which a node is killed.
type stage string

const (
	never        stage = ""
	staging      stage = "staging rows" // of a transfer
	checkpoint   stage = "checkpoint"
	installation stage = "installation" // of a transfer
	sending      stage = "reading a view"
)

const killMessage = "killing this process at "

// fatalStore kills its process right after an operation, before the node learns the result.
type fatalStore struct {
	datadir.Store
	killAt stage
}

func (s *fatalStore) reach(at stage) {
	if at == s.killAt {
		log.Print(killMessage, at)
		if self, err := os.FindProcess(os.Getpid()); err != nil || self.Kill() != nil {
			log.Fatal("cannot kill this process")
		}
		select {}
	}
}

func (s *fatalStore) Apply(ops []store.Op, sync bool) error {
	puts := func(tag byte) bool {
		return slices.ContainsFunc(ops, func(op store.Op) bool { return op.To == nil && op.Key[0] == tag })
	}
	err := s.Store.Apply(ops, sync)
	// The tags are those of the embedded backend's layout.
	switch rows, index := puts('u') || puts('v'), puts('s'); {
	case rows && index:
		s.reach(checkpoint)
	case rows:
		s.reach(staging)
	case index:
		s.reach(installation)
	}
	return err
}

func (s *fatalStore) ViewOf(store.Store) (store.View, error) {
	view, err := store.OpenView(s.Store)
	return &fatalView{View: view, store: s}, err
}

// fatalView reaches the stage sending when it has been read for more than one part.
type fatalView struct {
	store.View
	store *fatalStore
	bytes int
}

func (v *fatalView) Range(from, to []byte, f func(key, value []byte) error) error {
	return v.View.Range(from, to, func(key, value []byte) error {
		if v.bytes += len(value); v.bytes > 600<<10 {
			v.store.reach(sending)
		}
		return f(key, value)
	})
}
