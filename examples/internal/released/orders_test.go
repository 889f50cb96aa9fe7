package released

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// ordersRequest is a request to the sample orders.
type ordersRequest struct {
	route, body string
	status      int
}

// ordersRequests use every route of the sample. The card "offline" keeps an order open.
var ordersRequests = []ordersRequest{
	{"POST /wallets/ada/deposit", "500", http.StatusOK},
	{"POST /wallets/ada/transfer", `{"To": "bob", "Cents": 200}`, http.StatusOK},
	{"POST /wallets/ada/freeze", "true", http.StatusOK},
	{"POST /wallets/bob/deposit", "-1", http.StatusBadRequest},
	{"GET /wallets/ada", "", http.StatusOK},
	{"POST /orders/1", `{"Customer": "ada", "Card": "offline", "Seller": "bob", "Cents": 100}`, http.StatusOK},
	{"GET /customers/ada/orders?after=1", "", http.StatusOK},
	{"POST /orders/1/deliver", "", http.StatusConflict},
	{"POST /orders/1/cancel", `"too slow"`, http.StatusOK},
	{"GET /orders/1", "", http.StatusOK},
	{"GET /orders/1/history", "", http.StatusOK},
	{"GET /orders/2", "", http.StatusNotFound},
	{"GET /reports/no.date", "", http.StatusBadRequest}, // unlike a 404, this shows that the route exists
}

// TestSystemOrdersRoutes is like TestAdminRoutes for the sample orders. It uses PostgreSQL, with which
// one node is enough.
func TestSystemOrdersRoutes(t *testing.T) {
	longOnly(t)
	url, program, ports := postgrestest.Database(t), build(t, "examples/orders"), proctest.Ports(t, 3)
	proctest.StartCommand(t, exec.Command(program, "-postgres", url, "-listen", ports[0], "-seeds", ports[0], "-http", ports[1], "-admin", ports[2])).
		Says(time.Minute, "serving http://")
	var lines []string
	for _, r := range ordersRequests {
		for _, property := range r.describe(t, ports[1]) {
			lines = append(lines, r.route+"|"+property+"\n")
		}
	}
	slices.Sort(lines)
	checkProperties(t, "orders-routes.txt", slices.Compact(lines))
}

// describe retries until the response has the expected status, since the node may still be starting.
func (r ordersRequest) describe(t *testing.T, address string) (properties []string) {
	method, target, _ := strings.Cut(r.route, " ")
	proctest.Eventually(t, time.Minute, func() error {
		request, err := http.NewRequest(method, "http://"+address+target, strings.NewReader(r.body))
		must(t, err)
		request.Header.Set("Idempotency-Key", target)
		response, err := (&http.Client{Timeout: time.Minute}).Do(request)
		must(t, err)
		defer response.Body.Close()
		if response.StatusCode != r.status {
			body, _ := io.ReadAll(response.Body) // only for the message
			return fmt.Errorf("%s: got %s %q, want %d", r.route, response.Status, body, r.status)
		}
		properties = describeResponse(t, response)
		return nil
	})
	return properties
}
