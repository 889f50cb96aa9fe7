package main

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestPublicAddressNeedsThePassword(t *testing.T) {
	for _, c := range []struct {
		local, password, given string
		want                   int
	}{
		{"127.0.0.1", "", "", http.StatusNotFound},
		{"::1", "", "", http.StatusNotFound},
		{"192.0.2.1", "", "", http.StatusForbidden},
		{"192.0.2.1", "sesame", "", http.StatusUnauthorized},
		{"127.0.0.1", "sesame", "wrong", http.StatusUnauthorized},
		{"192.0.2.1", "sesame", "sesame", http.StatusNotFound},
	} {
		t.Setenv(passwordEnv, c.password)
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(c.local)})
		r, w := httptest.NewRequestWithContext(ctx, "GET", "/", nil), httptest.NewRecorder()
		r.SetBasicAuth("anyone", c.given)
		requirePassword(http.NotFoundHandler()).ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%+v: got status %d", c, w.Code)
		}
	}
}
