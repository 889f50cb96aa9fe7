//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/examples/internal/launcher"
)

// client sends requests to one system. Each caller has a number below maxCallers, and one request
// in flight.
type client interface {
	write(ctx context.Context, caller int, id string, state []byte) error
	read(ctx context.Context, caller int, id string) ([]byte, error)
	close()
}

// starters launch the servers of each system, and return a client once they accept requests.
var starters = map[string]func(context.Context, *system) (client, error){
	"pando": startPando, "typed": startPando, "ring": startPando,
	"etcd": startEtcd, "postgres": startPostgres, "redis": startRedis, "nats": startNATS,
	"app": startApplication, "dbos": startApplication, "river": startApplication,
}

// system is a cluster of server processes and its client.
type system struct {
	*options
	spec      spec
	dir       string   // holds the servers' data and their common log
	addresses []string // free addresses that are not yet assigned
	client    client   // nil in an application
	control   []string // where the servers serve their progress and profiles, if they run this program
	env       []string // of the next servers; nil means that of this process
	servers   []server
	user      *syscall.Credential // runs the servers; nil means the current user
	killBy    syscall.Signal
}

type server struct {
	*exec.Cmd
	exited chan struct{}
}

// maxAddresses is the most that any system needs: two for each of four nodes, and two callers' nodes.
const maxAddresses = 10

// start launches a system. The caller must stop it.
func start(ctx context.Context, o *options, sp spec) (*system, error) {
	addresses, err := launcher.FreeAddresses(maxAddresses)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(o.parentDir, "durablebench")
	if err != nil {
		return nil, err
	}
	s := &system{options: o, spec: sp, dir: dir, addresses: addresses, killBy: syscall.SIGKILL}
	c, err := starters[sp.name](ctx, s)
	if err != nil {
		s.stop()
		return nil, fmt.Errorf("start %s: %w", sp, err)
	}
	s.client = c
	return s, nil
}

func (s *system) takeAddresses(n int) (taken []string) {
	taken, s.addresses = s.addresses[:n], s.addresses[n:]
	return taken
}

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }

func (s *system) dataDir(server int) string { return filepath.Join(s.dir, strconv.Itoa(server)) }

// command returns a command whose process cannot outlive this one.
func (s *system) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Env = s.env
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.user, Pdeathsig: s.killBy, Setpgid: true}
	return cmd
}

// launch starts a server.
func (s *system) launch(program string, args ...string) error {
	out, err := os.OpenFile(filepath.Join(s.dir, "log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer out.Close()
	srv := server{s.command(program, args...), make(chan struct{})}
	srv.Stdout, srv.Stderr = out, out
	if err := srv.Start(); err != nil {
		return err
	}
	go func() {
		_ = srv.Wait() // checkServers reports the exit status
		close(srv.exited)
	}()
	s.servers = append(s.servers, srv)
	return nil
}

// checkServers returns an error if a server has exited.
func (s *system) checkServers() error {
	for i, srv := range s.servers {
		select {
		case <-srv.exited:
			return s.withLog(fmt.Errorf("server %d of %s exited (%v)", i, s.spec, srv.ProcessState))
		default:
		}
	}
	return nil
}

// withLog appends the end of the servers' log to an error.
func (s *system) withLog(err error) error {
	text, _ := os.ReadFile(filepath.Join(s.dir, "log"))
	return fmt.Errorf("%w; the log ends with:\n%s", err, text[max(0, len(text)-2000):])
}

// patience bounds the wait for a server. It allows for a restart with gigabytes of data.
const patience = 3 * time.Minute

// await repeats try until it succeeds, memory is full, a server exits, or patience runs out.
func (s *system) await(ctx context.Context, try func() error) error {
	for end := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		err := try()
		if err == nil || errors.Is(err, durable.ErrMemoryFull) {
			return err
		}
		if fatal := cmp.Or(ctx.Err(), s.checkServers()); fatal != nil {
			return fatal
		}
		if time.Now().After(end) {
			return s.withLog(err)
		}
	}
}

// signalServers crashes the servers, which also fails all requests that wait for them.
func (s *system) signalServers() {
	for _, srv := range s.servers {
		_ = srv.Process.Signal(s.killBy) // it may have exited
	}
}

// kill closes the client, crashes the servers and waits for them.
func (s *system) kill() {
	if s.client != nil {
		s.client.close()
	}
	s.signalServers()
	for _, srv := range s.servers {
		<-srv.exited
	}
	s.servers = nil
}

// stop kills the system and deletes its data.
func (s *system) stop() {
	s.kill()
	if err := os.RemoveAll(s.dir); err != nil {
		log.Printf("cannot delete the data: %v", err)
	}
}
