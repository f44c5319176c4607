/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API's searches of the archive of sent and received mail, newest entry first, by
 * supplying its entries to the common search (search/search.h). Time, direction and mailbox can be
 * tested from an entry's own row, which holds a little JSON (its "label"). For the other fields the
 * message's envelope and heading are loaded. Every search of the archive is logged as an event. */
#include "api/spec/columns.h"
#include "base/error.h"
#include "conf/directory/former_names.h"
#include "management/common/handlers.h"
#include "management/mailbox/mailbox.h"
#include "management/object/object.h"
#include "management/search/heading.h"
#include "management/search/selection.h"
#include "management/storage/name_history.h"
#include "management/storage/storage.h"
#include "mta/retain/archive.h"
#include "mta/retain/stored_mail.h"
#include "ua/envelope_json.h"

enum { NAMES_SHOWN = 10 };
enum { CHECKED_ENVELOPE_MAX = 2048, CHECKED_PER_WORK = 64 }; /* in octets; see lacks_addresses() */

/* The fields from KIND on need the object to be loaded. */
enum {
    SINCE,
    UNTIL,
    DIRECTION,
    MAILBOX,
    FORMER,
    USER,
    KIND,
    PRIORITY,
    SIZE,
    ID,
    IPM,
    SUBJECT,
    MESSAGE_ID,
    FROM,
    TO
};
static const struct filter_field archive_fields[] = {
    [SINCE] = {"since", FILTER_SINCE, NULL, "sent or received at or after this time"},
    [UNTIL] = {"until", FILTER_UNTIL, NULL, "sent or received before this time"},
    [DIRECTION] = {"direction", FILTER_WORD, "sent|received",
                   "submitted locally or delivered locally"},
    [MAILBOX] = {"mailbox", FILTER_TEXT, NULL, "name of the sending or receiving mailbox"},
    [FORMER] = {"former", FILTER_TEXT, NULL, "name of a mailbox that has since been removed"},
    [USER] = {"user", FILTER_TEXT, NULL, "user who submitted the message"},
    [KIND] = {"kind", FILTER_WORD, "message|notification|report", "kind of entry"},
    [PRIORITY] = {"priority", FILTER_WORD, API_PRIORITIES, "priority of a message"},
    [SIZE] = {"size", FILTER_SIZE, NULL, "content size"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier; also matches reports about it"},
    [IPM] = {"ipm", FILTER_TEXT, NULL, "IPM identifier; also matches notifications about it",
             FILTER_CONTENTS},
    [SUBJECT] = HEADING_SUBJECT_FIELD(FILTER_CONTENTS),
    [MESSAGE_ID] = HEADING_ID_FIELD(FILTER_CONTENTS),
    [FROM] = {"from", FILTER_TEXT, NULL, "originator"},
    [TO] = {"to", FILTER_TEXT, NULL, "any recipient (sent) or the local recipient (received)"},
    {0},
};

struct row {
    struct store_delivery delivery; /* must be first, so that the row starts with its ID */
    const char *mailbox;            /* the mailbox's DN; NULL for mail that no mailbox sent */
    /* during filtering, the entry's archive metadata or its full output row */
    json_t *json;
    const struct store_row *stored; /* NULL until the row is loaded */
    bool has_no_envelope;
    bool is_checked, is_ruled_out; /* by the addresses in its envelope */
    size_t first, end;             /* index range of the entry's recipients in the envelope */
};

struct archive {
    struct search search;
    json_t *histories;    /* of the names of mailboxes, by DN, as far as they were needed */
    struct mta_mail mail; /* of the last row; the members of a list share it */
    struct heading heading;
};

static struct archive *archive_of(struct search *s)
{
    return (struct archive *)s;
}

/* ---- describing ------------------------------------------------------------------------------ */

static json_t *recipient_json(const struct mts_apdu *apdu, size_t i)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);

    return control_address(env ? &BER_ITEM(env->recipients, struct mts_recipient, i)->name.address
                               : &apdu->report.envelope.destination.address);
}

static json_t *kind_json(const struct archive *a)
{
    const struct mts_envelope *env = mts_apdu_envelope(&a->mail.apdu);

    if (!env)
        return json_pack("{s:s, s:o}", "kind", "report", "subject-mts-id",
                         ua_mts_id(&a->mail.apdu.report.content.subject));
    return json_pack(
        "{s:s, s:o, s:s, s:o*, s:s*, s:o*}", "kind", a->mail.ipm.ipn ? "notification" : "message",
        "originator", control_address(&env->originator.address), "priority",
        mta_priority_name((int)env->priority), "subject", json_string(a->heading.subject), "ipm",
        a->heading.local, "content-type-text", control_content_type_text(&env->content_type));
}

