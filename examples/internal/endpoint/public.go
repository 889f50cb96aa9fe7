package endpoint

import (
	"net"

	"github.com/pando-go/pando/examples/internal/cli"
)

// IsPublic reports whether other machines can reach an address. It is false for a malformed one, which Check reports.
func IsPublic(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && host != "localhost" && !net.ParseIP(host).IsLoopback()
}

// CheckPublic refuses an address that other machines can reach, unless its callers must authenticate.
// remedy says how to make them, as in "set -users".
func CheckPublic(flagName, address string, authenticates bool, remedy string) error {
	if authenticates || !IsPublic(address) {
		return nil
	}
	return cli.Usagef("-%s %s would admit anyone on the network: use a loopback address such as 127.0.0.1, or %s", flagName, address, remedy)
}

// CheckClusterPort is CheckPublic for the flag -listen of a node. Any member can read and change all data.
func CheckClusterPort(address, secretsFile, certFile string) error {
	return CheckPublic("listen", address, secretsFile != "" || certFile != "", "start each node with the command node, and with -secrets or -tls-cert")
}
