// Package actorpb defines the internal messages of package actor.
package actorpb

//go:generate ../../../.ci/protoc pando/actor
