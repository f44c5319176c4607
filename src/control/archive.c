/* SPDX-License-Identifier: Apache-2.0 */
/* Searches the archive, newest first. A portion is read, decoded and matched by the thread that
 * reads ahead, so the event loop only passes its text on. */
#include "control/mailbox.h"

#include "base/error.h"
#include "base/limits.h"
#include "control/address_filter.h"
#include "control/filter.h"
#include "control/namesakes.h"
#include "ipm/types.h"
#include "mta/archive.h"
#include "mta/damage.h"
#include "mta/mail.h"

#include <stdlib.h>

/* Work is measured in octets decoded. */
enum {
    WORK_OF_A_ROW = 64,
    WORK_OF_A_HISTORY = 16 * WORK_OF_A_ROW,
    WORK_OF_A_PORTION = 4 * CONTROL_PORTION, /* the queue shares that thread */
    PORTIONS = 64,                           /* of one answer; its cursor leads to the rest */
    NAMES_SHOWN = 10,
};

/* From KIND on they need the object. */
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
    FROM,
    TO
};
static const struct filter_field fields[] = {
    [SINCE] = {"since", FILTER_SINCE, NULL, "sent or received at or after this time"},
    [UNTIL] = {"until", FILTER_UNTIL, NULL, "sent or received before this time"},
    [DIRECTION] = {"direction", FILTER_WORD, "sent|received", "submitted here, or delivered here"},
    [MAILBOX] = {"mailbox", FILTER_TEXT, NULL, "name of the mailbox that sent or received it"},
    [FORMER] = {"former", FILTER_TEXT, NULL, "the same, of a mailbox that has been removed"},
    [USER] = {"user", FILTER_TEXT, NULL, "who submitted it"},
    [KIND] = {"kind", FILTER_WORD, "message|notification|report", "kind of entry"},
    [PRIORITY] = {"priority", FILTER_WORD, "urgent|normal|non-urgent", "priority of a message"},
    [SIZE] = {"size", FILTER_SIZE, NULL, "length of the content"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier, also the one that a report is about"},
    [IPM] = {"ipm", FILTER_TEXT, NULL, "IPM identifier, also the one that a notification is about"},
    [SUBJECT] = {"subject", FILTER_TEXT, NULL, "subject"},
    [FROM] = {"from", FILTER_TEXT, NULL, "originator"},
    [TO] = {"to", FILTER_TEXT, NULL, "any recipient of what was sent; who received it"},
    {0},
};

struct search {
    struct control *c;
    struct admin_reply *reply;
    struct arena arena;
    const struct filter *filter;
    struct directory *directory;
    json_t *histories; /* of the names of mailboxes, by DN, as far as they were needed */
    int64_t before;    /* the last row that was examined */
    int64_t left;      /* rows of the page */
    unsigned portions;
    bool any, more, fetching;

    /* of the portion */
    struct store *store; /* NULL: it has not been examined */
    struct mta_mail mail;
    size_t work;
    int64_t damaged; /* an object, which ends the portion; 0: none */
    struct buf text;
};

struct row {
    struct search *s;
    const struct store_delivery *delivery;
    json_t *json;   /* NULL, the label, */
    bool described; /* or all that is shown */
    bool has_no_envelope;
    size_t first, end; /* its recipients in the envelope */
};

static json_t *recipient_json(const struct row *row, size_t i)
{
    const struct mts_apdu *apdu = &row->s->mail.apdu;
    const struct mts_envelope *env = mts_apdu_envelope(apdu);

    return control_address(env ? &BER_ITEM(env->recipients, struct mts_recipient, i)->name.address
                               : &apdu->report.envelope.destination.address);
}

static json_t *message_json(const struct mta_mail *m, const struct mts_envelope *env)
{
    const struct ipm_identifier *id = m->ipm.ipn       ? &m->ipm.ipn->subject_ipm
                                      : m->ipm.heading ? &m->ipm.heading->this_ipm
                                                       : NULL;

    return json_pack("{s:s, s:o, s:s, s:o*, s:o*, s:o*}", "kind",
                     m->ipm.ipn ? "notification" : "message", "originator",
                     control_address(&env->originator.address), "priority",
                     mta_priority_name((int)env->priority), "subject", json_string(m->ipm.subject),
                     "ipm", id ? control_text(id->user_relative_identifier) : NULL,
                     "content-type-text", control_content_type_text(&env->content_type));
}

static json_t *report_json(const struct mts_report *report)
{
    return json_pack("{s:s, s:o}", "kind", "report", "subject-mts-id",
                     control_mts_id(&report->content.subject));
}

/* Without the envelope there is little to say, but the search goes on. X4_ENOTFOUND: the row has
 * gone with its object. */
static int describe_damaged(struct row *row, int read_result)
{
    const struct store_delivery *d = row->delivery;
    struct store_delivery again;
    struct store_object object;
    struct arena arena;
    int error;

    arena_init(&arena, CONTROL_ARENA);
    error = store_get_object(row->s->store, d->object_id, &arena, &object);
    if (error == X4_ENOTFOUND) {
        object = (struct store_object){.mts_id = SLICE_LIT("-")};
        error = store_get_delivery(row->s->store, d->id, &arena, &again);
    } else if (read_result == X4_ENOTFOUND) { /* what can be found is not missing for good */
        error = read_result;
    }
    if (!error || error == X4_EDAMAGED) {
        json_t *known =
            json_pack("{s:o, s:I, s:o, s:I, s:[], s:i, s:s, s:b}", "id", control_id(d->id),
                      "time-ms", (json_int_t)d->delivered_ms, "mts-id", control_text(object.mts_id),
                      "content-length", (json_int_t)object.content_len, "to", "recipients", 0,
                      "kind", object.kind == STORE_REPORT ? "report" : "message", "damaged", true);

        row->has_no_envelope = true;
        row->s->damaged = d->object_id;
        json_object_del(row->json, "recipient");
        error = json_object_update_new(row->json, known) ? X4_ENOMEM : X4_OK;
    }
    arena_free(&arena);
    return error;
}

static int describe(struct row *row)
{
    struct mta_mail *m = &row->s->mail;
    const json_t *own = json_object_get(row->json, "recipient");
    const struct mts_envelope *env;
    json_t *to;
    int error = mta_mail_read(m, row->s->store, row->delivery->object_id, &row->s->work);

    if (error)
        return error == X4_EDAMAGED || error == X4_ENOTFOUND ? describe_damaged(row, error) : error;
    env = mts_apdu_envelope(&m->apdu);
    row->end = env ? env->recipients.count : 1;
    if (own && (size_t)json_integer_value(own) < row->end) {
        row->first = (size_t)json_integer_value(own);
        row->end = row->first + 1;
    }
    json_object_del(row->json, "recipient");
    to = json_array();
    for (size_t i = row->first; i < row->end && i < row->first + NAMES_SHOWN; i++)
        json_array_append_new(to, recipient_json(row, i));
    error = json_object_update_new(
        row->json,
        json_pack("{s:o, s:I, s:o, s:I, s:o, s:I}", "id", control_id(row->delivery->id), "time-ms",
                  (json_int_t)row->delivery->delivered_ms, "mts-id", control_text(m->object.mts_id),
                  "content-length", (json_int_t)m->object.content_len, "to", to, "recipients",
                  (json_int_t)(row->end - row->first)));
    if (!error)
        error = json_object_update_new(row->json,
                                       env ? message_json(m, env) : report_json(&m->apdu.report));
    if (!error && m->damaged) {
        row->s->damaged = m->object.id;
        error = json_object_set_new(row->json, "damaged", json_true());
    }
    return error ? X4_ENOMEM : X4_OK;
}

static int mark_removed(struct row *row)
{
    const char *dn = json_string_value(json_object_get(row->json, "mailbox"));
    json_t *history = dn ? json_object_get(row->s->histories, dn) : NULL;
    int64_t removal;

    if (dn && !history) {
        const int error = namesakes_read(row->s->store, dn, &history);

        if (error || json_object_set_new(row->s->histories, dn, history))
            return error ? error : X4_ENOMEM;
        row->s->work += WORK_OF_A_HISTORY;
    }
    removal = namesakes_removal(history, row->delivery->delivered_ms);
    return removal && json_object_set_new(row->json, "mailbox-removed", json_integer(removal))
               ? X4_ENOMEM
               : X4_OK;
}

/* Reads what a field needs. A failure ends the answer, which else would pass for complete. */
static bool load(struct row *row, size_t field)
{
    int *error = &row->s->text.error;

    if (field >= DIRECTION && !row->json) {
        row->json = mta_shelf_label(row->delivery);
        if (!*error)
            *error = row->json ? mark_removed(row) : X4_ENOMEM;
    }
    if (field >= KIND && !row->described && !*error) {
        row->described = true;
        *error = describe(row);
    }
    return !*error;
}

static const char *member(const struct row *row, const char *name)
{
    return json_string_value(json_object_get(row->json, name));
}

static bool test_text(const char *text, const struct filter_term *term)
{
    return text && filter_text(term, slice_str(text));
}

static bool test_recipients(const struct row *row, const struct filter_term *term)
{
    bool fits = false;

    for (size_t i = row->first; i < row->end && !fits; i++) {
        json_t *address = recipient_json(row, i);

        fits = control_address_fits(term, json_string_value(address));
        json_decref(address);
    }
    return fits;
}

/* A name stands for the mailbox that has it today; only if there is none, for those that had it. */
static bool test_mailbox(const struct row *row, size_t field, const struct filter_term *term)
{
    const char *dn = member(row, "mailbox");
    const bool is_removed = json_object_get(row->json, "mailbox-removed") != NULL;

    return dn && test_text(conf_dn_leaf(dn), term) &&
           (field == FORMER ? is_removed : !is_removed || !directory_find(row->s->directory, dn));
}

static bool test_field(void *ctx, size_t field, const struct filter_term *term)
{
    struct row *row = ctx;

    if (!load(row, field))
        return false;
    if (row->has_no_envelope ? field >= KIND
                             : (field == SUBJECT || field == IPM) && row->s->mail.damaged)
        return true; /* it may be the one that is sought */
    switch (field) {
    case SINCE:
    case UNTIL: return filter_number(term, row->delivery->delivered_ms);
    case MAILBOX:
    case FORMER: return test_mailbox(row, field, term);
    case SIZE: return filter_number(term, (int64_t)row->s->mail.object.content_len);
    case ID:
        return test_text(member(row, "mts-id"), term) ||
               test_text(member(row, "subject-mts-id"), term);
    case FROM: return control_address_fits(term, member(row, "originator"));
    case TO: return test_recipients(row, term);
    default: return test_text(member(row, fields[field].name), term);
    }
}

static bool examine_row(void *ctx, const struct store_delivery *delivery)
{
    struct search *s = ctx;
    struct row row = {.s = s, .delivery = delivery};

    s->more = s->left == 0 || s->damaged || s->work + s->text.len >= WORK_OF_A_PORTION;
    if (s->more)
        return false;
    if (filter_matches(s->filter, test_field, &row) && load(&row, KIND)) {
        control_print(json_incref(row.json), &s->any, &s->text);
        s->left--;
    }
    if (s->text.error == X4_ENOTFOUND) /* another node has just let it expire */
        s->text.error = X4_OK;
    json_decref(row.json);
    s->before = delivery->id;
    s->work += WORK_OF_A_ROW;
    return !s->text.error;
}

static void examine_portion(struct store *store, void *ctx)
{
    struct search *s = ctx;
    int error;

    s->store = store;
    s->work = 0;
    s->more = false;
    error = store_scan_deliveries_before(store, SLICE_LIT(MTA_ARCHIVE), s->before, examine_row, s);
    if (error)
        s->text.error = error;
}

static void end_page(const struct search *s, struct buf *out)
{
    const struct conf_object *server = mta_server(control_mta(s->c));
    json_t *rest =
        json_pack("{s:o, s:b, s:I}", "next", s->more ? control_id(s->before) : json_null(),
                  "enabled", conf_bool(server, "archive"), "retention-days",
                  (json_int_t)conf_int(server, "archive-retention"));

    control_print_rest(rest, out);
    json_decref(rest);
}

static bool print_page(void *ctx, struct buf *out)
{
    struct search *s = ctx;

    s->fetching = !s->fetching && control_scan_ahead(s->c, examine_portion, s, s->reply);
    if (s->fetching)
        return true;
    if (!s->store)
        examine_portion(control_store(s->c), s);
    s->store = NULL;
    if (s->damaged)
        mta_damage_found(control_mta(s->c), s->damaged, "the archive lists it as damaged");
    s->damaged = 0;
    buf_text(out, s->portions++ ? " " : "{\"items\":[");
    buf_slice(out, buf_view(&s->text));
    if (s->text.error)
        out->error = s->text.error;
    buf_reset(&s->text);
    if (s->more && s->left > 0 && s->portions < PORTIONS)
        return true;
    end_page(s, out);
    return false;
}

static void end_search(void *ctx)
{
    struct search *s = ctx;

    mta_mail_clear(&s->mail);
    directory_unref(&s->directory);
    json_decref(s->histories);
    buf_free(&s->text);
    arena_free(&s->arena);
    free(s);
}

void control_archive_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *filter = admin_query_text(query, "filter");
    struct mta *mta = control_mta(ctx);
    struct search *s = malloc(sizeof(*s));

    if (!s) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *s = (struct search){.c = ctx,
                         .reply = reply,
                         .directory = directory_ref(mta_directory(mta)),
                         .histories = json_object(),
                         .before = admin_query_int(query, "cursor", INT64_MAX),
                         .left = admin_query_int(query, "limit", CONTROL_MAILBOX_PAGE)};
    arena_init(&s->arena, CONTROL_ARENA);
    buf_init(&s->text, LIMIT_ENVELOPE);
    s->filter = control_filter(ctx, filter, fields, &s->arena, reply);
    if (!s->filter) {
        end_search(s);
        return;
    }
    LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_ARCHIVE_SEARCHED,
              EV_STR("user", admin_reply_user(reply)),
              EV_STR("filter", filter && *filter ? filter : "everything"));
    admin_reply_pieces(reply,
                       &(struct admin_pieces){"application/json", print_page, end_search, s});
}

void control_archive_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    admin_reply_json(reply, control_filter_fields(fields));
}
