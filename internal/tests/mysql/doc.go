// Package mysql tests package simmysql with the server's own client. Tests with a Go driver are in
// examples/mysql.
package mysql
