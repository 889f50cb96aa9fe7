//go:build linux

package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"log"
	"net/http"
	_ "net/http/pprof"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

type blob = *wrapperspb.BytesValue

// record stores each message as its state, and counts the writes in the first 8 bytes. An empty
// message reads the state.
type record struct{ state wrapperspb.BytesValue }

var recordKind = durable.NewKind("record", func(string) durable.Behavior[blob] { return &record{} })

func (r *record) State() proto.Message { return &r.state }

func (r *record) Receive(c *durable.Context, m blob) error {
	if len(m.Value) == 0 {
		c.Reply(wrapperspb.Bytes(r.state.Value))
		return nil
	}
	next := bytes.Clone(m.Value)
	binary.LittleEndian.PutUint64(next, writesOf(r.state.Value)+1)
	r.state.Value = next
	c.Reply(wrapperspb.Bytes(next[:8]))
	return nil
}

// A typed record does the same work, and is also stored as protobuf.
var (
	typedRecords = entity.Define[wrapperspb.BytesValue]("record")
	typedWrite   = entity.NewMethod[blob, blob](typedRecords, "write")
	typedRead    = entity.NewQuery[entity.None, blob](typedRecords, "read")

	typedHandlers = []entity.Handler{
		typedWrite.Handle(func(c *entity.Context[wrapperspb.BytesValue], m blob) (blob, error) {
			next := bytes.Clone(m.Value)
			binary.LittleEndian.PutUint64(next, writesOf(c.State.Value)+1)
			c.State.Value = next
			return wrapperspb.Bytes(next[:8]), nil
		}),
		typedRead.Handle(func(state blob, _ entity.None) (blob, error) { return state, nil }),
	}
)

func writesOf(state []byte) uint64 {
	if len(state) < 8 {
		return 0
	}
	return binary.LittleEndian.Uint64(state)
}

// ringFront forwards one caller's requests, since only the members of a ring can access it. A
// request is "key value" to write, or "key " to read.
type ringFront struct{ rows ring.TableAt[blob] }

func (f ringFront) Receive(c *actor.Context[blob], m blob) (err error) {
	answer := wrapperspb.Bytes(nil)
	if key, value, _ := bytes.Cut(m.Value, []byte(" ")); len(value) > 0 {
		err = f.rows.Put(c.Context(), string(key), wrapperspb.Bytes(value))
	} else {
		answer, _, err = f.rows.Get(c.Context(), string(key))
	}
	if err == nil {
		c.Reply(wrapperspb.Bytes(answer.GetValue()))
	}
	return err
}

// stores are the values of the option "store". "memory" gives an upper bound for any store.
var stores = map[string]func(dir string) (store.Store, error){
	"pebble": func(dir string) (store.Store, error) { return datadir.Open(dir) },
	"memory": func(string) (store.Store, error) { return nil, nil },
}

func durableConfig(sp spec, data store.Store) durable.Config {
	return durable.Config{Store: data, InMemory: data == nil, Shards: sp.shards, MemoryLimit: int64(sp.memoryLimit)}
}

// nodeCommand is the first argument with which this program starts itself as a server.
const nodeCommand = "node"

// runNode runs a server of pando or ring. It serves its progress and profiles on the control address.
func runNode(ctx context.Context, sp spec, dir, listen, control string, seeds []string) error {
	data, err := stores[cmp.Or(sp.store, "pebble")](dir)
	if err != nil {
		return err
	}
	var node *clusterd.Node
	services := []clusterd.Service{durable.Host(durableConfig(sp, data), recordKind)}
	if sp.name == "typed" {
		services = []clusterd.Service{entity.Host(embedded.New(durableConfig(sp, data)), typedHandlers...)}
	}
	if sp.name == "ring" {
		rows := ring.NewTable[blob]("rows")
		front := actor.NewKind("front", func(string) actor.Behavior[blob] { return ringFront{rows.At(node)} })
		services = []clusterd.Service{ring.Host(ring.Config{Store: data, InMemory: data == nil}), sharding.Host(front)}
	}
	node, err = clusterd.Start(ctx, clusterd.Config{Name: "bench", Listen: listen, Seeds: seeds, Services: services})
	if err != nil {
		return err
	}
	http.HandleFunc("/share", func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(shareOf(node, listen)) })
	http.HandleFunc(allocationsPath, serveAllocations)
	go func() { log.Fatal(http.ListenAndServe(control, nil)) }()
	return node.Run(ctx)
}

// shareOf returns the fraction of the data that a node holds, or 0 while any is moving or unavailable.
func shareOf(node *clusterd.Node, address string) (share float64) {
	if st, err := ring.StatusOf(node); err == nil {
		if st.Filling+st.Missing+st.NoQuorum > 0 {
			return 0
		}
		const defaultRanges = 512
		return float64(st.Ranges) / defaultRanges
	}
	rows, _ := durable.Table(node)
	for _, row := range rows {
		if row.Primary == "" || row.To != "" || row.Filling > 0 || len(row.Replicas) != 2 {
			return 0
		}
		if row.Primary == address || row.Replicas[0] == address || row.Replicas[1] == address {
			share += 1 / float64(len(rows))
		}
	}
	return share
}
