/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers which mailbox or list has had an address before, and to which MTA a removed connector
 * has led, so that late reports still find their way and a renamed connector is recognized
 * (former_holder.h).
 *
 * Each change leaves a note (a small value in the store). Its key is a digest of the address
 * followed by the time of the change, so the first note after a given time tells who had the
 * address then. A removed object also leaves a note under its DN, by which it is told from a later
 * object of the same name. For a connector, that note says where it has led. */
#include "mta/routing/former_holder.h"

#include "base/json.h"
#include "mta/config/identifiers.h"
#include "mta/core/notes.h"
#include "mta/work/work.h"
#include "store/batch.h"

#include <inttypes.h>
#include <stdio.h>

#define TOPIC SLICE_LIT("former-holder")

enum { NAME_OCTETS = 16, KEY_SIZE = 2 * NAME_OCTETS + 21, RENAMES_FOLLOWED = 8 };

/* ---- the notes ------------------------------------------------------------------------------- */

struct name {
    uint8_t digest[MTA_DIGEST];
};

static int name_of_address(const struct or_address *address, struct name *out)
{
    struct buf key;
    int error;

    buf_init(&key, 2 * LIMIT_ORADDR_TEXT);
    error = or_address_key(address, &key);
    if (!error)
        error =
            mta_digest_of((struct slice[]){SLICE_LIT("address"), buf_view(&key)}, 2, out->digest);
    buf_free(&key);
    return error;
}

static int name_of_dn(const char *dn, struct name *out)
{
    char key[CONF_DN_MAX + 1];

    return mta_digest_of((struct slice[]){SLICE_LIT("dn"), conf_dn_key(slice_str(dn), key)}, 2,
                         out->digest);
}

static struct slice key_of(const struct name *name, int64_t time_ms, char key[KEY_SIZE])
{
    for (size_t i = 0; i < NAME_OCTETS; i++)
        snprintf(key + 2 * i, 3, "%02x", name->digest[i]);
    snprintf(key + 2 * NAME_OCTETS, KEY_SIZE - 2 * NAME_OCTETS, "%019" PRId64, time_ms);
    return slice_str(key);
}

static void put(struct store_txn *txn, const struct name *name, int64_t now_ms, json_t *value)
{
    char key[KEY_SIZE];

    mta_note_put(txn, TOPIC, key_of(name, now_ms, key), now_ms + MTA_FORMER_MS, value);
}

/* The first note of that name from that time on, or for MTS_NO_TIME the last of all. */
static struct slice find_note(struct mta_lookups *lookups, const struct name *name, int64_t time_ms)
{
    const bool is_last = time_ms == MTS_NO_TIME;
    char first[KEY_SIZE], last[KEY_SIZE];

    return mta_lookup_note(
        lookups, &(struct store_note_range){TOPIC, key_of(name, is_last ? 0 : time_ms, first),
                                            key_of(name, INT64_MAX, last), is_last});
}

/* The note of an object's removal; absent if it has not been removed since that time. */
static struct slice find_removal(struct mta_lookups *lookups, const char *dn, int64_t since_ms)
{
    struct name name;

    if (name_of_dn(dn, &name) == X4_OK)
        return find_note(lookups, &name, since_ms);
    lookups->error = X4_ENOMEM;
    return SLICE_NONE;
}

/* ---- a change of the directory --------------------------------------------------------------- */

static json_t *describe(const struct directory *directory, const struct conf_object *o,
                        int64_t now_ms)
{
    struct mta_reporting_list list;

    if (o->class_->id != CONF_LIST)
        return json_pack("{s:s, s:I}", "dn", o->dn, "until-ms", (json_int_t)now_ms);
    list = mta_reporting_list_of(directory, o);
    return json_pack("{s:s, s:I, s:{s:s*, s:b, s:b, s:b}}", "dn", o->dn, "until-ms",
                     (json_int_t)now_ms, "list", "owner", list.owner, "deliveries",
                     list.policy.deliveries, "failures", list.policy.failures, "owner-failures",
                     list.policy.owner_failures);
}

static int name_of_item(const struct conf_object *o, size_t n, struct name *out)
{
    struct or_name name;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = or_name_parse(slice_str(conf_item(o, "addresses", n)), &arena, &name, NULL);
    if (!error)
        error = name_of_address(&name.address, out);
    arena_free(&arena);
    return error;
}

static bool has_item(const struct conf_object *o, const char *address)
{
    for (size_t n = 0; o && n < conf_count(o, "addresses"); n++) {
        if (strcmp(conf_item(o, "addresses", n), address) == 0)
            return true;
    }
    return false;
}

/* An address that is only spelled anew gets a note too, which leads to the same object. */
static void note_addresses(struct store_txn *txn, const struct conf_object *before,
                           const struct conf_object *after, int64_t now_ms, json_t *holder)
{
    for (size_t n = 0; n < conf_count(before, "addresses"); n++) {
        struct name name;
        int error;

        if (has_item(after, conf_item(before, "addresses", n)))
            continue;
        error = name_of_item(before, n, &name);
        if (error)
            store_fail(txn, error);
        else
            put(txn, &name, now_ms, json_incref(holder));
    }
    json_decref(holder);
}