static int read_mail(struct archive *a, const struct store_row *stored)
{
    struct search *s = &a->search;
    int error;

    if (stored->error || a->mail.object.id == stored->object.id)
        return stored->error;
    error = mta_mail_take(&a->mail, s->reader, stored);
    if (!error)
        a->heading = heading_of(s, &a->mail.ipm, &a->mail.arena);
    search_charge(s, stored->object.envelope.len);
    search_charge(s, a->mail.ipm.heading ? a->mail.ipm.heading->raw.len : 0);
    return error;
}

/* Completes the row's JSON from the message. If the envelope is damaged or missing, the row shows
 * what little is known, and the search goes on. */
static int describe(struct archive *a, struct row *row, const struct store_row *stored)
{
    const struct mts_envelope *env = mts_apdu_envelope(&a->mail.apdu);
    const struct store_object *object = &stored->object;
    const json_t *own = json_object_get(row->json, "recipient");
    json_t *to = json_array(), *kind;

    row->end = row->has_no_envelope ? 0 : env ? env->recipients.count : 1;
    if (own && (size_t)json_integer_value(own) < row->end) {
        row->first = (size_t)json_integer_value(own);
        row->end = row->first + 1;
    }
    json_object_del(row->json, "recipient");
    for (size_t i = row->first; i < row->end && i < row->first + NAMES_SHOWN; i++)
        json_array_append_new(to, recipient_json(&a->mail.apdu, i));
    if (json_object_update_new(
            row->json,
            json_pack("{s:o, s:I, s:o, s:I, s:o, s:I}", "id", control_id(row->delivery.id),
                      "time-ms", (json_int_t)row->delivery.delivered_ms, "mts-id",
                      control_text(stored->error == X4_EMISSING ? SLICE_LIT("-") : object->mts_id),
                      "content-length", (json_int_t)object->content_len, "to", to, "recipients",
                      (json_int_t)(row->end - row->first))))
        return X4_ENOMEM;
    kind = row->has_no_envelope
               ? json_pack("{s:s}", "kind", object->kind == STORE_REPORT ? "report" : "message")
               : kind_json(a);
    return json_object_update_new(row->json, kind) ? X4_ENOMEM : X4_OK;
}

static json_t *label_of(struct search *s, struct row *row)
{
    if (!row->json) {
        row->json = mta_system_mailbox_label(&row->delivery);
        search_check(s, row->json ? X4_OK : X4_ENOMEM);
        search_charge(s, row->delivery.envelope.len);
    }
    return row->json;
}

static struct name_holder holder_of(struct search *s, const struct row *row)
{
    if (!row->mailbox)
        return (struct name_holder){.dn = NULL};
    return name_history_follow(s->directory, archive_of(s)->histories, row->mailbox,
                               row->delivery.delivered_ms);
}

static bool complete_and_offer(struct search *s, struct row *row, const struct store_row *stored)
{
    struct archive *a = archive_of(s);
    const int error = read_mail(a, stored);
    const struct name_holder holder = holder_of(s, row);
    bool goes_on;

    if (error == X4_ENOTFOUND) /* It has expired while a long heading was read. */
        return search_skip(s);
    row->stored = stored;
    row->has_no_envelope = error == X4_EDAMAGED || error == X4_EMISSING;
    if (label_of(s, row) && search_check(s, row->has_no_envelope ? X4_OK : error))
        search_check(s, describe(a, row, stored));
    if (holder.dn != row->mailbox)
        json_object_set_new(row->json, "mailbox", json_string(holder.dn));
    if (holder.removal)
        json_object_set_new(row->json, "mailbox-removed", json_integer(holder.removal));
    if (row->has_no_envelope || a->mail.damaged) {
        json_object_set_new(row->json, "damaged", json_true());
        search_note_damage(s, row->delivery.object_id, "the archive lists it as damaged");
    }
    goes_on = search_offer(s);
    json_decref(row->json);
    return goes_on;
}

static bool offer(struct search *s, void *ctx, const struct store_row *stored)
{
    struct row *row = ctx;

    return row->is_ruled_out ? search_skip(s) : complete_and_offer(s, row, stored);
}

/* ---- the filter ------------------------------------------------------------------------------ */

