/* SPDX-License-Identifier: Apache-2.0 */
/* The system calls of our daemons, grouped by what they serve. ALLOW permits a call with any
 * arguments. FATAL ends the process, because neither our code nor a library on its behalf ever
 * makes that call. A call in neither list fails, and is named (refused_call.h). The list is what
 * the system tests were seen to use, and what the same functions of libc use on other machines. The
 * calls whose arguments are restricted are in syscall_filter.c. */

/* clang-format off */

/* files and the store */
ALLOW(read) ALLOW(write) ALLOW(readv) ALLOW(writev) ALLOW(pread64) ALLOW(pwrite64) ALLOW(lseek)
ALLOW(open) ALLOW(openat) ALLOW(close) ALLOW(access) ALLOW(faccessat) ALLOW(faccessat2)
ALLOW(stat) ALLOW(fstat) ALLOW(lstat) ALLOW(newfstatat) ALLOW(fstatat64) ALLOW(statx)
ALLOW(sendfile) ALLOW(sendfile64) /* libmicrohttpd, for a file without TLS */
ALLOW(statfs) ALLOW(fstatfs) ALLOW(getdents64) ALLOW(getcwd) ALLOW(readlink) ALLOW(readlinkat)
ALLOW(fsync) ALLOW(fdatasync) ALLOW(ftruncate) ALLOW(fallocate) ALLOW(fadvise64)
ALLOW(flock) ALLOW(fcntl) ALLOW(fcntl64) ALLOW(dup) ALLOW(umask) ALLOW(fremovexattr)
ALLOW(rename) ALLOW(renameat) ALLOW(renameat2) ALLOW(unlink) ALLOW(unlinkat)
ALLOW(mkdir) ALLOW(mkdirat) ALLOW(rmdir)
ALLOW(chmod) ALLOW(fchmod) ALLOW(fchmodat) ALLOW(chown) ALLOW(fchown) ALLOW(fchownat)

/* memory and threads */
ALLOW(brk) ALLOW(munmap) ALLOW(mremap) ALLOW(madvise) ALLOW(membarrier)
ALLOW(futex) ALLOW(set_robust_list) ALLOW(rseq) ALLOW(set_tid_address)
ALLOW(sched_yield) ALLOW(sched_getaffinity) ALLOW(gettid) ALLOW(exit) ALLOW(exit_group)
ALLOW(rt_sigaction) ALLOW(rt_sigprocmask) ALLOW(rt_sigreturn) ALLOW(sigaltstack)
ALLOW(restart_syscall) ALLOW(rt_sigtimedwait)

/* the network, the control socket, the resolver, the journal */
ALLOW(connect) ALLOW(bind) ALLOW(listen) ALLOW(accept) ALLOW(accept4) ALLOW(shutdown)
ALLOW(getsockname) ALLOW(getpeername) ALLOW(getsockopt) ALLOW(setsockopt)
ALLOW(sendto) ALLOW(sendmsg) ALLOW(sendmmsg) ALLOW(recvfrom) ALLOW(recvmsg) ALLOW(recvmmsg)
ALLOW(memfd_create)

/* the event loop */
ALLOW(epoll_create1) ALLOW(epoll_ctl) ALLOW(epoll_wait) ALLOW(epoll_pwait) ALLOW(epoll_pwait2)
ALLOW(eventfd2) ALLOW(pipe2) ALLOW(poll) ALLOW(ppoll) ALLOW(select) ALLOW(pselect6)
ALLOW(timerfd_create) ALLOW(timerfd_settime)

/* time and who we are */
ALLOW(clock_gettime) ALLOW(clock_getres) ALLOW(clock_nanosleep) ALLOW(nanosleep)
ALLOW(gettimeofday) ALLOW(time) ALLOW(getrandom) ALLOW(uname) ALLOW(sysinfo) ALLOW(getrusage)
ALLOW(getpid) ALLOW(getppid) ALLOW(getuid) ALLOW(geteuid) ALLOW(getgid) ALLOW(getegid)
ALLOW(getresuid) ALLOW(getresgid) ALLOW(getgroups) ALLOW(getrlimit) ALLOW(capget)

/* other programs, other processes */
FATAL(execve) FATAL(execveat) FATAL(fork) FATAL(vfork) FATAL(ptrace)
FATAL(process_vm_readv) FATAL(process_vm_writev) FATAL(kill) FATAL(tkill)
FATAL(rt_sigqueueinfo) FATAL(rt_tgsigqueueinfo) FATAL(pidfd_getfd) FATAL(pidfd_send_signal)

/* changing the rights of the process */
FATAL(setuid) FATAL(setgid) FATAL(setreuid) FATAL(setregid) FATAL(setresuid) FATAL(setresgid)
FATAL(setgroups) FATAL(setfsuid) FATAL(setfsgid) FATAL(capset) FATAL(seccomp)
FATAL(add_key) FATAL(request_key) FATAL(keyctl)

/* changing the system: mounts, namespaces, the kernel, the clock */
FATAL(mount) FATAL(umount2) FATAL(pivot_root) FATAL(chroot) FATAL(setns) FATAL(unshare)
FATAL(init_module) FATAL(finit_module) FATAL(delete_module) FATAL(kexec_load)
FATAL(kexec_file_load) FATAL(reboot) FATAL(swapon) FATAL(swapoff) FATAL(acct) FATAL(quotactl)
FATAL(bpf) FATAL(perf_event_open) FATAL(userfaultfd) FATAL(iopl) FATAL(ioperm)
FATAL(modify_ldt) FATAL(personality) FATAL(settimeofday) FATAL(clock_settime) FATAL(clock_adjtime)
FATAL(adjtimex) FATAL(sethostname) FATAL(setdomainname) FATAL(syslog) FATAL(mknod) FATAL(mknodat)
FATAL(open_by_handle_at)

/* clang-format on */
