/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the evidence of a tracked message to mts_compute_outcomes(), and shows the result. */
#include "management/tracking/recipient_state.h"

#include "base/error.h"
#include "base/json.h"
#include "oraddr/readable.h"
#include "ua/failure_cause.h"

static struct mts_reported_result read_report(const json_t *detail)
{
    struct mts_reported_result report = {
        .result = MTS_RESULT_DELIVERED,
        .address = x4_json_text(detail, "address"),
        .intended = x4_json_text(detail, "intended"),
        .number = x4_json_int(detail, "recipient"),
        .is_about_member = x4_json_flag(detail, "list-member"),
        .list = x4_json_text(detail, "via-list"),
        .has_redirection_history = x4_json_flag(detail, "redirected"),
    };

    if (!x4_json_flag(detail, "delivered"))
        report.result = mts_result_of_failure(x4_json_text(detail, "reason"),
                                              x4_json_text(detail, "diagnostic"));
    else if (x4_json_flag(detail, "handover"))
        report.result = MTS_RESULT_HANDED_OVER;
    return report;
}

/* Only the report on a member is addressed to a list or its owner. An unknown address proves
 * nothing, because another MTA may have rewritten the originator. */
static void read_destination(const struct tracked_message *m, const json_t *detail,
                             struct mts_reported_result *report)
{
    const char *destination = x4_json_text(detail, "destination");
    const size_t index = recipient_index_of(m, destination);

    if (index == MTS_NO_RECIPIENT || x4_json_text_is(m->json, "originator", destination))
        return;
    /* The owner of a remote list may also be one of its members, whose copy has come back. */
    if (recipient_state_at(m, index)->role == MTS_ROLE_FOREIGN)
        return;
    report->is_about_member = true;
    /* The number distinguishes the list from an owner who is also a recipient. */
    if (report->number > 0 && recipient_state_at(m, index)->number == report->number)
        report->list = destination;
}

/* The report on a member can pass this MTA on its way to the list, after a 1984 link has removed
 * its history. It is then recognised by its destination, or when the list sends it back marked. */
static int find_reports_on_members(const struct tracked_message *m,
                                   struct mts_reported_result *reports)
{
    json_t *marked = json_object(); /* The keys are the identifiers of reports. */
    int error = marked ? X4_OK : X4_ENOMEM;

    JSON_FOR_AT(i, detail, m->reports) {
        const char *id = x4_json_text(detail, "report");

        read_destination(m, detail, &reports[i]);
        if (id && reports[i].is_about_member && json_object_set_new(marked, id, json_true()))
            error = X4_ENOMEM;
    }
    JSON_FOR_AT(i, detail, m->reports) {
        if (json_object_get(marked, x4_json_text(detail, "report")))
            reports[i].is_about_member = true;
    }
    json_decref(marked);
    return error;
}

static int collect_evidence(const struct tracked_message *m, struct arena *arena,
                            struct mts_message_evidence *e)
{
    *e = (struct mts_message_evidence){.recipient_count = recipient_state_count(m),
                                       .report_count = json_array_size(m->reports),
                                       .has_all_recipients = m->was_submitted_here};
    e->recipients =
        arena_array(arena, e->recipient_count + e->report_count, sizeof(*e->recipients));
    e->reports = arena_array(arena, e->report_count, sizeof(*e->reports));
    if (!e->recipients || !e->reports)
        return X4_ENOMEM;
    for (size_t i = 0; i < e->recipient_count; i++) {
        const struct recipient_state *state = recipient_state_at(m, i);
        const bool is_redirected = x4_json_text_is(state->json, "step", "redirected");
        /* If a report on it has come, then its transfer has not been confirmed. */
        const bool is_still_queued =
            state->result == MTS_RESULT_PENDING && state->role != MTS_ROLE_FOREIGN;

        e->recipients[i] = (struct mts_recipient_outcome){
            .address = x4_json_text(state->json, "address"),
            .number = state->number,
            .role = state->role,
            .redirected_to =
                recipient_index_of(m, is_redirected ? x4_json_text(state->json, "detail") : NULL),
            .result = state->result,
            .was_addressed_again = state->was_addressed_again,
            .was_in_doubt = state->was_in_doubt || is_still_queued,
        };
    }
    JSON_FOR_AT(i, detail, m->reports)
        e->reports[i] = read_report(detail);
    return find_reports_on_members(m, e->reports);
}