/* Takes ownership of the address. */
static bool address_matches(struct search *s, const struct filter_term *term, json_t *address)
{
    const bool matches = search_address_matches(s, term, json_string_value(address));

    json_decref(address);
    return matches;
}

static bool test_recipients(struct search *s, const struct row *row, const struct filter_term *term)
{
    bool fits = false;

    for (size_t i = row->first; i < row->end && !fits; i++)
        fits = address_matches(s, term, recipient_json(&archive_of(s)->mail.apdu, i));
    return fits;
}

/* The field "mailbox" matches the mailbox that currently has the name, and matches removed
 * mailboxes only if the name is no longer in use. The field "former" matches only removed
 * mailboxes. */
static bool test_mailbox(struct search *s, struct row *row, size_t field,
                         const struct filter_term *term)
{
    const char *dn = x4_json_text(label_of(s, row), "mailbox");
    const bool is_removed = json_object_get(row->json, "mailbox-removed") != NULL;

    if (dn && !row->stored && directory_was_renamed(s->directory, dn))
        return search_undecided(s);
    if (!dn || !search_person_matches(s, term, conf_dn_leaf(dn)))
        return false;
    if (!row->stored)
        return search_undecided(s);
    if (field == FORMER)
        return is_removed;
    return !is_removed || !directory_find(s->directory, dn);
}

static bool test(struct search *s, void *ctx, size_t field, const struct filter_term *term)
{
    const struct archive *a = archive_of(s);
    struct row *row = ctx;

    if (field >= KIND && !row->stored)
        return search_undecided(s);
    if (row->has_no_envelope ? field >= KIND
                             : archive_fields[field].reach == FILTER_CONTENTS && a->mail.damaged)
        return !term->negated; /* A damaged entry may be the one that is sought. */
    switch (field) {
    case SINCE:
    case UNTIL: return filter_number(term, row->delivery.delivered_ms);
    case MAILBOX:
    case FORMER: return test_mailbox(s, row, field, term);
    case USER: return search_person_matches(s, term, x4_json_text(label_of(s, row), "user"));
    case SIZE: return filter_number(term, (int64_t)a->mail.object.content_len);
    case ID:
        return search_text_matches(term, x4_json_text(row->json, "mts-id")) ||
               search_text_matches(term, x4_json_text(row->json, "subject-mts-id"));
    case SUBJECT: return heading_subject_matches(term, &a->heading);
    case MESSAGE_ID: return heading_id_matches(s, term, &a->heading);
    case FROM: return search_address_matches(s, term, x4_json_text(row->json, "originator"));
    case TO: return test_recipients(s, row, term);
    default:
        return search_text_matches(term,
                                   x4_json_text(label_of(s, row), archive_fields[field].name));
    }
}

/* ---- ruling entries out by their envelopes --------------------------------------------------- */

static bool selects_address(const struct filter_term *term)
{
    return !term->negated && (term->field == FROM || term->field == TO);
}

static bool has_address_term(const struct filter *filter)
{
    for (const struct filter_term *term = filter->terms; term; term = term->next) {
        if (selects_address(term))
            return true;
    }
    return false;
}

static bool envelope_matches(struct search *s, const struct filter_term *term,
                             const struct mts_apdu *apdu)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);
    const size_t count = env ? env->recipients.count : 1;

    if (term->field == FROM)
        return env && address_matches(s, term, control_address(&env->originator.address));
    for (size_t i = 0; i < count; i++) {
        if (address_matches(s, term, recipient_json(apdu, i)))
            return true;
    }
    return false;
}

/* The envelope of a large list is left alone, because it would be tested again for each batch of
 * its entries. */
static bool lacks_addresses(struct search *s, struct slice envelope)
{
    struct mts_apdu apdu;
    struct arena arena;
    bool lacks = false;

    if (envelope.len > CHECKED_ENVELOPE_MAX)
        return false;
    s->work += envelope.len / CHECKED_PER_WORK;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (mts_apdu_decode(envelope, &arena, &apdu, NULL) == X4_OK) {
        for (const struct filter_term *t = s->filter->terms; t && !lacks; t = t->next)
            lacks = selects_address(t) && !envelope_matches(s, t, &apdu);
    }
    arena_free(&arena);
    return lacks;
}

/* An envelope that is being tested for the rows from `at` on that share it. */
struct envelope_check {
    struct search *s;
    void **rows;
    size_t at, count;
    const int64_t *object_ids;
};

