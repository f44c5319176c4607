/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the rounds of messages that pass from SWIM back to SWIM (loop_guard.h). */
#include "prog/x400swim/passage/loop_guard.h"

#include "gateway/state/pack.h"
#include "gateway/state/state.h"

enum { ROUNDS_MAX = 10, FLOOD_MAX = 1000 };

static const struct state_table rounds_table = {"rounds", STATE_DAYS(1)};
static const struct state_table floods_table = {"floods", 10 * (int64_t)MINUTE_MS};

/* Identifies the message as if it had this amhs_ipm_id. */
static int make_key(const struct swim_message *message, struct slice ipm_id, struct digest *key)
{
    struct buf fields;
    int error = digest_of(message->body, key);

    if (error)
        return error;
    buf_init(&fields, PACKED_MAX);
    buf_slice(&fields, digest_view(key));
    for (enum swim_property property = 0; property < SWIM_PROPERTY_COUNT; property++)
        pack_octets(&fields, property == SWIM_IPM_ID ? ipm_id : message->properties[property]);
    error = fields.error ? fields.error : digest_of(buf_view(&fields), key);
    buf_free(&fields);
    return error;
}

/* `inbound` is the number of the log entry for the message's arrival. Returns a count or an error.
 */
static int64_t count_rounds(const struct conversion *c, const struct swim_message *message,
                            int64_t inbound)
{
    struct traffic_entry entry;
    struct swim_message arrived;
    struct digest key;
    struct arena arena;
    const char *fault;
    int error;

    arena_init(&arena, c->arena.max);
    error = traffic_get(c->gateway->state, inbound, &arena, &entry);
    if (!error)
        error = swim_message_decode(entry.amqp, &arena, &arrived, &fault);
    if (!error)
        error = make_key(message, arrived.properties[SWIM_IPM_ID], &key);
    arena_free(&arena);
    return error ? error : state_add(c->gateway->state, &rounds_table, digest_view(&key), 0);
}

int loop_guard_check(struct conversion *c, const struct swim_message *message,
                     struct loop_guard *out, struct why *why)
{
    struct state *state = c->gateway->state;
    struct traffic_entry inbound;
    const int error = traffic_find_subject(state, c->result.mts_id, NULL, &c->arena, &inbound);
    int64_t repetitions;

    *out = (struct loop_guard){.is_from_swim = !error};
    if (error)
        return error == X4_ENOTFOUND ? X4_OK : why_no_state(why);
    if (make_key(message, message->properties[SWIM_IPM_ID], &out->round_key) ||
        make_key(message, SLICE_NONE, &out->flood_key))
        return why_no_memory(why);
    out->rounds = count_rounds(c, message, inbound.number);
    if (out->rounds < 0) /* An unreadable log entry must not block the target. */
        out->rounds = 0;
    repetitions = state_add(state, &floods_table, digest_view(&out->flood_key), 0);
    out->is_looping = out->rounds >= ROUNDS_MAX || repetitions >= FLOOD_MAX;
    return repetitions < 0 ? why_no_state(why) : X4_OK;
}

/* After a failure, a loop only lasts some rounds longer. */
void loop_guard_count(const struct conversion *c, const struct loop_guard *guard)
{
    struct state *state = c->gateway->state;

    if (!guard->is_from_swim)
        return;
    (void)state_add(state, &rounds_table, digest_view(&guard->round_key), guard->rounds + 1);
    (void)state_add(state, &floods_table, digest_view(&guard->flood_key), 1);
}
