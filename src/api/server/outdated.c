/* SPDX-License-Identifier: Apache-2.0 */
/* Holds a change of the configuration that another node's change has overtaken, until this node has
 * the newer configuration. The change then begins anew. */
#include "api/server/admin_internal.h"
#include "base/error.h"

#include <sys/eventfd.h>

enum { OUTDATED_WAIT_MS = 5000, OUTDATED_POLL_MS = 100 };

void admin_reply_change_outdated(struct admin_reply *reply)
{
    struct request *request = (struct request *)(void *)reply;

    request->outdated.revision = directory_revision(request->before);
    request->outdated.until_ms = admin_wall_ms(reply->admin) + OUTDATED_WAIT_MS;
    admin_change_ended(request);
    list_push_back(&reply->admin->outdated, &request->link);
    (void)eventfd_write(reply->admin->wake, 1);
}

/* A change can be outdated again and again, but each time that of somebody else has been made. */
void admin_repeat_outdated(struct admin *admin)
{
    LIST_EACH_SAFE(it, &admin->outdated)
    {
        struct request *request = LIST_ITEM(it, struct request, link);

        if (admin->stopping ||
            directory_revision(request_directory(request)) != request->outdated.revision) {
            list_remove(it);
            list_push_back(&admin->waiting, it);
        } else if (admin_wall_ms(admin) >= request->outdated.until_ms) {
            list_remove(it);
            admin_reply_error(
                &request->reply, X4_ESTALE,
                "the configuration was changed meanwhile at another node; nothing was done");
        }
    }
}

int64_t admin_outdated_wait_ms(const struct admin *admin)
{
    const struct request *first;

    if (list_empty(&admin->outdated))
        return INT64_MAX;
    first = LIST_ITEM(admin->outdated.next, struct request, link);
    return admin_wall_ms(admin) >= first->outdated.until_ms ? 0 : OUTDATED_POLL_MS;
}
