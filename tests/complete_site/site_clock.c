/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a jump of the clock look like time that has passed. It is preloaded together with
 * upgrade/clock.c, which moves the clocks, and adds what a whole site needs:
 *
 *   - A wait ends when a jump has passed its deadline.
 *   - A file has the time that the site's clock showed when the file was written. The file
 *     CLOCK_JUMPS_FILE lists all jumps for this purpose; see site_clock.py.
 *   - AMQP heartbeats stay in real time, because the broker does.
 *   - So do the leases of a cluster, and the timeouts of database and API requests, because
 *     nobody could send a heartbeat or an answer during a jump.
 *   - x400d runs the timers that a jump has made due only when the companion services have caught
 *     up. It would otherwise find all of them silent. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

enum {
    SLICE_MS = 40,         /* how soon a waiting thread notices a jump */
    CLUSTER_POLL_MS = 200, /* Timers of x400d up to this length stay in real time. */
    POSTPONED_MS = 1000,   /* see SiteClock.advancing() */
};

struct jumps {
    int64_t count;
    int64_t are_services_behind;
    struct {
        int64_t true_ns; /* when the jump was made */
        int64_t shift_s; /* the total shift from then on */
    } list[];
};

static const volatile struct jumps *jumps;
static typeof(poll) *true_poll;
static typeof(sigtimedwait) *true_sigtimedwait;
static typeof(pthread_cond_clockwait) *true_clockwait, *unshifted_clockwait;
static typeof(fstat64) *true_fstat;
static typeof(fstatat64) *true_fstatat;
static int64_t (*true_tick)(void *, int64_t);
static typeof(uv_now) *true_uv_now;
static typeof(uv_update_time) *true_update_time;
static typeof(uv_timer_start) *true_timer_start;
static bool is_x400d;

int64_t pn_transport_tick(void *transport, int64_t now_ms);

__attribute__((constructor)) static void prepare(void)
{
    const int file = open(getenv("CLOCK_JUMPS_FILE"), O_RDONLY | O_CLOEXEC);

    jumps = mmap(NULL, (size_t)lseek(file, 0, SEEK_END), PROT_READ, MAP_SHARED, file, 0);
    close(file);
    *(void **)&true_poll = dlsym(RTLD_NEXT, "poll");
    *(void **)&true_sigtimedwait = dlsym(RTLD_NEXT, "sigtimedwait");
    *(void **)&true_clockwait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
    *(void **)&unshifted_clockwait =
        dlsym(dlopen("libc.so.6", RTLD_LAZY), "pthread_cond_clockwait");
    *(void **)&true_fstat = dlsym(RTLD_NEXT, "fstat64");
    *(void **)&true_fstatat = dlsym(RTLD_NEXT, "fstatat64");
    *(void **)&true_tick = dlsym(RTLD_NEXT, "pn_transport_tick");
    *(void **)&true_uv_now = dlsym(RTLD_NEXT, "uv_now");
    *(void **)&true_update_time = dlsym(RTLD_NEXT, "uv_update_time");
    *(void **)&true_timer_start = dlsym(RTLD_NEXT, "uv_timer_start");
    is_x400d = strcmp(program_invocation_short_name, "x400d") == 0;
}

static bool is_in_library(void *code, const char *name)
{
    struct dl_find_object found;

    return _dl_find_object(code, &found) == 0 && strstr(found.dlfo_link_map->l_name, name) != NULL;
}

/* Some database and API requests are always under way. x400d times them with the monotonic clock,
 * and everything else with its event loop. */
static bool stays_in_real_time(void *code)
{
    return is_x400d ? !is_in_library(code, "libuv") : is_in_library(code, "libcurl");
}

/* ---- waiting --------------------------------------------------------------------------------- */

