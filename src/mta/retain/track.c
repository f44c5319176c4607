/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the tracking records: who sent what to whom, what became of it, and which operator gave a
 * command. They are part of the message's own transaction, so they are never missing after a crash.
 * The record of an arrival may also hide an excerpt of the content, with its subject, which is read
 * back here. */
#include "mta/retain/track.h"

#include "conf/document/compact_json.h"
#include "mta/config/next_hop.h"
#include "mta/core/clock.h"
#include "mts/content_type.h"
#include "mts/label.h"
#include "mts/report_match.h"
#include "text/transfer.h"

enum {
    PEER_TEXT_MOST = 256,
};

/* ---- records --------------------------------------------------------------------------------- */

static void print_detail(struct slice excerpt, json_t *detail, struct buf *out)
{
    uint8_t digits[(IPM_EXCERPT_MAX + 2) / 3 * 4];
    size_t brace;

    if (excerpt.len) {
        buf_text(out, MTA_EXCERPT_OPENING);
        buf_append(out, digits, base64_write(excerpt, digits));
        buf_u8(out, '"');
    }
    brace = out->len;
    compact_json_print(detail, out);
    if (excerpt.len && !out->error)
        out->p[brace] = ','; /* its members continue the object that the excerpt has opened */
}

void mta_track_keep_excerpt(struct buf *kept, struct slice beginning)
{
    uint8_t excerpt[IPM_EXCERPT_MAX];
    const size_t len = ipm_excerpt(beginning, excerpt);

    buf_free(kept);
    buf_init(kept, sizeof(excerpt) + IPM_EXCERPT_HEADER + LIMIT_CHUNK);
    buf_append(kept, excerpt, len);
}

void mta_track_extend_excerpt(struct buf *kept, struct slice chunk)
{
    if (!kept->len || !ipm_excerpt_references(buf_view(kept)).len)
        return;
    buf_slice(kept, chunk);
    mta_track_keep_excerpt(kept, buf_view(kept));
    buf_slice(kept, slice_from(chunk, LIMIT_CHUNK - IPM_EXCERPT_HEADER));
}

size_t mta_track_excerpt(struct slice detail, uint8_t to[IPM_EXCERPT_MAX])
{
    const struct slice opening = SLICE_LIT(MTA_EXCERPT_OPENING);
    const struct slice digits = slice_sub(detail, opening.len, (size_t)IPM_EXCERPT_MAX / 3 * 4);
    const uint8_t *end = slice_find(digits, SLICE_LIT("\""));

    if (!end || !slice_eq(slice_sub(detail, 0, opening.len), opening))
        return 0;
    return base64_read(&(struct base64_reader){.bits = 0},
                       slice_sub(digits, 0, (size_t)(end - digits.p)), to);
}

/* The guard must see each time with which mail is stamped. Otherwise the records from a clock that
 * was briefly behind would expire early. */
static void put_record(struct mta *mta, struct store_txn *txn, const struct mta_tracked *t,
                       json_t *detail)
{
    struct store_track track = {
        .time_ms = mta_clock(mta)->last.wall_ms,
        .mts_id = slice_str(t->mts_id ? t->mts_id : ""),
        .action = slice_str(t->action),
    };
    struct buf text;

    buf_init(&text, SIZE_MAX); /* the names in a record are limited */
    print_detail(t->excerpt, detail, &text);
    track.detail = text.error ? SLICE_LIT("{}") : buf_view(&text);
    store_put_track(txn, &track);
    buf_free(&text);
    json_decref(detail);
}

void mta_track(struct mta *mta, struct store_txn *txn, const char *mts_id, const char *action,
               json_t *detail)
{
    put_record(mta, txn, &(struct mta_tracked){.mts_id = mts_id, .action = action}, detail);
}

void mta_track_work(struct mta_work *w, const char *action, json_t *detail)
{
    if (w->dry_run)
        json_decref(detail);
    else
        mta_track(w->mta, w->txn, w->mts_id, action, detail);
}

/* Adds the positions of those of the record's recipients for which a delivery report was
 * requested. */
static void add_report_requests(json_t *record, const json_t *reports, size_t from)
{
    json_t *positions = json_array();

    for (size_t i = 0; i < MTA_TRACKED_NAMES && from + i < json_array_size(reports); i++) {
        if (json_is_true(json_array_get(reports, from + i)))
            json_array_append_new(positions, json_integer((json_int_t)i));
    }
    if (json_array_size(positions))
        json_object_set(record, "report-requests", positions);
    json_decref(positions);
}

/* Returns the items that belong in the record that begins at `from`. */
static json_t *items_of_record(const json_t *all, size_t from)
{
    json_t *items = json_array();

    for (size_t i = from; i < json_array_size(all) && i < from + MTA_TRACKED_NAMES; i++)
        json_array_append(items, json_array_get(all, i));
    return items;
}

