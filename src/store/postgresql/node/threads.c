/* SPDX-License-Identifier: Apache-2.0 */
/* How the threads of a node wake each other. The watcher and the maintenance thread sleep in
 * poll(), so that both an eventfd and input on their connection can end the sleep. */
#include "store/postgresql/node/node.h"

#include <poll.h>
#include <sys/eventfd.h>

void pg_wake_caller(const struct engine_pg *e)
{
    if (e->wake)
        e->wake(e->wake_ctx);
}

void pg_wake_thread(const struct pg_thread *thread)
{
    (void)eventfd_write(thread->wakeup_fd, 1);
}

void pg_sleep(struct pg_thread *thread, int ms)
{
    struct pollfd fds[] = {{thread->wakeup_fd, POLLIN, 0}, {PQsocket(thread->conn.pq), POLLIN, 0}};
    eventfd_t rings;

    if (poll(fds, 2, ms) <= 0)
        return;
    if (fds[0].revents)
        (void)eventfd_read(thread->wakeup_fd, &rings);
    if (fds[1].revents)
        (void)pg_receive(&thread->conn);
}
