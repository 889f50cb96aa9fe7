// Package savedtest tests the stored copies of saved entities with the tools for typed entities and operators,
// on both backends. It has only tests.
package savedtest
