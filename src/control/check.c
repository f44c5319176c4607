/* SPDX-License-Identifier: Apache-2.0 */
/* Compares envelopes and contents with their checksums, in portions on the store's reading thread:
 * all of them, or those of an entry of the archive that is to be deleted for its damage. */
#include "control/check.h"

#include "base/error.h"
#include "base/limits.h"
#include "control/fetch.h"
#include "control/lookup.h"
#include "control/remains.h"
#include "control/usage.h"
#include "mta/archive.h"
#include "mta/damage.h"

#include <stdlib.h>

/* Work is measured in octets read. */
enum {
    WORK_OF_AN_OBJECT = 8 * 1024,
    WORK_OF_A_PORTION = 16 * LIMIT_CHUNK,            /* other requests share that thread */
    WORK_OF_A_REMOTE_OBJECT = WORK_OF_A_PORTION / 4, /* round trips to a database */
    PORTIONS = 64, /* of one answer, which still ends only between two objects */
};

struct check {
    struct control *c;
    struct admin_reply *reply;
    int64_t entry; /* of the archive; 0: all objects are checked */
    unsigned portions;
    uint64_t work_of_an_object;
    json_int_t damaged;

    int64_t object_id; /* that is being checked, or was last */
    bool within;       /* its content is checked up to offset */
    uint64_t offset, content_len;
    int result; /* of the last portion. X4_ENOTFOUND: no object is left */
};

static int begin_object(struct check *k, struct store *store, uint64_t *work)
{
    struct store_object object;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = store_get_object(store, k->object_id, &arena, &object);
    arena_free(&arena);
    *work += k->work_of_an_object + (error ? 0 : object.envelope.len);
    k->offset = 0;
    k->content_len = error || object.kind == STORE_PROBE ? 0 : object.content_len;
    return error;
}

static int check_further(struct check *k, struct store *store, uint64_t *work)
{
    int error = k->within ? X4_OK : begin_object(k, store, work);
    const uint64_t left = k->content_len - k->offset;
    const uint64_t len = left < WORK_OF_A_PORTION ? left : WORK_OF_A_PORTION;

    if (!error)
        error = store_check_content(store, k->object_id, k->offset, k->offset + len);
    k->offset += len;
    *work += len;
    k->within = !error && len < left;
    return error;
}

static void fail(struct check *k, int error)
{
    admin_reply_error(k->reply, error, "%s", x4_strerror(error));
    free(k);
}

/* Damage and absence are what the check is looking for. */
static int failure_of(const struct check *k)
{
    return k->result == X4_EDAMAGED || k->result == X4_ENOTFOUND ? X4_OK : k->result;
}

static void read_portion(struct check *k, int (*read)(struct store *reader, void *ctx),
                         void (*done)(void *ctx))
{
    control_fetch(k->c, k->reply, &(struct control_read){read, done, free, k});
}

static struct check *check_new(struct control *c, struct admin_reply *reply, int64_t object_id)
{
    struct check *k = malloc(sizeof(*k));

    if (k)
        *k = (struct check){.c = c,
                            .reply = reply,
                            .object_id = object_id,
                            .work_of_an_object =
                                c->roster ? WORK_OF_A_REMOTE_OBJECT : WORK_OF_AN_OBJECT};
    else
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
    return k;
}

/* ---- all objects ----------------------------------------------------------------------------- */

static bool take_id(void *id, const struct store_kept *kept)
{
    *(int64_t *)id = kept->object_id;
    return false;
}

static int find_next(struct check *k, struct store *store)
{
    const int64_t last = k->object_id;
    const int error = store_scan_objects(store, last, take_id, &k->object_id);

    return !error && k->object_id == last ? X4_ENOTFOUND : error;
}

static int check_objects(struct store *store, void *ctx)
{
    struct check *k = ctx;
    uint64_t work = 0;

    do {
        k->result = k->within ? X4_OK : find_next(k, store);
        if (k->result)
            break;
        k->result = check_further(k, store, &work);
        if (k->result == X4_ENOTFOUND) /* it has just been deleted */
            k->result = X4_OK;
    } while (!k->result && work < WORK_OF_A_PORTION && (k->within || k->portions < PORTIONS));
    return failure_of(k);
}

