package sim

import (
	"strconv"
	"strings"
)

// Prefixes of simulated addresses. The port is the node's id, so addresses sort as ids do.
// aliasPrefix is another spelling of the same host, as localhost is of 127.0.0.1.
const (
	hostPrefix  = "sim:"
	aliasPrefix = "alias:"
)

// Address returns the address of node id: "sim:3" for 3.
func Address(id int) string { return hostPrefix + strconv.Itoa(id) }

// Alias returns another spelling of the address of node id: "alias:3" for 3.
func Alias(id int) string { return aliasPrefix + strconv.Itoa(id) }

// idOf returns the node that an address of either spelling reaches, 0 for none.
func idOf(address string) int {
	port, ok := strings.CutPrefix(address, hostPrefix)
	if !ok {
		if port, ok = strings.CutPrefix(address, aliasPrefix); !ok {
			return 0
		}
	}
	return parseID(port)
}

// MaxID is the largest node id. It keeps a typing error from exhausting memory.
const MaxID = 20_000

// parseID reads the id of a node, 0 for none.
func parseID(text string) int {
	id, err := strconv.Atoi(text)
	if err != nil || id < 1 || id > MaxID {
		return 0
	}
	return id
}

// name returns the name of node id in scripts and transcripts: "n3" for 3.
func name(id int) string { return "n" + strconv.Itoa(id) }

// withNodeNames replaces the addresses in text with node names: sim:3 becomes n3.
func withNodeNames(text string) string { return strings.ReplaceAll(text, hostPrefix, "n") }
