package app

import (
	"strings"
	"testing"
)

func TestBannerPointsPandoctlAtItsNode(t *testing.T) {
	for address, want := range map[string]string{
		defaultAdminAddress: "export PANDO_TOKEN=generated\n",
		"127.0.0.1:9":       "export PANDO_TOKEN=generated PANDO_ADMIN=127.0.0.1:9\n",
	} {
		c := Config{AdminAddress: address}
		c.Admin.Token = "generated"
		if got := c.banner(accessFile{Token: "generated"}); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want the suffix %q", got, want)
		}
	}
}
