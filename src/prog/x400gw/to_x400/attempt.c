/* SPDX-License-Identifier: Apache-2.0 */
/* Records with which settings and recipients a mail was offered to the MTA, so that a repetition of
 * the mail is converted to the same octets. It reads the earlier attempts back, and makes the
 * digest from which their MTS identifiers are derived. */
#include "prog/x400gw/to_x400/attempt.h"

#include "prog/x400gw/converter/frame.h"
#include "prog/x400gw/converter/mapping.h"

const struct state_table attempts_table = {"attempts", STATE_DAYS(14)};

int attempts_open(struct attempts *all, const struct gateway *g,
                  const struct smtp_envelope *envelope, struct spool *data, struct why *why)
{
    struct smtp_envelope sender = *envelope;
    struct buf octets;
    int error;

    *all = (struct attempts){.gateway = g};
    buf_init(&all->stored, FRAME_MAX);
    arena_init(&all->arena, FRAME_MAX);
    buf_init(&octets, FRAME_MAX);
    sender.recipient_count = 0;
    pack_envelope(&octets, &sender);
    error =
        octets.error ? why_no_memory(why) : digest_make(buf_view(&octets), data, &all->mail, why);
    buf_free(&octets);
    if (!error && state_list(g->state, &attempts_table, digest_view(&all->mail), &all->stored))
        error = why_no_state(why);
    return error;
}

void attempts_close(struct attempts *all)
{
    buf_free(&all->stored);
    arena_free(&all->arena);
}

bool attempts_next(struct attempts *all, struct attempt *out)
{
    struct cursor in = {.in = buf_view(&all->stored), .pos = all->read};

    if (cursor_left(&in) == 0)
        return false;
    arena_reset(&all->arena);
    out->version = cursor_take(&in, MIXER_DIGEST);
    unpack_envelope(&in, &all->arena, &out->envelope);
    all->read = in.pos;
    return !in.error && out->envelope.recipient_count <= LIMIT_SMTP_RECIPIENTS;
}

static struct buf joined(const struct digest *digest, const struct smtp_envelope *envelope)
{
    struct buf octets;

    buf_init(&octets, FRAME_MAX);
    buf_slice(&octets, digest_view(digest));
    pack_envelope(&octets, envelope);
    return octets;
}

static int keep_version(struct state *state, struct settings *s)
{
    const int64_t now = clock_wall_ms();
    int error;

    if (now - s->stored_ms < DAY_MS)
        return X4_OK;
    error = state_put(state, &versions_table, digest_view(&s->version), slice_str(s->text));
    if (!error)
        s->stored_ms = now;
    return error;
}

int64_t attempts_add(struct attempts *all, struct settings *settings,
                     const struct smtp_envelope *envelope, struct why *why)
{
    struct state *state = all->gateway->state;
    struct buf entry = joined(&settings->version, envelope);
    const int error = keep_version(state, settings);
    const int64_t number =
        error ? error : state_append(state, &attempts_table, digest_view(&all->mail), &entry);

    buf_free(&entry);
    return number < 0 ? why_no_state(why) : number;
}

int attempt_digest(const struct attempts *all, const struct attempt *a, struct digest *out,
                   struct why *why)
{
    struct buf octets = joined(&all->mail, &a->envelope);
    const int error = octets.error ? octets.error : digest_of(buf_view(&octets), out);

    buf_free(&octets);
    return error ? why_no_memory(why) : X4_OK;
}
