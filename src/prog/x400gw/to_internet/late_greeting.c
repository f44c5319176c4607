/* SPDX-License-Identifier: Apache-2.0 */
/* Watches one SMTP connection for a late greeting (late_greeting.h). */
#include "prog/x400gw/to_internet/late_greeting.h"

#include "gateway/core/connection.h"

#include <sys/socket.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int watched = -1;
static int64_t watched_until, slow_until;

static void close_watched(void)
{
    if (watched >= 0)
        close(watched);
    watched = -1;
}

static void check_watched(void)
{
    char first_digit;

    if (watched < 0 || (clock_ms() < watched_until && connection_is_quiet(watched, 0)))
        return;
    /* The socket does not block. NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection) */
    if (recv(watched, &first_digit, 1, 0) == 1 && first_digit == '2')
        slow_until = watched_until;
    close_watched();
}

bool late_greeting_watch(int fd, int64_t deadline)
{
    bool is_slow;

    pthread_mutex_lock(&lock);
    check_watched();
    if (watched < 0) {
        watched = fd;
        watched_until = deadline;
    } else {
        close(fd);
    }
    is_slow = clock_ms() < slow_until;
    pthread_mutex_unlock(&lock);
    return is_slow;
}

void late_greeting_stop_watching(void)
{
    pthread_mutex_lock(&lock);
    if (clock_ms() < slow_until) /* Renew the evidence that the server is only slow. */
        check_watched();
    close_watched();
    pthread_mutex_unlock(&lock);
}
