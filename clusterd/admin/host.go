package admin

import (
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// checkHost protects a loopback listener from DNS rebinding, in which a web page lets its own domain resolve
// to 127.0.0.1 and then reads the responses. The browser still sends that domain as the host. Probes and
// metrics are exempt, because a sidecar proxy forwards them with the name of a service.
func checkHost(address string, next http.HandlerFunc) http.HandlerFunc {
	own := hostName(address)
	return func(w http.ResponseWriter, r *http.Request) {
		host := hostName(r.Host)
		_, notIP := netip.ParseAddr(host)
		if notIP == nil || host == own || host == "localhost" || strings.HasSuffix(host, ".localhost") || slices.Contains(probePaths, r.URL.Path) {
			next(w, r)
			return
		}
		respond(w, nil, refuse(http.StatusForbidden, "this service listens on loopback, and does not accept the host %.80q: use localhost or an IP address, also in the Host header that a proxy sends", host))
	}
}

func hostName(hostPort string) string {
	return strings.TrimSuffix(strings.ToLower((&url.URL{Host: hostPort}).Hostname()), ".")
}