static void note_removal(struct store_txn *txn, const char *dn, int64_t now_ms, json_t *value)
{
    struct name name = {{0}};

    if (name_of_dn(dn, &name))
        store_fail(txn, X4_ENOMEM);
    put(txn, &name, now_ms, value);
}

void mta_former_peer_note(const struct mta *mta, struct store_txn *txn,
                          const struct conf_object *connector, int64_t now_ms)
{
    const struct mta_peer_address to = mta_peer_of(mta, connector);

    note_removal(txn, connector->dn, now_ms,
                 json_pack("{s:s*, s:O*}", "mta", to.mta_name, "hosts", to.hosts));
}

void mta_former_holder_note_rename(struct store_txn *txn, const char *dn, const char *to,
                                   int64_t now_ms)
{
    note_removal(txn, dn, now_ms, json_pack("{s:s, s:I}", "dn", to, "ms", (json_int_t)now_ms));
}

void mta_former_holder_note(struct store_txn *txn, const struct directory *directory_before,
                            const struct conf_object *before, const struct conf_object *after,
                            int64_t now_ms)
{
    if ((before->class_->id != CONF_LIST && before->class_->id != CONF_MAILBOX) ||
        (after && json_equal(conf_value(before, "addresses"), conf_value(after, "addresses"))))
        return;
    note_addresses(txn, before, after, now_ms, describe(directory_before, before, now_ms));
    if (!after)
        note_removal(txn, before->dn, now_ms, json_object());
}

/* ---- finding it ------------------------------------------------------------------------------ */

int mta_was_removed_since(struct mta_lookups *lookups, const char *dn, int64_t since_ms, bool *out)
{
    *out = slice_present(find_removal(lookups, dn, since_ms));
    return lookups->error;
}

static bool leads_to(const struct mta *mta, const struct conf_object *connector,
                     struct mta_peer_address peer)
{
    const struct mta_peer_address own = mta_peer_of(mta, connector);

    return peer.mta_name && *peer.mta_name &&
           slice_eq_nocase(slice_str(own.mta_name), slice_str(peer.mta_name)) &&
           json_equal(own.hosts, peer.hosts);
}

bool mta_leads_to_same_peer(const struct mta *mta, const struct conf_object *a,
                            const struct conf_object *b)
{
    return a->class_ == b->class_ && leads_to(mta, a, mta_peer_of(mta, b));
}

static const char *connector_to(const struct mta *mta, const json_t *note)
{
    const struct mta_settings *s = mta->settings;
    const struct mta_peer_address peer = {x4_json_text(note, "mta"),
                                          json_object_get(note, "hosts")};

    for (size_t i = 0; note && i < s->next_hop_count; i++) {
        if (leads_to(mta, directory_find(s->directory, s->next_hops[i].dn), peer))
            return s->next_hops[i].dn;
    }
    return NULL;
}

static int follow_removal(const struct mta *mta, struct slice note, const char **dn)
{
    json_t *peer = slice_present(note) ? x4_json_parse(note) : NULL;
    const char *successor = connector_to(mta, peer);
    const int error = slice_present(note) && !peer ? X4_ENOMEM : X4_OK;

    json_decref(peer);
    if (successor)
        *dn = successor;
    return error;
}

/* The DN is copied, because a work may outlast the directory. The store is not asked for an object
 * that is just arriving, whose connector cannot have been renamed since, nor for a mere preview. */
const char *mta_current_source(struct mta_work *w)
{
    const char *dn = w->source;
    int error = X4_OK;

    if (w->routing.source || !*dn || !w->object_exists || !w->root->decision)
        return w->routing.source ? w->routing.source : dn;
    if (!directory_find(mta_directory(w->mta), dn)) {
        error = follow_removal(w->mta, find_removal(mta_work_lookups(w), dn, w->arrival_ms), &dn);
        error = error ? error : mta_work_lookups(w)->error;
    }
    w->routing.source = dn == w->source ? dn : arena_str(w->arena, slice_str(dn));
    if (error || !w->routing.source)
        w->error = error ? error : X4_ENOMEM;
    return w->routing.source ? w->routing.source : w->source;
}

/* What the note of an address says. */
struct holder {
    const char *dn;   /* in the arena; NULL: there is no note */
    bool was_removed; /* the holder was removed since; an object with its DN is another one */
    struct mta_reporting_list list;
};

/* Follows the object that had this DN at that time through its renames. Returns its present DN, or
 * NULL if it has been removed. */
static const char *follow_renames(struct mta_lookups *lookups, const char *dn, int64_t since_ms,
                                  struct arena *arena)
{
    for (unsigned n = 0; dn && n < RENAMES_FOLLOWED; n++) {
        const struct slice text = find_removal(lookups, dn, since_ms);
        json_t *note = slice_present(text) ? x4_json_parse(text) : NULL;
        const char *to = x4_json_text(note, "dn");

        if (!slice_present(text))
            return dn;
        dn = to ? arena_str(arena, slice_str(to)) : NULL;
        since_ms = x4_json_int(note, "ms") + 1;
        if (!note || (to && !dn))
            lookups->error = X4_ENOMEM;
        json_decref(note);
    }
    return NULL;
}

