// Package openapi drafts a list of requests from an OpenAPI 3 or Swagger 2 file.
//
// A specification says little about which values a service accepts, so [NewDraft] tries several
// variants of each operation against the service, and keeps the first that works.
package openapi
