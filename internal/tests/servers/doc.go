// Package servers tests packages simpostgres and simredis with the servers' own clients. Tests with
// Go drivers are in examples/databases.
package servers
