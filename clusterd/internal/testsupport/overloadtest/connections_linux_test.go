package overloadtest

import (
	"fmt"
	"net"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

func TestSystemIdleConnectionsLeaveDescriptorsForTheStore(t *testing.T) {
	longtest.Only(t)
	p := startCluster(t, 1, 1024)[0]
	for address, request := range map[string]string{p.http: "GET /get/a/0 HTTP/1.1\r\nHost: test\r\n\r\n", p.admin: "", p.address: ""} {
		for range 1100 {
			c, err := net.Dial("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			fmt.Fprint(c, request) // the node may have closed the connection
		}
	}
	p.client = &http.Client{Transport: new(http.Transport), Timeout: time.Minute}
	eventually(t, "a new client is served", func() error { _, err := p.call("get", "a", 0); return err })
	for i := range 30 { // enough for the store to need new files
		p.must("fill", strconv.Itoa(i), 1<<20)
	}
	if _, err := fetch(p.client, "http://"+p.admin+"/alive"); err != nil {
		t.Error(err)
	}
}

func TestSystemNodeSurvivesLeakedDescriptors(t *testing.T) {
	longtest.Only(t)
	p := startCluster(t, 1, 1024)[0]
	p.must("leak", "files", 5)
	for i := range 30 {
		eventually(t, "a write succeeds", func() error { _, err := p.call("fill", strconv.Itoa(i), 1<<20); return err })
	}
}