static bool rule_out_rows(void *ctx, const struct store_row *stored)
{
    struct envelope_check *c = ctx;
    struct search *s = c->s;
    const bool is_ruled_out = !stored->error && lacks_addresses(s, stored->object.envelope);

    for (; c->at < c->count; c->at++) {
        struct row *row = c->rows[c->at];

        if (row->delivery.object_id != c->object_ids[stored->index])
            break;
        row->is_checked = true;
        row->is_ruled_out = is_ruled_out;
    }
    return true;
}

/* A search by address reads the envelopes first, because they rule out most entries without their
 * contents. */
static int check_envelopes(struct search *s, struct store *reader, void **rows, size_t count)
{
    int64_t ids[SEARCH_LOADED_AT_ONCE];
    struct store_rows_wanted wanted = {STORE_OF_OBJECTS, ids, 0, STORE_PART_OBJECT};
    struct envelope_check check = {s, rows, 0, count, ids};

    if (!has_address_term(s->filter))
        return X4_OK;
    while (check.at < count && ((const struct row *)rows[check.at])->is_checked)
        check.at++; /* The last load ended early. */
    for (size_t i = check.at; i < count; i++) {
        const struct store_delivery *entry = rows[i];

        if (wanted.count == 0 || ids[wanted.count - 1] != entry->object_id)
            ids[wanted.count++] = entry->object_id;
    }
    return store_get_rows(reader, &wanted, rule_out_rows, &check);
}

/* ---- the pass -------------------------------------------------------------------------------- */

static bool take(void *ctx, const struct store_delivery *delivery)
{
    struct search *s = ctx;
    struct row row = {.delivery = *delivery};
    struct row *kept;

    if (s->only.count && delivery->id < s->only.sorted[0])
        return false; /* The rest of the archive is older than all wanted entries. */
    kept = search_wants_id(s, delivery->id) ? search_keep(s, &row, sizeof(row)) : NULL;
    if (kept) {
        kept->json = NULL;
        kept->delivery.mailbox = SLICE_NONE;
        kept->delivery.envelope = search_keep_text(s, delivery->envelope);
    }
    json_decref(row.json);
    s->reached_ms = delivery->delivered_ms;
    return search_take(s, delivery->id, kept);
}

static int scan(struct search *s, struct store *reader)
{
    return store_scan_deliveries_before(reader, SLICE_LIT(MTA_ARCHIVE),
                                        s->cursor ? s->cursor : INT64_MAX, take, s);
}

/* The entries of one message lie side by side, and a distribution list can make thousands of them.
 * Such a message has a long envelope too, so the envelope is read only once, with the first entry
 * of the run. */
struct runs {
    struct search *s;
    void **rows;
    size_t starts[SEARCH_LOADED_AT_ONCE + 1]; /* in rows; after the last run, their number */
    size_t gone_from, gone_to;                /* a run whose first entry has been deleted */
};

static bool offer_run(void *ctx, const struct store_row *stored)
{
    struct runs *r = ctx;
    const size_t from = r->starts[stored->index], to = r->starts[stored->index + 1];
    bool goes_on = true;

    if (stored->error == X4_ENOTFOUND && to - from > 1) {
        r->gone_from = from;
        r->gone_to = to;
        return false;
    }
    r->s->work += (stored->object.envelope.len + stored->head.len) / SEARCH_COPIED_PER_WORK;
    for (size_t i = from; i < to && goes_on; i++)
        goes_on = offer(r->s, r->rows[i], stored);
    return goes_on;
}

static int load_runs(struct search *s, struct store *reader, void **rows, size_t count)
{
    int64_t ids[SEARCH_LOADED_AT_ONCE], object_id = 0;
    struct store_rows_wanted wanted = {s->stored.table, ids, 0, s->stored.part};
    struct runs r = {s, rows};
    int error;

    for (size_t i = 0; i < count; i++) {
        const struct row *row = rows[i];
        const struct store_delivery *entry = &row->delivery;

        if (i > 0 && row->is_ruled_out)
            continue; /* It is skipped with the run before it. */
        if (i == 0 || entry->object_id != object_id) {
            r.starts[wanted.count] = i;
            ids[wanted.count++] = entry->id;
        }
        object_id = entry->object_id;
    }
    r.starts[wanted.count] = count;
    error = store_get_rows(reader, &wanted, offer_run, &r);
    if (error || !r.gone_to)
        return error;
    return search_load_stored(s, reader, rows + r.gone_from, r.gone_to - r.gone_from);
}

