/* SPDX-License-Identifier: Apache-2.0 */
/* The command x400d --copy-from, which moves a site's store to another place or engine. It opens a
 * stopped store and a new one, has store/copy fill and verify the new one, and tells the operator
 * how it went. It also keeps x400d from starting on an unfinished copy or a replaced store. */
#include "prog/x400d/store_copy.h"

#include "base/error.h"
#include "prog/x400d/recovery.h"
#include "store/copy/copy.h"
#include "store/sqlite/wal_audit.h"

#include <inttypes.h>
#include <stdio.h>

#define OWNER "(copy)" /* is named as the holder of the store during the copy */

struct end {
    struct storage storage;
    const char *place;
    struct store *store;
};

static const char *how_to_remove(const struct storage *s)
{
    return s->engine == &engine_sqlite
               ? "remove the destination directory"
               : "drop the destination schema (DROP SCHEMA ... CASCADE; if the role cannot create "
                 "schemas, recreate it with CREATE SCHEMA ... AUTHORIZATION ...)";
}

static int refuse_replaced(struct daemon *d, struct store *store)
{
    const int error = store_check_not_replaced(store);

    if (error == X4_ESTATE)
        snprintf(
            d->why, sizeof(d->why),
            "the store has been replaced with --copy-from, and would send its queued mail "
            "again; use the new store, or see --reinstate in x400d(8) if you have abandoned it");
    else if (error)
        snprintf(d->why, sizeof(d->why), "the store cannot be read: %s", x4_strerror(error));
    return error == X4_ESTATE ? X4_ECONFIG : error;
}

int copy_refuse_unusable(struct daemon *d, struct store *store)
{
    const int error = store_check_copy_finished(store);

    if (!error && !d->inquiry)
        return refuse_replaced(d, store);
    if (error == X4_ESTATE)
        snprintf(d->why, sizeof(d->why),
                 "the store is an incomplete copy; if --copy-from is no longer running, %s, and "
                 "copy again",
                 how_to_remove(&d->storage));
    else if (error)
        snprintf(d->why, sizeof(d->why), "the store cannot be read: %s", x4_strerror(error));
    return error == X4_ESTATE ? X4_ECONFIG : error;
}

/* A store is first checked without writing, because opening it for writing would make one where
 * there is none, and would join the cluster of any nodes that are running on it. */
static int open_end(struct daemon *d, struct end *end, bool must_exist)
{
    struct store_params params = {.engine = end->storage.engine,
                                  .directory = end->place,
                                  .owner = OWNER,
                                  .database = &(struct database_params){.must_be_unused = true},
                                  .read_only = true};
    int error;

    if (params.engine == &engine_sqlite) {
        error = must_exist ? recovery_check_exists(&end->storage) : X4_OK;
        if (error)
            return error;
    } else {
        error = store_open(&params, &end->store, d->why, sizeof(d->why));
        store_close(&end->store);
        if (error == X4_ENOTFOUND && !must_exist)
            error = X4_OK;
    }
    params.read_only = false;
    if (!error)
        error = store_open(&params, &end->store, d->why, sizeof(d->why));
    if (error)
        recovery_fail(error, end->storage.name, d->why);
    if (error == X4_EBUSY)
        recovery_fail(error, "nothing was changed", "stop x400d on all nodes first");
    return error == X4_ECONFIG || !error ? error : X4_ESTATE;
}

static void show_progress(void *ctx, enum store_table table, int64_t rows, bool verified)
{
    static const char *const names[STORE_TABLES] = {
        [STORE_TABLE_OBJECTS] = "messages, reports and probes",
        [STORE_TABLE_ITEMS] = "items in queues",
        [STORE_TABLE_DELIVERIES] = "entries of mailboxes and archive",
        [STORE_TABLE_NUMBERED] = "sequence numbers and their counters",
        [STORE_TABLE_PARTIALS] = "unfinished receptions",
        [STORE_TABLE_DIGESTS] = "digests against duplicates",
        [STORE_TABLE_TRACK] = "tracking records",
        [STORE_TABLE_EVENTS] = "events",
        [STORE_TABLE_NOTES] = "revisions, accounts and other notes",
        [STORE_TABLE_ENTRIES] = "objects of the configuration",
    };

    (void)ctx;
    if (!verified)
        printf("%12" PRId64 "  %s\n", rows, names[table]);
    if (!verified && table == STORE_TABLES - 1)
        puts("verifying...");
    fflush(stdout);
}

static int copy_between(const struct end *from, const struct end *to)
{
    struct store_copy copy = {from->store, to->store, show_progress};
    const int error = store_copy(&copy);

    if (!error) {
        printf("%s: copied from %s, and verified\n"
               "The original store is now marked as replaced, and x400d will not start on it.\n",
               to->storage.name, from->storage.name);
        return X4_OK;
    }
    recovery_fail(error, copy.in_original ? from->storage.name : to->storage.name, copy.text);
    if (error == X4_EDAMAGED && copy.in_original)
        recovery_fail(error, from->storage.name,
                      "run x400d --check on this store to see how to remove the damaged items");
    if (copy.has_begun)
        fprintf(stderr, "x400d: %s: the copy is incomplete; %s before you try again\n",
                to->storage.name, how_to_remove(&to->storage));
    return error;
}

/* If the write-ahead log has lost commits, a start would raise an event. This command has no event
 * log, so it stops and tells the operator. */
static int check_log(const struct end *from)
{
    const struct log_audit *audit = store_log_audit(from->store);

    if (!audit || !audit->lost)
        return X4_OK;
    return recovery_fail(
        X4_EDAMAGED, from->storage.name,
        "the write-ahead log was damaged and commits were lost (see DAMAGE in x400d(8)); nothing "
        "was copied. Run the command again to continue with the remaining data");
}

static int check_original(struct daemon *d, const struct end *from)
{
    const int error = refuse_replaced(d, from->store);

    return error ? recovery_fail(error, from->storage.name, d->why) : check_log(from);
}

int copy_reinstate(struct daemon *d)
{
    struct end own = {d->storage, conf_str(&d->node, "store")};
    int error = recovery_become_user(d);

    if (!error)
        error = open_end(d, &own, true);
    if (error)
        return error;
    error = check_log(&own);
    if (!error && (error = store_reinstate(own.store)) != X4_OK)
        recovery_fail(error, own.storage.name, x4_strerror(error));
    if (!error)
        printf("%s: x400d can start on this store again. Remove the abandoned copy.\n",
               own.storage.name);
    store_close(&own.store);
    return error;
}

int copy_from(struct daemon *d, const char *place)
{
    struct end from = {.place = place};
    struct end to = {d->storage, conf_str(&d->node, "store")};
    int error;

    if (*place != '/' && !strstr(place, "://"))
        return recovery_fail(
            X4_ECONFIG, "--copy-from",
            "specify an absolute path, or a URI such as postgresql://HOST/DATABASE");
    error = storage_choose_for(d, place, "x400d: --copy-from", &from.storage);
    if (!error && to.storage.engine == &engine_sqlite)
        error = recovery_make_directory(d);
    if (!error)
        error = recovery_become_user(d);
    if (!error && strcmp(from.place, to.place) == 0)
        error = recovery_fail(
            X4_ECONFIG, d->config,
            "source and destination are the same; set 'store' in this file to the new store");
    if (!error)
        error = open_end(d, &from, true);
    if (!error)
        error = check_original(d, &from);
    if (!error)
        error = open_end(d, &to, false);
    if (!error)
        error = copy_between(&from, &to);
    store_close(&to.store);
    store_close(&from.store);
    return error;
}
