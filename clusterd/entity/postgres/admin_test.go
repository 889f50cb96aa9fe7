package postgres_test

import (
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

func TestSystemAdminReportsDatabase(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c := newCluster(t)
	pool, proxy := newDatabase(t).proxied()
	handler, err := admin.New(c.start(shortLease.New(pool)).Node, admin.Config{})
	c.must(err)
	fetch := func(path string) string {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("GET", "http://localhost"+path, nil))
		return fmt.Sprint("status ", w.Code, " ", w.Body)
	}
	shows := func(path string, texts ...string) {
		t.Helper()
		c.eventually(func() (err error) {
			for _, text := range texts {
				err = errors.Join(err, lacks(fetch(path), text))
			}
			return err
		})
	}
	c.add("ada", 1, 1)
	shows("/ready", "status 200")
	shows("/shards", "n1:1", "16383")
	shows("/overview", "PostgreSQL", "typed:account")
	shows("/metrics", "pando_database_available 1", "pando_store_shards_without_primary 0")

	page, err := os.ReadFile("../../../docs/reference/metrics.md")
	c.must(err)
	metrics := func(pattern, text string) string {
		var all []string
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			all = append(all, m[1]+" "+m[2])
		}
		slices.Sort(all)
		return fmt.Sprint(all)
	}
	c.must(differs("documented metrics", metrics("`pando_database_(\\w+)` \\| (\\w+)", string(page)), metrics(`TYPE pando_database_(\w+) (\w+)`, fetch("/metrics"))))

	proxy.Block()
	shows("/ready", "status 503", "the database is unavailable")
	shows("/alive", "status 200")
	shows("/overview", "database_unavailable", "once they can use the database")
	shows("/metrics", "pando_database_available 0", "pando_store_shards_without_primary 4")
}
