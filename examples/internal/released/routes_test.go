package released

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// adminRequests and typedRequests use every route and argument of the admin service.
var adminRequests = []string{
	"GET /", "GET /page/", "GET /startup", "GET /ready", "GET /alive", "GET /metrics", "GET /events",
	"GET /cluster", "GET /why?member=n2:1", "GET /node?at=n2:1", "GET /nodes", "GET /peers",
	"GET /shards", "GET /shards?kind=echo", "GET /topics", "GET /tables", "GET /overview",
	"POST /leave?dry-run=true&at=n2:1", "POST /down?dry-run=true&member=n2:1", "POST /finalize?dry-run=true",
	"POST /shutdown?dry-run=true", "POST /recover?dry-run=true", "POST /yield?dry-run=true",
	"POST /move?dry-run=true&shard=0&to=n2:1", "POST /loglevel?level=warn", "POST /backup?store=durable",
	"GET /safe-to-stop?member=n2:1&wait=1s", "POST /backup-cluster?dry-run=true", "GET /debug/pprof/goroutine",
}

// typedRequests are for a node with typed entities. PARKED stands for the ID of a parked send.
var typedRequests = []string{
	"GET /metrics", "GET /node", "GET /entities?scope=node", "GET /stacks?scope=node", "GET /types?scope=node", "GET /history?scope=node",
	"GET /entity?kind=page&id=timers&contents=true", "GET /entity?kind=page&id=task&contents=true",
	"GET /entity?kind=label&id=label&contents=true", "GET /entity?kind=page&id=sends-pending&scope=node",
	"GET /parked?kind=page&scope=node", "GET /parked?id=PARKED", "GET /projections",
	"POST /retry?dry-run=true&id=PARKED", "POST /discard?dry-run=true&id=PARKED", "POST /drop-projection?dry-run=true&name=audit",
}

// TestAdminRoutes checks that each response still has the properties that it had in a release. Each
// line of the file has a request and one property. Package admin tests the JSON keys that a healthy
// cluster omits.
func TestAdminRoutes(t *testing.T) { checkProperties(t, "routes.txt", describeRoutes(t)) }

// TestTypedAdminRoutes is like TestAdminRoutes for typed entities with pending, stuck and failed work.
// It has one node, so that the responses do not depend on where the entities run.
func TestTypedAdminRoutes(t *testing.T) {
	var lines []string
	c := &cluster{dir: t.TempDir(), engine: datadir.Bolt, typed: newTypedApp(false)}
	c.run(t, func() {
		send := c.startAdmin(c.Add())
		c.finalize()
		c.writeProjected()
		c.writeTyped("")
		time.Sleep(30 * time.Second) // until the blocked handler counts as stuck
		var parked struct{ Sends [1]struct{ ID string } }
		must(c.T, json.Unmarshal(send("GET /parked").Body.Bytes(), &parked))
		lines = describeRequests(c.T, typedRequests, func(request string) *httptest.ResponseRecorder {
			return send(strings.ReplaceAll(request, "PARKED", parked.Sends[0].ID))
		})
	})
	checkProperties(t, "typed-routes.txt", lines)
}

// checkProperties checks that each line of the named file is among the present lines.
func checkProperties(t *testing.T, name string, present []string) {
	forEachRelease(t, name, func(*testing.T) []byte {
		return []byte(strings.Join(present, ""))
	}, func(t *testing.T, recorded []byte) {
		for line := range strings.Lines(string(recorded)) {
			if !slices.Contains(present, line) {
				t.Errorf("no longer true: %s", strings.TrimSpace(line))
			}
		}
	})
}

var (
	indexLine   = regexp.MustCompile(`(?m)^(GET|POST) /\S+`)
	metricType  = regexp.MustCompile(`(?m)^# TYPE pando_.*`)
	metricLine  = regexp.MustCompile(`(?m)^(pando_\w+)\{(.*)\}`)
	metricLabel = regexp.MustCompile(`(\w+)="`)
	eventData   = regexp.MustCompile(`(?m)^data: (.*)`)
)

func describeRoutes(t *testing.T) (lines []string) {
	c := &cluster{dir: t.TempDir(), engine: datadir.Bolt}
	c.run(t, func() {
		c.startNodes()
		send := c.startAdmin(1)
		c.startAdmin(2)
		c.startAdmin(3)
		c.writeReplicated()
		for id := range 100 { // enough for every node to host some
			_, err := actor.Ask[*text](c.T.Context(), sharding.Ref(c.Node(1), echoes, fmt.Sprint(id)).With(wrapperspb.String("")).Within(time.Minute))
			must(c.T, err)
		}
		time.Sleep(time.Minute) // until nothing moves
		for _, route := range indexLine.FindAllString(send("GET /").Body.String(), -1) {
			route = strings.ReplaceAll(route, "{name...}", "goroutine")
			if *recording != "" && !slices.ContainsFunc(slices.Concat(adminRequests, typedRequests), func(r string) bool { return strings.HasPrefix(r+"?", route+"?") }) {
				c.T.Errorf("add %s to adminRequests", route)
			}
		}
		lines = describeRequests(c.T, adminRequests, send)
	})
	return lines
}

func describeRequests(t *testing.T, requests []string, send func(string) *httptest.ResponseRecorder) (lines []string) {
	for _, request := range requests {
		for _, property := range describeResponse(t, send(request).Result()) {
			if !strings.HasPrefix(property, ".problems[]") { // a healthy cluster need not have any
				lines = append(lines, request+"|"+property+"\n")
			}
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// describeResponse lists the status, media type, JSON keys and metrics of a response.
func describeResponse(t *testing.T, response *http.Response) []string {
	content, err := io.ReadAll(response.Body)
	must(t, err)
	mediaType, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";")
	body, properties := string(content), []string{fmt.Sprint(response.StatusCode, " ", mediaType)}
	switch mediaType {
	case "application/json":
		properties = append(properties, describeJSON(t, "", content)...)
	case "text/event-stream":
		if first := eventData.FindStringSubmatch(body); first != nil {
			properties = append(properties, describeJSON(t, "", []byte(first[1]))...)
		}
	case "text/plain":
		properties = append(properties, metricType.FindAllString(body, -1)...)
		for _, metric := range metricLine.FindAllStringSubmatch(body, -1) {
			for _, label := range metricLabel.FindAllStringSubmatch(metric[2], -1) {
				properties = append(properties, metric[1]+" has label "+label[1])
			}
		}
	}
	return properties
}

// describeJSON lists the path and type of every scalar in a JSON value.
func describeJSON(t *testing.T, path string, value json.RawMessage) (scalars []string) {
	switch value[0] {
	case '{':
		var object map[string]json.RawMessage
		must(t, json.Unmarshal(value, &object))
		for key, element := range object {
			scalars = append(scalars, describeJSON(t, path+"."+key, element)...)
		}
	case '[':
		var array []json.RawMessage
		must(t, json.Unmarshal(value, &array))
		for _, element := range array {
			scalars = append(scalars, describeJSON(t, path+"[]", element)...)
		}
	case '"':
		return []string{path + " string"}
	case 't', 'f':
		return []string{path + " boolean"}
	case 'n': // null has no type
	default:
		return []string{path + " number"}
	}
	return scalars
}
