/* SPDX-License-Identifier: Apache-2.0 */
/* The list of idle sandboxes (kept_sandboxes.h). */
#include "prog/x400-admin/mail/kept_sandboxes.h"

#include "base/list.h"
#include "base/units.h"
#include "os/clock/clock.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { IDLE_MS = 10 * SECOND_MS, TOTAL_SIZE_MAX = 64 * MIB };

struct kept_sandbox {
    struct list link;
    int fd;
    char *account, *subject;
    size_t size;
    int64_t idle_since_ms;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct list kept = {&kept, &kept}; /* The most recently used sandbox comes first. */

/* Returns the connection. */
static int forget(struct kept_sandbox *sandbox)
{
    const int fd = sandbox->fd;

    list_remove(&sandbox->link);
    free(sandbox->account);
    free(sandbox->subject);
    free(sandbox);
    return fd;
}

static void enforce_limits(void)
{
    const int64_t now_ms = clock_ms();
    size_t count = 0, total_size = 0;

    LIST_FOR_SAFE(struct kept_sandbox, sandbox, &kept, link) {
        const bool has_room =
            count < KEPT_SANDBOXES && total_size + sandbox->size <= TOTAL_SIZE_MAX;

        if (has_room && now_ms - sandbox->idle_since_ms < IDLE_MS) {
            count++;
            total_size += sandbox->size;
        } else {
            close(forget(sandbox));
        }
    }
}

void kept_sandbox_put(int fd, const char *account, const char *subject, size_t size)
{
    struct kept_sandbox *sandbox = malloc(sizeof(*sandbox));

    if (!sandbox) {
        close(fd);
        return;
    }
    *sandbox = (struct kept_sandbox){.fd = fd, strdup(account), strdup(subject), size, clock_ms()};
    pthread_mutex_lock(&lock);
    list_push_front(&kept, &sandbox->link);
    if (!sandbox->account || !sandbox->subject)
        close(forget(sandbox));
    enforce_limits();
    pthread_mutex_unlock(&lock);
}

int kept_sandbox_take(const char *account, const char *subject, size_t *size)
{
    int fd = -1;

    pthread_mutex_lock(&lock);
    LIST_FOR(struct kept_sandbox, sandbox, &kept, link) {
        if (strcmp(sandbox->account, account) == 0 && strcmp(sandbox->subject, subject) == 0) {
            *size = sandbox->size;
            fd = forget(sandbox);
            break;
        }
    }
    pthread_mutex_unlock(&lock);
    return fd;
}

void kept_sandboxes_close_idle(void)
{
    pthread_mutex_lock(&lock);
    enforce_limits();
    pthread_mutex_unlock(&lock);
}
