/* SPDX-License-Identifier: Apache-2.0 */
/* Erases the data of a person whose mailbox has been removed. The revision that removed the mailbox
 * distinguishes the person from others with the same name, and lists the person's addresses. The
 * mailbox's orphaned mail and archive entries are deleted. Tracking records are redacted instead,
 * because they also describe other people's mail. Each stage runs in batches, and the whole
 * operation can safely be repeated. */
#include "conf/directory/former_names.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/search.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/config/later_edits.h"
#include "management/search/clues.h"
#include "management/storage/name_history.h"
#include "management/storage/removed_mailboxes.h"
#include "mta/core/notes.h"
#include "mta/retain/archive.h"
#include "mta/retain/retain.h"
#include "mta/retain/track.h"

#define ERASED "(erased)"

static const char *const retained_data[] = {
    "messages from, to or about the person in other mailboxes, and their archived copies",
    "queued mail, and any tracking records that it generates later",
    "in tracking records: former addresses, report texts, and subjects of other people's mail",
    "events, until they expire, and the logs outside the store",
    "revisions, for up to 400 days; the mailbox name in the store; any forwarding contact",
    "backups, exports, protocol traces, and the journals and tables of gateways",
    "drop folders, including the copies in 'sent' and the records in 'received'",
    "deleted data in free pages and logs of the database or disk, until it is overwritten",
    NULL};

enum { SCANNED_AT_ONCE = 1000 }; /* as many records as one read from PostgreSQL returns */

enum stage { FINDING, HOLDERS, MAIL, ARCHIVE, TRACKING, DONE };

struct erasure {
    struct task task;
    struct directory *directory;
    /* Both start as the requested name. name is replaced by the mailbox's DN once it is found. */
    const char *typed, *name;
    bool dry_run, names_revision, has_namesake;
    struct revision_reader revisions;
    int64_t revision, removed_ms;
    /* {address key: {"from", "to"}}: the period in which nobody else had the address */
    json_t *addresses;
    json_t *histories;
    struct clue *clues; /* for the mailbox name and for each address */
    enum stage stage;
    int64_t cursor;
    json_int_t counts[DONE];

    /* State of the current batch. */
    struct arena scratch;
    struct store *reader;
    size_t seen, parsed, count;
    int error;
    struct {
        int64_t id, object_id;
        struct slice detail;
    } rows[CONTROL_ROWS_AT_ONCE];
};

/* Returns the canonical form of an address for comparison, or "" if the value is not an address. */
static const char *address_key(struct erasure *e, const json_t *value)
{
    const char *key = "";
    struct or_name name;
    struct buf text;
    int error;

    if (!json_is_string(value))
        return "";
    error = or_name_parse(slice_str(json_string_value(value)), &e->scratch, &name, NULL);
    buf_init(&text, LIMIT_ORADDR_TEXT);
    if (!error)
        error = or_address_key(&name.address, &text);
    if (!error)
        key = arena_str(&e->scratch, buf_view(&text));
    buf_free(&text);
    if (!key || error == X4_ENOMEM)
        e->error = X4_ENOMEM;
    return key ? key : "";
}

/* Returns true if, at time_ms, the DN referred to the mailbox of the person being erased. */
static bool was_persons_mailbox(struct erasure *e, const char *dn, int64_t time_ms)
{
    struct name_holder holder = {.dn = NULL};

    while (dn && !e->error) {
        holder = name_history_follow(e->directory, e->histories, dn, time_ms);
        if (!holder.is_unread)
            break;
        e->error = name_history_read(e->reader, &holder.dn, 1, e->histories);
    }
    return holder.dn && holder.removal == e->revision && conf_dn_equal(holder.dn, e->name);
}

/* Returns the addresses of an object before ("from") or after ("to") a change, if they differ. */
static json_t *addresses_in(const json_t *change, const char *side)
{
    const json_t *attributes = json_object_get(change, "attributes");

    return json_object_get(json_object_get(attributes, "addresses"), side);
}

