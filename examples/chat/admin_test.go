package main

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// A node with -admin is ready once it is up, and a caller with the token can make it leave.
func TestSystemAdmin(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	const token = "0123456789abcdef"
	t.Setenv("PANDO_TOKEN", token)
	g := newTestCluster(t, 1)
	admin := proctest.Ports(t, 1)[0]
	p := g.start(0, "-admin", admin)
	ask := func(method, path string) error {
		req, err := http.NewRequestWithContext(t.Context(), method, "http://"+admin+path, nil)
		if err != nil {
			return err
		}
		req.Header.Set("Authorization", "Bearer "+token)
		resp, err := web.Do(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("%s %s: %s", method, path, resp.Status)
		}
		return nil
	}
	proctest.Eventually(t, upTime, func() error { return ask("GET", "/ready") })
	if err := ask("POST", "/leave"); err != nil {
		t.Error(err)
	}
	if code := p.Ends(leaveTimeout + upTime); code != 0 {
		t.Errorf("got exit code %d", code)
	}
}
