package pgstore

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

var errMalformedURL = errors.New("malformed database URL; want postgres://user:password@host:port/database, without quotes, with valid parameters, and with special characters percent-encoded")

var (
	// urlParts captures the credentials, the hosts with the database, and the query, as pgx divides them.
	urlParts = regexp.MustCompile(`(?s)^postgres(?:ql)?://([^@/]*@)?([^?]*)\??(.*)`)
	// mayContainAt matches the parameters in which "@" is plausible. Elsewhere it ends a password that has a "?".
	mayContainAt = regexp.MustCompile(`^(user|password|passfile|host|dbname|database|options|role|(ssl|krb|service)\w*|\w+[_.][\w.]+)=`)
	// otherSetting matches a value that has swallowed a URL or a password parameter.
	otherSetting  = regexp.MustCompile(`(?i)://\S*@|(^|[^\w.])password=`)
	parameterName = regexp.MustCompile(`^[\pL\d_.$]+$`)
	// driverParameter matches the names that the errors of pgx mention.
	driverParameter = regexp.MustCompile(`\b(port|service|ssl(mode|certmode|cert|key|password|negotiation)|connect_timeout|target_session_attrs|` +
		`channel_binding|require_auth|default_query_exec_mode|(min|max)_protocol_version|[a-z]+_cache_capacity|pool_[a-z_]+)\b`)
)

// ParseURL parses a URL or a keyword=value string. It refuses those in which pgx would take part of a password
// for another setting, because errors and the server's log quote those settings.
func ParseURL(url string) (*pgxpool.Config, error) {
	if url == "" {
		return nil, errors.New("the database URL is empty")
	}
	if hasStrayAt(url) {
		return nil, errMalformedURL
	}
	cfg, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, explainParseError(err)
	}
	return cfg, checkParsed(&cfg.ConnConfig.Config)
}

func hasStrayAt(url string) bool {
	parts := urlParts.FindStringSubmatch(url)
	if parts == nil {
		return false
	}
	credentials, location, parameters := parts[1], parts[2], strings.Split(parts[3], "&")
	isStray := func(p string) bool { return strings.Contains(p, "@") && !mayContainAt.MatchString(p) }
	// The name of a database may contain "@", unless the text around it looks like a password and a host.
	hosts, database, _ := strings.Cut(location, "/")
	ambiguous := strings.ContainsAny(database, "/:") || credentials == "" && strings.Contains(hosts, ":")
	misplaced := strings.Contains(hosts, "@") || strings.Contains(database, "@") && ambiguous
	return otherSetting.MatchString(credentials) || misplaced || slices.ContainsFunc(parameters, isStray)
}

// explainParseError does not pass on the text of pgx, which may quote a misplaced password.
func explainParseError(err error) error {
	if file, ok := errors.AsType[*fs.PathError](err); ok && !otherSetting.MatchString(file.Path) { // such as a certificate
		return file
	}
	if parse, ok := errors.AsType[*pgconn.ParseConfigError](err); ok {
		parse.ConnString = "" // it also has the valid parameters
		if name := driverParameter.FindString(parse.Error()); name != "" {
			return fmt.Errorf("invalid %s: %w", name, errMalformedURL)
		}
	}
	return errMalformedURL
}

// checkParsed checks the settings that are not treated as secrets.
func checkParsed(cfg *pgconn.Config) error {
	values := []string{cfg.Host, cfg.User, cfg.Database}
	for _, fallback := range cfg.Fallbacks {
		values = append(values, fallback.Host)
	}
	for name, value := range cfg.RuntimeParams { // order: any fault suffices
		if !parameterName.MatchString(name) {
			return errMalformedURL
		}
		values = append(values, value)
	}
	isSocket := strings.HasPrefix(cfg.Host, "/")
	if !isSocket && strings.Index(cfg.Host, "@") > 0 || slices.ContainsFunc(values, otherSetting.MatchString) {
		return errMalformedURL
	}
	return nil
}
