package main

import (
	"crypto/subtle"
	"net"
	"net/http"
	"os"
)

const passwordEnv = "ORDERS_PASSWORD"

// requirePassword stands in for a login, with HTTP basic authentication and any user name. If no password
// is set, it admits only the requests that arrive on a loopback address.
func requirePassword(next http.Handler) http.Handler {
	password := os.Getenv(passwordEnv)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
		_, given, _ := r.BasicAuth()
		switch {
		case password == "" && local != nil && !local.IP.IsLoopback():
			http.Error(w, "this server accepts requests from other machines only if "+passwordEnv+" is set", http.StatusForbidden)
		case password != "" && subtle.ConstantTimeCompare([]byte(given), []byte(password)) != 1:
			w.Header().Set("WWW-Authenticate", `Basic realm="orders"`)
			http.Error(w, "missing or wrong password", http.StatusUnauthorized)
		default:
			next.ServeHTTP(w, r)
		}
	})
}
