package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/cql/internal/native"
)

// TestClientsMustAuthenticate: a client must give a name and its password; the file may change
// while the node runs.
func TestClientsMustAuthenticate(t *testing.T) {
	file := filepath.Join(t.TempDir(), "users")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("# who may come\nada:secret:1\n")
	runScenario(t, 1, func(k *kit) {
		defer k.serve(1, func(s *server) { s.users = &users{file: file, log: s.log} })()
		begin := func(said string) *testClient {
			v := k.dial(1)
			if got := v.ask(native.OpStartup, "\x00\x00"); got != "authenticate org.apache.cassandra.auth.PasswordAuthenticator" {
				t.Errorf("startup: got %s", got)
			}
			if got := v.cql("SELECT * FROM system.local"); !strings.HasPrefix(got, "error 000a: Unexpected message") {
				t.Errorf("before the password: got %s", got)
			}
			if got := v.cql(strings.Repeat("x", 1<<16)); !strings.HasPrefix(got, "error 2200: Request is too big") {
				t.Errorf("much before the password: got %s", got)
			}
			if got := v.ask(native.OpAuthResponse, longString(said)); got != "welcome" && got != "error 0100: Provided username and/or password are incorrect" {
				t.Errorf("password: got %s", got)
			} else if got != "welcome" {
				return nil
			}
			return v
		}
		for said, want := range map[string]bool{
			"\x00ada\x00secret:1": true, "\x00ada\x00secret": false, "\x00bob\x00": false, "": false, "\x00\x00": false,
		} {
			if v := begin(said); (v != nil) != want {
				t.Errorf("%q: got in: %v", said, v != nil)
			} else if want && v.cql("SELECT key FROM system.local") != "local" {
				t.Error("who is known is not served")
			}
		}
		write("bob:new\n")
		if begin("\x00bob\x00new") == nil || begin("\x00ada\x00secret:1") != nil {
			t.Error("a new file of users does not count")
		}
		write("nonsense")
		if begin("\x00bob\x00new") == nil {
			t.Error("a file that cannot be used locks everybody out")
		}
	})
}

// TestLimitsOfClients: too many, too large and too slow ones get their errors, and harm no
// other.
func TestLimitsOfClients(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		good := k.connect(1)
		expectAnswers(good, keyspace, "created", "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created")
		stop := k.serve(1, func(s *server) {
			s.limits.clients, s.limits.frame, s.memory.limit = 3, 100_000, 150_000
		})
		defer stop()
		v := k.connect(1)
		if got := v.cql(strings.Repeat("x", 100_000)); got != "error 2200: Request is too big: length 100007 exceeds maximum allowed length 100000." {
			t.Errorf("too large: got %s", got)
		}
		slow := k.connect(1)
		go func() {
			_, _ = slow.conn.Write([]byte("\x04\x00\x00\x01\x07\x00\x01\x80\x00" + strings.Repeat("x", 98_000)))
		}()
		time.Sleep(time.Second)
		if got := v.cql(strings.Repeat("x", 90_000)); got != "error 1001: pending requests exceed this node's memory limit" {
			t.Errorf("all together: got %s", got)
		}
		if got := v.cql("SELECT * FROM shop.kv WHERE k IN (1" + strings.Repeat(",1", 1000) + ")"); !strings.HasPrefix(got, "error 1001") {
			t.Errorf("a short text with many values: got %s", got)
		}
		k.connect(1)
		if !k.dial(1).gone() {
			t.Error("one client too many was let in")
		}
		time.Sleep(ioTimeout)
		if !slow.gone() {
			t.Error("who sends half a request keeps its connection")
		}
		if got := v.cql("SELECT key FROM system.local"); got != "local" {
			t.Errorf("afterwards: got %s", got)
		}
		if got := good.cql("SELECT key FROM system.local"); got != "local" {
			t.Errorf("another server of the node: got %s", got)
		}
	})
}

// TestUnsupportedProtocolVersionIsReported: a client that begins with version 5 learns of version 4, on stream 0.
func TestUnsupportedProtocolVersionIsReported(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.dial(1)
		if _, err := v.conn.Write([]byte("\x05\x00\x00\x07\x05\x00\x00\x00\x00")); err != nil {
			t.Fatal(err)
		}
		stream, op, b, err := v.read()
		if err != nil || stream != 0 {
			t.Fatalf("got stream %d, %v", stream, err)
		}
		if got, _ := b.answer(op); got != "error 000a: Invalid or unsupported protocol version (5); supported versions are (4/v4)" {
			t.Errorf("got %s", got)
		}
		if !v.gone() {
			t.Error("the connection stays")
		}
	})
}

// TestStopCompletesPendingRequests: clients whose node ends have their last answer.
func TestStopCompletesPendingRequests(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		stop := k.serve(1, func(*server) {})
		v := k.connect(1)
		v.send(native.OpQuery, longString(keyspace)+params(native.One, nil))
		time.Sleep(time.Millisecond)
		go stop()
		_, op, b, err := v.read()
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := b.answer(op); got != "created" {
			t.Errorf("got %s", got)
		}
		if !v.gone() {
			t.Error("the connection stays")
		}
	})
}

// TestStopWithSlowClients: a client that does not read cannot keep a node from leaving.
func TestStopWithSlowClients(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		stop := k.serve(1, func(*server) {})
		k.connect(1).send(native.OpQuery, longString("SELECT key FROM system.local")+params(native.One, nil))
		time.Sleep(time.Millisecond)
		began := time.Now()
		if stop(); time.Since(began) > requestTimeout {
			t.Errorf("it took %v", time.Since(began))
		}
	})
}

// TestSecondSignalAbandonsPendingRequests: a node that has to end at once does not wait for requests that other nodes do
// not answer.
func TestSecondSignalAbandonsPendingRequests(t *testing.T) {
	runScenario(t, 3, func(k *kit) {
		stop := k.serve(1, func(*server) {})
		v := k.connect(1)
		v.cql(keyspace)
		expectAnswers(v, "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created")
		k.Split([]int{1}, []int{2, 3})
		v.send(native.OpQuery, longString("INSERT INTO shop.kv (k, v) VALUES (1, 'v')")+params(native.Quorum, nil))
		time.Sleep(time.Millisecond)
		began := time.Now()
		defer time.AfterFunc(time.Second, k.servers[1].abort).Stop()
		if stop(); time.Since(began) > 1100*time.Millisecond {
			t.Errorf("the signal came after a second, the end after %v", time.Since(began))
		}
	})
}
