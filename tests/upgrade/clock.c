/* SPDX-License-Identifier: Apache-2.0 */
/* Preloaded, this moves the calendar of a process by CLOCK_SHIFT_S seconds, or by the number in
 * the file CLOCK_SHIFT_FILE, which may change while the process runs; see clock.py. */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static int (*true_clock)(clockid_t, struct timespec *);
static long fixed_shift_s;
static const volatile long *shift_s = &fixed_shift_s;

/* Constructors of other libraries may ask for the time before this one has run. */
__attribute__((constructor)) static void prepare(void)
{
    const char *text = getenv("CLOCK_SHIFT_S");
    const char *path = getenv("CLOCK_SHIFT_FILE");
    const int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;

    fixed_shift_s = text ? strtol(text, NULL, 10) : 0;
    if (file >= 0) {
        shift_s = mmap(NULL, sizeof *shift_s, PROT_READ, MAP_SHARED, file, 0);
        close(file);
    }
    *(void **)&true_clock = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
    if (!true_clock)
        prepare();
    if (true_clock(clock, now))
        return -1;
    if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)
        now->tv_sec += *shift_s;
    return 0;
}

int gettimeofday(struct timeval *restrict out, void *restrict zone)
{
    struct timespec now;

    (void)zone;
    if (clock_gettime(CLOCK_REALTIME, &now))
        return -1;
    *out = (struct timeval){.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
    return 0;
}

time_t time(time_t *out)
{
    struct timespec now;

    if (clock_gettime(CLOCK_REALTIME, &now))
        return -1;
    if (out)
        *out = now.tv_sec;
    return now.tv_sec;
}
