package main

import (
	"net"
	"net/http"
	"net/url"
	"strings"
)

// foreignOrigin reports whether r's Origin is neither the requested host nor a member's page.
// Requests without an Origin, which come from other programs than browsers, are not foreign.
func (s *server) foreignOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return false
	}
	u, err := url.Parse(origin)
	if err != nil || u.Host == "" {
		return true
	}
	host := normalizeHost(u.Host)
	if host == normalizeHost(r.Host) {
		return false
	}
	for _, m := range s.cluster.View().Members {
		if normalizeHost(memberOf(m).Meta[metaHTTP]) == host {
			return false
		}
	}
	return true
}

// normalizeHost maps loopback addresses to localhost. A page opened as localhost on one node must
// still reach the others, which advertise 127.0.0.1.
func normalizeHost(hostport string) string {
	host, port, err := net.SplitHostPort(strings.ToLower(hostport))
	if err != nil {
		return strings.ToLower(hostport)
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsLoopback() {
		host = "localhost"
	}
	return net.JoinHostPort(host, port)
}

// checkOrigin rejects foreign origins and sets the CORS header for members' pages.
func (s *server) checkOrigin(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Add("Vary", "Origin")
		if s.foreignOrigin(r) {
			http.Error(w, "the request's origin is not a member of the cluster", http.StatusForbidden)
			return
		}
		if origin := r.Header.Get("Origin"); origin != "" {
			w.Header().Set("Access-Control-Allow-Origin", origin)
		}
		h(w, r)
	}
}
