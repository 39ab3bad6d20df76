//go:build linux && arm64

package kernel

import (
	"syscall"
)

// These are system calls that package syscall does not know, or knows by
// another name than on other architectures. The numbers never change.
const (
	sysFSTATAT         = syscall.SYS_FSTATAT
	sysSENDMMSG        = 269
	sysSYNCFS          = 267
	sysRENAMEAT2       = 276
	sysGETRANDOM       = 278
	sysMEMFDCREATE     = 279
	sysCOPYFILERANGE   = 285
	sysPREADV2         = 286
	sysPWRITEV2        = 287
	sysMLOCK2          = 284
	sysSYNCFILERANGE   = 84
	sysSTATX           = 291
	sysFCHMODAT2       = 452
	sysPIDFDSENDSIGNAL = 424
	sysPIDFDOPEN       = 434
	sysCLONE3          = 435
	sysOPENAT2         = 437
	sysFACCESSAT2      = 439

	utsMachine = "aarch64"
	largeFile  = 0x20000 // O_LARGEFILE, which every open file has

	heapEnd      = 1 << 47 // beyond all addresses at which Go's heap may begin
	secondResult = 1       // the argument whose register package syscall returns as well
)

type nlinkType = uint32

var legacyCalls []legacyCall

// archCalls has the rows of [calls] for this architecture. None of them is simulated.
var archCalls = callTable{
	syscall.SYS_ARCH_SPECIFIC_SYSCALL: {name: "arch_specific_syscall"},
	syscall.SYS_BPF:                   {name: "bpf"},
	syscall.SYS_CLOCK_ADJTIME:         {name: "clock_adjtime"},
	syscall.SYS_EXECVEAT:              {name: "execveat"},
	syscall.SYS_FINIT_MODULE:          {name: "finit_module"},
	syscall.SYS_GETCPU:                {name: "getcpu"},
	syscall.SYS_KCMP:                  {name: "kcmp"},
	syscall.SYS_NAME_TO_HANDLE_AT:     {name: "name_to_handle_at"},
	syscall.SYS_OPEN_BY_HANDLE_AT:     {name: "open_by_handle_at"},
	syscall.SYS_PROCESS_VM_READV:      {name: "process_vm_readv"},
	syscall.SYS_PROCESS_VM_WRITEV:     {name: "process_vm_writev"},
	syscall.SYS_SCHED_GETATTR:         {name: "sched_getattr"},
	syscall.SYS_SCHED_SETATTR:         {name: "sched_setattr"},
	syscall.SYS_SECCOMP:               {name: "seccomp"},
	syscall.SYS_SETNS:                 {name: "setns"},

	282: {name: "userfaultfd"},
	283: {name: "membarrier"},
	288: {name: "pkey_mprotect"},
	289: {name: "pkey_alloc"},
	290: {name: "pkey_free"},
	292: {name: "io_pgetevents"},
	293: {name: "rseq"},
	294: {name: "kexec_file_load"},
}
