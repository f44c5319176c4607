/* SPDX-License-Identifier: Apache-2.0 */
/* Preloaded into each server by meter.py. It counts flushes, and adds up the CPU time of workers
 * that have ended, which /proc shows only in steps of 10 ms. The counters are in the file that
 * COUNTERS_FILE names. The file is mapped, so counting needs no call that a sandbox could refuse.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

static struct {
    _Atomic int64_t flushes;
    _Atomic int64_t workers_us;
} * counters;

__attribute__((constructor)) static void map_counters(void)
{
    const char *path = getenv("COUNTERS_FILE");
    int file = path ? open(path, O_RDWR | O_CLOEXEC) : -1;

    counters = mmap(NULL, sizeof(*counters), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (counters == MAP_FAILED)
        abort();
    close(file);
}

int fsync(int fd)
{
    counters->flushes++;
    return (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fildes)
{
    counters->flushes++;
    return (int)syscall(SYS_fdatasync, fildes);
}

static int64_t microseconds(struct timeval time)
{
    return time.tv_sec * INT64_C(1000000) + time.tv_usec;
}

pid_t waitpid(pid_t pid, int *stat_loc, int options)
{
    struct rusage usage;
    pid_t ended = wait4(pid, stat_loc, options, &usage);

    if (ended > 0)
        counters->workers_us += microseconds(usage.ru_utime) + microseconds(usage.ru_stime);
    return ended;
}