void mta_track_recipients(struct mta *mta, struct store_txn *txn, const struct mta_tracked *t,
                          json_t *detail)
{
    const size_t count = json_array_size(t->recipients);
    const struct mta_tracked further = {.mts_id = t->mts_id, .action = t->action};

    for (size_t from = 0; from == 0 || from < count; from += MTA_TRACKED_NAMES) {
        json_t *record = count > MTA_TRACKED_NAMES ? json_copy(detail) : json_incref(detail);

        json_object_set_new(record, "recipients", items_of_record(t->recipients, from));
        if (t->reports)
            add_report_requests(record, t->reports, from);
        if (t->numbers)
            json_object_set_new(record, "numbers", items_of_record(t->numbers, from));
        put_record(mta, txn, from ? &further : t, record);
    }
    json_decref(detail);
}

static json_t *list_report_requests(struct mta_work *w, const struct mts_envelope *env)
{
    json_t *list = json_array();

    for (uint32_t i = 0; i < env->recipients.count; i++) {
        const struct mts_recipient *r = BER_ITEM(env->recipients, struct mts_recipient, i);

        if (mta_work_is_responsible(w, i))
            json_array_append_new(list,
                                  json_boolean(ber_bit(&r->indicators, MTS_ORIGINATOR_REPORT)));
    }
    return list;
}

/* Returns the numbers of the recipients for which this MTA is responsible, or NULL in the usual
 * case that they are 1, 2, 3 and so on. */
static json_t *list_unusual_numbers(const struct mta_work *w, const struct mts_envelope *env)
{
    int64_t position = 0;
    bool is_usual = true;
    json_t *list;

    for (uint32_t i = 0; is_usual && i < env->recipients.count; i++) {
        if (mta_work_is_responsible(w, i))
            is_usual = mta_work_recipient_number(w, i) == ++position;
    }
    if (is_usual)
        return NULL;
    list = json_array();
    for (uint32_t i = 0; i < env->recipients.count; i++) {
        if (mta_work_is_responsible(w, i))
            json_array_append_new(list, json_integer(mta_work_recipient_number(w, i)));
    }
    return list;
}

/* Tracks the recipients of a work. Takes ownership of detail and of the arrays in t. */
static void track_with_recipients(struct mta_work *w, struct mta_tracked t, json_t *detail)
{
    t.mts_id = w->mts_id;
    t.recipients = mta_work_list_recipients(w);
    mta_track_recipients(w->mta, w->txn, &t, detail);
    json_decref(t.recipients);
    json_decref(t.reports);
    json_decref(t.numbers);
}

/* Peers do not always keep to the characters and the length that X.411 allows. */
static json_t *peer_text(struct slice octets)
{
    struct buf text;

    buf_init(&text, LIMIT_EVENT_TEXT);
    event_escape(&text, slice_sub(octets, 0, PEER_TEXT_MOST));
    return x4_json_take_text(&text);
}

/* Returns whether a report is about list members, or NULL if 1984 P1 may have hidden that. */
static json_t *list_member_flag(const struct mta_work *w)
{
    struct mta_next_hop source;

    if (mts_report_is_about_members(&w->apdu.report.envelope.extensions))
        return json_true();
    if (!mta_describe_next_hop(w->mta, w->source, &source) || source.to_1984)
        return NULL;
    return json_false();
}

static json_t *describe_result(struct mta_work *w, const struct mts_reported_recipient *r)
{
    const struct mts_report_type *type = &r->last_trace.report_type;
    const struct mts_non_delivery_report *n = &type->non_delivery;
    const bool delivered = type->which == MTS_REPORT_DELIVERY;
    const bool diagnosed = !delivered && n->diagnostic.present;

    return json_pack(
        "{s:s, s:s*, s:s*, s:s*, s:s, s:o*, s:I, s:o*}", "address",
        mta_name_text(w->arena, &r->actual, r->unread), "intended",
        r->originally_intended ? mta_name_text(w->arena, r->originally_intended, r->unread) : NULL,
        "reason", delivered ? NULL : mts_reason_text(n->reason), "diagnostic",
        diagnosed ? mts_diagnostic_text(n->diagnostic.value) : NULL, "report", w->mts_id, "detail",
        r->supplementary.len ? peer_text(r->supplementary) : NULL, "recipient",
        (json_int_t)r->number, "handover", mts_is_handover(type) ? json_true() : NULL);
}

