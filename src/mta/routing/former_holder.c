/* SPDX-License-Identifier: Apache-2.0 */
/* A note is named by a digest of the address and the time of the change, so the first one after a
 * time tells who had the address then. A removed object leaves such a note under its DN too, by
 * which it is told from a later one of the same name. That of a connector says where it has led. */
#include "mta/routing/former_holder.h"

#include "base/error.h"
#include "base/json.h"
#include "mta/config/identifiers.h"
#include "mta/work/work.h"
#include "store/batch.h"

#include <inttypes.h>
#include <stdio.h>

#define TOPIC SLICE_LIT("former-holder")

enum { NAME_OCTETS = 16, KEY_SIZE = 2 * NAME_OCTETS + 21 };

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

static void put(struct store_txn *txn, const struct name *name, int64_t now_ms, const char *json)
{
    char key[KEY_SIZE];

    store_put_note(txn, &(struct store_note){TOPIC, key_of(name, now_ms, key),
                                             now_ms + MTA_FORMER_MS, slice_str(json)});
}

/* Its first note is the first from that time on, or for MTS_NO_TIME the last of all. */
static struct store_note_range range_of(const struct name *name, int64_t time_ms,
                                        char keys[2 * KEY_SIZE])
{
    const bool is_last = time_ms == MTS_NO_TIME;

    return (struct store_note_range){TOPIC, key_of(name, is_last ? 0 : time_ms, keys),
                                     key_of(name, INT64_MAX, keys + KEY_SIZE), is_last};
}

