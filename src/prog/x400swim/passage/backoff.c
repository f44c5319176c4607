/* SPDX-License-Identifier: Apache-2.0 */
/* The schedules for reconnecting to the broker, and for repeating a message. */
#include "prog/x400swim/passage/backoff.h"

#include "base/retry.h"
#include "base/units.h"

enum {
    FIRST_RETRY_MS = SECOND_MS / 2,
    LAST_RETRY_MS = 8 * SECOND_MS,
    /* Nothing shows that a broker has room again, so mail may be this late afterwards. */
    LAST_RESEND_MS = 8 * MINUTE_MS,
};

void connect_backoff_fail(struct connect_backoff *b, bool is_unreachable, int64_t now)
{
    const bool is_first_failure = b->delay_ms == 0;

    if (!is_unreachable)
        b->unreachable_at = 0;
    else if (!b->unreachable_at)
        b->unreachable_at = now;
    if (is_unreachable && !is_first_failure) {
        b->retry_at = now + retry_delay_ms(now - b->unreachable_at, LAST_RETRY_MS);
        return;
    }
    b->delay_ms = is_first_failure ? FIRST_RETRY_MS : 2 * b->delay_ms;
    if (b->delay_ms > LAST_RETRY_MS)
        b->delay_ms = LAST_RETRY_MS;
    b->retry_at = now + b->delay_ms;
}

/* A message that the broker has not seen may be more urgent, and shows whether the fault is over.
 * Only a few of these may pass, because each can leave another connection behind. */
static bool is_exempt(const struct resend_backoff *b, uint64_t message)
{
    for (size_t i = 0; i < b->message_count; i++) {
        if (b->messages[i] == message)
            return false;
    }
    return b->message_count < RESEND_MESSAGES_MAX;
}

/* The pause equals the duration of the fault so far, so it at least doubles each time. */
void resend_backoff_fail(struct resend_backoff *b, uint64_t message, int64_t began_at, int64_t now)
{
    int64_t pause_ms;

    if (b->failures == 0)
        b->first_began_at = began_at;
    b->failures++;
    if (is_exempt(b, message))
        b->messages[b->message_count++] = message;
    pause_ms = now - b->first_began_at;
    b->resend_at = now + (pause_ms < LAST_RESEND_MS ? pause_ms : LAST_RESEND_MS);
}

bool resend_backoff_delays(const struct resend_backoff *b, uint64_t message, int64_t now)
{
    return resend_backoff_applies(b) && now < b->resend_at && !is_exempt(b, message);
}
