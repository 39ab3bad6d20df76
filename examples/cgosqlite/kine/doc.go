// Package kine tests the released kine, which serves etcd's API from SQLite for k3s.
//
// The test needs the build tag kine, since building the program takes minutes.
package kine
