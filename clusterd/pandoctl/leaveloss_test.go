package main

import (
	"log/slog"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestStopByCommandFailsIfWorkIsLost(t *testing.T) {
	const lost = "its leave has lost queued work"
	worker := actor.Func(func(_ *actor.Context[time.Duration], d time.Duration) error { time.Sleep(d); return nil })
	blocked := actor.NewKind("worker", func(string) actor.Behavior[time.Duration] { return worker() })
	for name, tt := range map[string]struct {
		nodes   int
		line    []string
		job     time.Duration // node 1 has 100 of them
		blocked bool          // an entity does not finish its handler
		code    int
		want    string
		fails   bool // Run returns an error on node 1
	}{
		"leave":                {3, []string{"leave", "n1:1"}, time.Millisecond, false, 0, "", false},
		"leave with a loss":    {3, []string{"leave", "n1:1"}, time.Second, false, 1, lost, true},
		"from another member":  {3, []string{"leave", "n1:1", "-admin", "n2:1"}, time.Second, false, 1, lost, true},
		"the last member":      {1, []string{"leave", "n1:1"}, time.Second, false, 1, lost, true},
		"leave that times out": {3, []string{"leave", "n1:1", "-admin", "n2:1"}, 0, true, 1, "before it finished leaving", true},
		"shutdown":             {3, []string{"shutdown"}, time.Millisecond, false, 0, "", false},
		"shutdown with a loss": {3, []string{"shutdown"}, time.Second, false, 0, "", true},
	} {
		t.Run(name, func(t *testing.T) {
			runWith(t, tt.nodes, func(i int) clusterd.Config {
				cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
				if i == 1 {
					cfg.Services = []clusterd.Service{sharding.Host(blocked)}
				}
				return cfg
			}, nil, func(c *terminal) {
				node := c.Node(1)
				ref, err := actor.Spawn(node.System(), "", worker)
				if err != nil {
					c.T.Fatal(err)
				}
				for range 100 {
					ref.Tell(tt.job)
				}
				if tt.blocked {
					blocked.Ref(node.System(), "a").Tell(time.Minute)
					c.T.Cleanup(func() { time.Sleep(time.Minute) })
				}
				c.want(tt.code, tt.want, tt.line...)
				if err := node.Run(c.T.Context()); (err != nil) != tt.fails {
					c.T.Errorf("Run returned %v, want an error: %t", err, tt.fails)
				}
				for i := 2; i <= tt.nodes && tt.line[0] == "shutdown"; i++ {
					if err := c.Node(i).Run(c.T.Context()); err != nil {
						c.T.Errorf("node %d has lost nothing, but Run returned %v", i, err)
					}
				}
			})
		})
	}
}