/* The notes are our own, so what goes wrong in reading one can only be a lack of memory. */
static struct holder find_holder(struct mta_lookups *lookups, const struct or_address *address,
                                 int64_t time_ms, struct arena *arena)
{
    struct name name;
    /* This fails for an address that is too long, but nobody can have had such an address. */
    const int error = name_of_address(address, &name);
    const struct slice text = error ? SLICE_NONE : find_note(lookups, &name, time_ms);
    json_t *note = slice_present(text) ? x4_json_parse(text) : NULL;
    const json_t *list = json_object_get(note, "list");
    const char *dn = x4_json_text(note, "dn"), *owner = x4_json_text(list, "owner");
    struct holder h = {.dn = dn ? arena_str(arena, slice_str(dn)) : NULL};
    const char *present = follow_renames(lookups, h.dn, x4_json_int(note, "until-ms"), arena);

    h.was_removed = h.dn && !present;
    h.dn = present ? present : h.dn;
    if (list)
        h.list = (struct mta_reporting_list){
            .dn = h.dn,
            .owner = owner ? arena_str(arena, slice_str(owner)) : NULL,
            .policy = {.deliveries = x4_json_flag(list, "deliveries"),
                       .failures = x4_json_flag(list, "failures"),
                       .owner_failures = x4_json_flag(list, "owner-failures")},
        };
    if (error == X4_ENOMEM || (slice_present(text) && !h.dn) || (owner && !h.list.owner))
        lookups->error = X4_ENOMEM;
    json_decref(note);
    return h;
}

int mta_former_holder_at(struct mta_lookups *lookups, const struct or_address *address,
                         int64_t time_ms, struct arena *arena, struct mta_former_holder *out)
{
    const struct directory *directory = mta_directory(lookups->mta);
    const struct holder h = find_holder(lookups, address, time_ms, arena);

    *out = (struct mta_former_holder){.is_noted = h.dn != NULL, .list = h.list};
    if (h.dn && !h.was_removed)
        out->object = directory_find(directory, h.dn);
    if (h.list.dn && out->object)
        out->list = mta_reporting_list_of(directory, out->object);
    return lookups->error;
}

/* Finds when the report's subject arrived here. That is MTS_NO_TIME if tracking has forgotten the
 * subject, or if the subject is arriving right now. */
static int find_arrival(struct mta_work *w, int64_t *time_ms)
{
    struct buf id;
    int error;

    buf_init(&id, LIMIT_ORADDR_TEXT);
    mts_identifier_print(&w->apdu.report.content.subject, &id);
    error = id.error;
    *time_ms = error ? MTS_NO_TIME : mta_lookup_first_track(mta_work_lookups(w), buf_view(&id));
    buf_free(&id);
    return error == X4_ELIMIT ? X4_OK : error;
}

/* Nearly always the first lookup finds no note, and is the only one. */
struct mta_former_holder mta_former_holder_of_report(struct mta_work *w, bool is_in_use)
{
    const struct or_address *address = &w->apdu.report.envelope.destination.address;
    struct mta_former_holder last, then = {.is_noted = false};
    int64_t time_ms = MTS_NO_TIME;
    int error = mta_former_holder_at(mta_work_lookups(w), address, MTS_NO_TIME, w->arena, &last);

    if (!error && last.is_noted)
        error = find_arrival(w, &time_ms);
    if (!error && time_ms != MTS_NO_TIME)
        error = mta_former_holder_at(mta_work_lookups(w), address, time_ms, w->arena, &then);
    if (error)
        w->error = error;
    return then.is_noted || is_in_use ? then : last;
}

/* ---- for fetches ----------------------------------------------------------------------------- */

int mta_read_successor(struct mta *mta, const char **dn)
{
    struct mta_lookups lookups;
    struct arena arena;
    struct slice note;
    int error;

    if (directory_find(mta_directory(mta), *dn))
        return X4_OK;
    arena_init(&arena, LIMIT_ENVELOPE);
    mta_lookups_init_reader(&lookups, &arena);
    do {
        note = find_removal(&lookups, *dn, MTS_NO_TIME);
    } while (mta_lookups_read_notes(&lookups, mta_store(mta)));
    error = lookups.error ? lookups.error : follow_removal(mta, note, dn);
    mta_lookups_free(&lookups);
    arena_free(&arena);
    return error;
}

int mta_read_former_holders(struct store *reader, struct mta_holder_query *queries, size_t count,
                            struct arena *arena)
{
    struct mta_lookups lookups;

    mta_lookups_init_reader(&lookups, arena);
    do {
        for (struct mta_holder_query *q = queries; q < queries + count; q++) {
            const struct holder h = find_holder(&lookups, q->address, q->time_ms, arena);

            q->dn = h.was_removed ? NULL : h.dn;
        }
    } while (mta_lookups_read_notes(&lookups, reader));
    mta_lookups_free(&lookups);
    return lookups.error;
}
