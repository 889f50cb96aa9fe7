package pgstore

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

var errMalformedURL = errors.New("malformed database URL; want postgres://user:password@host:port/database, without quotes, with valid parameters, and with special characters percent-encoded")

var (
	parameterName = regexp.MustCompile(`^[\pL\d_.$]+$`)
	// driverParameter matches the names that the errors of pgx mention.
	driverParameter = regexp.MustCompile(`\b(port|service|ssl(mode|certmode|cert|key|password|negotiation)|connect_timeout|target_session_attrs|` +
		`channel_binding|require_auth|default_query_exec_mode|(min|max)_protocol_version|[a-z]+_cache_capacity|pool_[a-z_]+)\b`)
)

// ParseURL parses a URL or a keyword=value string. Its errors quote no part of it.
func ParseURL(url string) (*pgxpool.Config, error) {
	if url == "" {
		return nil, errors.New("the database URL is empty")
	}
	cfg, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, explainParseError(err)
	}
	return cfg, checkParsed(&cfg.ConnConfig.Config)
}

// explainParseError does not pass on the text of pgx, which may quote a misplaced password.
func explainParseError(err error) error {
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("cannot read a file that the database URL names, such as sslrootcert, sslcert or sslkey: %w", file.Err)
	}
	if parse, ok := errors.AsType[*pgconn.ParseConfigError](err); ok {
		parse.ConnString = "" // it also has the valid parameters
		if name := driverParameter.FindString(parse.Error()); name != "" {
			return fmt.Errorf("invalid %s: %w", name, errMalformedURL)
		}
	}
	return errMalformedURL
}

// checkParsed refuses a URL with something before its scheme. pgx takes that for the name of a parameter, and
// would connect to the default database.
func checkParsed(cfg *pgconn.Config) error {
	for name := range cfg.RuntimeParams { // order: any fault suffices
		if !parameterName.MatchString(name) {
			return errMalformedURL
		}
	}
	return nil
}
