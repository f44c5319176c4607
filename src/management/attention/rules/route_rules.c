/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the alerts about a failed connector whether its mail takes a backup route. */
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "mta/routing/routing.h"
#include "route/samples.h"

/* Asks the router about an example address of the connector's first address space. A connector may
 * have only AFTN routes, but then it keeps order, and records that a message has been overtaken. */
static bool is_bypassed(const struct subject *s)
{
    const struct conf_object *connector = directory_find(mta_directory(s->c->p.mta), s->queue->dn);
    const struct mta_item *first = mta_queue_first(s->queue, MTA_RANK_NON_URGENT);
    struct or_address address;
    const struct mta_route_query query = {.to = &address, .from = "", .exclude = s->queue->dn};
    const char *example;

    /* Only a message whose transfer was not confirmed stays behind when it has a backup route. */
    if (!s->queue->open_retry || (first && !first->in_doubt && first->no_route))
        return false;
    if (first && first->is_overtaken)
        return true;
    if (!connector || !conf_count(connector, "address-spaces"))
        return false;
    if (route_space_example(slice_str(conf_item(connector, "address-spaces", 0)), s->arena,
                            &example) != X4_OK)
        return false;
    if (or_address_parse(slice_str(example), s->arena, &address, NULL) != X4_OK)
        return false;
    return mta_find_working_route(s->c->p.mta, &query).queue != NULL;
}

const char *outage_headline(const struct subject *s)
{
    if (is_bypassed(s))
        return TEXT("The link to %s is down, and new mail takes a backup route",
                    partner_name(s->name));
    return mail_headline(s, "Mail", "is stopped");
}
