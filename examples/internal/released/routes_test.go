package released

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding"
)

// adminRequests use every route and argument of the admin service.
var adminRequests = []string{
	"GET /", "GET /page/", "GET /startup", "GET /ready", "GET /alive", "GET /metrics", "GET /events",
	"GET /cluster", "GET /why?member=n2:1", "GET /node?at=n2:1", "GET /nodes", "GET /peers",
	"GET /shards", "GET /shards?kind=echo", "GET /topics", "GET /tables", "GET /overview",
	"POST /leave?dry-run=true&at=n2:1", "POST /down?dry-run=true&member=n2:1", "POST /finalize?dry-run=true",
	"POST /shutdown?dry-run=true", "POST /recover?dry-run=true", "POST /yield?dry-run=true",
	"POST /move?dry-run=true&shard=0&to=n2:1", "POST /loglevel?level=warn", "POST /backup?store=durable",
}

// TestAdminRoutes checks that each response still has the properties that it had in a release. Each
// line of the file has a request and one property. Package admin tests the JSON keys that a healthy
// cluster omits.
func TestAdminRoutes(t *testing.T) {
	present := describeRoutes(t)
	forEachRelease(t, "routes.txt", func(*testing.T) []byte {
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
	c := &cluster{dir: t.TempDir()}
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
			if *recording != "" && !slices.ContainsFunc(adminRequests, func(r string) bool { return strings.HasPrefix(r+"?", route+"?") }) {
				c.T.Errorf("add %s to adminRequests", route)
			}
		}
		for _, request := range adminRequests {
			for _, property := range describeResponse(c.T, send(request)) {
				if !strings.HasPrefix(property, ".problems[]") { // a healthy cluster need not have any
					lines = append(lines, request+"|"+property+"\n")
				}
			}
		}
	})
	slices.Sort(lines)
	return slices.Compact(lines)
}

// describeResponse lists the status, media type, JSON keys and metrics of a response.
func describeResponse(t *testing.T, w *httptest.ResponseRecorder) []string {
	mediaType, _, _ := strings.Cut(w.Header().Get("Content-Type"), ";")
	body, properties := w.Body.String(), []string{fmt.Sprint(w.Code, " ", mediaType)}
	switch mediaType {
	case "application/json":
		properties = append(properties, describeJSON(t, "", []byte(body))...)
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
