// Package containers has ordinary integration tests that start their servers with testcontainers-go
// and dockertest. The script check runs them under dst hunt. They have the build tag containers, so
// that go test does not start real containers by accident.
package containers
