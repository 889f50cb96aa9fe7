// Package servicetest tests nodes and their routers together with the services that build on them. It has
// only tests. In package clusterd or router, they would make go test compile those services a second time.
package servicetest
