package app

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

const (
	oldSecret = "the-old-secret-0123456789abcdef"
	newSecret = "the-new-secret-0123456789abcdef"
	token     = "the-admin-token-0123456789abcdef"

	// patience bounds each wait. Only a failing test uses it up.
	patience = 2 * time.Minute
	// roleVariable makes the test binary a program: a "node", a "frontend", or a "script" that only connects.
	roleVariable = "PANDO_TEST_APP_ROLE"
)

type counter struct{ Sum int }

var (
	counters = entity.Define[counter]("counter")
	add      = entity.NewMethod[int, int](counters, "add")

	shop = Config{Name: "shop", Shards: 4, HTTP: routes, Handlers: []entity.Handler{
		add.Handle(func(c *entity.Context[counter], n int) (int, error) {
			c.State.Sum += n
			return c.State.Sum, nil
		}),
	}}
)

// routes increments the counter that the path names, once the request's body has arrived.
func routes(via entity.Caller) (http.Handler, error) {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		ctx, cancel := context.WithTimeout(r.Context(), patience)
		defer cancel()
		if sum, err := add.Call(ctx, via, r.URL.Path[1:], 1); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		} else {
			fmt.Fprint(w, sum)
		}
	}), nil
}

func TestMain(m *testing.M) {
	role := os.Getenv(roleVariable)
	if role == "" {
		os.Exit(postgrestest.Run(m))
	}
	if err := runProgram(context.Background(), role); err != nil {
		log.Fatal(err)
	}
}

func runProgram(ctx context.Context, role string) error {
	if role == "node" {
		return shop.Run(ctx)
	}
	caller, err := shop.Connect(ctx)
	if err != nil {
		return err
	}
	defer caller.Close()
	if role == "script" {
		return nil
	}
	handler, _ := routes(caller)
	return http.ListenAndServe(defaultHTTPAddress, handler)
}

// output collects a log.
type output struct {
	mu   sync.Mutex
	text strings.Builder
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

func (o *output) await(t *testing.T, text string) {
	t.Helper()
	eventually(t, "the log says "+text, func() bool { return strings.Contains(o.String(), text) })
}

// review fails the test if the log has a secret, and shows the log if the test has failed.
func (o *output) review(t *testing.T, name string, more ...string) {
	checkNoSecret(t, o.String(), more...)
	if t.Failed() {
		t.Logf("%s:\n%s", name, o)
	}
}

func checkNoSecret(t *testing.T, text string, more ...string) {
	t.Helper()
	for _, secret := range append(more, oldSecret, newSecret, token) {
		if strings.Contains(text, secret) {
			t.Errorf("%q is revealed in: %s", secret, text)
		}
	}
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if err == nil || !strings.Contains(err.Error(), text) {
			t.Fatalf("got error %v, want one with %q", err, text)
		}
	}
	checkNoSecret(t, err.Error())
}

// stopDuringRequest starts a request, calls stop, and completes the request once the server has closed its port.
// It returns the response's body.
func stopDuringRequest(t *testing.T, dial func() (net.Conn, error), id string, stop func()) string {
	t.Helper()
	conn, err := dial()
	check(t, err)
	defer conn.Close()
	responses := bufio.NewReader(conn)
	fmt.Fprintf(conn, "POST /%s HTTP/1.1\r\nHost: shop\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n", id)
	_, err = http.ReadResponse(responses, nil) // the handler is running
	check(t, err)
	stop()
	eventually(t, "the port is closed", func() bool {
		other, err := dial()
		if err == nil {
			other.Close()
		}
		return err != nil
	})
	fmt.Fprint(conn, "x")
	body, err := bodyOf(http.ReadResponse(responses, nil))
	check(t, err)
	return body
}

func bodyOf(response *http.Response, err error) (string, error) {
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", response.Status, body)
	}
	return string(body), err
}
