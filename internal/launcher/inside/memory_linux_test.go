package inside

import "testing"

func TestMemory(t *testing.T) {
	const machine = 1992000 << 10 // a virtual machine with 2 GiB
	if err := memoryLimit(machine).check(); err != nil {
		t.Error(err)
	}
	if memoryLimit(1<<30).check() == nil {
		t.Error("1 GiB is accepted")
	}
}
