package main

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestRestoreRefusesAnUnexpandedDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	s := &movingShop{T: t}
	s.pandoctl([]string{"restore", "a,~/b", "backup"}, 2, "directory 2", "shell")
}

func TestAdminAddressIsPrintedWithoutItsPassword(t *testing.T) {
	s := &movingShop{T: t, admin: "postgres://u:" + wrongPassword + "@127.0.0.1/d"}
	s.pandoctl([]string{"status"}, 2, "want an address")

	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/b/ready" {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	defer proxy.Close()
	base := "http://u:" + wrongPassword + "@" + proxy.Listener.Addr().String()
	s.admin = base + "/a," + base + "/b"
	s.pandoctl([]string{"status"}, 3, "is not ready")
}
