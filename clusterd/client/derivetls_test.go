package client_test

import (
	"context"
	"crypto/tls"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestDeriveTLS(t *testing.T) {
	secrets := []string{"a join secret of a test, 32 byte"}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "test", Listen: "127.0.0.1:0", FoundAlone: true, JoinSecrets: secrets, DeriveTLS: true,
		Services: []clusterd.Service{sharding.Proxy(), client.Gateway()},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	for name, c := range map[string]struct {
		change func(*client.Config)
		want   string // in the error
	}{
		"derived": {func(*client.Config) {}, ""},
		"reserved name": {func(c *client.Config) {
			c.DeriveTLS, c.Transport.TLS = false, &tls.Config{ServerName: "Pando cluster authority"}
		}, ""},
		"no secret":        {func(c *client.Config) { c.Transport.Secrets = nil }, "set Transport.Secrets"},
		"own certificates": {func(c *client.Config) { c.Transport.TLS = new(tls.Config) }, "combined with TLS"},
		"plaintext":        {func(c *client.Config) { c.Transport.Plaintext = true }, "combined with Plaintext"},
	} {
		cfg := client.Config{Name: "test", Nodes: []string{node.Self().Address}, DeriveTLS: true}
		cfg.Transport.Secrets = secrets
		c.change(&cfg)
		caller, err := client.Connect(ctx, cfg)
		if err == nil {
			caller.Close()
		}
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got error %v, want %q", name, err, c.want)
		}
	}
}