/* The records of a mailbox that was renamed may have any name, so none of them can be ruled out. */
static int collect_clues(struct erasure *e, const char *dn, const json_t *addresses)
{
    const char *name = directory_name_record(e->directory, dn) ? "" : conf_dn_leaf(dn);

    JSON_FOR(address, addresses) {
        if (clues_put_address(&e->task.arena, &e->clues, slice_str(json_string_value(address))))
            return X4_ENOMEM;
    }
    return clues_put(&e->task.arena, &e->clues, slice_str(name));
}

static void match_removal(struct erasure *e, json_t *change, int64_t time_ms)
{
    const char *dn = x4_json_text_or(change, "object", "/");
    const json_t *addresses = addresses_in(change, "from");

    if (!x4_json_text_is(change, "change", "removed") ||
        !x4_json_text_is(change, "class", "mailbox"))
        return;
    if (!conf_dn_equal(dn, e->typed) &&
        !conf_is_loose_name(slice_str(conf_dn_leaf(dn)), slice_str(e->typed)))
        return;
    e->counts[FINDING]++;
    e->revision = e->cursor;
    e->removed_ms = time_ms;
    if (!task_keep(e, json_incref(change)) || collect_clues(e, dn, addresses)) {
        e->error = X4_ENOMEM;
        return;
    }
    e->name = dn;
    JSON_FOR(address, addresses) {
        const char *key = address_key(e, address);
        const json_int_t to = directory_find_address(e->directory, key) ? time_ms : INT64_MAX;

        if (!*key || json_object_set_new_nocheck(e->addresses, key,
                                                 json_pack("{s:i, s:I}", "from", 0, "to", to)))
            e->error = X4_ENOMEM;
    }
}

/* An address belonged to the person only between its release by the previous holder and its
 * assignment to the next holder. */
static void narrow_address_periods(struct erasure *e, json_t *change, int64_t time_ms)
{
    const bool is_earlier = e->cursor < e->revision;
    const char *side = is_earlier ? "from" : "to";

    arena_reset(&e->scratch);
    for (size_t i = 0; i < json_array_size(addresses_in(change, side)); i++) {
        const char *key = address_key(e, json_array_get(addresses_in(change, side), i));
        json_t *bound = json_object_get(json_object_get(e->addresses, key), side);
        const json_int_t bound_ms = json_integer_value(bound);
        const bool narrows_period = is_earlier ? time_ms > bound_ms : time_ms <= bound_ms;

        if (bound && narrows_period &&
            !was_persons_mailbox(e, x4_json_text(change, "object"), time_ms))
            json_integer_set(bound, time_ms);
    }
}

/* Calls visit() for each change in the revision before the cursor. Returns X4_ENOTFOUND if there is
 * no earlier revision. */
static int read_revision(struct erasure *e, void (*visit)(struct erasure *, json_t *, int64_t))
{
    struct admin_difference d = {.changes = NULL};
    json_t *record;
    int error = revision_find(&e->revisions, e->cursor - 1, &record, &d);

    e->cursor = d.revision;
    while (!error && d.next < d.end) {
        error = revision_read_part(&e->revisions, &d);
        JSON_FOR(change, d.changes)
            visit(e, change, x4_json_int(record, "time-ms"));
    }
    json_decref(record);
    json_decref(d.changes);
    return error;
}

/* Searches one revision for the removal of the mailbox. A rename or a reverted removal does not
 * qualify. */
static int find_removal(struct erasure *e)
{
    const int error = read_revision(e, match_removal);
    const struct conf_object *namesake = directory_find(e->directory, e->name);

    if (error || !e->counts[FINDING])
        return error;
    if (e->counts[FINDING] != 1 || !was_persons_mailbox(e, e->name, e->removed_ms))
        return X4_ENOTFOUND;
    e->has_namesake = namesake && namesake->class_->id == CONF_MAILBOX;
    return e->has_namesake && !e->names_revision ? X4_ENOTFOUND : X4_OK;
}

/* Each parsed record takes time, and memory in e->scratch. */
static bool is_batch_full(const struct erasure *e)
{
    return e->count == CONTROL_ROWS_AT_ONCE || e->parsed == CONTROL_ROWS_AT_ONCE ||
           e->seen == SCANNED_AT_ONCE;
}