static void objects_checked(void *ctx)
{
    struct check *k = ctx;
    const bool is_last = k->result == X4_ENOTFOUND;

    if (k->result == X4_EDAMAGED) {
        k->damaged++;
        mta_damage_found(control_mta(k->c), k->object_id, "a check has found it");
    }
    if (!is_last && (++k->portions < PORTIONS || k->within)) {
        read_portion(k, check_objects, objects_checked);
        return;
    }
    admin_reply_json(k->reply, json_pack("{s:I, s:o}", "damaged", k->damaged, "next",
                                         is_last ? json_null() : control_id(k->object_id)));
    free(k);
}

void control_store_check(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct check *k = check_new(ctx, reply, admin_query_int(query, "cursor", 0));

    if (k)
        read_portion(k, check_objects, objects_checked);
}

/* ---- an entry of the archive ----------------------------------------------------------------- */

static void deleted(void *ctx, int result)
{
    struct check *k = ctx;
    struct mta *mta = control_mta(k->c);

    if (result) {
        fail(k, result);
        return;
    }
    LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_ARCHIVE_DELETED,
              EV_STR("user", admin_reply_user(k->reply)), EV_INT("entry", k->entry));
    usage_outdate(k->c->usage);
    admin_reply_json(k->reply, json_pack("{s:o}", "id", control_id(k->entry)));
    free(k);
}

static int check_entry(struct store *store, void *ctx)
{
    struct check *k = ctx;
    uint64_t work = 0;

    k->result = check_further(k, store, &work);
    return failure_of(k);
}

static void entry_checked(void *ctx)
{
    struct check *k = ctx;
    const bool is_damaged = k->result != X4_OK;
    struct store_txn *txn = is_damaged ? store_begin(control_store(k->c)) : NULL;

    if (txn) {
        store_delete_delivery(txn, k->entry, k->object_id);
        store_commit(&txn, deleted, k);
    } else if (is_damaged) {
        fail(k, X4_ENOMEM);
    } else if (k->within) {
        read_portion(k, check_entry, entry_checked);
    } else {
        admin_reply_error(k->reply, X4_ESTATE,
                          "entry %lld is not damaged: it leaves the archive only by its age",
                          (long long)k->entry);
        free(k);
    }
}

static void delete_entry(struct lookup *q)
{
    struct check *k = check_new(q->c, q->reply, q->object_id);

    if (!k)
        return;
    k->entry = q->id;
    read_portion(k, check_entry, entry_checked);
}

void control_archive_delete(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, delete_entry, query->id, MTA_ARCHIVE,
                                     .change = LOOKUP_DELETE});
}

/* ---- for x400d --check ----------------------------------------------------------------------- */

bool control_item_is_damaged(const struct store_item *item)
{
    return mta_damage_in_recipients(item->recipients);
}

static bool begins_with(struct slice name, const char *beginning)
{
    return slice_eq(slice_sub(name, 0, strlen(beginning)), slice_str(beginning));
}

/* The MTA empties its other shelves by itself. */
void control_advise_on_entry(const struct store_delivery *entry, FILE *to)
{
    const long long id = entry->id;

    if (begins_with(entry->mailbox, MTA_ARCHIVE))
        fprintf(to, "to remove it: x400ctl archive delete %lld\n", id);
    else if (begins_with(entry->mailbox, REMAINS_SHELF))
        fprintf(to, "to remove all that its mailbox has left: x400ctl remains delete %lld\n", id);
    if (!begins_with(entry->mailbox, "/"))
        return;
    fputs("to remove it: x400ctl mailbox delete '", to);
    for (size_t i = 0; i < entry->mailbox.len; i++) { /* quoted for a shell */
        const int c = entry->mailbox.p[i];

        if (c == '\'')
            fputs("'\\''", to);
        else
            fputc(c < ' ' ? '?' : c, to);
    }
    fprintf(to, "' %lld\n", id);
}
