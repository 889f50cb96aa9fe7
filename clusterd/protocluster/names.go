package protocluster

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/asynkron/protoactor-go/cluster"
)

// Grain kinds and identities are unrestricted, but those of entities are not. The mapping between
// them must never change: nodes that disagreed on it would give a grain two owners.

const (
	kindPrefix = "grain."
	hashPrefix = "sha256="
	maxKind    = 128 // bytes in the name of an entity kind
	maxID      = 512 // bytes in the id of an entity
)

// ownerKind returns the entity kind for a grain kind.
func ownerKind(kind string) string {
	if name := kindPrefix + url.QueryEscape(kind); len(name) <= maxKind {
		return name
	}
	return kindPrefix + hash(kind)
}

// grainKind is the inverse of ownerKind, except that a hashed name stays hashed.
func grainKind(entityKind string) (kind string, ok bool) {
	escaped, ok := strings.CutPrefix(entityKind, kindPrefix)
	kind, err := url.QueryUnescape(escaped)
	return kind, ok && err == nil
}

// ownerID returns the entity id for an identity. It avoids braces, which would colocate grains.
func ownerID(identity string) string {
	if identity == "" || len(identity) > maxID || strings.Contains(identity, "{") || strings.HasPrefix(identity, hashPrefix) {
		return hash(identity)
	}
	return identity
}

func hash(s string) string { return fmt.Sprintf("%s%x", hashPrefix, sha256.Sum256([]byte(s))) }

// actorName returns the name of a grain's actor. It includes the kind, so that a stale PID cannot
// reach a different grain in a restarted process.
func actorName(id *cluster.ClusterIdentity, serial uint64) string {
	return url.QueryEscape(id.GetKind()) + "/" + id.GetIdentity() + "$" + strconv.FormatUint(serial, 36)
}

// parseActorName is the inverse of actorName.
func parseActorName(name string) (kind, identity string) {
	kind, rest, _ := strings.Cut(name, "/")
	kind, _ = url.QueryUnescape(kind)
	return kind, rest[:max(0, strings.LastIndexByte(rest, '$'))]
}
