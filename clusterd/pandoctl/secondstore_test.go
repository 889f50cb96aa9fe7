package main

import (
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// messageLog collects the lines of all nodes.
type messageLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *messageLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *messageLog) count(message string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(l.text.String(), message)
}

// All seeds return with empty disks, while the two nodes with the data are cut off.
func TestStatusKeepsReportingASecondStore(t *testing.T) {
	t.Parallel()
	var log messageLog
	runWith(t, 5, func(int) clusterd.Config {
		return clusterd.Config{
			Seeds: []string{"n1:1", "n2:1", "n3:1"}, Symmetric: true, Logger: slog.New(slog.NewTextHandler(&log, nil)),
			Services: []clusterd.Service{durableOn(new(store.Memory))},
		}
	}, nil, func(c *terminal) {
		time.Sleep(10 * time.Second)
		c.Split([]int{1, 2, 3}, []int{4, 5})
		for i := 1; i <= 3; i++ {
			c.Kill(i)
		}
		for i := 1; i <= 3; i++ {
			c.Restart(i)
		}
		time.Sleep(20 * time.Second)
		for _, message := range []string{"formed a new cluster", "creating a new, empty store"} {
			if n := log.count(message); n != 2 {
				c.T.Errorf("got %d lines with %q, want one for each cluster", n, message)
			}
		}
		for i := 1; i <= 3; i++ {
			if _, err := admin.New(c.Node(i), admin.Config{Token: token}); err != nil {
				c.T.Fatal(err)
			}
		}
		defer c.serve(c.Add(), admin.Config{}).Close()
		c.HealAll()
		for range 10 {
			time.Sleep(30 * time.Second)
			c.want(1, "started with empty disks", "status", "-admin", "n6:1")
		}
		if s, err := durable.StatusOf(c.Node(4)); err != nil || c.Node(4).Healthy() == nil {
			c.T.Fatalf("got %+v, %v; want a node that still looks for its cluster", s, err)
		}
		c.Kill(4)
		c.Kill(5)
		time.Sleep(70 * time.Second)
		c.must("status", "-admin", "n6:1")
	})
}