/* Tracks each result in a report under the identifier of the message that it is about. */
static void track_results(struct mta_work *w)
{
    const struct mts_report_content *content = &w->apdu.report.content;
    const struct or_name *list =
        mts_report_first_list(&w->apdu.report.envelope.extensions, w->arena);
    const char *list_text = list ? mta_name_text(w->arena, list, false) : NULL;
    const char *destination = mta_name_text(w->arena, &w->apdu.report.envelope.destination, false);
    json_t *is_member = list_member_flag(w);
    struct buf subject;

    buf_init(&subject, LIMIT_ORADDR_TEXT);
    mts_identifier_print(&content->subject, &subject);
    for (size_t i = 0; i < content->recipients.count && buf_cstr(&subject); i++) {
        const struct mts_reported_recipient *r =
            BER_ITEM(content->recipients, struct mts_reported_recipient, i);
        const bool delivered = r->last_trace.report_type.which == MTS_REPORT_DELIVERY;
        json_t *detail = describe_result(w, r);

        json_object_set(detail, "list-member", is_member);
        json_object_set_new(detail, "via-list", json_string(list_text));
        if (mts_extension_find(&r->extensions, MTS_EXT_REDIRECTION_HISTORY))
            json_object_set_new(detail, "redirected", json_true());
        if (!json_is_true(is_member))
            json_object_set_new(detail, "destination", json_string(destination));
        mta_track(w->mta, w->txn, buf_cstr(&subject),
                  delivered ? "reported-delivered" : "reported-failed", detail);
    }
    buf_free(&subject);
}

/* "/PRMD=p/ADMD=a/C=c/ 261224120000Z relayed", with the time as it came. */
static void print_last_trace(const struct ber_list *trace, struct buf *out)
{
    const struct mts_trace_element *last;

    if (!trace->count)
        return;
    last = BER_ITEM(*trace, struct mts_trace_element, trace->count - 1);
    mts_gdi_print(&last->gdi, out);
    buf_u8(out, ' ');
    event_escape(out, last->info.arrival_time);
    buf_text(out, last->info.routing_action == MTS_REROUTED ? " rerouted" : " relayed");
}

static void move_text(json_t *detail, const char *name, struct buf *text)
{
    if (text->len)
        json_object_set_new(detail, name, json_string(buf_cstr(text)));
    buf_reset(text);
}

/* Adds the details that an aviation MTA must log (ICAO Doc 9880 IIB, 3.2.3). */
static json_t *describe(const struct mta_work *w, struct slice excerpt, json_t *detail)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    struct mts_marking marking = mts_marking_of_apdu(&w->apdu);
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    ipm_excerpt_labels(excerpt, &marking);
    if (marking.rank)
        json_object_set_new(detail, "security-label", json_string(marking.words));
    if (env)
        mts_content_type_print(&env->content_type, &text);
    else
        mts_identifier_print(&w->apdu.report.content.subject, &text);
    move_text(detail, env ? "content-type" : "subject", &text);
    print_last_trace(mts_apdu_trace(&w->apdu), &text);
    move_text(detail, "last-trace", &text);
    buf_free(&text);
    return detail;
}

/* ---- what happens ---------------------------------------------------------------------------- */

static bool tracks_subject(const struct mta_work *w, const struct mts_envelope *env)
{
    if (!w->mta->settings->track_subjects || w->kind != STORE_MESSAGE || !env)
        return false;
    return mts_is_interpersonal(env) || mts_content_type_is_edi(&env->content_type);
}

void mta_track_arrival(struct mta_work *w, struct mta_submitter by, struct slice beginning,
                       const struct ats *ats)
{
    uint8_t octets[IPM_EXCERPT_MAX];
    const struct slice excerpt = slice_make(octets, ipm_excerpt(beginning, octets));
    const bool submitted = *w->source == '\0';
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    struct mta_tracked arrival = {.action = submitted ? "submitted" : "transfer-in",
                                  .excerpt = tracks_subject(w, env) ? excerpt : SLICE_NONE,
                                  .numbers = env ? list_unusual_numbers(w, env) : NULL};
    json_t *detail =
        json_pack("{s:s*, s:s*, s:s, s:I, s:s*}", "from", submitted ? NULL : w->source, "user",
                  by.user, "kind", mta_kind_name(w->kind), "content-length",
                  (json_int_t)w->content_len, "originator", env ? mta_work_originator(w) : NULL);

    if (by.protocol) {
        json_object_set_new(detail, "protocol", json_string(by.protocol));
        json_object_set_new(detail, "mailbox", json_string(by.mailbox));
    }
    if (ats->priority) {
        json_object_set_new(detail, "ats", json_string(ats_priorities[ats->priority].indicator));
        json_object_set_new(detail, "filed", json_string(ats->filing_time));
    }
    if (env && env->priority != MTS_NORMAL)
        json_object_set_new(detail, "priority", json_string(mta_priority_name((int)env->priority)));
    /* Gateways and user agents derive the content identifier from the subject, so it is tracked
     * only if subjects are. */
    if (env && env->content_identifier.len && w->mta->settings->track_subjects)
        json_object_set_new(detail, "content-id", peer_text(env->content_identifier));
    /* The report on a relayed message may return by another route, so reports are expected only for
     * local submissions. */
    if (env && submitted)
        arrival.reports = list_report_requests(w, env);
    track_with_recipients(w, arrival, describe(w, excerpt, detail));
    if (w->kind == STORE_REPORT)
        track_results(w);
}

