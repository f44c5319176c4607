/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/core/clock.h"
/* Makes a jump of the clock look like time that has passed. It is preloaded together with
#include "mta/core/clock.h"
 * upgrade/clock.c, which moves the clocks, and adds what a whole site needs:
#include "mta/core/clock.h"
 *
#include "mta/core/clock.h"
 *   - A wait ends when a jump has passed its deadline.
#include "mta/core/clock.h"
 *   - A file has the time that the site's clock showed when the file was written. The file
#include "mta/core/clock.h"
 *     CLOCK_JUMPS_FILE lists all jumps for this purpose; see site_clock.py.
#include "mta/core/clock.h"
 *   - AMQP heartbeats stay in real time, because the broker does.
#include "mta/core/clock.h"
 *   - So do the leases of a cluster, and the timeouts of database and API requests, because
#include "mta/core/clock.h"
 *     nobody could send a heartbeat or an answer during a jump.
#include "mta/core/clock.h"
 *   - x400d runs the timers that a jump has made due only when the companion services have caught
#include "mta/core/clock.h"
 *     up. It would otherwise find all of them silent. */
#include "mta/core/clock.h"
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

#include "mta/core/clock.h"
enum {
#include "mta/core/clock.h"
    SLICE_MS = 40, /* how soon a waiting thread notices a jump */
#include "mta/core/clock.h"
    CLUSTER_POLL_MS = 200, /* Timers of x400d up to this length stay in real time. */
#include "mta/core/clock.h"
    POSTPONED_MS = 1000, /* see SiteClock.advancing() */
#include "mta/core/clock.h"
};
#include "mta/core/clock.h"

#include "mta/core/clock.h"
struct jumps {
#include "mta/core/clock.h"
    int64_t count;
#include "mta/core/clock.h"
    int64_t are_services_behind;
#include "mta/core/clock.h"
    struct {
#include "mta/core/clock.h"
        int64_t true_ns; /* when the jump was made */
#include "mta/core/clock.h"
        int64_t shift_s; /* the total shift from then on */
#include "mta/core/clock.h"
    } list[];
#include "mta/core/clock.h"
};
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static const volatile struct jumps *jumps;
#include "mta/core/clock.h"
static __typeof__(poll) *true_poll;
#include "mta/core/clock.h"
static __typeof__(sigtimedwait) *true_sigtimedwait;
#include "mta/core/clock.h"
static __typeof__(pthread_cond_clockwait) *true_clockwait, *unshifted_clockwait;
#include "mta/core/clock.h"
static __typeof__(fstat64) *true_fstat;
#include "mta/core/clock.h"
static __typeof__(fstatat64) *true_fstatat;
#include "mta/core/clock.h"
static int64_t (*true_tick)(void *, int64_t);
#include "mta/core/clock.h"
static __typeof__(uv_now) *true_uv_now;
#include "mta/core/clock.h"
static __typeof__(uv_update_time) *true_update_time;
#include "mta/core/clock.h"
static __typeof__(uv_timer_start) *true_timer_start;
#include "mta/core/clock.h"
static bool is_x400d;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
int64_t pn_transport_tick(void *transport, int64_t now_ms);
#include "mta/core/clock.h"

#include "mta/core/clock.h"
__attribute__((constructor)) static void prepare(void)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    const int file = open(getenv("CLOCK_JUMPS_FILE"), O_RDONLY | O_CLOEXEC);
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    jumps = mmap(NULL, (size_t)lseek(file, 0, SEEK_END), PROT_READ, MAP_SHARED, file, 0);
#include "mta/core/clock.h"
    close(file);
#include "mta/core/clock.h"
    *(void **)&true_poll = dlsym(RTLD_NEXT, "poll");
#include "mta/core/clock.h"
    *(void **)&true_sigtimedwait = dlsym(RTLD_NEXT, "sigtimedwait");
#include "mta/core/clock.h"
    *(void **)&true_clockwait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
#include "mta/core/clock.h"
    *(void **)&unshifted_clockwait =
#include "mta/core/clock.h"
        dlsym(dlopen("libc.so.6", RTLD_LAZY), "pthread_cond_clockwait");
#include "mta/core/clock.h"
    *(void **)&true_fstat = dlsym(RTLD_NEXT, "fstat64");
#include "mta/core/clock.h"
    *(void **)&true_fstatat = dlsym(RTLD_NEXT, "fstatat64");
#include "mta/core/clock.h"
    *(void **)&true_tick = dlsym(RTLD_NEXT, "pn_transport_tick");
#include "mta/core/clock.h"
    *(void **)&true_uv_now = dlsym(RTLD_NEXT, "uv_now");
#include "mta/core/clock.h"
    *(void **)&true_update_time = dlsym(RTLD_NEXT, "uv_update_time");
#include "mta/core/clock.h"
    *(void **)&true_timer_start = dlsym(RTLD_NEXT, "uv_timer_start");
