package app

import (
	"context"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
)

func TestBannerPointsPandoctlAtItsNode(t *testing.T) {
	for address, want := range map[string]string{
		defaultAdminAddress: "export PANDO_TOKEN=generated\n",
		"[::]:7080":         "export PANDO_TOKEN=generated\n",
		"127.0.0.1:9":       "export PANDO_TOKEN=generated PANDO_ADMIN=127.0.0.1:9\n",
	} {
		c := Config{AdminAddress: address}
		c.Admin.Token = "generated"
		if got := c.banner(accessFile{Token: "generated"}); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want the suffix %q", got, want)
		}
	}
}

// withState replaces the state type of the counters.
func withState[S any](c Config, kind string) Config {
	method := entity.NewMethod[int, int](entity.Define[S](kind), "add")
	c.Handlers = []entity.Handler{method.Handle(func(*entity.Context[S], int) (int, error) { return 0, nil })}
	return c
}

func TestDevelopmentNodeExitsAfterAnIncompatibleChange(t *testing.T) {
	t.Parallel()
	c := inNewDir(t)
	node := start(t, c, nil)
	increment(t, node, 1)
	awaitRecordedTypes(t, node)
	node.stop()

	renamed, changed := withState[struct{ Total int }](c, "counter"), withState[struct{ Sum string }](c, "counter")
	for _, program := range []Config{renamed, renamed, changed} {
		program, _ = onFreePorts(t, program)
		wantError(t, program.run(within(t, patience/4), nil), "Sum", "delete the directory "+c.Dir)
	}

	renamed.Entities.IgnoreMissingTypes = true
	for message, program := range map[string]Config{"lost and gained": renamed, "types are missing": withState[counter](c, "other")} {
		node := start(t, program, nil)
		node.log.await(t, message)
		node.stop() // fails if the node has exited with an error
	}
	increment(t, start(t, c, nil), 2)
}

func TestRefusedDevelopmentNodeWritesNothing(t *testing.T) {
	t.Parallel()
	c := inNewDir(t)
	node := start(t, c, nil)
	increment(t, node, 1)
	awaitRecordedTypes(t, node)
	node.stop()

	type renamed struct{ Total int }
	method := entity.NewMethod[int, int](entity.Define[renamed]("counter"), "add")
	c.Handlers = []entity.Handler{method.Handle(func(*entity.Context[renamed], int) (int, error) {
		t.Error("a handler of the refused program has run")
		return 0, nil
	})}
	c.HTTP = func(via entity.Caller) (http.Handler, error) {
		via.(*clusterd.Node).OnLeave(clusterd.BeforeLeave, "call", func(context.Context) error {
			if _, err := method.Call(within(t, 500*time.Millisecond), via, "new", 1); err == nil {
				t.Error("the refused program has accepted a call")
			}
			return nil
		})
		return routes(via)
	}
	c, _ = onFreePorts(t, c)
	wantError(t, c.run(within(t, patience/4), nil), "Sum")
}

func awaitRecordedTypes(t *testing.T, node *running) {
	read := caller.Request{Kind: typecheck.CatalogKind, ID: "counter", Method: "read", Query: true}
	eventually(t, "the node has recorded its types", func() bool {
		return len(caller.Of(node.System()).Call(within(t, patience), read).Result) > 0
	})
}

func TestExplicitDevelopmentNodeUsesItsVariables(t *testing.T) {
	t.Parallel()
	env := environment{envDevelopment: "1", envDir: t.TempDir(), envAddress: withOneSeed(t)[envSeeds]}
	start(t, shop, env)
	increment(t, connect(t, shop, env), 1)
	if access, err := readAccessFile(env[envDir]); err != nil || access.Address != env[envAddress] {
		t.Errorf("got address %q and error %v, want %s", access.Address, err, env[envAddress])
	}
}

func TestEnvironmentsOfTheComposeFile(t *testing.T) {
	file, err := os.ReadFile("../../examples/orders/compose.yaml")
	check(t, err)
	text := strings.NewReplacer("${PANDO_SECRET:-}", oldSecret, "${PANDO_TOKEN:-}", token, "${PANDO_EXISTING:-0}", "1").Replace(string(file))
	sections := strings.Split(text, "environment:")[1:]
	for i, want := range []mode{developmentMode, embeddedMode} {
		c, err := shop.forNode(parseEnvironment(strings.Fields(sections[i])))
		if err != nil || c.mode() != want || c.Dir != "/data" || !c.Admin.Plaintext {
			t.Errorf("got %+v and error %v, want mode %d with /data and a published admin page", c, err, want)
		}
		if safe := want == embeddedMode; c.Embedded.Existing != safe {
			t.Errorf("mode %d: got Existing %t, want %t", want, c.Embedded.Existing, safe)
		}
	}
}
