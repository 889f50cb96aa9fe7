//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// natsKV is a JetStream bucket with three replicas that sync each write; "nats,sync=2m" is its default,
// which does not. A write is a Put. Any replica may serve a read, so reads can be stale.
type natsKV struct {
	conn *nats.Conn
	kv   jetstream.KeyValue
}

const natsConfig = `server_name: n%d, listen: %q
jetstream { store_dir: %q, sync_interval: %q }
cluster { name: bench, listen: %q, routes: ["nats://%s"] }
`

func startNATS(ctx context.Context, s *system) (client, error) {
	clients, routes := s.takeAddresses(3), s.takeAddresses(3)
	for i := range 3 {
		file := s.dataDir(i) + ".conf"
		config := fmt.Appendf(nil, natsConfig, i, clients[i], s.dataDir(i), cmp.Or(s.spec.sync, "always"),
			routes[i], strings.Join(routes, `", "nats://`))
		if err := cmp.Or(os.WriteFile(file, config, 0o600), s.launch("nats-server", "-c", file)); err != nil {
			return nil, err
		}
	}
	n := &natsKV{}
	if err := s.await(ctx, func() (err error) { n.conn, err = nats.Connect(clients[0]); return err }); err != nil {
		return nil, err
	}
	js, err := jetstream.New(n.conn)
	if err != nil {
		return nil, err
	}
	return n, s.await(ctx, func() (err error) {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		n.kv, err = js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "records", Replicas: 3})
		return err
	})
}

func (n *natsKV) write(ctx context.Context, _ int, id string, state []byte) error {
	_, err := n.kv.Put(ctx, id, state)
	return err
}

func (n *natsKV) read(ctx context.Context, _ int, id string) ([]byte, error) {
	entry, err := n.kv.Get(ctx, id)
	if err != nil {
		return nil, err
	}
	return entry.Value(), nil
}

func (n *natsKV) close() { n.conn.Close() }
