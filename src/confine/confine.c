/* SPDX-License-Identifier: Apache-2.0 */
/* Prepares the process of a daemon: decides whether core dumps and other processes may see its
 * memory, raises its limit of open files, and makes sure that its standard descriptors are open. */
#include "confine/confine.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

void confine_memory(bool shown)
{
    struct rlimit limit = {0, 0};

    if (shown) { /* Service managers start us with a soft limit of 0. */
        getrlimit(RLIMIT_CORE, &limit);
        limit.rlim_cur = limit.rlim_max;
    }
    setrlimit(RLIMIT_CORE, &limit);
    prctl(PR_SET_DUMPABLE, shown, 0, 0, 0);
}

void confine_files(unsigned long wanted)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) || limit.rlim_cur >= wanted)
        return;
    limit.rlim_cur = wanted < limit.rlim_max ? wanted : limit.rlim_max;
    setrlimit(RLIMIT_NOFILE, &limit);
}

void confine_standard_files(void)
{
    int fd;

    do
        fd = open("/dev/null", O_RDWR);
    while (fd >= 0 && fd <= STDERR_FILENO);
    if (fd >= 0)
        close(fd);
}
