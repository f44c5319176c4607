/* SPDX-License-Identifier: Apache-2.0 */
/* Finds and resends messages that count as sent, but that a failing circuit may have lost. */
#include "prog/x400aftn/channel/internal.h"

/* An old service message about the channel would make the centre repeat messages or change its
 * sequence numbers, so it is skipped. */
int channel_next_in_doubt(struct channel *c, struct journal_span *span, struct arena *arena,
                          struct journal_entry *entry)
{
    struct aftn_message m;

    do {
        int error;

        arena_reset(arena);
        error = journal_next_unrepeated(c->journal, *span, arena, entry);
        if (error)
            return error;
        span->after = entry->serial;
        if (aftn_read(entry->octets, arena, &m) < 0)
            return X4_ENOMEM;
    } while (!aftn_is_for_users(m.text));
    return X4_OK;
}

bool channel_has_in_doubt(struct channel *c, struct journal_span span)
{
    struct journal_entry entry;
    struct arena arena;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    error = channel_next_in_doubt(c, &span, &arena, &entry);
    arena_free(&arena);
    return error != X4_ENOTFOUND; /* A read error must not make a list look empty. */
}

/* The original is marked as broken, so that a later request for its number causes no second copy.
 */
static int resend_one(struct channel *c, struct journal_entry *entry, bool into_amhs,
                      const char *action, struct arena *arena)
{
    struct aftn_message m;
    struct why why;
    int64_t serial;

    if (aftn_read(entry->octets, arena, &m) < 0)
        return X4_ENOMEM;
    entry->state = JOURNAL_BROKEN;
    journal_put(c->journal, entry);
    if (!into_amhs)
        return channel_enqueue(c, &m, entry->serial, action);
    serial = channel_inject(c, &m, entry->serial, action, &why);
    return serial < 0 ? (int)serial : X4_OK;
}

int channel_resend(struct channel *c, struct journal_span span, bool into_amhs, const char *action)
{
    struct journal_entry entry;
    struct arena arena;
    int count = 0;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    while ((error = channel_next_in_doubt(c, &span, &arena, &entry)) == X4_OK) {
        error = resend_one(c, &entry, into_amhs, action, &arena);
        if (error)
            break;
        count++;
    }
    arena_free(&arena);
    return error == X4_ENOTFOUND ? count : error;
}
