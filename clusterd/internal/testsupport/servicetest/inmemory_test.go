package servicetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// The nodes use loopback, because a simulated network implies InMemory.
func TestDataInMemoryMustBeChosen(t *testing.T) {
	const missing, both = "or set InMemory", "InMemory cannot be combined with Store"
	disk := new(store.Memory)
	type note struct{ Text string }
	read := entity.NewMethod[string, string](entity.Define[note]("note"), "read").
		Handle(func(c *entity.Context[note], _ string) (string, error) { return c.State.Text, nil })
	for name, c := range map[string]struct {
		service clusterd.Service
		want    string // in the error
	}{
		"durable without a store": {durable.Host(durable.Config{}, accounts), missing},
		"typed without a store":   {entity.Host(embedded.New(durable.Config{}), read), missing},
		"ring without a store":    {ring.Host(ring.Config{}), missing},
		"durable with both":       {durable.Host(durable.Config{Store: disk, InMemory: true}, accounts), both},
		"ring with both":          {ring.Host(ring.Config{Store: disk, InMemory: true}), both},
		"durable in memory":       {durable.Host(durable.Config{InMemory: true}, accounts), ""},
		"typed in memory":         {entity.Host(embedded.New(durable.Config{InMemory: true}), read), ""},
		"ring in memory":          {ring.Host(ring.Config{InMemory: true}), ""},
		"proxy":                   {durable.Proxy(durable.Config{}, accounts), ""},
	} {
		t.Run(name, func(t *testing.T) {
			node, err := clusterd.Start(t.Context(), clusterd.Config{
				Name: "test", Listen: "127.0.0.1:0", FoundAlone: true, Logger: quiet, Services: []clusterd.Service{c.service},
			})
			if err == nil {
				defer node.Close()
			}
			if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}
