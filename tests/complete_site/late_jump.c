/* SPDX-License-Identifier: Apache-2.0 */
/* Preloaded before upgrade/clock.c, this advances the clock by an hour in the middle of an
 * iteration of x400d's event loop. It does so before the run of libmicrohttpd whose number is
 * JUMP_AT_RUN, counted from when the file JUMP_TRIGGER appears. */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

int MHD_run(void *daemon);

static void jump(void)
{
    const long shift_s = 3600;
    const int file = open(getenv("CLOCK_SHIFT_FILE"), O_WRONLY | O_CLOEXEC);

    if (write(file, &shift_s, sizeof(shift_s)) != sizeof(shift_s))
        abort();
    close(file);
}

int MHD_run(void *daemon)
{
    static long runs;
    const bool is_triggered = access(getenv("JUMP_TRIGGER"), F_OK) == 0;
    typeof(MHD_run) *true_run;

    *(void **)&true_run = dlsym(RTLD_NEXT, __func__);
    if (is_triggered && ++runs == strtol(getenv("JUMP_AT_RUN"), NULL, 10))
        jump();
    return true_run(daemon);
}
