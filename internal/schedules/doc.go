// Package schedules measures how well the strategies of package sched find concurrency bugs:
// the 64 blocking bugs that lie in every Go installation, and small programs of its own. Its
// tests hold what must stay true; the table in benchmarks/README.md is made by
//
//	go test -run Table ./internal/schedules -update -timeout 1h
package schedules
