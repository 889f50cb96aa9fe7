package admin_test

import (
	"errors"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

func TestStoppedProjectionShowsInMetrics(t *testing.T) {
	orders, sales := entity.Define[int]("order"), entity.NewProjection("sales")
	pay, paid := entity.NewCommand[int](orders, "pay"), entity.NewEvent[int](orders, "paid")
	service := entity.Config{MaxFeedBytes: 1}.Host(durable.Host(durable.Config{Shards: 2, Expect: 1}).(entity.Backend),
		pay.Handle(func(c *entity.Context[int], n int) error { paid.Emit(c, n); return nil }),
		sales.Handle(entity.OnEvent(paid, func(*entity.Attempt, entity.Record[int]) error { return errors.New("broken") })),
	)
	clustertest.Run(t, 1, func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{service}} }, func(k *clustertest.Kit) {
		if err := pay.Call(k.T.Context(), k.Node(1), "o1", 5); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		registry, page := prometheus.NewRegistry(), httptest.NewRecorder()
		registry.MustRegister(admin.Collector(k.Node(1)))
		promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(page, httptest.NewRequest("GET", "/", nil))
		for _, want := range []string{
			`pando_entity_projection_lag_seconds{projection="sales"} 5`,
			`pando_entity_projection_behind{projection="sales"} 1`,
			`pando_entity_projection_stopped_shards{projection="sales"} 1`,
			`pando_entity_feed_full_shards 1`,
		} {
			if !strings.Contains(page.Body.String(), want) {
				k.T.Errorf("the metrics lack %s", want)
			}
		}
	})
}
