package app

import (
	"context"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// These tests use the real clock, because Run opens ports and handles signals.

// running is a call of Run in this process.
type running struct {
	*clusterd.Node
	http, admin string
	log         *output
	cancel      context.CancelFunc
	stop        func()
}

func onFreePorts(t *testing.T, c Config) (Config, *output) {
	log := new(output)
	t.Cleanup(func() { log.review(t, "log") })
	c.HTTPAddress, c.AdminAddress, c.Cluster.Logger = "127.0.0.1:0", "127.0.0.1:0", slog.New(slog.NewTextHandler(log, nil))
	return c, log
}

func start(t *testing.T, c Config, env environment) *running {
	t.Helper()
	c, log := onFreePorts(t, c)
	nodes, result := make(chan *clusterd.Node, 1), make(chan error, 1)
	routes := c.HTTP
	c.HTTP = func(via entity.Caller) (http.Handler, error) {
		nodes <- via.(*clusterd.Node)
		return routes(via)
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() { result <- c.run(ctx, env) }()
	r := &running{log: log, cancel: cancel, stop: sync.OnceFunc(func() {
		cancel()
		if err := <-result; err != nil {
			t.Error(err)
		}
	})}
	select {
	case r.Node = <-nodes:
	case err := <-result:
		t.Fatal(err)
	}
	t.Cleanup(r.stop)
	log.await(t, "msg=serving")
	addresses := regexp.MustCompile(`http=(\S+) admin=(\S+)`).FindStringSubmatch(log.String())
	r.http, r.admin = addresses[1], addresses[2]
	return r
}

func failToStart(t *testing.T, c Config, env environment) error {
	c, _ = onFreePorts(t, c)
	return c.run(within(t, patience), env)
}

func connect(t *testing.T, c Config, env environment) *client.Client {
	t.Helper()
	c, _ = onFreePorts(t, c)
	caller, err := c.connect(within(t, patience), env)
	check(t, err)
	t.Cleanup(func() { caller.Close() })
	return caller
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func increment(t *testing.T, via entity.Caller, want int) {
	t.Helper()
	if got, err := add.Call(within(t, patience), via, "a", 1); err != nil || got != want {
		t.Fatalf("got %d and error %v, want %d", got, err, want)
	}
}

func inNewDir(t *testing.T) Config {
	c := shop
	c.Dir = filepath.Join(t.TempDir(), "data")
	return c
}

func withOneSeed(t *testing.T) environment {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer listener.Close()
	return environment{envSeeds: listener.Addr().String(), envSecret: oldSecret, envToken: token}
}

func TestClientFollowsARestartedDevelopmentNode(t *testing.T) {
	t.Parallel()
	c := inNewDir(t)
	c.Cluster.Services = []clusterd.Service{pubsub.Host(), client.Gateway()} // Run must not add them again
	_, err := c.connect(t.Context(), nil)
	wantError(t, err, "no development node")

	node := start(t, c, nil)
	caller := connect(t, c, nil)
	increment(t, caller, 1)
	info, err := os.Stat(filepath.Join(c.Dir, accessFileName))
	check(t, err)
	if runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("the file with the secret has mode %v", info.Mode())
	}
	if members := node.View().Members; len(members) != 1 || members[0].Info.Version == "" {
		t.Errorf("got members %v, want one with a version", members)
	}
	node.stop()
	c.Shards = 0 // the stored number applies
	start(t, c, nil)
	increment(t, caller, 2)
}

func TestLastNodeFinishesItsRequests(t *testing.T) {
	t.Parallel()
	for name, startNode := range map[string]func(*testing.T) *running{
		"embedded": func(t *testing.T) *running { return start(t, inNewDir(t), nil) },
		"postgres": func(t *testing.T) *running {
			return start(t, shop, environment{envPostgres: postgrestest.Database(t), envToken: token})
		},
	} {
		for how, stop := range map[string]func(*running){
			"leave":    func(r *running) { r.cancel() },
			"shutdown": func(r *running) { r.Shutdown(context.Background()) },
		} {
			t.Run(name+" "+how, func(t *testing.T) {
				t.Parallel()
				node := startNode(t)
				increment(t, node, 1)
				dial := func() (net.Conn, error) { return net.Dial("tcp", node.http) }
				if got := stopDuringRequest(t, dial, "a", func() { stop(node) }); got != "2" {
					t.Errorf("got %q, want 2", got)
				}
			})
		}
	}
}

func TestFailedStartReleasesTheDirectory(t *testing.T) {
	t.Parallel()
	c := inNewDir(t)
	c.HTTP = func(entity.Caller) (http.Handler, error) { return nil, errors.New("bad route") }
	wantError(t, failToStart(t, c, nil), "bad route")
	c.HTTP = func(entity.Caller) (http.Handler, error) { return nil, nil }
	wantError(t, failToStart(t, c, nil), "nil handler")
	c.HTTP = routes
	node := start(t, c, nil)
	wantError(t, c.run(t.Context(), environment{envAdmin: node.admin}), envAdmin)
	wantError(t, c.run(t.Context(), environment{envAdmin: "0", envHTTP: node.http}), envHTTP)
	increment(t, node, 1)
}

func TestOneSeedGrowsAndDevelopmentRefusesItsStores(t *testing.T) {
	t.Parallel()
	env, first, second := withOneSeed(t), inNewDir(t), inNewDir(t)
	seed := start(t, first, env)
	increment(t, connect(t, shop, environment{envSeeds: env[envSeeds], envSecret: oldSecret}), 1)
	second.Cluster.Listen = "127.0.0.1:0"
	joined := start(t, second, env)
	increment(t, joined, 2)
	eventually(t, "the new node serves a shard", func() bool {
		rows, _ := durable.Table(joined.Node)
		return slices.ContainsFunc(rows, func(r durable.Row) bool { return r.Primary == joined.System().Address() })
	})
	check(t, seed.Shutdown(t.Context()))
	<-seed.Done()
	<-joined.Done()
	for _, c := range []Config{first, second} {
		before := readTree(t, c.Dir)
		wantError(t, failToStart(t, c, nil), "other members", envSeeds)
		if !maps.Equal(readTree(t, c.Dir), before) {
			t.Error("the refused directory has changed")
		}
	}
}

func readTree(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	check(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		files[path] = string(content)
		return err
	}))
	return files
}

