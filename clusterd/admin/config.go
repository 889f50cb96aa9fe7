package admin

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/store"
)

// minToken is the minimum length of a token in bytes.
const minToken = 16

// Config configures the service. The zero value serves, on loopback, the queries that show no user's data.
type Config struct {
	// Token is the bearer token that commands, IDs and entity data require. It should be random and must
	// have at least 16 bytes. If it is empty, all such requests are refused.
	Token string
	// TLS makes [Serve] use HTTPS. If it is nil, Serve uses plain HTTP.
	TLS *tls.Config
	// Plaintext allows [Serve] to listen on a non-loopback address without TLS.
	Plaintext bool
	// ProbeAddress is a second address on which [Serve] and [Listen] serve only the health probes and
	// /metrics, over plain HTTP. Kubernetes and Prometheus can use it while the rest of the API stays
	// on loopback or behind mutual TLS. If it is empty, there is no second listener.
	ProbeAddress string
	// LogLevel is the level of the program's logger, which the loglevel command changes. If it is
	// nil, that command is unavailable.
	LogLevel *slog.LevelVar
	// Backup takes a snapshot of the node's store, for the commands backup-cluster and backup-node:
	//
	//	Backup: data.Snapshot // data is a datadir.Store
	//
	// If it is nil, backups include only the node's typed and durable entities. For backup-node, their
	// store must then have the Snapshot method of a datadir.Store, as that of embedded.Dir does.
	Backup func() (Copy, error)
	// Stores replaces Backup in a program with several stores, such as one for durable entities and
	// one for the ring. A cluster backup restores each into the subdirectory with its name.
	Stores map[string]func() (Copy, error)
	// Ready is an additional check that GET /ready runs once the node is healthy. It returns an
	// error that explains why the program cannot accept work yet. It must return when its context
	// is done, which takes at most a second.
	Ready func(ctx context.Context) error
	// Drain is how long a leaving node keeps working while GET /ready responds with 503, so that
	// load balancers can switch to other nodes first. It must be longer than they take to notice.
	// The drain ends after half of clusterd.Config.LeaveTimeout at the latest, and the service logs a
	// warning when it starts unless Drain is shorter than that. Close the load-balanced servers in
	// the clusterd.HandedOver phase. The default is 0.
	Drain time.Duration
}

// Copy is a snapshot of a store, from which a backup is written.
type Copy = store.Snapshot

func (c *Config) validate() error {
	var faults []error
	if c.Token != "" && len(c.Token) < minToken {
		faults = append(faults, fmt.Errorf("admin: Token has %d bytes: want at least %d random bytes", len(c.Token), minToken))
	}
	if strings.ContainsFunc(c.Token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		faults = append(faults, errors.New("admin: Token contains a space, newline or other character that a bearer token cannot contain; if it was read from a file, trim it"))
	}
	if strings.Trim(c.Token, `"',`) != c.Token {
		faults = append(faults, errors.New("admin: Token begins or ends with a quote or a comma: remove it"))
	}
	if c.Backup != nil && len(c.Stores) > 0 {
		faults = append(faults, errors.New("admin: Backup and Stores are both set: list all stores in Stores instead"))
	}
	if c.Drain < 0 {
		faults = append(faults, fmt.Errorf("admin: Drain is %v: want 0 or more", c.Drain))
	}
	return errors.Join(faults...)
}

// drain delays the first phase of a leave by Drain. The node keeps working during that phase.
func (c *Config) drain(node *clusterd.Node) {
	if c.Drain == 0 {
		return
	}
	if limit := leavetime.Of(node.System()).HookLimit(); c.Drain >= limit {
		node.System().Log().Warn("drain will be cut short; set LeaveTimeout to more than twice Drain", "drain", c.Drain, "limit", limit)
	}
	node.OnLeave(clusterd.BeforeLeave, "drain", func(ctx context.Context) error {
		select {
		case <-time.After(c.Drain):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
}

// checkListener refuses an unprotected address that other machines can reach.
func (c *Config) checkListener(listener net.Addr) error {
	if c.TLS != nil || c.Plaintext || isLoopback(listener) {
		return nil
	}
	return errors.New("admin: other machines could read the cluster's state, and any Token, without encryption: " +
		"listen on loopback and use ProbeAddress for probes and metrics, set TLS, or set Plaintext if the network is trusted")
}

func isLoopback(listener net.Addr) bool {
	at, ok := listener.(*net.TCPAddr)
	return ok && at.IP.IsLoopback()
}
