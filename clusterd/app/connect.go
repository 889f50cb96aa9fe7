package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/formation"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
)

const connectTimeout = 30 * time.Second

// Connect returns a client of the nodes that [Config.Run] has started in the same environment. Pass it to
// calls in place of a node, or its System to the Ref of an in-memory kind, and close it afterwards. It is never
// a member, runs neither handlers nor OnStart, opens no store and listens on no port. Besides the name, it needs
// only one of these:
//
//   - The seeds and a secret.
//   - The database URL, and the nodes' secret if they have their own. Connect only reads the tables cluster,
//     shards and join_secret. It waits about a second to see the nodes renew their lease, so a restored copy
//     of a database never leads to the nodes of the original. A replica does.
//   - The directory of a development node, which by default is relative to the working directory.
//
// The client finds the nodes again if all of them restart, even at new addresses.
//
// Connect waits for a node to reply until ctx is done, or for 30 s if ctx has no deadline. If the nodes refuse
// the name or the secret, it returns the reason without that wait. ctx applies only to this call.
func (c Config) Connect(ctx context.Context) (*client.Client, error) {
	caller, err := c.connect(ctx, parseEnvironment(os.Environ()))
	if err != nil {
		return nil, fmt.Errorf("app: %w", err)
	}
	return caller, nil
}

func (c Config) connect(ctx context.Context, env environment) (*client.Client, error) {
	c, err := c.forClient(env)
	if err != nil {
		return nil, err
	}
	c.warnOfGuessableCredentials()
	if _, limited := ctx.Deadline(); !limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, connectTimeout)
		defer cancel()
	}
	found, err := c.locate(ctx)
	if err != nil {
		return nil, err
	}
	cfg := c.clientConfig(found)
	cfg.Lookup = func(ctx context.Context) ([]string, error) {
		found, err := c.locate(ctx)
		return found.addresses, err
	}
	return client.Connect(ctx, cfg)
}

// location says where a cluster's nodes are.
type location struct {
	addresses []string
	secret    string // empty unless the nodes have generated their secret
}

func (c *Config) locate(ctx context.Context) (location, error) {
	switch cluster := &c.Cluster; {
	case len(cluster.Seeds) > 0:
		return location{addresses: cluster.Seeds}, nil
	case cluster.Discovery.Source != nil:
		addresses, err := cluster.Discovery.Source.Discover(ctx)
		if err == nil && len(addresses) == 0 {
			err = errors.New("discovery found no nodes")
		}
		return location{addresses: addresses}, err
	case cluster.FoundAlone:
		return location{addresses: []string{cmp.Or(cluster.Advertise, cluster.Listen)}}, nil
	case c.mode() == postgresMode:
		found, err := c.locateInDatabase(ctx)
		if err != nil {
			return location{}, databaseError(err)
		}
		return found, nil
	}
	access, err := readAccessFile(c.Dir)
	if err != nil {
		return location{}, fmt.Errorf("found no development node: %w; start one in this working directory, or set %s or %s", err, envSeeds, envPostgres)
	}
	return location{addresses: []string{access.Address}, secret: access.Secret}, nil
}

// locateInDatabase keeps no connection open, because lookups are rare and clients may be many.
func (c *Config) locateInDatabase(ctx context.Context) (found location, _ error) {
	pool, err := pgstore.NewPool(ctx, c.Postgres)
	if err != nil {
		return found, err
	}
	defer func() { go pool.Close() }() // closing can take long if the server is silent
	db, err := pgstore.OpenExisting(ctx, pool, pgstore.Config{Schema: c.Database.Schema, Cluster: c.Cluster.Name})
	if err != nil {
		return found, err
	}
	found.addresses, err = formation.Locate(ctx, db)
	if err != nil || c.hasCredentials() {
		return found, err
	}
	found.secret, err = db.ReadJoinSecret(ctx)
	if err == nil && found.secret == "" {
		err = fmt.Errorf("the database has no join secret; set %s to that of the nodes", envSecret)
	}
	return found, err
}

func (c Config) clientConfig(found location) client.Config {
	cluster := &c.Cluster
	if found.secret != "" {
		cluster.JoinSecrets = []string{found.secret}
	}
	transport := cluster.Transport
	transport.TLS, transport.TLSFiles, transport.Plaintext = cluster.TLS, cluster.TLSFiles, cluster.Plaintext
	transport.Secrets, transport.SecretFile, transport.Logger = cluster.JoinSecrets, cluster.JoinSecretFile, c.log()
	return client.Config{Name: cluster.Name, Nodes: found.addresses, Transport: transport, DeriveTLS: c.derivesTLS(), Tracer: cluster.Tracer}
}