func TestOpensTheDirectoryOfPackageEmbedded(t *testing.T) {
	t.Parallel()
	c := inNewDir(t)
	c.Shards = 0
	old, err := embedded.StartDev(t.Context(), c.Dir, c.Handlers...)
	check(t, err)
	increment(t, old, 1)
	check(t, old.Close())
	check(t, checkDevelopmentStore(c.Dir))
	increment(t, start(t, c, withOneSeed(t)), 2)
}

func TestSecretFileRotatesWithoutARestart(t *testing.T) {
	t.Parallel()
	env, path := withOneSeed(t), writeFile(t, oldSecret+"\r\n")
	env[envSecret], env[envSecret+fileSuffix] = "", path
	increment(t, start(t, inNewDir(t), env), 1)
	c, _ := onFreePorts(t, shop)
	for _, step := range []struct{ file, client, want string }{
		{oldSecret, newSecret, "derived from a different join secret"},
		{oldSecret, newSecret + "," + oldSecret, "first join secret"},
		{oldSecret + "\n" + newSecret, newSecret + "," + oldSecret, "connected"},
		{newSecret, newSecret, "connected"},
		{newSecret, oldSecret, "derived from a different join secret"},
	} {
		check(t, os.WriteFile(path, []byte(step.file), 0o600))
		eventually(t, "a client reports: "+step.want, func() bool {
			ctx := within(t, patience)
			caller, err := c.connect(ctx, environment{envSeeds: env[envSeeds], envSecret: step.client})
			check(t, ctx.Err()) // a refusal must not wait for the deadline
			if err != nil {
				return strings.Contains(err.Error(), step.want)
			}
			caller.Close()
			return step.want == "connected"
		})
	}
}

// Nodes that postgres.Start has started derive the same CA from the secret in their database.
func TestDerivedAuthorityIsStable(t *testing.T) {
	t.Parallel()
	const name = "Pando cluster authority"
	node := start(t, inNewDir(t), withOneSeed(t))
	seed, err := hkdf.Key(sha256.New, []byte(oldSecret), nil, name, ed25519.SeedSize)
	check(t, err)
	_, authority := selfSigned(t, name, ed25519.NewKeyFromSeed(seed))
	conn, err := tls.Dial("tcp", node.System().Address(), &tls.Config{RootCAs: authority})
	check(t, err)
	conn.Close()
}

