// Package movetest tests that joins, leaves and moves by load lose nothing and reorder nothing. It has only
// tests, which run whole nodes with default settings in virtual time.
package movetest