#include "mta/core/clock.h"
    is_x400d = strcmp(program_invocation_short_name, "x400d") == 0;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static bool is_in_library(void *code, const char *name)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    struct dl_find_object found;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    return _dl_find_object(code, &found) == 0 && strstr(found.dlfo_link_map->l_name, name) != NULL;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* Some database and API requests are always under way. x400d times them with the monotonic clock,
#include "mta/core/clock.h"
 * and everything else with its event loop. */
#include "mta/core/clock.h"
static bool stays_in_real_time(void *code)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    return is_x400d ? !is_in_library(code, "libuv") : is_in_library(code, "libcurl");
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* ---- waiting --------------------------------------------------------------------------------- */
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static int64_t in_ms(struct timespec time)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    return (int64_t)time.tv_sec * 1000 + time.tv_nsec / 1000000;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static struct timespec from_ms(int64_t ms)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    return (struct timespec){ms / 1000, ms % 1000 * 1000000};
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static int64_t now_ms(clockid_t clock)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    struct timespec now;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    clock_gettime(clock, &now);
#include "mta/core/clock.h"
    return in_ms(now);
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static int64_t true_uptime_ms(void)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    struct timespec now;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
#include "mta/core/clock.h"
    return in_ms(now);
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
int poll(struct pollfd *fds, nfds_t nfds, int timeout)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    const int64_t deadline = now_ms(CLOCK_MONOTONIC) + timeout;
#include "mta/core/clock.h"
    int64_t left_ms = timeout;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    if (stays_in_real_time(__builtin_return_address(0)))
#include "mta/core/clock.h"
        return true_poll(fds, nfds, timeout);
#include "mta/core/clock.h"
    while (left_ms > SLICE_MS) {
#include "mta/core/clock.h"
        const int ready = true_poll(fds, nfds, SLICE_MS);
#include "mta/core/clock.h"

#include "mta/core/clock.h"
        if (ready != 0)
#include "mta/core/clock.h"
            return ready;
#include "mta/core/clock.h"
        left_ms = deadline - now_ms(CLOCK_MONOTONIC);
#include "mta/core/clock.h"
        if (left_ms < 0)
#include "mta/core/clock.h"
            left_ms = 0;
#include "mta/core/clock.h"
    }
#include "mta/core/clock.h"
    return true_poll(fds, nfds, (int)left_ms);
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
int sigtimedwait(const sigset_t *restrict set, siginfo_t *restrict info,
#include "mta/core/clock.h"
                 const struct timespec *restrict timeout)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    const struct timespec slice = from_ms(SLICE_MS);
#include "mta/core/clock.h"
    int64_t deadline;
#include "mta/core/clock.h"
    int signum;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    if (!timeout || in_ms(*timeout) <= SLICE_MS)
#include "mta/core/clock.h"
        return true_sigtimedwait(set, info, timeout);
#include "mta/core/clock.h"
    deadline = now_ms(CLOCK_MONOTONIC) + in_ms(*timeout);
#include "mta/core/clock.h"
    do
#include "mta/core/clock.h"
        signum = true_sigtimedwait(set, info, &slice);
#include "mta/core/clock.h"
    while (signum < 0 && errno == EAGAIN && now_ms(CLOCK_MONOTONIC) < deadline);
#include "mta/core/clock.h"
    return signum;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* A second wait could miss a signal, so the end of a slice is returned as a spurious wakeup. */
#include "mta/core/clock.h"
int pthread_cond_clockwait(pthread_cond_t *restrict cond, pthread_mutex_t *restrict mutex,
#include "mta/core/clock.h"
                           clockid_t clock_id, const struct timespec *restrict abstime)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    const struct timespec end_of_slice = from_ms(now_ms(clock_id) + SLICE_MS);
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    if (is_x400d && clock_id == CLOCK_MONOTONIC)
#include "mta/core/clock.h"
        return unshifted_clockwait(cond, mutex, clock_id, abstime);
#include "mta/core/clock.h"
    if (in_ms(*abstime) <= in_ms(end_of_slice))
#include "mta/core/clock.h"
        return true_clockwait(cond, mutex, clock_id, abstime);
#include "mta/core/clock.h"
    true_clockwait(cond, mutex, clock_id, &end_of_slice);
#include "mta/core/clock.h"
    return 0;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* ---- the times of files ---------------------------------------------------------------------- */
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static void shift_file_time(struct timespec *time)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    const int64_t true_ns = (int64_t)time->tv_sec * 1000000000 + time->tv_nsec;
#include "mta/core/clock.h"
    int64_t last = jumps->count - 1;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    while (last > 0 && jumps->list[last].true_ns > true_ns)
#include "mta/core/clock.h"
        last--;
#include "mta/core/clock.h"
    time->tv_sec += jumps->list[last].shift_s;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static int shift_file_times(int result, struct stat64 *about)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    if (result == 0) {
#include "mta/core/clock.h"
        shift_file_time(&about->st_mtim);
#include "mta/core/clock.h"
        shift_file_time(&about->st_ctim);
#include "mta/core/clock.h"
    }