static bool select_entry(void *ctx, const struct store_delivery *entry)
{
    struct erasure *e = ctx;
    const bool needs_label = e->stage == ARCHIVE && clues_may_be_in(e->clues, entry->envelope);
    json_t *label = needs_label ? mta_system_mailbox_label(entry) : NULL;

    e->rows[e->count].id = e->cursor = entry->id;
    e->rows[e->count].object_id = entry->object_id;
    if (e->stage == MAIL ||
        was_persons_mailbox(e, x4_json_text(label, "mailbox"), entry->delivered_ms))
        e->count++;
    json_decref(label);
    e->seen++;
    return !is_batch_full(e);
}

static bool identifies_person(struct erasure *e, const json_t *value, int64_t time_ms)
{
    const char *text = json_string_value(value);
    const json_t *period = NULL;

    if (!text)
        return false;
    if (*text == '/')
        period = json_object_get(e->addresses, address_key(e, value));
    if (period)
        return time_ms >= x4_json_int(period, "from") && time_ms <= x4_json_int(period, "to");
    return strcasestr(text, "/cn=") && was_persons_mailbox(e, text, time_ms);
}

/* Replaces the value and returns true if it is the person's mailbox DN or address. */
static bool redact(struct erasure *e, json_t *value, int64_t time_ms)
{
    if (!identifies_person(e, value, time_ms))
        return false;
    if (json_string_set(value, ERASED))
        e->error = X4_ENOMEM;
    return true;
}

/* Rewriting a record also removes its subject, because parsing the JSON discards the content
 * excerpt (see mta/retain/track.c). */
static bool redact_record(void *ctx, const struct store_track *record)
{
    struct erasure *e = ctx;
    json_t *detail =
        clues_may_be_in(e->clues, record->detail) ? x4_json_parse(record->detail) : NULL;
    bool is_changed = false;
    struct buf text;

    JSON_FOR_MEMBER(member, value, detail) {
        is_changed |= redact(e, value, record->time_ms);
        JSON_FOR(item, value)
            is_changed |= redact(e, item, record->time_ms);
    }
    e->rows[e->count].id = e->cursor = record->number;
    if (is_changed) {
        mta_track_remove_private(detail);
        if (x4_json_text_is(detail, "mailbox", ERASED))
            json_object_del(detail, "user");
        buf_init(&text, CONTROL_ARENA);
        x4_json_print_new(json_incref(detail), &text);
        e->rows[e->count].detail = arena_keep(&e->scratch, &text);
        if (!e->rows[e->count].detail.len)
            e->error = X4_ENOMEM;
        e->count++;
    }
    e->parsed += detail != NULL;
    json_decref(detail);
    e->seen++;
    return !is_batch_full(e);
}

static int read_batch(struct store *reader, void *ctx)
{
    struct erasure *e = ctx;
    char name[ORPHANS_NAME_MAX];
    struct slice mailbox = SLICE_LIT(MTA_ARCHIVE);

    e->reader = e->revisions.store = reader;
    e->seen = e->parsed = e->count = 0;
    arena_reset(&e->scratch);
    if (e->stage == FINDING)
        return find_removal(e);
    if (e->stage == HOLDERS)
        return read_revision(e, narrow_address_periods);
    if (e->stage == TRACKING)
        return store_scan_track_before(reader, e->cursor, redact_record, e);
    if (e->stage == MAIL)
        mailbox = orphans_name("in", e->revision, e->name, name);
    return store_scan_deliveries_before(reader, mailbox, e->cursor, select_entry, e);
}

/* The logged event identifies the revision instead of the person. It is also logged after a partial
 * erasure. */
