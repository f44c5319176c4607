/* SPDX-License-Identifier: Apache-2.0 */
/* Stops a message that goes back and forth between the two worlds. The AFTN has no trace, so the
 * message is recognised by its origin, addressees and text. It is stopped when it returns for the
 * third time within ten minutes. Copies that go only one way are ordinary traffic. */
#include "mtcu/conversion.h"

#include "base/hash.h"
#include "base/units.h"

#include <inttypes.h>

enum { WINDOW_MS = 10 * MINUTE_MS, RETURNS = 3 };
enum { DISTRESS_RETURNS = 10 }; /* A station repeats SS until it is answered. */

static const char *key_of(struct conversion *c, bool to_aftn, uint64_t digest)
{
    return mtcu_text(c, "%s %s %016" PRIx64, to_aftn ? "out" : "in", c->out->origin, digest);
}

/* The data of a memo is the id of its conversion, which begins with the time. */
static int count_passages(struct conversion *c, const char *key)
{
    struct slice ids[MTCU_RECALL_MAX];
    const int count = c->mtcu->recall(c->mtcu->ctx, key, c->arena, ids);
    int passages = 0;

    mtcu_ok(c, count);
    for (int i = 0; i < count; i++) {
        int64_t ms;

        passages += !slice_eq(ids[i], slice_str(c->id)) &&
                    !mts_utctime_parse(slice_sub(ids[i], 0, MTS_UTCTIME_LEN), c->now_ms, &ms) &&
                    ms > c->now_ms - WINDOW_MS && ms <= c->now_ms;
    }
    return passages;
}

bool mtcu_is_looping(struct conversion *c, const struct aftn_message *m, struct slice text)
{
    const bool to_aftn = c->apdu != NULL;
    const int returns = aftn_is_distress(m) ? DISTRESS_RETURNS : RETURNS;
    uint64_t digest = HASH_START;
    const char *key;

    /* Stations on the way may fold lines and change their ends. */
    for (size_t i = 0; i < text.len; i++)
        if (text.p[i] > ' ')
            digest = hash_unit(digest, ascii_lower(text.p[i]));
    for (size_t i = 0; i < m->addressee_count; i++) /* in any order */
        digest += hash_octets(HASH_START, m->addressees[i]);
    key = key_of(c, to_aftn, digest);
    if (count_passages(c, key_of(c, !to_aftn, digest)) < returns ||
        count_passages(c, key) < returns - 1) {
        mtcu_add_memo(c, (struct mtcu_memo){key, c->id, slice_str(c->id), c->now_ms + WINDOW_MS});
        return false;
    }
    c->out->action = "stopped in a loop";
    c->out->is_refused = true;
    mtcu_add_case(c, MTCU_LOOP, NULL,
                  "The message %s has come back for the %s time, and was stopped. "
                  "The AFTN and the AMHS each route an addressee to the other.",
                  c->out->origin, returns == RETURNS ? "third" : "tenth");
    return true;
}
