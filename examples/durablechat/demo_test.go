package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

const (
	asMain   = "PANDO_DURABLECHAT_TEST_MAIN"
	patience = 2 * time.Minute
)

func TestMain(m *testing.M) {
	if os.Getenv(asMain) != "" {
		main()
		return
	}
	os.Unsetenv(postgresEnv)
	m.Run()
}

func TestSystemOneCommandStartsThreeNodes(t *testing.T) {
	proctest.Skip(t)
	t.Run("embedded", func(t *testing.T) { testCommand(t) })
	t.Run("postgres", func(t *testing.T) {
		proctest.LongOnly(t)
		testCommand(t, "-postgres", postgrestest.Database(t))
	})
}

func testCommand(t *testing.T, flags ...string) {
	listen, web := proctest.ConsecutivePorts(t, 3), proctest.ConsecutivePorts(t, 3)
	cmd := exec.Command(os.Args[0], append(flags, "-until-eof", "-listen", listen[0], "-http", web[0])...)
	cmd.Env = append(os.Environ(), asMain+"=1", "TMPDIR="+t.TempDir())
	stdin, err := cmd.StdinPipe()
	check(t, err)
	p := proctest.StartCommand(t, cmd)
	await(t, "GET", web[0]+"/", "", "Durable chat")
	await(t, "POST", web[0]+"/api/rooms/general/lines", `{"User":"ada","Text":"hello"}`, `"Number":1`)
	await(t, "GET", web[1]+"/api/rooms/general/lines", "", "hello")
	await(t, "GET", web[2]+"/api/rooms", "", `"Name":"general"`)
	check(t, stdin.Close())
	if code := p.Ends(patience); code != 0 {
		t.Errorf("got exit code %d, want 0", code)
	}
}

// await repeats a request until its response contains want.
func await(t *testing.T, method, url, body, want string) {
	t.Helper()
	proctest.Eventually(t, patience, func() error {
		r, err := http.NewRequest(method, "http://"+url, strings.NewReader(body))
		check(t, err)
		r.Header.Set("Idempotency-Key", "1")
		response, err := (&http.Client{Timeout: patience}).Do(r)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		got, err := io.ReadAll(response.Body)
		if !strings.Contains(string(got), want) {
			return fmt.Errorf("%s %s: got %s %s, want %q", method, url, response.Status, got, want)
		}
		return err
	})
}