func selfSigned(t *testing.T, name string, key ed25519.PrivateKey) (tls.Certificate, *x509.CertPool) {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, IsCA: true, BasicConstraintsValid: true,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Now().AddDate(1, 0, 0),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	check(t, err)
	cert, err := x509.ParseCertificate(der)
	check(t, err)
	pool := x509.NewCertPool()
	pool.AddCert(cert)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, pool
}

type fixedSource []string

func (s fixedSource) Discover(context.Context) ([]string, error) { return s, nil }

func TestOwnCertificatesAndDiscovery(t *testing.T) {
	t.Parallel()
	cert, roots := selfSigned(t, "own", ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	c, address := inNewDir(t), withOneSeed(t)[envSeeds]
	c.Cluster = clusterd.Config{Advertise: address, Expect: 1, TLS: &tls.Config{Certificates: []tls.Certificate{cert}, RootCAs: roots}}
	c.Cluster.Discovery.Source, c.Admin.Token = fixedSource{address}, token
	start(t, c, nil)
	increment(t, connect(t, c, nil), 1)
}

func TestTakesOverFromPostgresStart(t *testing.T) {
	t.Parallel()
	url := postgrestest.Database(t)
	env := environment{envPostgres: url, envToken: token}
	_, err := shop.connect(t.Context(), env)
	wantError(t, err, "no node has used the schema")
	quiet, _ := onFreePorts(t, shop)
	old, err := postgres.NodeConfig{Cluster: quiet.Cluster, Backend: postgres.Config{Shards: shop.Shards}}.Start(t.Context(), url, shop.Handlers...)
	check(t, err)
	defer old.Close()
	increment(t, old, 1)
	wantError(t, failToStart(t, shop, env), "PANDO_NAME=pando")
	_, err = shop.connect(t.Context(), env)
	wantError(t, err, "PANDO_NAME=pando")

	env[envName] = "pando"
	node := start(t, shop, env)
	increment(t, node, 2)
	check(t, old.Close())
	caller := connect(t, shop, environment{envPostgres: url, envName: "pando"})
	increment(t, caller, 3)
	node.stop()

	// The first step of a rotation adds a secret to the generated one. The node also has a new port.
	var generated string
	check(t, openDatabase(t, url).QueryRow(t.Context(), `SELECT secret FROM pando.join_secret`).Scan(&generated))
	env[envSecret] = generated + "," + newSecret
	start(t, shop, env)
	increment(t, caller, 4)
	increment(t, connect(t, shop, environment{envPostgres: url, envName: "pando", envSecret: newSecret + "," + generated}), 5)
}

func TestCopyOfTheDatabaseDoesNotLeadToTheOriginal(t *testing.T) {
	t.Parallel()
	env := environment{envPostgres: postgrestest.Database(t), envToken: token}
	increment(t, start(t, shop, env), 1)
	_, err := openDatabase(t, env[envPostgres]).Exec(t.Context(), `CREATE SCHEMA staging; CREATE TABLE staging.cluster AS TABLE pando.cluster;
		CREATE TABLE staging.shards AS TABLE pando.shards; CREATE TABLE staging.join_secret AS TABLE pando.join_secret`)
	check(t, err)
	staging := shop
	staging.Database.Schema = "staging"
	eventually(t, "a client has read the copy", func() bool {
		_, err := staging.connect(within(t, 2*time.Second), env)
		wantError(t, err, envPostgres)
		return strings.Contains(err.Error(), "no running cluster")
	})
}

func TestNodeBackupOnPostgresNamesTheDatabase(t *testing.T) {
	t.Parallel()
	node := start(t, shop, environment{envPostgres: postgrestest.Database(t), envToken: token})
	request, err := http.NewRequest(http.MethodPost, "http://"+node.admin+"/backup", nil)
	check(t, err)
	request.Header.Set("Authorization", "Bearer "+token)
	_, err = bodyOf(http.DefaultClient.Do(request))
	wantError(t, err, "PostgreSQL, which has its own backup tools")
}

func TestRunEndsCleanlyIfCanceledBeforeItsStart(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, env := range []environment{nil, withOneSeed(t)} {
		c, _ := onFreePorts(t, inNewDir(t))
		check(t, c.run(ctx, env))
	}
}

func openDatabase(t *testing.T, url string) *pgx.Conn {
	conn, err := pgx.Connect(t.Context(), url)
	check(t, err)
	t.Cleanup(func() { conn.Close(context.Background()) })
	return conn
}
