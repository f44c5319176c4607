/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a link connects again, and when it repeats a message for which the broker has given
 * no outcome. Times are monotonic. Both structures start as all zeros, and are zeroed again after a
 * success. */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct connect_backoff {
    int64_t retry_at;
    int64_t delay_ms;       /* doubles while a broker rejects the login or the address */
    int64_t unreachable_at; /* since when no broker has answered, or 0 */
};

/* Records a lost connection or a failed attempt, and sets retry_at. */
void connect_backoff_fail(struct connect_backoff *b, bool is_unreachable, int64_t now);

enum { RESEND_MESSAGES_MAX = 8 };

/* A full broker may keep both the message and the connection of each transfer that we abandon, and
 * deliver all those copies when it has room again. */
struct resend_backoff {
    unsigned failures; /* consecutive transfers without an outcome */
    int64_t first_began_at, resend_at;
    uint64_t messages[RESEND_MESSAGES_MAX]; /* the hashes of their message-ids */
    size_t message_count;
};

/* Records a transfer that has ended without an outcome. */
void resend_backoff_fail(struct resend_backoff *b, uint64_t message, int64_t began_at, int64_t now);
/* Returns true if the message must not be sent yet. */
bool resend_backoff_delays(const struct resend_backoff *b, uint64_t message, int64_t now);

/* A single failure may be a restart of the broker, or a failover. */
static inline bool resend_backoff_applies(const struct resend_backoff *b)
{
    return b->failures > 1;
}
