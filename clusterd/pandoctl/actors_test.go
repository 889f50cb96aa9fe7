package main

import (
	"io"
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestClusterOfActorsMentionsNoStorage(t *testing.T) {
	idle := func(string) actor.Behavior[string] {
		return actor.Func(func(*actor.Context[string], string) error { return nil })()
	}
	node := func(i int) clusterd.Config {
		services := []clusterd.Service{sharding.Host(actor.NewKind("room", idle))}
		if i == 2 {
			services = append(services, sharding.Singleton(actor.NewKind("clock", idle)))
		}
		return clusterd.Config{Services: services, Logger: slog.New(slog.DiscardHandler)}
	}
	storage := regexp.MustCompile(`replica|\bstore|director|backup|finaliz|durable`)
	runAdmins(t, 3, node, func(int) admin.Config { return admin.Config{} }, func(c *terminal) {
		expect := func(line, pattern string) {
			c.Eventually(line+" prints "+pattern, func() bool {
				var out strings.Builder
				_, errs := c.do(c.T.Context(), &out, strings.Fields(line)...)
				text := out.String() + errs
				if storage.MatchString(text) {
					c.T.Fatalf("%s mentions storage:\n%s", line, text)
				}
				return regexp.MustCompile(pattern).MatchString(text)
			})
		}
		expect("status", `n2:1 +0 +0 +clock 1, room 0`)
		expect("safe-to-stop n3:1", "it is safe")
		expect("leave n3:1 -dry-run", "leaves the cluster and stops\n")
		expect("leave n2:1 -dry-run", "no other member hosts clock,")
		expect("drain n3:1 -no-leave", "nothing to copy")
		expect("shutdown -dry-run", "in memory is lost")
		c.Kill(3)
		expect("status", "restart it, or repair")
		c.Kill(2)
		expect("status", "restart them at the same addresses")
	})
}

func TestStatusAfterASeedHasCrashed(t *testing.T) {
	run(t, func(c *terminal) {
		c.prints("status", 0, "!seeds")
		c.Kill(2)
		c.do(c.T.Context(), io.Discard, "status") // asks the dead node, as an open page does
		c.SettleAmong(1, 3)
		c.Eventually("the request is a dead letter", func() bool { return c.Node(1).System().DeadLetters().NodeRemoved > 0 })
		c.prints("status", 0, "seeds that are not members: n2:1;", `\nn1:1 +0 +0 `)
		c.Restart(2)
		c.Settle()
		c.prints("status", 0, "!seeds")
	})
}
