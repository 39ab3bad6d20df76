// Recovers hides the runtime error of a job.
package main

import "os"

func run(job func()) {
	defer func() { _ = recover() }()
	job()
}

func printArgument() { println(os.Args[1]) }

func main() { run(printArgument) }
