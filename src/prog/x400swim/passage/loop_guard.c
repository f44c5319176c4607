/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the rounds of messages that pass from SWIM back to SWIM (loop_guard.h). */
#include "prog/x400swim/passage/loop_guard.h"

#include "gateway/state/pack.h"
#include "gateway/state/state.h"

enum { ROUNDS_MAX = 10 }; /* An application may repeat a message on purpose. */

static const struct state_table rounds_table = {"rounds", STATE_DAYS(1)};

static int make_key(const struct swim_message *message, struct digest *key)
{
    struct buf fields;
    int error = digest_of(message->body, key);

    if (error)
        return error;
    buf_init(&fields, PACKED_MAX);
    buf_slice(&fields, digest_view(key));
    pack_octets(&fields, message->properties[SWIM_ORIGINATOR]);
    pack_octets(&fields, message->properties[SWIM_RECIPIENTS]);
    pack_octets(&fields, message->properties[SWIM_ATS_FILING_TIME]);
    error = fields.error ? fields.error : digest_of(buf_view(&fields), key);
    buf_free(&fields);
    return error;
}

int loop_guard_check(struct conversion *c, const struct swim_message *message,
                     struct loop_guard *out, struct why *why)
{
    struct state *state = c->gateway->state;
    struct traffic_entry inbound;
    const int error = traffic_find_subject(state, c->result.mts_id, NULL, &c->arena, &inbound);
    int64_t rounds;

    *out = (struct loop_guard){.is_from_swim = !error};
    if (error)
        return error == X4_ENOTFOUND ? X4_OK : why_no_state(why);
    if (make_key(message, &out->key))
        return why_no_memory(why);
    rounds = state_add(state, &rounds_table, digest_view(&out->key), 0);
    out->is_looping = rounds >= ROUNDS_MAX;
    return rounds < 0 ? why_no_state(why) : X4_OK;
}

/* After a failure, a loop only lasts one round longer. */
void loop_guard_count(const struct conversion *c, const struct loop_guard *guard)
{
    if (guard->is_from_swim)
        (void)state_add(c->gateway->state, &rounds_table, digest_view(&guard->key), 1);
}