/* The usual advice would blame the recipient's own address. */
static json_t *indirect_cause(const json_t *detail)
{
    json_t *usual =
        ua_failure_cause(x4_json_text(detail, "reason"), x4_json_text(detail, "diagnostic"),
                         x4_json_text(detail, "detail"));
    struct buf text;

    buf_init(&text, CONTROL_ARENA);
    buf_printf(&text, "%s (reported for ", x4_json_text_or(usual, "text", ""));
    or_text_person(slice_str(x4_json_text(detail, "address")), &text);
    buf_u8(&text, ')');
    json_decref(usual);
    return json_pack("{s:o, s:s}", "text", x4_json_take_text(&text), "advice",
                     TRACK_INDIRECT_ADVICE);
}

static bool reports_redirection(const struct mts_reported_result *report)
{
    return report->intended && strcmp(report->intended, report->address) != 0;
}

/* True if the recipient is shown with the result that was reported for another address. */
static bool is_shown_as_alias(const struct mts_recipient_outcome *r)
{
    return r->is_indirect && r->result != MTS_RESULT_EXPANDED && !reports_redirection(r->report);
}

static void show_report(json_t *recipient, const struct mts_message_evidence *e,
                        const struct mts_recipient_outcome *r, const json_t *detail)
{
    const int64_t time_ms = x4_json_int(detail, "time-ms");
    const bool has_failed = mts_result_is_failure(r->result);

    if (!has_failed) { /* This MTA may have given up a transfer that had in fact succeeded. */
        json_object_del(recipient, "reason");
        json_object_del(recipient, "diagnostic");
        json_object_del(recipient, "cause");
        json_object_del(recipient, "why");
    }
    if (r->result == MTS_RESULT_EXPANDED) {
        recipient_show_outcome(recipient, "expanded", NULL, time_ms);
        return;
    }
    if (r->is_indirect && !is_shown_as_alias(r)) {
        json_t *step = json_pack("{s:s}", "to", e->recipients[r->report->named].address);

        recipient_show_outcome(recipient, "redirected", step, time_ms);
        json_decref(step);
        return;
    }
    recipient_show_outcome(recipient, has_failed ? "reported-failed" : "reported-delivered", detail,
                           time_ms);
    if (r->result == MTS_RESULT_HANDED_OVER)
        json_object_set_new(recipient, "handover", json_true());
    if (r->is_indirect)
        json_object_set(recipient, "reported-for", json_object_get(detail, "address"));
    if (r->is_indirect && has_failed)
        json_object_set_new(recipient, "cause", indirect_cause(detail));
}

/* The target of an alias gets no entry of its own, which would count one recipient twice. */
static int show_outcomes(struct tracked_message *m, const struct mts_message_evidence *e,
                         struct arena *arena)
{
    const size_t known_count = recipient_state_count(m);
    bool *is_alias_target = arena_array(arena, e->recipient_count, sizeof(*is_alias_target));

    if (!is_alias_target)
        return X4_ENOMEM;
    for (size_t i = 0; i < e->recipient_count; i++) {
        const struct mts_recipient_outcome *r = &e->recipients[i];
        struct recipient_state *state;

        if (i >= known_count && is_alias_target[i])
            continue;
        state = i < known_count ? recipient_state_at(m, i)
                                : recipient_find_or_add(m, r->address, r->role);
        if (!state)
            return X4_ENOMEM;
        state->result = r->result;
        if (r->report)
            show_report(state->json, e, r,
                        json_array_get(m->reports, (size_t)(r->report - e->reports)));
        /* Our own reports can be evidence too, but "report" means that another MTA sent it. */
        if (json_object_get(m->own_reports, x4_json_text(state->json, "report")))
            json_object_del(state->json, "report");
        if (is_shown_as_alias(r))
            is_alias_target[r->report->named] = true;
        if (r->is_resend_safe)
            json_object_set_new(state->json, "resend-safe", json_true());
    }
    return X4_OK;
}

int tracked_message_conclude(struct tracked_message *m)
{
    struct mts_message_evidence evidence;
    struct arena arena;
    int error;

    if (m->states.error)
        return X4_ENOMEM;
    arena_init(&arena, CONTROL_ARENA);
    error = collect_evidence(m, &arena, &evidence);
    if (!error)
        error = mts_compute_outcomes(&evidence, &arena);
    if (!error)
        error = show_outcomes(m, &evidence, &arena);
    if (!error)
        error = summary_show(m, &evidence, &arena);
    arena_free(&arena);
    return error;
}