static int64_t in_ms(struct timespec time)
{
    return (int64_t)time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static struct timespec from_ms(int64_t ms)
{
    return (struct timespec){ms / 1000, ms % 1000 * 1000000};
}

static int64_t now_ms(clockid_t clock)
{
    struct timespec now;

    clock_gettime(clock, &now);
    return in_ms(now);
}

static int64_t true_uptime_ms(void)
{
    struct timespec now;

    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
    return in_ms(now);
}

int poll(struct pollfd *fds, nfds_t nfds, int timeout)
{
    const int64_t deadline = now_ms(CLOCK_MONOTONIC) + timeout;
    int64_t left_ms = timeout;

    if (stays_in_real_time(__builtin_return_address(0)))
        return true_poll(fds, nfds, timeout);
    while (left_ms > SLICE_MS) {
        const int ready = true_poll(fds, nfds, SLICE_MS);

        if (ready != 0)
            return ready;
        left_ms = deadline - now_ms(CLOCK_MONOTONIC);
        if (left_ms < 0)
            left_ms = 0;
    }
    return true_poll(fds, nfds, (int)left_ms);
}

int sigtimedwait(const sigset_t *restrict set, siginfo_t *restrict info,
                 const struct timespec *restrict timeout)
{
    const struct timespec slice = from_ms(SLICE_MS);
    int64_t deadline;
    int signum;

    if (!timeout || in_ms(*timeout) <= SLICE_MS)
        return true_sigtimedwait(set, info, timeout);
    deadline = now_ms(CLOCK_MONOTONIC) + in_ms(*timeout);
    do
        signum = true_sigtimedwait(set, info, &slice);
    while (signum < 0 && errno == EAGAIN && now_ms(CLOCK_MONOTONIC) < deadline);
    return signum;
}

/* A second wait could miss a signal, so the end of a slice is returned as a spurious wakeup. */
int pthread_cond_clockwait(pthread_cond_t *restrict cond, pthread_mutex_t *restrict mutex,
                           clockid_t clock_id, const struct timespec *restrict abstime)
{
    const struct timespec end_of_slice = from_ms(now_ms(clock_id) + SLICE_MS);

    if (is_x400d && clock_id == CLOCK_MONOTONIC)
        return unshifted_clockwait(cond, mutex, clock_id, abstime);
    if (in_ms(*abstime) <= in_ms(end_of_slice))
        return true_clockwait(cond, mutex, clock_id, abstime);
    true_clockwait(cond, mutex, clock_id, &end_of_slice);
    return 0;
}

/* ---- the times of files ---------------------------------------------------------------------- */

static void shift_file_time(struct timespec *time)
{
    const int64_t true_ns = (int64_t)time->tv_sec * 1000000000 + time->tv_nsec;
    int64_t last = jumps->count - 1;

    while (last > 0 && jumps->list[last].true_ns > true_ns)
        last--;
    time->tv_sec += jumps->list[last].shift_s;
}

static int shift_file_times(int result, struct stat64 *about)
{
    if (result == 0) {
        shift_file_time(&about->st_mtim);
        shift_file_time(&about->st_ctim);
    }
    return result;
}

int fstat64(int fd, struct stat64 *buf)
{
    return shift_file_times(true_fstat(fd, buf), buf);
}

int fstatat64(int fd, const char *restrict file, struct stat64 *restrict buf, int flag)
{
    return shift_file_times(true_fstatat(fd, file, buf, flag), buf);
}

/* ---- AMQP ------------------------------------------------------------------------------------ */

/* Returns the time of the next heartbeat on the caller's clock, or 0 if there is none. */
int64_t pn_transport_tick(void *transport, int64_t now_ms)
{
    const int64_t true_ms = true_uptime_ms();
    const int64_t next_ms = true_tick(transport, true_ms);

    return next_ms ? next_ms - true_ms + now_ms : 0;
}

/* ---- leases ---------------------------------------------------------------------------------- */

int clock_gettime(clockid_t clock, struct timespec *now)
{
    static typeof(clock_gettime) *shifted_clock;
    /* libmicrohttpd times idle API connections with the coarse clock. */
    const bool is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE;

    if (is_monotonic && stays_in_real_time(__builtin_return_address(0)))
        return (int)syscall(SYS_clock_gettime, clock, now);
    if (!shifted_clock) /* Other constructors may run before ours. */
        *(void **)&shifted_clock = dlsym(RTLD_NEXT, "clock_gettime");
    return shifted_clock(clock, now);
}

/* Most of x400d uses the time that the event loop has cached. The code for leases cannot, and is
 * recognized by updating that time just before reading it (mta_fresh_now()). */
static bool is_time_fresh;

void uv_update_time(uv_loop_t *loop)
{
    true_update_time(loop);
    is_time_fresh = is_x400d;
}

uint64_t uv_now(const uv_loop_t *loop)
{
    if (!is_time_fresh)
        return true_uv_now(loop);
    is_time_fresh = false;
    return (uint64_t)true_uptime_ms();
}

/* ---- the timers of x400d --------------------------------------------------------------------- */

/* This is kept in a part of the timer that libuv has reserved, and does not use. */
struct timer_details {
    uv_timer_cb callback;
    int64_t true_deadline_ms; /* 0 if the timer follows the site's clock */
};

static void run_or_postpone(uv_timer_t *timer)
{
    struct timer_details details;
    int64_t left_ms = 0;

    memcpy(&details, timer->u.reserved, sizeof(details));
    if (details.true_deadline_ms)
        left_ms = details.true_deadline_ms - true_uptime_ms();
    else if (jumps->are_services_behind)
        left_ms = POSTPONED_MS;
    if (left_ms > 0)
        true_timer_start(timer, run_or_postpone, (uint64_t)left_ms, 0);
    else
        details.callback(timer);
}

int uv_timer_start(uv_timer_t *handle, uv_timer_cb cb, uint64_t timeout, uint64_t repeat)
{
    struct timer_details details = {.callback = cb};

    is_time_fresh = false;
    if (!is_x400d || repeat)
        return true_timer_start(handle, cb, timeout, repeat);
    if (timeout <= CLUSTER_POLL_MS)
        details.true_deadline_ms = true_uptime_ms() + (int64_t)timeout;
    memcpy(handle->u.reserved, &details, sizeof(details));
    return true_timer_start(handle, run_or_postpone, timeout, 0);
}
