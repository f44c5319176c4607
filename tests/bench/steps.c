/* SPDX-License-Identifier: Apache-2.0 */
/* Preloaded into x400d it measures the steps of the event loop: what runs between two waits. The
 * longest one since somebody wrote a zero stands in the file that LOOP_STEPS names, as nanoseconds
 * of CPU, so that other work on the machine does not count, and of the clock. */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

typedef int wait_fn(int epoll, struct epoll_event *events, int most, int timeout);
typedef int masked_wait_fn(int epoll, struct epoll_event *events, int most, int timeout,
                           const sigset_t *mask);

struct longest {
    uint64_t cpu, wall;
};

static struct {
    struct longest *longest;
    wait_fn *wait;
    masked_wait_fn *masked_wait;
    int loop; /* others are only looked at, within a step */
    uint64_t cpu, wall;
} steps = {.loop = -1};

static uint64_t read_clock(clockid_t clock)
{
    struct timespec now;

    clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

static void end_step(int epoll, int timeout)
{
    uint64_t cpu, wall;

    if (timeout != 0)
        steps.loop = epoll;
    if (epoll != steps.loop || !steps.longest)
        return;
    cpu = read_clock(CLOCK_THREAD_CPUTIME_ID) - steps.cpu;
    wall = read_clock(CLOCK_MONOTONIC) - steps.wall;
    if (steps.cpu && cpu > steps.longest->cpu)
        steps.longest->cpu = cpu;
    if (steps.cpu && wall > steps.longest->wall)
        steps.longest->wall = wall;
}

static void begin_step(int epoll)
{
    if (epoll != steps.loop)
        return;
    steps.cpu = read_clock(CLOCK_THREAD_CPUTIME_ID);
    steps.wall = read_clock(CLOCK_MONOTONIC);
}

int epoll_wait(int epoll, struct epoll_event *events, int most, int timeout)
{
    int result;

    end_step(epoll, timeout);
    result = steps.wait(epoll, events, most, timeout);
    begin_step(epoll);
    return result;
}

int epoll_pwait(int epoll, struct epoll_event *events, int most, int timeout, const sigset_t *mask)
{
    int result;

    end_step(epoll, timeout);
    result = steps.masked_wait(epoll, events, most, timeout, mask);
    begin_step(epoll);
    return result;
}

__attribute__((constructor)) static void begin(void)
{
    const char *path = getenv("LOOP_STEPS");
    const int file = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
    void *map = MAP_FAILED;

    steps.wait = (wait_fn *)(uintptr_t)dlsym(RTLD_NEXT, "epoll_wait");
    steps.masked_wait = (masked_wait_fn *)(uintptr_t)dlsym(RTLD_NEXT, "epoll_pwait");
    if (file >= 0) {
        map = mmap(NULL, sizeof(struct longest), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        close(file);
    }
    steps.longest = map == MAP_FAILED ? NULL : map;
}
