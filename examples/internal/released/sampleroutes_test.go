package released

import (
	"errors"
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

// sampleRequest is an HTTP request to a sample.
type sampleRequest struct {
	route, body string
	status      int
}

// ordersRequests use every route of the sample. The card "offline" keeps an order open.
var ordersRequests = []sampleRequest{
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

// listRooms reads an index, which lags behind the writes.
const listRooms = "GET /api/rooms"

// durableChatRequests use every route of the sample, and thereby the formats of package entityhttp.
var durableChatRequests = []sampleRequest{
	{"GET /", "", http.StatusOK},
	{"POST /api/rooms/general/lines", `{"User": "ada", "Text": "Hello"}`, http.StatusCreated},
	{"POST /api/rooms/rejected/lines", `{"User": "ada"}`, http.StatusConflict},
	{"POST /api/rooms/malformed/lines", "{", http.StatusBadRequest},
	{"GET /api/rooms/general/lines?after=2&limit=10&reverse=true", "", http.StatusOK},
	{"GET /api/rooms/general/events", "", http.StatusOK},
	{listRooms, "", http.StatusOK},
	{"HEAD /api/openapi.json", "", http.StatusOK}, // package entityhttp tests the document
}

// clusterRequests use every route of the sample.
var clusterRequests = []sampleRequest{
	{"POST /polls/lunch/soup", "", http.StatusOK},
	{"GET /polls/lunch/soup", "", http.StatusOK},
	{"GET /greetings", "", http.StatusOK},
}

func TestSystemOrdersRoutes(t *testing.T) {
	longOnly(t)
	ports := proctest.Ports(t, 3)
	checkSampleRoutes(t, "orders", ordersRequests, ports, "-postgres", postgrestest.Database(t), "-admin", ports[2])
}

func TestSystemDurableChatRoutes(t *testing.T) {
	longOnly(t)
	checkSampleRoutes(t, "durablechat", durableChatRequests, proctest.Ports(t, 2), "-postgres", postgrestest.Database(t))
}

func TestSystemClusterRoutes(t *testing.T) {
	longOnly(t)
	checkSampleRoutes(t, "cluster", clusterRequests, proctest.Ports(t, 2))
}

// checkSampleRoutes is like TestAdminRoutes for a sample. It starts one node, so a sample that stores data needs
// PostgreSQL.
func checkSampleRoutes(t *testing.T, name string, requests []sampleRequest, ports []string, flags ...string) {
	flags = append(flags, "-listen", ports[0], "-seeds", ports[0], "-http", ports[1])
	proctest.StartCommand(t, exec.Command(build(t, "examples/"+name), flags...))
	var lines []string
	for _, r := range requests {
		for _, property := range r.describe(t, ports[1]) {
			lines = append(lines, r.route+"|"+property+"\n")
		}
	}
	slices.Sort(lines)
	checkProperties(t, name+"-routes.txt", slices.Compact(lines))
}

// describe retries until the response has the expected status, since the node may still be starting.
func (r sampleRequest) describe(t *testing.T, address string) (properties []string) {
	method, target, _ := strings.Cut(r.route, " ")
	proctest.Eventually(t, time.Minute, func() error {
		request, err := http.NewRequest(method, "http://"+address+target, strings.NewReader(r.body))
		must(t, err)
		request.Header.Set("Idempotency-Key", target)
		response, err := (&http.Client{Timeout: time.Minute}).Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != r.status {
			body, _ := io.ReadAll(response.Body) // only for the message
			return fmt.Errorf("%s: got %s %q, want %d", r.route, response.Status, body, r.status)
		}
		properties = describeResponse(t, response)
		if r.route == listRooms && len(properties) == 1 {
			return errors.New("the index of rooms is still empty")
		}
		return nil
	})
	return properties
}
