package app

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"path/filepath"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// Config describes a service. Only Name is required. The environment fills the fields that are zero.
type Config struct {
	// Name is the name of the cluster. PANDO_NAME overrides it, so that each environment can have its own.
	// A database accepts only the name under which it was first used, which is "pando" for postgres.Start.
	Name string
	// Handlers are the handlers of the typed entities, tasks and jobs. A program without them needs no directory.
	Handlers []entity.Handler
	// HTTP returns the handler of the service's HTTP server. Run calls it once with its *clusterd.Node, which
	// may not have joined its cluster yet unless there is an OnStart. If it is nil, there is no such server.
	// The argument's System leads to actors, and clusterd.NodeOf returns the node of that system.
	HTTP func(entity.Caller) (http.Handler, error)
	// OnStart is where a program spawns its actors, subscribes them and starts background work. Run calls it once,
	// when the node is ready in every other respect, and not again after a rejoin, which plain actors and their
	// subscriptions survive. Entities and singletons may already be running.
	//
	// OnStart must return. Until it does, the HTTP server responds with 503, and the node is not ready for probes,
	// systemd, pandoctl and Node.Healthy. Run then calls HTTP, which can therefore use what OnStart has created.
	// An error or a panic makes the node leave gracefully, and Run returns it as an error.
	//
	// The context has the values of Run's, and lasts until the node begins to stop, so goroutines can keep it.
	// A node that stops before it is ready never calls OnStart. One that stops during the call waits for it, for up
	// to half of Cluster.LeaveTimeout, and only logs its error. OnStart must not call Node.Leave or Node.Close.
	OnStart func(ctx context.Context, node *clusterd.Node) error

	// HTTPAddress is the host:port of the HTTP server. The default is PANDO_HTTP, or 127.0.0.1:8080.
	// Its connections leave half of the limit on open files, or at most 16,384, to the rest of the node. Beyond
	// that, a new connection replaces the one that has been idle for longest, or is closed if none is idle.
	HTTPAddress string
	// AdminAddress is the host:port of the admin service. The default is PANDO_ADMIN, or 127.0.0.1:7080.
	// Any address but loopback needs Admin.TLS or Admin.Plaintext, which PANDO_ADMIN_PLAINTEXT=1 sets.
	AdminAddress string
	// Dir is this node's directory for the embedded backend. The default is PANDO_DIR, or "data" on a
	// development node.
	Dir string
	// Postgres is the URL of the database, and selects the PostgreSQL backend. The default is PANDO_POSTGRES.
	Postgres string
	// Shards is the number of shards on either backend, unless Embedded or Database sets it. It must be a power
	// of two, and cannot change later. The default is the number in this node's directory or database, or 256.
	Shards int

	// Cluster configures the node and its further services, such as sharding.Host and sharding.Singleton.
	// Its defaults differ from those of clusterd.Start:
	//
	//   - Name is the field above.
	//   - Advertise is the seed that is on this machine. Run waits 30 s for that seed's name to resolve.
	//     If DNS later says that the machine is another seed, Run fails, or a node that has joined reports it.
	//   - Listen is the advertised port on all interfaces, or the advertised address if that is loopback.
	//   - DeriveTLS is set if there is a secret, and neither certificates nor Plaintext.
	//   - Version is that of the main module, or a hash of the executable if it was not built from a clean commit.
	//   - LeaveTimeout is a minute (6 s on a development node), or four times Admin.Drain if that is longer.
	//
	// On PostgreSQL without seeds, the addresses have the defaults of postgres.NodeConfig.
	Cluster clusterd.Config
	// Admin configures the admin service. With a ProbeAddress, the default of Drain is 5 s outside development.
	// Without a LogLevel, pandoctl loglevel applies only to the messages of the node.
	Admin admin.Config
	// Entities holds the limits of handlers and queues.
	Entities entity.Config
	// Embedded configures the embedded backend. Store and InMemory must be unset. The default of Expect is the number of seeds or
	// Cluster.Expect, so a cluster without data waits for that many nodes. After the first start, you can
	// forbid a new store with Existing, here or with PANDO_EXISTING=1.
	Embedded durable.Config
	// Database configures the PostgreSQL backend.
	Database postgres.Config
}

type mode int

const (
	developmentMode mode = iota
	embeddedMode
	postgresMode
	actorsMode // no store
)

func (c *Config) mode() mode {
	switch {
	case c.Postgres != "":
		return postgresMode
	case c.hasContactPoints() && len(c.Handlers) == 0 && c.Dir == "":
		return actorsMode
	case c.hasContactPoints():
		return embeddedMode
	}
	return developmentMode
}

// hasContactPoints reports whether the cluster forms without the help of a database.
func (c *Config) hasContactPoints() bool {
	return len(c.Cluster.Seeds) > 0 || c.Cluster.Discovery.Source != nil || c.Cluster.FoundAlone
}

// absoluteDir returns Dir for a message.
func (c *Config) absoluteDir() string {
	dir, _ := filepath.Abs(c.Dir)
	return cmp.Or(dir, c.Dir)
}

func (c *Config) log() *slog.Logger { return cmp.Or(c.Cluster.Logger, slog.Default()) }
