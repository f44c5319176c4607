/* SPDX-License-Identifier: Apache-2.0 */
/* Preloaded into x400d by ratchet.py. It stops all clocks, so that no timer expires however slow
 * the machine is, and makes callgrind write out and reset its counts at each SIGURG. */
#include <signal.h>
#include <sys/time.h>
#include <time.h>
#include <valgrind/callgrind.h>

static struct timeval started;

/* The monotonic clocks get the date too. For the kernel that lies decades ahead, so a thread that
 * waits until a certain time does not wake up. */
int clock_gettime(clockid_t clock, struct timespec *now)
{
    (void)clock;
    *now = (struct timespec){.tv_sec = started.tv_sec};
    return 0;
}

static void dump(int number)
{
    (void)number;
    CALLGRIND_DUMP_STATS;
}

__attribute__((constructor)) static void begin(void)
{
    gettimeofday(&started, NULL);
    signal(SIGURG, dump);
    CALLGRIND_START_INSTRUMENTATION;
}