void mta_track_remove_private(json_t *detail)
{
    static const char *const private_members[] = {"content-id"};

    for (size_t i = 0; i < sizeof(private_members) / sizeof(private_members[0]); i++)
        json_object_del(detail, private_members[i]);
}

static void track_made(struct mta_work *w, bool delivered)
{
    const struct ber_list *all = &w->apdu.report.content.recipients;
    const struct mta_tracked t = {w->mts_id, "report-made", json_array()};

    for (size_t i = 0; i < all->count; i++) {
        const struct mts_reported_recipient *r = BER_ITEM(*all, struct mts_reported_recipient, i);

        if (delivered == (r->last_trace.report_type.which == MTS_REPORT_DELIVERY))
            json_array_append_new(t.recipients,
                                  json_string(mta_name_text(w->arena, &r->actual, r->unread)));
    }
    if (json_array_size(t.recipients)) {
        json_t *detail =
            json_pack("{s:s, s:s}", "report-type", delivered ? "delivery" : "non-delivery",
                      "destination", mta_work_recipient(w, 0));

        mta_track_recipients(w->mta, w->txn, &t, describe(w, SLICE_NONE, detail));
    }
    json_decref(t.recipients);
}

void mta_track_report_made(struct mta_work *report, const char *subject_mts_id, bool has_come_back)
{
    if (has_come_back)
        track_results(report);
    track_made(report, true);
    track_made(report, false);
    /* The history of the message must lead to its report (ICAO Doc 9880 IIB, 3.2.3.2). */
    mta_track(report->mta, report->txn, subject_mts_id, "report-generated",
              json_pack("{s:s}", "report", report->mts_id));
}

void mta_track_delivered(struct mta_work *w, uint32_t recipient, const char *mailbox)
{
    mta_track_work(w, "delivered",
                   json_pack("{s:s, s:I, s:s}", "mailbox", mailbox, "recipient",
                             (json_int_t)mta_work_recipient_number(w, recipient), "address",
                             mta_work_recipient(w, recipient)));
}

void mta_track_deliverable(struct mta_work *w, uint32_t recipient, const char *dn)
{
    mta_track_work(
        w, "deliverable",
        json_pack("{s:s, s:s}", "object", dn, "address", mta_work_recipient(w, recipient)));
}

void mta_track_members(struct mta_work *w, const char *list, const struct ber_list *recipients,
                       bool is_signature_removed, struct arena *arena)
{
    const struct mts_recipient *members = recipients->items;
    const struct mta_tracked t = {w->mts_id, "distributed", json_array()};

    for (size_t i = 0; i < recipients->count; i++)
        json_array_append_new(t.recipients,
                              json_string(mta_name_text(arena, &members[i].name, false)));
    mta_track_recipients(w->mta, w->txn, &t,
                         json_pack("{s:s, s:o*}", "list", list, "signature-removed",
                                   is_signature_removed ? json_true() : NULL));
    json_decref(t.recipients);
}

void mta_track_failed(struct mta_work *w, const struct mts_outcome *outcome)
{
    const uint32_t recipient = (uint32_t)outcome->recipient;

    mta_track_work(
        w, "not-delivered",
        json_pack("{s:s, s:I, s:s*, s:s*, s:s*}", "address", mta_work_recipient(w, recipient),
                  "recipient", (json_int_t)mta_work_recipient_number(w, recipient), "reason",
                  mts_reason_text(outcome->reason), "diagnostic",
                  mts_diagnostic_text(outcome->diagnostic), "detail", outcome->supplementary));
}

void mta_track_quarantined(struct mta_work *w, const char *why)
{
    track_with_recipients(w, (struct mta_tracked){.action = "held"},
                          json_pack("{s:s}", "why", why));
}

void mta_track_doubt(struct mta_work *w)
{
    if (w->kind == STORE_MESSAGE && w->next_history.was_in_doubt &&
        !w->recipients.history.was_in_doubt)
        track_with_recipients(w, (struct mta_tracked){.action = "in-doubt"},
                              json_pack("{s:b}", "in-doubt", true));
}

void mta_track_command(struct mta_work *w, const char *action, const char *user)
{
    if (user && w->mts_id)
        track_with_recipients(
            w, (struct mta_tracked){.action = action},
            json_pack("{s:s, s:s}", "user", user, "connector", w->replaced->queue->dn));
}
