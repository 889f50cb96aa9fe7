package released

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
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
	"POST /drain?dry-run=true&at=n2:1",
}

// actorRequests are for a node without a store.
var actorRequests = []string{"GET /metrics", "GET /overview", "GET /safe-to-stop", "POST /drain"}

// typedRequests are for a node with typed entities. PARKED stands for the ID of a parked send, REVISION
// for the revision of a state, and FAILING for the record at which the projection has stopped. NEXT_ID and
// NEXT_RECORD continue a first page.
var typedRequests = []string{
	"GET /metrics", "GET /node", "GET /entities?scope=node", "GET /stacks?scope=node", "GET /types?scope=node", "GET /history?scope=node",
	"GET /entity?kind=page&id=timers&contents=true", "GET /entity?kind=page&id=task&contents=true",
	"GET /entity?kind=label&id=label&contents=true", "GET /entity?kind=page&id=sends-pending&scope=node",
	"GET /parked?kind=page&scope=node", "GET /parked?id=PARKED", "GET /projections",
	"POST /retry?dry-run=true&id=PARKED", "POST /discard?dry-run=true&id=PARKED", "POST /drop-projection?dry-run=true&name=audit",
	"GET /entity?kind=shelf&id=items&contents=true", "GET /entity?kind=shelf&id=loansa&contents=true", "GET /state?kind=page&id=city",
	"POST /replace-state?dry-run=true&kind=page&id=city&version=2&revision=REVISION&state={}",
	"POST /cancel?dry-run=true&kind=page&id=timers&name=a", "POST /delete?dry-run=true&kind=page&id=city",
	"POST /delete-item?dry-run=true&kind=shelf&id=items&map=numbered&key=2", "POST /clear-map?dry-run=true&kind=shelf&id=items&map=named",
	"GET /list?kind=page&prefix=s&limit=1", "GET /list?kind=page&after=NEXT_ID", "GET /list?kind=page&states=true",
	"GET /dump?kind=page&id=timers", "GET /dump?kind=page&id=timers&after=NEXT_RECORD",
	"GET /dump?kind=shelf&id=items&map=numbered&reverse=true&limit=1", "GET /dump?kind=shelf&id=signed&history=true",
	"POST /purge?dry-run=true&kind=page&id=city", `POST /purge?dry-run=true&kind=page&ids=["city","task"]`,
	"GET /index?kind=shelf&name=by-room", "POST /reindex?dry-run=true&kind=shelf&name=by-room",
	"POST /resume-projection?dry-run=true&name=audit", "POST /skip-event?dry-run=true&name=audit&kind=label&id=label&number=FAILING",
	"POST /rebuild-projection?name=audit&accept-partial-history=true", "POST /start-rebuild?dry-run=true&name=audit",
}

// TestAdminRoutes checks that each response still has the properties that it had in the release. Each
// line of the file has a request and one property. Package admin tests the JSON keys that a healthy
// cluster omits.
func TestAdminRoutes(t *testing.T) { checkProperties(t, "routes.txt", describeRoutes(t)) }

// TestTypedAdminRoutes is like TestAdminRoutes for typed entities with pending, stuck and failed work.
// It has one node, so that the responses do not depend on where the entities run.
func TestTypedAdminRoutes(t *testing.T) {
	var lines []string
	c := &cluster{dir: t.TempDir(), typed: recordingApp()}
	c.run(t, func() {
		send := c.startAdmin(c.Add())
		c.writeProjected()
		c.writeTyped("")
		time.Sleep(30 * time.Second) // until the blocked handler counts as stuck
		var parked struct{ Sends [1]struct{ ID string } }
		must(c.T, json.Unmarshal(send("GET /parked").Body.Bytes(), &parked))
		var state struct{ Revision string }
		must(c.T, json.Unmarshal(send("GET /state?kind=page&id=city").Body.Bytes(), &state))
		var status struct {
			Projections [1]struct {
				Failing [1]struct{ Number json.Number }
			}
		}
		must(c.T, json.Unmarshal(send("GET /projections").Body.Bytes(), &status))
		next := func(request string) string {
			var page struct{ Next string }
			must(c.T, json.Unmarshal(send(request).Body.Bytes(), &page))
			return url.QueryEscape(page.Next)
		}
		values := strings.NewReplacer("PARKED", parked.Sends[0].ID, "REVISION", state.Revision, "FAILING", status.Projections[0].Failing[0].Number.String(),
			"NEXT_ID", next("GET /list?kind=page&limit=1"), "NEXT_RECORD", next("GET /dump?kind=page&id=timers&limit=1"))
		lines = describeRequests(c.T, typedRequests, func(request string) *httptest.ResponseRecorder {
			return send(values.Replace(request))
		})
	})
	checkProperties(t, "typed-routes.txt", lines)
}

// TestActorAdminRoutes is like TestAdminRoutes for a cluster of actors.
func TestActorAdminRoutes(t *testing.T) {
	var lines []string
	host := func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{sharding.Host(echoes)}} }
	clustertest.Run(t, nodeCount, host, func(k *clustertest.Kit) {
		c := &cluster{Kit: k}
		send := c.startAdmin(1)
		c.startAdmin(2)
		c.startAdmin(3)
		c.startEchoes()
		lines = describeRequests(c.T, actorRequests, send)
	})
	checkProperties(t, "actor-routes.txt", lines)
}

// checkProperties checks that each line of the named file is among the present lines.
func checkProperties(t *testing.T, name string, present []string) {
	forEachRelease(t, name, func(*testing.T) []byte {
		return []byte(strings.Join(present, ""))
	}, func(t *testing.T, recorded []byte) {
		for line := range strings.Lines(string(recorded)) {
			if !slices.Contains(present, line) && !isRemoved(line) {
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
)

func describeRoutes(t *testing.T) (lines []string) {
	c := &cluster{dir: t.TempDir()}
	c.run(t, func() {
		c.startNodes()
		send := c.startAdmin(1)
		c.startAdmin(2)
		c.startAdmin(3)
		c.writeReplicated()
		c.startEchoes()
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

func (c *cluster) startEchoes() {
	for id := range 100 { // enough for every node to host some
		_, err := actor.Ask[*text](c.T.Context(), sharding.Ref(c.Node(1), echoes, fmt.Sprint(id)).With(wrapperspb.String("")).Within(time.Minute))
		must(c.T, err)
	}
	time.Sleep(time.Minute) // until nothing moves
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
	mediaType, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";")
	properties := []string{fmt.Sprint(response.StatusCode, " ", mediaType)}
	if mediaType == "text/event-stream" {
		return append(properties, describeFirstEvent(t, response.Body)...)
	}
	content, err := io.ReadAll(response.Body)
	must(t, err)
	switch body := string(content); mediaType {
	case "application/json", "application/problem+json":
		properties = append(properties, describeJSON(t, "", content)...)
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

// describeFirstEvent describes the data of a stream's first event, without waiting for the stream to end.
func describeFirstEvent(t *testing.T, stream io.Reader) []string {
	for lines := bufio.NewScanner(stream); lines.Scan(); {
		if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
			return describeJSON(t, "", []byte(data))
		}
	}
	return nil
}

// describeJSON lists the path and type of every scalar in a JSON value.
func describeJSON(t *testing.T, path string, value json.RawMessage) (scalars []string) {
	if len(value) == 0 { // the response to HEAD
		return nil
	}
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
