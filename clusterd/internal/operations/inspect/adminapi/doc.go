// Package adminapi defines the responses of the admin service about a cluster and its nodes. Package admin fills
// them in and serves them as JSON, and pandoctl prints them. The JSON keys are part of the admin API.
//
// These types are not in package inspect, because they import services that the entity runtime must not link.
package adminapi
