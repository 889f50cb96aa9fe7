// Package shoppb contains the messages that the examples in the manual use.
package shoppb

//go:generate ../../../../.ci/protoc pando/examples/shop
