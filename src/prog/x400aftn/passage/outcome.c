/* SPDX-License-Identifier: Apache-2.0 */
/* Reports what became of a message to the AFTN (outcome.h). This also implements the channel's
 * callbacks for messages whose transfer from the MTA has already ended. */
#include "prog/x400aftn/passage/outcome.h"

#include "gateway/core/observations.h"
#include "gateway/settings/api.h"

int outcome_report_rejection(struct conversion *c, const struct mts_apdu *apdu,
                             struct mtcu_rejection rejection, struct arena *arena)
{
    int error = mtcu_report_rejection(&c->mtcu, apdu, rejection, arena, &c->result);

    for (size_t i = 0; !error && i < c->result.memo_count; i++)
        error = conversion_remember(c->gateway->state, &c->result.memos[i]);
    for (size_t i = 0; !error && i < c->result.apdu_count; i++)
        journal_enqueue(station_of(c->gateway)->journal, JOURNAL_MTA,
                        (struct queue_entry){.octets = c->result.apdus[i]});
    return error;
}

void outcome_report_as_planned(const struct gateway *g, const struct plan *plan)
{
    for (int64_t i = plan->messages; i < plan->count; i++)
        journal_enqueue(station_of(g)->journal, JOURNAL_MTA,
                        (struct queue_entry){.octets = plan->parts[i]});
}

void outcome_log_sent(const struct gateway *g, const struct journal_entry *entry)
{
    char id[AFTN_ID_TEXT];
    struct why words;

    aftn_id_print(entry->id, id);
    why_set(&words, X4_OK, "%.*s%s%s", SLICE_ARG(entry->action),
            *id ? ", sent to the AFTN as " : "", id);
    GATEWAY_EVENT(g, EVENT_AFTN_FROM_AMHS, EV_SLICE("mts-id", entry->mts_id),
                  EV_STR("action", words.text));
    observe_success(g, FAULT_OUTBOUND);
    observe_reply(g, (struct observed_reply){entry->mts_id, REPLY_PASSED, words.text});
}

int passage_note_sent(const struct gateway *g, const struct journal_entry *entry, struct slice apdu,
                      struct arena *arena)
{
    struct plan plan = {.id = 0};
    int error = plan_find(g->state, apdu, &plan);

    if (error && error != X4_ENOTFOUND) /* The plan expires if the circuit is down for weeks. */
        return error;
    if (plan.count > plan.messages) {
        error = plan_read_parts(g->state, &plan, arena);
        if (error)
            return error;
        outcome_report_as_planned(g, &plan);
        plan_empty(g->state, &plan);
    }
    outcome_log_sent(g, entry);
    return X4_OK;
}

int passage_note_given_up(const struct gateway *g, const struct journal_entry *entry,
                          struct slice envelope, struct arena *arena)
{
    const struct mtcu_rejection rejection = {entry->time_ms, entry->origin, SLICE_LIT("")};
    struct conversion conversion;
    struct mts_apdu apdu;
    int error = conversion_begin(&conversion, g, entry->time_ms);

    if (!error)
        error = mts_apdu_decode(envelope, arena, &apdu, NULL);
    if (!error)
        error = outcome_report_rejection(&conversion, &apdu, rejection, arena);
    conversion_end(&conversion);
    return error;
}

/* P1 cannot take a message back, so the MTA is asked. */
bool passage_is_withdrawn(const struct gateway *g, const struct journal_entry *entry)
{
    struct why why;
    struct settings *s = in_force_get(g, &why);
    const bool is_withdrawn = s && g->api && entry->mts_id.len &&
                              api_has_given_up(g->api, s->connector, entry->mts_id, entry->time_ms);

    settings_unref(&s);
    return is_withdrawn;
}
