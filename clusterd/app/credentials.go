package app

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/pando-go/pando/remote"
)

// hasCredentials reports whether the cluster's settings have certificates or join secrets.
func (c *Config) hasCredentials() bool { return c.hasSecrets() || c.hasCertificates() }

func (c *Config) hasSecrets() bool {
	return len(c.Cluster.JoinSecrets) > 0 || c.Cluster.JoinSecretFile != ""
}

func (c *Config) hasCertificates() bool {
	return c.Cluster.TLS != nil || c.Cluster.TLSFiles != (remote.TLSFiles{})
}

// derivesTLS reports whether certificates come from the join secrets, which is the default.
func (c *Config) derivesTLS() bool {
	return c.Cluster.DeriveTLS || c.hasSecrets() && !c.hasCertificates() && !c.Cluster.Plaintext
}

var placeholder = regexp.MustCompile(`^\$([{(]|[A-Z_]+$)`)

// warnOfGuessableCredentials refuses nothing, because a running cluster may depend on such a value.
func (c *Config) warnOfGuessableCredentials() {
	warn := func(name string, values ...string) {
		if slices.ContainsFunc(values, isGuessable) {
			c.log().Warn("a secret or token is a file name or an unexpanded variable, so it can be guessed", "setting", name,
				"remedy", "replace it as in docs/entities/deployment.md#secrets; only variables that end in "+fileSuffix+" name files")
		}
	}
	warn(envSecret, c.Cluster.JoinSecrets...)
	warn(envToken, c.Admin.Token)
	if text, err := readValue(c.Cluster.JoinSecretFile); err == nil {
		warn(envSecret+fileSuffix, strings.Split(text, "\n")...)
	}
}

func isGuessable(value string) bool {
	value = strings.Trim(value, "\"' \r")
	_, err := os.Stat(value)
	return err == nil || placeholder.MatchString(value)
}
