/* SPDX-License-Identifier: Apache-2.0 */
/* The option -t, which tests the configuration against the mailbox. */
#include "prog/x400drop/commands/commands.h"

#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "prog/x400drop/records/migration.h"

#include <stdio.h>

struct entry_count {
    size_t total, fetched, without_status;
    int64_t highest;
};

static int count_entry(struct drop *d, const json_t *listed, void *ctx)
{
    struct entry_count *count = ctx;

    (void)d;
    count->total++;
    count->highest = x4_json_int(listed, "entry");
    if (x4_json_text_is(listed, "status", "fetched"))
        count->fetched++;
    else if (!listed_is_unfetched(listed))
        count->without_status++;
    return X4_OK;
}

/* A store may accept the login and still reject the operations that we need. */
static int try_receiving(struct drop *d, struct entry_count *count)
{
    const int error = mailbox_each_entry(d, 0, count_entry, count);

    if (error) {
        failure_add_prefix(&d->context->failure,
                           "the login succeeded, but the mailbox cannot be listed");
        return error;
    }
    if (!remote_can_try_fetch_and_delete(count->highest))
        return X4_OK;
    return remote_try_fetch_and_delete(d->client);
}

static void print_entry_count(const struct entry_count *count)
{
    const bool is_fully_tested = remote_can_try_fetch_and_delete(count->highest);

    printf("%s; the mailbox holds %zu %s\n",
           is_fully_tested ? "listing, fetching and deleting work" : "listing works", count->total,
           count->total == 1 ? "entry" : "entries");
    if (!is_fully_tested)
        printf("fetching and deleting were not tested, because the entry numbers are too close to "
               "their limit\n");
    if (count->fetched)
        printf("already fetched: %zu\n", count->fetched);
    if (count->without_status)
        printf("possibly fetched (the provider reports no retrieval status): %zu\n",
               count->without_status);
    if (count->fetched)
        printf("entries that another client has fetched go to PARTNER/" PREVIOUSLY_FETCHED
               " instead of PARTNER/in\n");
    if (count->without_status)
        printf("entries without a status go to PARTNER/" PREVIOUSLY_FETCHED
               " only when x400drop first uses the mailbox, and later to PARTNER/in\n");
}

int test_configuration(struct drop *d)
{
    struct entry_count count = {.total = 0};
    int error = folders_open_top(d);

    if (!error)
        error = migration_check_version(d);
    if (!error)
        error = d->client->backend->observe(d, 0);
    for (size_t i = 0; !error && i < d->partner_count; i++)
        error = partner_check_address(d, &d->partners[i]);
    if (!error && drop_has_provider(d))
        error = try_receiving(d, &count);
    if (error)
        return error == X4_ENOTFOUND ? X4_ECONFIG : error;
    printf("the configuration is valid\nthe mailbox is accessible; files are sent from %s\n",
           x4_json_text_or(d->client->mailbox, "address", ""));
    if (drop_has_provider(d))
        print_entry_count(&count);
    for (const struct partner *p = d->partners; p->address_count; p++)
        printf("files in %s/%s/out are sent as %s to %s\n", conf_str(&d->settings, "folders"),
               p->name, conf_enum_name(&p->settings, "send-as"),
               d->station ? "the addressees of each file"
                          : conf_item(&p->settings, "addresses", 0));
    return X4_OK;
}
