/* SPDX-License-Identifier: Apache-2.0 */
/* How a terminal submits (terminal.h). It takes its letters in turn, and repeats one that had no
 * answer with the same octets, so the MTA has to recognise it. */
#include "base/error.h"
#include "ua/envelope_reader.h"
#include "world.h"

#include <stdio.h>
#include <stdlib.h>

/* An MTA remembers a submission for ten minutes, by its own clock. */
enum { REPEATING_MS = 5 * 60 * 1000 };

struct sim_letter *sim_terminal_next_letter(const struct sim_terminal *t)
{
    const struct sim_ledger *ledger = &t->world->ledger;

    for (size_t i = 0; i < ledger->count; i++) {
        if (ledger->letter[i]->terminal == t && ledger->letter[i]->state == SIM_SUBMITTING)
            return ledger->letter[i];
    }
    return NULL;
}

static int read_content(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct sim_terminal *t = ctx;
    const uint64_t left = t->source.len - offset;

    *got = len < left ? len : (size_t)left;
    sim_ledger_fill(t->world, t->letter, offset, to, *got);
    return X4_OK;
}

/* Writes the envelope in its form for transfer. The domain and identifier in it are not sent. */
static int write_envelope(struct sim_terminal *t, struct arena *arena, struct arena *scratch)
{
    json_t *json = sim_ledger_envelope(t->world, t->letter);
    struct ua_envelope_reader reader = {json, arena, scratch};
    const struct mts_identity own = {mts_gdi_make("GB", " ", "T"), SLICE_LIT("terminal")};
    int error;

    reader.s.kind = sim_get(t->letter->entry, "probe") ? MTS_PROBE : MTS_MESSAGE;
    error = ua_envelope_begin(&reader);
    if (!error)
        error = ua_envelope_read_recipients(&reader, SIM_TO);
    reader.s.own = &own;
    reader.s.identifier = (struct mts_identifier){.gdi = own.gdi, .local = own.mta_name};
    reader.s.now_ms = t->letter->written_ms;
    buf_reset(&t->envelope);
    if (!error)
        error = mts_submit(&reader.s, &t->envelope);
    json_decref(json);
    return error;
}

static int invoke(struct sim_terminal *t)
{
    struct arena arena, scratch;
    struct mts_apdu apdu;
    struct buf prefix;
    int error;

    arena_init(&arena, SIM_TERMINAL_OCTETS);
    arena_init(&scratch, SIM_TERMINAL_OCTETS);
    buf_init(&prefix, SIM_TERMINAL_OCTETS);
    error = write_envelope(t, &arena, &scratch);
    if (!error && mts_apdu_decode(buf_view(&t->envelope), &arena, &apdu, NULL))
        abort();
    if (!error && sim_get(t->letter->entry, "probe"))
        error = agent_probe(t->agent, mts_apdu_envelope(&apdu));
    else if (!error &&
             !(error = p3_submission_prefix(mts_apdu_envelope(&apdu), t->source.len, &prefix)))
        error = agent_submit(t->agent, buf_view(&prefix), &t->source);
    buf_free(&prefix);
    arena_free(&scratch);
    arena_free(&arena);
    return error;
}

static void give_up(struct sim_terminal *t)
{
    t->letter->state = t->is_in_doubt ? SIM_UNSURE : SIM_REFUSED;
    sim_say(t->world, NULL, "%s: letter %u %s", t->label, t->letter->serial,
            t->is_in_doubt ? "not answered" : "refused");
    t->letter = NULL;
}

static bool take_up_next(struct sim_terminal *t)
{
    struct io *host = sim_node_io(&t->world->node[t->node]);

    t->letter = sim_terminal_next_letter(t);
    if (!t->letter)
        return false;
    t->letter->written_ms = host->ops->wall(host);
    t->source = (struct ipm_source){read_content, t, (uint64_t)sim_get(t->letter->entry, "size")};
    t->gives_up_at =
        sim_now(t->world) + (sim_has_clock_set(t->world->plan, t->node) ? 0 : REPEATING_MS);
    t->is_in_doubt = false;
    return true;
}

bool sim_terminal_submit(struct sim_terminal *t)
{
    if (t->letter && sim_now(t->world) >= t->gives_up_at)
        give_up(t);
    while (t->letter || take_up_next(t)) {
        const int error = invoke(t);

        if (!error || error == X4_ESTATE) {
            sim_say(t->world, NULL, "%s submits letter %u%s", t->label, t->letter->serial,
                    t->is_in_doubt ? " again" : "");
            t->world->result->repeated += t->is_in_doubt;
            t->is_submitting = !error;
            return true;
        }
        if (!sim_get(t->letter->entry, "latest")) /* Only its times can contradict each other. */
            abort();
        give_up(t);
    }
    return false;
}

static bool may_be_refused(const struct sim_terminal *t, int64_t code)
{
    if (code == P3_INCONSISTENT_REQUEST)
        return sim_get(t->letter->entry, "latest") &&
               sim_excuse(t->world, SIM_X_EXPIRED, t->letter->serial);
    SIM_NOTES(n, t->world)
    {
        if (code == P3_SUBMISSION_CONTROL_VIOLATED && n->node == t->node && n->size_limit &&
            n->size_limit < (int64_t)t->source.len)
            return sim_excuse(t->world, SIM_X_TOO_LONG, t->letter->serial);
    }
    return false;
}

void sim_terminal_submitted(struct sim_terminal *t, const struct agent_answer *answer)
{
    const struct p3_submission_result *result = answer->result;
    struct sim_letter *l = t->letter;
    struct buf id;

    if (answer->failure && !answer->error_code && answer->is_temporary)
        return;
    if (answer->failure) {
        if (!may_be_refused(t, answer->error_code))
            sim_violated(t->world, "well-served", l->serial, "%s: %s", t->label, answer->failure);
        give_up(t);
        return;
    }
    buf_init(&id, sizeof(l->mts_id));
    mts_identifier_print(&result->identifier, &id);
    snprintf(l->mts_id, sizeof(l->mts_id), "%.*s", SLICE_ARG(buf_view(&id)));
    buf_free(&id);
    l->state = SIM_ACCEPTED;
    t->letter = NULL;
    t->world->result->submitted++;
    sim_say(t->world, NULL, "%s: letter %u accepted as %s", t->label, l->serial, l->mts_id);
}