/* *out: NULL if there is no note. */
static int get(struct mta_lookups *lookups, const struct name *name, int64_t time_ms, json_t **out)
{
    char keys[2 * KEY_SIZE];
    const struct store_note_range range = range_of(name, time_ms, keys);
    const struct slice note = mta_lookup_note(lookups, &range);

    *out = slice_present(note) ? x4_json_parse(note) : NULL;
    return slice_present(note) && !*out ? X4_ENOMEM : lookups->error;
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
static int note_addresses(struct store_txn *txn, const struct conf_object *before,
                          const struct conf_object *after, int64_t now_ms, const char *json)
{
    struct name name;
    int error = X4_OK;

    for (size_t n = 0; !error && n < conf_count(before, "addresses"); n++) {
        if (has_item(after, conf_item(before, "addresses", n)))
            continue;
        error = name_of_item(before, n, &name);
        if (!error)
            put(txn, &name, now_ms, json);
    }
    return error;
}

static int note_removal(struct store_txn *txn, const char *dn, int64_t now_ms, const char *json)
{
    struct name name;
    const int error = name_of_dn(dn, &name);

    if (!error)
        put(txn, &name, now_ms, json);
    return error;
}

void mta_former_peer_note(const struct mta *mta, struct store_txn *txn,
                          const struct conf_object *connector, int64_t now_ms)
{
    const struct mta_peer_address to = mta_peer_of(mta, connector);
    json_t *peer = json_pack("{s:s*, s:O*}", "mta", to.mta_name, "hosts", to.hosts);
    char *json = peer ? json_dumps(peer, JSON_COMPACT) : NULL;
    const int error = json ? note_removal(txn, connector->dn, now_ms, json) : X4_ENOMEM;

    if (error)
        store_fail(txn, error);
    json_decref(peer);
    conf_json_text_free(json);
}

void mta_former_holder_note(struct store_txn *txn, const struct directory *directory_before,
                            const struct conf_object *before, const struct conf_object *after,
                            int64_t now_ms)
{
    json_t *holder;
    char *json;
    int error;

    if ((before->class_->id != CONF_LIST && before->class_->id != CONF_MAILBOX) ||
        (after && json_equal(conf_value(before, "addresses"), conf_value(after, "addresses"))))
        return;
    holder = describe(directory_before, before, now_ms);
    json = holder ? json_dumps(holder, JSON_COMPACT) : NULL;
    json_decref(holder);
    error = json ? X4_OK : X4_ENOMEM;
    if (!error)
        error = note_addresses(txn, before, after, now_ms, json);
    if (!error && !after)
        error = note_removal(txn, before->dn, now_ms, "{}");
    if (error)
        store_fail(txn, error);
    conf_json_text_free(json);
}

/* ---- finding it ------------------------------------------------------------------------------ */

int mta_was_removed_since(struct mta_lookups *lookups, const char *dn, int64_t since_ms, bool *out)
{
    json_t *removal = NULL;
    struct name name;
    int error = name_of_dn(dn, &name);

    if (!error)
        error = get(lookups, &name, since_ms, &removal);
    *out = removal != NULL;
    json_decref(removal);
    return error;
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

int mta_follow_rename(struct mta_lookups *lookups, const char **dn, int64_t since_ms)
{
    json_t *peer = NULL;
    struct name name;
    const char *successor;
    int error;

    if (directory_find(mta_directory(lookups->mta), *dn))
        return X4_OK;
    error = name_of_dn(*dn, &name);
    if (!error)
        error = get(lookups, &name, since_ms, &peer);
    successor = connector_to(lookups->mta, peer);
    json_decref(peer);
    if (successor)
        *dn = successor;
    return error;
}

/* The DN is copied, because a work may outlast the directory. An object that is just arriving has
 * no past in which its connector was renamed. A mere preview does not ask the store. */
const char *mta_current_source(struct mta_work *w)
{
    const char *dn = w->source;
    int error;

    if (w->routing.source || !*dn || !w->object_exists || !w->root->decision)
        return w->routing.source ? w->routing.source : dn;
    error = mta_follow_rename(mta_work_lookups(w), &dn, w->arrival_ms);
    w->routing.source = dn == w->source ? dn : arena_str(w->arena, slice_str(dn));
    if (error || !w->routing.source)
        w->error = error ? error : X4_ENOMEM;
    return w->routing.source ? w->routing.source : w->source;
}

/* The object of today, unless it has been removed since then and this is its namesake. */
static int find_object(struct mta_lookups *lookups, const char *dn, int64_t since_ms,
                       const struct conf_object **out)
{
    bool was_removed;
    const int error = mta_was_removed_since(lookups, dn, since_ms, &was_removed);

    *out = error || was_removed ? NULL : directory_find(mta_directory(lookups->mta), dn);
    return error;
}

static int read_list(const json_t *list, const char *dn, struct arena *arena,
                     struct mta_reporting_list *out)
{
    const char *owner = json_string_value(json_object_get(list, "owner"));

    *out = (struct mta_reporting_list){
        .dn = arena_str(arena, slice_str(dn)),
        .owner = owner ? arena_str(arena, slice_str(owner)) : NULL,
        .policy = {.deliveries = json_is_true(json_object_get(list, "deliveries")),
                   .failures = json_is_true(json_object_get(list, "failures")),
                   .owner_failures = json_is_true(json_object_get(list, "owner-failures"))},
    };
    return out->dn && (out->owner || !owner) ? X4_OK : X4_ENOMEM;
}

int mta_former_holder_at(struct mta_lookups *lookups, const struct or_address *address,
                         int64_t time_ms, struct arena *arena, struct mta_former_holder *out)
{
    json_t *note = NULL, *list = NULL;
    json_int_t until_ms;
    struct name name;
    const char *dn;
    int error = name_of_address(address, &name);

    *out = (struct mta_former_holder){.object = NULL};
    if (error) /* nobody has had an address that is too long for a key */
        return error == X4_ENOMEM ? error : X4_OK;
    error = get(lookups, &name, time_ms, &note);
    if (!note)
        return error;
    out->is_noted = true;
    /* It is our own, so only memory can be lacking. */
    error = json_unpack(note, "{s:s, s:I, s?o}", "dn", &dn, "until-ms", &until_ms, "list", &list)
                ? X4_ENOMEM
                : find_object(lookups, dn, until_ms, &out->object);
    if (!error && list && out->object)
        out->list = mta_reporting_list_of(mta_directory(lookups->mta), out->object);
    else if (!error && list)
        error = read_list(list, dn, arena, &out->list);
    json_decref(note);
    return error;
}

/* MTS_NO_TIME: tracking has forgotten the report's subject, or that is arriving right now. */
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

/* Nearly always the first look finds no note, and is the only one. */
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

/* The first note of each of several names, from a time on. */
struct search {
    struct arena *arena;
    struct store_note_range *ranges;
    struct slice *notes;
    size_t *owners; /* which question each range belongs to */
    size_t count;
    int error;
};

static struct search search_of(struct arena *arena, size_t most)
{
    struct search s = {.arena = arena,
                       .ranges = arena_array(arena, most, sizeof(*s.ranges)),
                       .notes = arena_array(arena, most, sizeof(*s.notes)),
                       .owners = arena_array(arena, most, sizeof(*s.owners))};

    s.error = s.ranges && s.notes && s.owners ? X4_OK : X4_ENOMEM;
    return s;
}

static void search_add(struct search *s, const struct name *name, int64_t time_ms, size_t owner)
{
    char *keys = s->error ? NULL : arena_array(s->arena, 2, KEY_SIZE);

    if (!keys) {
        s->error = X4_ENOMEM;
        return;
    }
    s->ranges[s->count] = range_of(name, time_ms, keys);
    s->notes[s->count] = SLICE_NONE;
    s->owners[s->count++] = owner;
}

static void search_add_dn(struct search *s, const char *dn, int64_t time_ms, size_t owner)
{
    struct name name;

    if (name_of_dn(dn, &name))
        s->error = X4_ENOMEM;
    else
        search_add(s, &name, time_ms, owner);
}

static void search_found(void *search, size_t n, const struct store_note *note)
{
    struct search *s = search;

    s->notes[n] = arena_dup(s->arena, note->json);
    if (!slice_present(s->notes[n]))
        s->error = X4_ENOMEM;
}

static int search_run(struct search *s, struct store *reader)
{
    const int error =
        s->error || !s->count
            ? X4_OK
            : store_scan_note_ranges(reader, &(struct store_notes_wanted){s->ranges, s->count, 1},
                                     search_found, s);

    return error ? error : s->error;
}

int mta_read_removals(struct store *reader, struct mta_removal_query *queries, size_t count,
                      struct arena *arena)
{
    struct search s = search_of(arena, count);
    int error;

    for (size_t n = 0; n < count; n++) {
        queries[n].note = SLICE_NONE;
        if (queries[n].dn)
            search_add_dn(&s, queries[n].dn, queries[n].since_ms, n);
    }
    error = search_run(&s, reader);
    for (size_t i = 0; !error && i < s.count; i++)
        queries[s.owners[i]].note = s.notes[i];
    return error;
}

int mta_follow_removal(const struct mta *mta, struct slice note, const char **dn)
{
    json_t *peer = slice_present(note) ? x4_json_parse(note) : NULL;
    const char *successor = connector_to(mta, peer);
    const int error = slice_present(note) && !peer ? X4_ENOMEM : X4_OK;

    json_decref(peer);
    if (successor)
        *dn = successor;
    return error;
}

/* The note is our own, so only memory can be lacking. */
static void take_holder(struct slice note, struct mta_holder_query *queries, size_t n,
                        struct search *removals)
{
    json_t *holder = x4_json_parse(note);
    json_int_t until_ms = 0;
    const char *dn;

    if (json_unpack(holder, "{s:s, s:I}", "dn", &dn, "until-ms", &until_ms) == 0)
        queries[n].dn = arena_str(removals->arena, slice_str(dn));
    if (queries[n].dn)
        search_add_dn(removals, queries[n].dn, until_ms, n);
    else
        removals->error = X4_ENOMEM;
    json_decref(holder);
}

int mta_read_former_holders(struct store *reader, struct mta_holder_query *queries, size_t count,
                            struct arena *arena)
{
    struct search holders = search_of(arena, count), removals = search_of(arena, count);
    int error;

    for (size_t n = 0; n < count; n++) {
        struct name name;

        queries[n].dn = NULL;
        error = name_of_address(queries[n].address, &name);
        if (!error)
            search_add(&holders, &name, queries[n].time_ms, n);
        else if (error == X4_ENOMEM) /* nobody has had an address that is too long for a key */
            return error;
    }
    error = search_run(&holders, reader);
    for (size_t i = 0; !error && i < holders.count; i++) {
        if (slice_present(holders.notes[i]))
            take_holder(holders.notes[i], queries, holders.owners[i], &removals);
    }
    if (!error)
        error = search_run(&removals, reader);
    for (size_t i = 0; !error && i < removals.count; i++) {
        if (slice_present(removals.notes[i]))
            queries[removals.owners[i]].dn = NULL;
    }
    return error;
}
