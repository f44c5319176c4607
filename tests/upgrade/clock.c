/* SPDX-License-Identifier: Apache-2.0 */
/* Preloaded, this moves the calendar of a process by CLOCK_SHIFT_S seconds, or by the number in
 * the file CLOCK_SHIFT_FILE, which may change while the process runs; see clock.py. With
 * CLOCK_SHIFT_UPTIME set, such a change also moves the monotonic clock of x400d. The file has two
 * more numbers: one always moves both clocks, and one always moves only the calendar. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

static int (*true_clock)(clockid_t, struct timespec *);
static typeof(pthread_cond_clockwait) *true_clockwait;
static typeof(epoll_pwait) *true_epoll_pwait;
static long fixed_shift_s, first_shift_s, adopted_shift_s;
static bool shifts_uptime, is_forked;
static const long no_shifts_s[3];
enum { ELAPSED = 1, JUMPED = 2 };
static const volatile long *file_s = no_shifts_s;
static long first_elapsed_s;
static const volatile long *shift_s = &fixed_shift_s, *latest_shift_s;

/* x400d forks the processes that deliver notifications. A test cannot see when a delivery is in
 * progress, so a jump of their monotonic clock would cause a timeout at random. */
static void use_true_uptime(void)
{
    shifts_uptime = false;
    is_forked = true;
}

__attribute__((constructor)) static void exempt_forked_processes(void)
{
    pthread_atfork(NULL, NULL, use_true_uptime);
}

/* Constructors of other libraries may ask for the time before this one has run. */
__attribute__((constructor)) static void prepare(void)
{
    const char *text = getenv("CLOCK_SHIFT_S");
    const char *path = getenv("CLOCK_SHIFT_FILE");
    const int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;

    fixed_shift_s = text ? strtol(text, NULL, 10) : 0;
    if (file >= 0) {
        shift_s = file_s = mmap(NULL, sizeof no_shifts_s, PROT_READ, MAP_SHARED, file, 0);
        close(file);
    }
    latest_shift_s = shift_s;
    first_shift_s = *shift_s;
    first_elapsed_s = file_s[ELAPSED];
    shifts_uptime = getenv("CLOCK_SHIFT_UPTIME") != NULL;
    *(void **)&true_clockwait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
    *(void **)&true_epoll_pwait = dlsym(RTLD_NEXT, "epoll_pwait");
    *(void **)&true_clock = dlsym(RTLD_NEXT, "clock_gettime");
}

static thread_local uv_loop_t *running_loop;
static typeof(uv_update_time) *update_loop_time;

int uv_run(uv_loop_t *loop, uv_run_mode mode)
{
    typeof(uv_run) *true_run;
    int result;

    *(void **)&true_run = dlsym(RTLD_NEXT, __func__);
    *(void **)&update_loop_time = dlsym(RTLD_NEXT, "uv_update_time");
    running_loop = loop;
    result = true_run(loop, mode);
    running_loop = NULL;
    return result;
}

/* The event loop of x400d caches the monotonic clock, but reads the calendar whenever it needs it.
 * If a jump reached only the calendar, a new alert would seem to be old. A jump therefore takes
 * effect at the end of a wait. The cache is updated here, because libmicrohttpd also waits, in the
 * middle of the loop's iteration. */
int epoll_pwait(int epfd, struct epoll_event *events, int maxevents, int timeout,
                const sigset_t *ss)
{
    const int count = true_epoll_pwait(epfd, events, maxevents, timeout, ss);

    if (!shifts_uptime || strcmp(program_invocation_short_name, "x400d") != 0)
        return count;
    adopted_shift_s = *latest_shift_s;
    shift_s = &adopted_shift_s;
    if (running_loop)
        update_loop_time(running_loop);
    return count;
}

int epoll_wait(int epfd, struct epoll_event *events, int maxevents, int timeout)
{
    return epoll_pwait(epfd, events, maxevents, timeout, NULL);
}

static long shift_of(clockid_t clock)
{
    if (clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE)
        return (shifts_uptime ? *shift_s - first_shift_s : 0) +
               (is_forked ? 0 : file_s[ELAPSED] - first_elapsed_s);
    if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)
        return *shift_s + file_s[ELAPSED] + file_s[JUMPED];
    return 0;
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
    if (!true_clock)
        prepare();
    if (true_clock(clock, now))
        return -1;
    now->tv_sec += shift_of(clock);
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

/* The kernel compares a deadline with the true calendar. One of the monotonic clock is known by
 * being small, because no machine has been up for thirty years. */
static struct timespec unshifted(const struct timespec *deadline)
{
    const bool is_of_calendar = deadline->tv_sec > 1000000000;

    return (struct timespec){deadline->tv_sec - (is_of_calendar ? shift_of(CLOCK_REALTIME) : 0),
                             deadline->tv_nsec};
}

int pthread_cond_timedwait(pthread_cond_t *restrict cond, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict abstime)
{
    const struct timespec deadline = unshifted(abstime);
    typeof(pthread_cond_timedwait) *true_wait;

    *(void **)&true_wait = dlsym(RTLD_NEXT, __func__);
    return true_wait(cond, mutex, &deadline);
}

int pthread_cond_clockwait(pthread_cond_t *restrict cond, pthread_mutex_t *restrict mutex,
                           clockid_t clock_id, const struct timespec *restrict abstime)
{
    const struct timespec deadline = {abstime->tv_sec - shift_of(clock_id), abstime->tv_nsec};

    return true_clockwait(cond, mutex, clock_id, &deadline);
}

int pthread_timedjoin_np(pthread_t th, void **thread_return, const struct timespec *abstime)
{
    const struct timespec deadline = unshifted(abstime);
    typeof(pthread_timedjoin_np) *true_join;

    *(void **)&true_join = dlsym(RTLD_NEXT, __func__);
    return true_join(th, thread_return, &deadline);
}
