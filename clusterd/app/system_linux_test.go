package app

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/remote/wholefile"
)

// One program carries a counter through all steps, and must neither lose nor repeat an increment.
func TestSystemFromDevelopmentToPostgres(t *testing.T) {
	longtest.Only(t)
	s := newSite(t)
	step := func(name string, run func()) {
		began := time.Now()
		run()
		t.Logf("%s: the counter is %d after %.1f s", name, s.sum, time.Since(began).Seconds())
	}
	step("development", s.develop)
	step("three machines", s.growToThree)
	step("wrong secret", func() { s.checkRefused(newSecret) })
	stopLoad := s.startLoad("embedded")
	step("kill", s.killOne)
	step("rotation", s.rotateSecret)
	step("rolling deployment", s.deploy)
	stopLoad()
	step("backup and restore", s.restoreBackup)
	step("move to PostgreSQL", s.moveToPostgres)
	stopLoad = s.startLoad("postgres")
	step("kill on PostgreSQL", s.killOne)
	stopLoad()
}

func (s *site) develop() {
	s.startNodes(1)
	s.nodes[1].log.await(s.t, "admin page: http://"+defaultAdminAddress)
	s.increment(1)
	s.start(1, "script").awaitSuccess(s.t)
	printed := regexp.MustCompile(`PANDO_TOKEN=\w+`).FindString(s.nodes[1].log.String())
	s.nodes[1].kill()
	s.startNodes(1)
	s.increment(1)
	s.env = []string{printed} // the token outlives a restart
	s.control("backup-cluster", "development-backup")
	s.stopNode(1)
}

func (s *site) growToThree() {
	s.env = []string{
		fmt.Sprintf("PANDO_SEEDS=%s, %s, %s,\r", s.address(3), s.address(2), s.address(1)),
		"PANDO_SECRET_FILE=" + s.writeSecrets(oldSecret), "PANDO_TOKEN=" + token, "PANDO_DIR=data", "PANDO_HTTP=:8080",
	}
	s.startNodes(servers...)
	s.increment(2)
}

func (s *site) writeSecrets(secrets ...string) (path string) {
	path = filepath.Join(s.dir, "secrets")
	check(s.t, wholefile.Write(path, []byte(strings.Join(secrets, "\n")), 0o600))
	return path
}

func (s *site) checkRefused(secret string) {
	for _, role := range []string{"node", "script"} {
		p := s.start(outsider, role, "PANDO_SECRET_FILE=", "PANDO_SECRET="+secret, "PANDO_ADDRESS="+s.address(outsider), "PANDO_HTTP=:0")
		p.log.await(s.t, "derived from a different join secret")
		if _, err := s.get(outsider, defaultAdminAddress+"/startup"); err == nil {
			s.t.Fatal("a node with a wrong secret has joined")
		}
		p.kill()
	}
}

// startLoad sends requests through a front end until stop is called. Each must succeed exactly once.
func (s *site) startLoad(prefix string) (stop func()) {
	frontEnd := s.start(outsider, "frontend")
	s.awaitOK(outsider, defaultHTTPAddress+"/probe")
	done := make(chan struct{})
	var callers sync.WaitGroup
	for id := range 8 {
		callers.Go(func() {
			for want := 1; ; want++ {
				if got, err := s.get(outsider, fmt.Sprint(defaultHTTPAddress, "/", prefix, id)); got != strconv.Itoa(want) {
					s.t.Errorf("the front end returned %q and error %v, want %d", got, err, want)
					return
				}
				select {
				case <-done:
					return
				case <-time.After(100 * time.Millisecond):
				}
			}
		})
	}
	stop = sync.OnceFunc(func() {
		close(done)
		callers.Wait()
		frontEnd.kill()
	})
	s.t.Cleanup(stop)
	return stop
}

func (s *site) killOne() {
	s.awaitSafeToStop(1)
	s.nodes[1].kill()
	s.increment(2)
	s.startNodes(1)
	s.increment(1)
}

// rotateSecret restarts nothing. The deployment that follows makes all processes connect again.
func (s *site) rotateSecret() {
	for _, secrets := range [][]string{{oldSecret, newSecret}, {newSecret, oldSecret}, {newSecret}} {
		s.writeSecrets(secrets...)
		time.Sleep(time.Second) // a process rereads the file at most this often
		s.start(outsider, "script").awaitSuccess(s.t)
		s.increment(3)
	}
	s.checkRefused(oldSecret)
}

// deploy appends a byte to the executable, which makes it another version of the same code.
func (s *site) deploy() {
	content, err := os.ReadFile(s.program)
	check(s.t, err)
	s.program = filepath.Join(s.dir, "next")
	check(s.t, os.WriteFile(s.program, append(content, 0), 0o700))
	for _, host := range servers {
		before := s.version(host)
		s.awaitSafeToStop(host)
		s.stopNode(host)
		s.startNodes(host)
		if s.version(host) == before {
			s.t.Errorf("both executables have the version %s", before)
		}
	}
}

func (s *site) version(host int) string {
	s.nodes[host].log.await(s.t, "INFO serving")
	return regexp.MustCompile(`INFO serving.* version=(\w+)`).FindStringSubmatch(s.nodes[host].log.String())[1]
}

func (s *site) restoreBackup() {
	s.awaitSafeToStop(1)
	s.control("backup-cluster", "backup")
	saved := s.sum
	s.increment(1)
	for _, host := range servers {
		s.nodes[host].kill()
		check(s.t, os.RemoveAll(filepath.Join(s.home(host), "data")))
	}
	s.control("restore", "data", "backup")
	check(s.t, checkDevelopmentStore(filepath.Join(s.home(1), "data"))) // a developer may use a restored backup
	s.sum = saved
	s.startNodes(servers...)
	s.increment(3)
}

func (s *site) moveToPostgres() {
	s.shutDown()
	s.env = []string{"PANDO_POSTGRES=" + s.database, "PANDO_TOKEN=" + token, "PANDO_HTTP=:8080", "PANDO_PROBES=:7081"}
	s.control("copy-to-postgres", "-cluster", shop.Name, "data", "../2/data", "../3/data")
	s.startNodes(servers...)
	s.awaitOK(outsider, s.lan.IP(2)+":7081/ready")
	s.increment(2)
}