static void read_mailbox(struct search *s, struct row *row)
{
    if (row->is_ruled_out || row->mailbox)
        return;
    row->mailbox = search_copy(s, x4_json_text(label_of(s, row), "mailbox"), &s->batch);
    x4_json_replace(&row->json, NULL);
}

static int load(struct search *s, struct store *reader, void **rows, size_t count)
{
    const char *dns[SEARCH_LOADED_AT_ONCE] = {NULL};
    size_t named = 1;
    int error = check_envelopes(s, reader, rows, count);

    s->reader = reader;
    for (size_t i = 0; i < count; i++)
        read_mailbox(s, rows[i]);
    while (named && !error) { /* Each further round follows one rename. */
        named = 0;
        for (size_t i = 0; i < count; i++) {
            const struct name_holder holder = holder_of(s, rows[i]);

            if (holder.is_unread)
                dns[named++] = holder.dn;
        }
        error = named ? name_history_read(reader, dns, named, archive_of(s)->histories) : X4_OK;
    }
    return error ? error : load_runs(s, reader, rows, count);
}

static void show_redirections(struct search *s, const struct row *row)
{
    struct mta_mail *mail = &archive_of(s)->mail;
    const struct mts_envelope *envelope = mts_apdu_envelope(&mail->apdu);
    const struct mts_recipient *recipients = envelope ? envelope->recipients.items : NULL;
    const struct mts_redirection *steps;
    struct ber_list history;
    json_t *names;

    if (!recipients || !x4_json_text_is(row->json, "direction", "received"))
        return;
    if (mts_extension_get(&recipients[row->first].extensions, MTS_EXT_REDIRECTION_HISTORY,
                          &mail->arena, &history))
        return;
    steps = history.items;
    names = json_array();
    for (size_t i = 0; i < history.count; i++)
        json_array_append_new(names, control_address(&steps[i].intended.name.address));
    if (json_object_set_new(row->json, "redirected-from", names))
        search_check(s, X4_ENOMEM);
}

static bool show(struct search *s, void *ctx)
{
    const struct row *row = ctx;
    struct mts_marking marking = heading_labels(s, row->stored);

    if (!row->has_no_envelope) {
        show_redirections(s, row);
        mts_marking_add_envelope(&marking, mts_apdu_extensions(&archive_of(s)->mail.apdu), true);
        mts_marking_add_recipients(&marking, mts_apdu_envelope(&archive_of(s)->mail.apdu));
    }
    if (marking.rank && json_object_set_new(row->json, "security-label", ua_marking(marking)))
        search_check(s, X4_ENOMEM);
    return search_print(s, json_incref(row->json));
}

static json_t *end_page(struct search *s)
{
    const struct conf_object *server = mta_server(control_mta(s->task.c));

    return json_pack("{s:o?, s:b, s:I}", "next", s->next ? control_id(s->next) : NULL, "enabled",
                     conf_bool(server, "archive"), "retention-days",
                     (json_int_t)conf_int(server, "archive-retention"));
}

static void clear(struct search *s)
{
    mta_mail_clear(&archive_of(s)->mail);
}

/* Returns NULL after an error reply. */
static struct search *begin(struct control *ctx, const struct search_pass *pass,
                            const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_source source = {sizeof(struct archive), archive_fields, clear};
    struct archive *a = search_new(ctx, &source, admin_query_text(query, "filter"), reply);
    struct search *s = (struct search *)a;
    const char *scope;

    if (!a || !search_read_ids(s, query))
        return NULL;
    scope = s->only.count ? "selected entries" : "everything";
    s->pass = pass;
    s->rest = end_page;
    s->stored = (struct store_rows_wanted){STORE_OF_DELIVERIES, .part = STORE_PART_HEAD};
    s->offer_stored = offer;
    a->histories = task_keep(a, json_object());
    LOG_EVENT(mta_log(control_mta(ctx)), s->now_ms, EVENT_ARCHIVE_SEARCHED,
              EV_STR("user", admin_reply_user(reply)),
              EV_STR("filter", *s->filter_text ? search_redacted_filter(s) : scope));
    return s;
}

void control_archive_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass pass = {scan, load, test, show};
    struct search *s = begin(ctx, &pass, query, reply);

    if (!s)
        return;
    search_read_page(s, query);
    selection_begin_if_asked(s, query);
    search_answer(s);
}

void control_archive_mbox(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass pass = {scan, load, test, export_found};
    struct search *s = begin(ctx, &pass, query, reply);

    if (s)
        export_search(s, "the archive");
}

SEARCH_FIELDS_HANDLER(control_archive_fields, archive_fields)
