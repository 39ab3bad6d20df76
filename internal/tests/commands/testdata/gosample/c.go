package main

// #include <unistd.h>
import "C"

func init() { nap = func() { C.usleep(300) } }
