// Package creds supplies the credentials of a node: its certificates and its join secrets. It checks
// them, reloads their files, derives certificates from secrets, and warns before a certificate expires.
// It handles no connections.
//
// [Config.TLSSource] and [Config.SecretSource] return functions that package remote calls for each
// handshake. Those functions are safe for concurrent use, and their results must not be modified.
package creds

import (
	"crypto/tls"
	"log/slog"
)

// Config says where the credentials come from. Package remote documents the fields in its own Config,
// and errors use the names that they have there.
type Config struct {
	TLS        *tls.Config  // excludes TLSFiles
	TLSFiles   Files        // reloaded when they change
	Secrets    []string     // excludes SecretFile
	SecretFile string       // reloaded when it changes
	Logger     *slog.Logger // reports reloads; required with files
}

// Files names the PEM files for mutual TLS.
type Files struct {
	Cert string // the node's certificate, followed by its intermediates
	Key  string // its private key
	CA   string // the CAs that sign node certificates
}

// isSet reports whether any file is named.
func (f Files) isSet() bool { return f != Files{} }
