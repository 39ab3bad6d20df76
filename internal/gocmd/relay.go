package gocmd

import (
	"errors"
	"io"
	"os"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/rerun"
)

// summaryTimeout limits the wait for test binaries that outlive go test.
const summaryTimeout = 10 * time.Second

// startRelay copies the pipe of [rerun.OutputSuffix] to stderr, and writes signals to that of
// [rerun.SignalSuffix]. Stop ends the test binaries that still run, and waits for their summaries.
// The tests can run without the pipes, so there is no error if the file system lacks them.
func startRelay(notices string, stderr io.Writer) (stop func()) {
	outputPath, signalPath := notices+rerun.OutputSuffix, notices+rerun.SignalSuffix
	pipesErr := errors.Join(makeFIFO(outputPath), makeFIFO(signalPath))
	output, outputErr := os.OpenFile(outputPath, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	writer, writerErr := os.OpenFile(outputPath, os.O_WRONLY|syscall.O_NONBLOCK, 0) // delays EOF until stop
	toTests, toTestsErr := os.OpenFile(signalPath, os.O_RDWR, 0)
	release := func() { // a leftover is harmless
		_ = errors.Join(writer.Close(), output.Close(), toTests.Close(), os.Remove(outputPath), os.Remove(signalPath))
	}
	if errors.Join(pipesErr, outputErr, writerErr, toTestsErr) != nil {
		release()
		return func() {}
	}

	send := func(s syscall.Signal) { _, _ = toTests.Write([]byte{byte(s)}) } // fails only after stop
	signals, stopSignals := CatchSignals()
	go func() {
		for s := range signals {
			send(s.(syscall.Signal))
		}
	}()
	copied := make(chan struct{})
	go func() {
		defer close(copied)
		if _, err := io.Copy(stderr, output); err != nil {
			_ = output.Close() // so that a full pipe does not block the tests
		}
	}()
	return func() {
		send(syscall.SIGTERM)
		_ = writer.Close()
		_ = output.SetReadDeadline(time.Now().Add(summaryTimeout)) //dst:ignore wallclock a command, outside of worlds
		<-copied
		stopSignals()
		release()
	}
}
