/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/track, the form of message tracking that takes separate parameters instead of a
 * filter. With an MTS identifier it lists the raw tracking records of that message. Otherwise it
 * turns the parameters originator and recipient into a filter, and runs the search of
 * tracking.c. */
#include "api/spec/rights.h"
#include "base/error.h"
#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/index/aftn.h"
#include "internet/mixer/address/message_id.h"
#include "management/common/handlers.h"
#include "management/tracking/step_text.h"
#include "management/tracking/tracking.h"
#include "mta/retain/track.h"
#include "oraddr/attr.h"
#include "oraddr/charset.h"

/* ---- the records of one message -------------------------------------------------------------- */

static bool take_record(void *ctx, const struct store_track *record)
{
    struct search *s = ctx;
    struct store_track row = *record;

    if (!tracking_is_wanted(ctx, record))
        return search_take(s, record->number, NULL);
    row.mts_id = search_keep_text(s, record->mts_id);
    row.action = search_keep_text(s, record->action);
    row.detail = search_keep_text(s, record->detail);
    return search_take(s, record->number, search_keep(s, &row, sizeof(row)));
}

static int scan_records(struct search *s, struct store *reader)
{
    return store_scan_track_after(reader, slice_str(((struct tracking_search *)s)->key), s->cursor,
                                  take_record, s);
}

/* Most MTS identifiers can be guessed, so a gateway may see only the action and time of each step.
 * The exception is x400gw, which needs the arrival details of its own messages. Their identifiers
 * are digests of the mail. */
static bool shows_detail(const struct tracking_search *t, const struct store_track *record)
{
    if (!(t->rights & API_GATEWAY))
        return true;
    if (!(t->rights & API_MAIL_GATEWAY) || !track_is_arrival(record))
        return false;
    return message_id_is_short_digest(t->wanted.local);
}

/* A record's detail may hide an excerpt of the content, such as the subject, in a JSON member whose
 * name occurs twice. Parsing keeps only the second, so the excerpt is never shown
 * (docs/internals/search.md). */
static bool show_record(struct search *s, void *row)
{
    const struct store_track *t = row;
    struct tracking_search *tracking = (struct tracking_search *)s;
    json_t *detail = shows_detail(tracking, t) ? x4_json_parse(t->detail) : NULL;
    json_t *record = json_pack("{s:I, s:o, s:o, s:o}", "time-ms", (json_int_t)t->time_ms, "action",
                               control_text(t->action), "detail", detail ? detail : json_object(),
                               "mts-id", control_text(t->mts_id));

    if (!tracking->shows_private_members)
        mta_track_remove_private(json_object_get(record, "detail"));
    if (track_is_arrival(t) || track_begins_report(t))
        tracking->is_at_report = track_begins_report(t);
    amhs_show_user_letters(conf_aftn_tables_now(s->directory));
    track_add_step_text(record, tracking->is_at_report);
    amhs_show_user_letters(NULL);
    return search_print(s, record);
}

static void answer_records(struct control *c, const char *mts_id, struct admin_reply *reply)
{
    static const struct search_source source = {sizeof(struct tracking_search), search_no_fields,
                                                tracking_clear};
    static const struct search_pass pass = {.scan = scan_records, .found = show_record};
    struct tracking_search *t = tracking_new(c, &source, NULL, reply);

    if (!t)
        return;
    t->search.pass = &pass;
    t->search.opening = "[";
    if (tracking_read_id(t, mts_id, reply))
        search_answer(&t->search);
    else
        task_free(&t->search);
}

/* ---- messages by originator, recipient and time ---------------------------------------------- */

/* Whether the text is an Internet address. Its local part may be a whole O/R address. */
static bool ends_in_domain(const char *text)
{
    const char *at = strrchr(text, '@');

    return at && !strpbrk(at, "=;/");
}

static int read_attributes(struct slice text, struct arena *arena, struct or_attributes *out,
                           struct buf *why)
{
    const struct slice separated = search_with_semicolons(text, arena);

    if (!slice_present(separated))
        return X4_ENOMEM;
    if (or_attributes_parse(separated, OR_PARSE_ADDRESS, arena, out, NULL) == X4_OK)
        return X4_OK;
    return or_attributes_parse(text, OR_PARSE_ADDRESS, arena, out, why);
}

/* The parameter S=Smith must not find Smithson, but a filter matches substrings. So the attributes
 * are put between slashes, as in "/S=Smith/". */
static int put_between_slashes(struct slice text, struct buf *out, struct buf *why)
{
    struct or_attributes all = {.count = 0};
    struct arena arena;
    size_t count = 0;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = read_attributes(text, &arena, &all, why);
    for (size_t i = 0; !error && i < all.count; i++) {
        if (!or_text_is_blank(all.items[i].text))
            all.items[count++] = all.items[i];
    }
    all.count = count;
    if (!error && count)
        error = or_attributes_print(&all, OR_TEXT_B, out);
    arena_free(&arena);
    return error;
}

static int spell_term(const struct control *c, const char *field, const char *wanted,
                      struct buf *filter, struct buf *why)
{
    struct buf value;
    int error = X4_OK;

    buf_init(&value, LIMIT_ORADDR_TEXT);
    if (wanted && strchr(wanted, '=') && !directory_find(mta_directory(control_mta(c)), wanted))
        error = put_between_slashes(slice_str(wanted), &value, why);
    else if (wanted)
        buf_text(&value, wanted);
    if (wanted && error == X4_ESYNTAX && ends_in_domain(wanted)) {
        error = X4_OK;
        buf_reset(why);
        buf_text(&value, wanted);
    }
    if (value.len)
        filter_put_term(field, buf_view(&value), filter);
    error = error ? error : value.error;
    buf_free(&value);
    return error;
}

static void answer_messages(struct control *c, const struct admin_query *query,
                            struct admin_reply *reply)
{
    struct tracking_search *t = NULL;
    struct buf filter, why;
    int error;

    buf_init(&filter, CONTROL_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    error = spell_term(c, "from", admin_query_text(query, "originator"), &filter, &why);
    if (!error)
        error = spell_term(c, "to", admin_query_text(query, "recipient"), &filter, &why);
    if (!error && !buf_cstr(&filter))
        error = X4_ENOMEM;
    if (error)
        admin_reply_error(reply, error, "%s",
                          why.len && buf_cstr(&why) ? buf_cstr(&why) : x4_strerror(error));
    else
        t = tracking_begin(c, buf_cstr(&filter), query, reply);
    buf_free(&filter);
    buf_free(&why);
    if (!t)
        return;
    t->recipients_limit = SIZE_MAX;
    t->search.since_ms = admin_query_int(query, "since-ms", 0);
    t->search.until_ms = admin_query_int(query, "until-ms", INT64_MAX);
    t->search.cursor = admin_query_int(query, "before", 0);
    t->search.opening = "{\"messages\":[";
    search_answer(&t->search);
}

void control_track(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *mts_id = admin_query_text(query, "mts-id");

    if (mts_id)
        answer_records(ctx, mts_id, reply);
    else
        answer_messages(ctx, query, reply);
}