#include "mta/core/clock.h"
    return result;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
int fstat64(int fd, struct stat64 *buf)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    return shift_file_times(true_fstat(fd, buf), buf);
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
int fstatat64(int fd, const char *restrict file, struct stat64 *restrict buf, int flag)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    return shift_file_times(true_fstatat(fd, file, buf, flag), buf);
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* ---- AMQP ------------------------------------------------------------------------------------ */
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* Returns the time of the next heartbeat on the caller's clock, or 0 if there is none. */
#include "mta/core/clock.h"
int64_t pn_transport_tick(void *transport, int64_t now_ms)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    const int64_t true_ms = true_uptime_ms();
#include "mta/core/clock.h"
    const int64_t next_ms = true_tick(transport, true_ms);
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    return next_ms ? next_ms - true_ms + now_ms : 0;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* ---- leases ---------------------------------------------------------------------------------- */
#include "mta/core/clock.h"

#include "mta/core/clock.h"
int clock_gettime(clockid_t clock, struct timespec *now)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    static __typeof__(clock_gettime) *shifted_clock;
#include "mta/core/clock.h"
    /* libmicrohttpd times idle API connections with the coarse clock. */
#include "mta/core/clock.h"
    const bool is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    if (is_monotonic && stays_in_real_time(__builtin_return_address(0)))
#include "mta/core/clock.h"
        return (int)syscall(SYS_clock_gettime, clock, now);
#include "mta/core/clock.h"
    if (!shifted_clock) /* Other constructors may run before ours. */
#include "mta/core/clock.h"
        *(void **)&shifted_clock = dlsym(RTLD_NEXT, "clock_gettime");
#include "mta/core/clock.h"
    return shifted_clock(clock, now);
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* Most of x400d uses the time that the event loop has cached. The code for leases cannot, and is
#include "mta/core/clock.h"
 * recognized by updating that time just before reading it (mta_fresh_now()). */
#include "mta/core/clock.h"
static bool is_time_fresh;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
void uv_update_time(uv_loop_t *loop)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    true_update_time(loop);
#include "mta/core/clock.h"
    is_time_fresh = is_x400d;
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
uint64_t uv_now(const uv_loop_t *loop)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    if (!is_time_fresh)
#include "mta/core/clock.h"
        return true_uv_now(loop);
#include "mta/core/clock.h"
    is_time_fresh = false;
#include "mta/core/clock.h"
    return (uint64_t)true_uptime_ms();
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* ---- the timers of x400d --------------------------------------------------------------------- */
#include "mta/core/clock.h"

#include "mta/core/clock.h"
/* This is kept in a part of the timer that libuv has reserved, and does not use. */
#include "mta/core/clock.h"
struct timer_details {
#include "mta/core/clock.h"
    uv_timer_cb callback;
#include "mta/core/clock.h"
    int64_t true_deadline_ms; /* 0 if the timer follows the site's clock */
#include "mta/core/clock.h"
};
#include "mta/core/clock.h"

#include "mta/core/clock.h"
static void run_or_postpone(uv_timer_t *timer)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    struct timer_details details;
#include "mta/core/clock.h"
    int64_t left_ms = 0;
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    memcpy(&details, timer->u.reserved, sizeof(details));
#include "mta/core/clock.h"
    if (details.true_deadline_ms)
#include "mta/core/clock.h"
        left_ms = details.true_deadline_ms - true_uptime_ms();
#include "mta/core/clock.h"
    else if (jumps->are_services_behind)
#include "mta/core/clock.h"
        left_ms = POSTPONED_MS;
#include "mta/core/clock.h"
    if (left_ms > 0)
#include "mta/core/clock.h"
        true_timer_start(timer, run_or_postpone, (uint64_t)left_ms, 0);
#include "mta/core/clock.h"
    else
#include "mta/core/clock.h"
        details.callback(timer);
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"

#include "mta/core/clock.h"
int uv_timer_start(uv_timer_t *handle, uv_timer_cb cb, uint64_t timeout, uint64_t repeat)
#include "mta/core/clock.h"
{
#include "mta/core/clock.h"
    struct timer_details details = {.callback = cb};
#include "mta/core/clock.h"

#include "mta/core/clock.h"
    is_time_fresh = false;
#include "mta/core/clock.h"
    if (!is_x400d || repeat)
#include "mta/core/clock.h"
        return true_timer_start(handle, cb, timeout, repeat);
#include "mta/core/clock.h"
    if (timeout <= CLUSTER_POLL_MS)
#include "mta/core/clock.h"
        details.true_deadline_ms = true_uptime_ms() + (int64_t)timeout;
#include "mta/core/clock.h"
    memcpy(handle->u.reserved, &details, sizeof(details));
#include "mta/core/clock.h"
    return true_timer_start(handle, run_or_postpone, timeout, 0);
#include "mta/core/clock.h"
}
#include "mta/core/clock.h"