static void finish(struct erasure *e, int error)
{
    json_t *list = json_array();

    if (!e->dry_run && e->stage >= MAIL)
        CONTROL_EVENT(
            e->task.c, EVENT_PERSON_ERASED, EV_STR("user", admin_reply_user(e->task.reply)),
            EV_STR("result", error ? "partly erased" : "erased"), EV_INT("revision", e->revision),
            EV_INT("entries", e->counts[MAIL]), EV_INT("archived", e->counts[ARCHIVE]),
            EV_INT("tracked", e->counts[TRACKING]));
    for (const char *const *text = retained_data; *text; text++)
        json_array_append_new(list, json_string(*text));
    e->task.answer =
        json_pack("{s:s, s:I, s:b, s:I, s:I, s:I, s:I, s:o}", "mailbox", e->name, "removed-ms",
                  (json_int_t)e->removed_ms, "has-namesake", e->has_namesake, "revision",
                  (json_int_t)e->revision, "entries", e->counts[MAIL], "archived",
                  e->counts[ARCHIVE], "tracked", e->counts[TRACKING], "stays", list);
    if (error == X4_ENOTFOUND && e->has_namesake)
        task_refuse(e, error,
                    "a mailbox named %s exists; to erase its former namesake, specify revision "
                    "%lld, which removed that mailbox",
                    conf_dn_leaf(e->name), (long long)e->revision);
    else if (error == X4_ENOTFOUND)
        task_refuse(e, error,
                    "%s does not match exactly one removed mailbox; remove the mailbox first or, "
                    "if several had this name, specify the DN or revision",
                    e->name);
    else
        task_finish(e, error);
}

static task_result_fn erase_batch;

static bool is_stage_complete(const struct erasure *e, int result)
{
    if (e->stage == HOLDERS)
        return result == X4_ENOTFOUND;
    return !result && e->counts[FINDING] && !is_batch_full(e);
}

static void continue_erasure(void *ctx, int result)
{
    struct erasure *e = ctx;

    if (!result)
        e->counts[e->stage] += (json_int_t)e->count;
    if (is_stage_complete(e, result)) {
        e->stage++;
        e->cursor = e->stage == HOLDERS ? e->revisions.head.revision + 1 : INT64_MAX;
        result = X4_OK;
    }
    if (result || e->stage == DONE)
        finish(e, result);
    else
        task_try_read(e, read_batch, erase_batch);
}

static void erase_batch(void *ctx, int result)
{
    struct erasure *e = ctx;
    /* The MAIL stage records the erasure even if there is no mail to delete. */
    const bool needs_commit = e->count || e->stage == MAIL;
    char key[ORPHANS_NAME_MAX];
    struct store_txn *txn;

    if (e->error)
        result = e->error;
    if (result || e->dry_run || !needs_commit) {
        continue_erasure(e, result);
        return;
    }
    txn = task_begin(e);
    if (!txn)
        return;
    if (e->stage == MAIL)
        mta_note_put(txn, ERASED_TOPIC, orphans_name("in", e->revision, e->name, key), INT64_MAX,
                     json_pack("{s:s, s:I}", "dn", e->name, "revision", (json_int_t)e->revision));
    for (size_t i = 0; i < e->count; i++) {
        if (e->stage == TRACKING)
            store_redact_track(txn,
                               &(struct store_track){e->rows[i].id, .detail = e->rows[i].detail});
        else
            store_delete_delivery(txn, e->rows[i].id, e->rows[i].object_id);
    }
    store_commit(&txn, continue_erasure, e);
}

static void clear(void *ctx)
{
    revision_reader_free(&((struct erasure *)ctx)->revisions);
    arena_free(&((struct erasure *)ctx)->scratch);
}

void control_erase(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct erasure *e = task_new(ctx, reply, sizeof(*e), clear);

    if (!e)
        return;
    revision_reader_init(&e->revisions, ctx, true);
    arena_init(&e->scratch, CONTROL_ARENA);
    e->directory = task_directory(e);
    e->name = e->typed =
        arena_str(&e->task.arena, slice_str(x4_json_text_or(query->body, "name", "")));
    e->dry_run = admin_query_flag(query, "dry-run");
    e->cursor = admin_query_int(query, "revision", e->revisions.head.revision) + 1;
    e->names_revision = admin_query_int(query, "revision", 0) > 0;
    e->addresses = task_keep(e, json_object());
    e->histories = task_keep(e, json_object());
    continue_erasure(e, e->name && e->addresses && e->histories ? X4_OK : X4_ENOMEM);
}
