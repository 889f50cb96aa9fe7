package discovery

import "errors"

// These errors are returned by sources. [Watch] logs them and retries the lookup.
var (
	// ErrBadList means that the source returned a malformed or oversized address list.
	ErrBadList = errors.New("discovery: bad list")
	// ErrConfig means that the source or the [Config] is invalid.
	ErrConfig = errors.New("discovery: bad configuration")
)
