package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestRestoreRefusesAnUnexpandedDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	s := &movingShop{T: t}
	s.pandoctl([]string{"restore", "a,~/b", "backup"}, 2, "directory 2", "shell")
}

func TestAdminAddressIsPrintedWithoutItsPassword(t *testing.T) {
	s := &movingShop{T: t}
	for _, form := range []string{"postgres://u:%s@127.0.0.1/d", "u:%s@127.0.0.1:7080", "htp://u:%s@127.0.0.1", "http://u:a %s@127.0.0.1", "http://u:a@%s/b@127.0.0.1"} {
		s.admin = fmt.Sprintf(form, wrongPassword)
		s.pandoctl([]string{"status"}, 2, "want an address")
	}

	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/b/ready" {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	defer proxy.Close()
	base := "http://u:" + wrongPassword + "@" + proxy.Listener.Addr().String()
	s.admin = strings.Replace(base, "u:", "", 1) + "/a," + base + "/b"
	s.pandoctl([]string{"status"}, 3, "is not ready")
}
