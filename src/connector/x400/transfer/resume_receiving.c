/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a peer resume a transfer to us that broke. The MTA keeps the octets received so far
 * (mta/accept/inbound.h) under the RTSE identifiers of connection and activity. With them it keeps
 * what a recovery has to match: the association's first connection identifier, and its stamp (a
 * digest of the peer's address, the modes and the credentials). */
#include "connector/x400/transfer/transfer.h"

#include "base/error.h"

enum { KEY = 1 + RT_CONNECTION_KEY, NOTE = MTA_DIGEST + KEY };

/* This stands in place of the stamp if the peer has used a connection identifier twice. */
static const uint8_t ambiguous[MTA_DIGEST];

/* The key includes the mode, because the same octets mean something else in another mode. */
static struct slice key_of(enum stack_mode mode, const struct rt_connection *id, uint8_t space[KEY])
{
    space[0] = (uint8_t)mode;
    return slice_make(space, 1 + rt_connection_key(id, space + 1).len);
}

static struct slice note_of(const uint8_t stamp[MTA_DIGEST], enum stack_mode mode,
                            const struct rt_connection *origin, uint8_t space[NOTE])
{
    memcpy(space, stamp, MTA_DIGEST);
    return slice_make(space, MTA_DIGEST + key_of(mode, origin, space + MTA_DIGEST).len);
}

struct search {
    const char *connector;
    struct slice note; /* what the note has to begin with */
    bool found;
};

static bool look_at(void *ctx, const char *connector, struct slice note)
{
    struct search *s = ctx;

    s->found = conf_dn_equal(connector, s->connector) &&
               slice_eq(slice_sub(note, 0, s->note.len), s->note);
    return !s->found;
}

bool x400_reception_is_kept(const struct x400_connector *c, enum stack_mode mode,
                            const struct rt_connection *id, const uint8_t *stamp)
{
    struct search s = {.connector = c->base.dn,
                       .note = stamp ? slice_make(stamp, MTA_DIGEST) : SLICE_LIT("")};
    uint8_t space[KEY];

    mta_in_scan_partials(c->x->mta, key_of(mode, id, space), look_at, &s);
    return s.found;
}

bool x400_reception_has_origin(const struct x400_connector *c, enum stack_mode mode,
                               const struct rt_connection *id, const uint8_t stamp[MTA_DIGEST])
{
    uint8_t space[NOTE];
    struct search s = {.connector = c->base.dn, .note = note_of(stamp, mode, id, space)};

    /* An incomplete identifier gives an empty key, which would match every note. */
    if (s.note.len > MTA_DIGEST + 1)
        mta_in_scan_partials(c->x->mta, SLICE_NONE, look_at, &s);
    return s.found;
}

/* Says why a resumption is refused. Returns NULL if the error is on our side and may be
 * temporary. */
static const char *refusal_text(int error)
{
    switch (error) {
    case X4_EEXIST: return "the transfer was already completed and accepted";
    case X4_ENOTFOUND: return "no saved state exists for this transfer";
    case X4_EINVAL: return "the checkpoint or the data does not match the saved partial transfer";
    case X4_EDAMAGED: return "the saved partial transfer is damaged";
    case X4_ESTATE: return "the transfer was resumed on another association";
    case X4_EUNSUPP: return "resume-transfers is off";
    case X4_EPROTO: return "the peer used the same identifier for two connections";
    default: return NULL;
    }
}

void x400_reception_refuse(struct x400_assoc *a, int error)
{
    const char *text = refusal_text(error);

    mta_in_drop(&a->in);
    if (!text) {
        if (error != X4_EBUSY)
            LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TRANSFER_REFUSED, EV_STR("mts-id", NULL),
                      EV_STR("connector", a->connector->base.dn),
                      EV_STR("detail", x4_strerror(error)));
        x400_assoc_abort(
            a, error == X4_EBUSY
                   ? "the store is still processing the transfer that the peer is resuming"
                   : "cannot store the received message");
        return;
    }
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_RESUME_REFUSED,
              EV_STR("connector", a->connector->base.dn), EV_INT("association", a->number),
              EV_STR("detail", text));
    stack_refuse_resume(a->stack, error == X4_EEXIST, x400_now(a->x));
    x400_ask_again(a, true);
}

static void secured(void *ctx, uint32_t checkpoint, int result)
{
    struct x400_assoc *a = ctx;

    if (result) {
        x400_reception_refuse(a, result);
    } else {
        a->resuming.advanced = true;
        stack_checkpoint_secured(a->stack, checkpoint, x400_now(a->x));
    }
    link_wake(&a->tcp_link);
}

static void resumed(void *ctx, int result)
{
    struct x400_assoc *a = ctx;

    x400_reception_end_fetching(a);
    if (result)
        x400_reception_refuse(a, result);
}

/* What struct mta_in_resumable points to. */
struct names {
    uint8_t connection[KEY], note[NOTE];
    uint64_t unnamed; /* longer than any activity identifier */
};

static struct mta_in_resumable keeping(struct x400_assoc *a, struct names *names)
{
    struct mta_in_resumable how = {
        .key = {key_of(a->mode, stack_connection(a->stack), names->connection),
                rt_reference_octets(stack_activity(a->stack))},
        .note = note_of(a->resuming.ambiguous ? ambiguous : a->resuming.stamp, a->mode,
                        stack_origin(a->stack), names->note),
        .window = a->window,
        .secured = secured,
        .resumed = resumed,
        .ctx = a,
    };

    names->unnamed = a->number;
    /* The reception cannot be resumed, and is kept only to bar resumptions under this
     * identifier. */
    if (a->resuming.ambiguous)
        how.key.activity = slice_make(&names->unnamed, sizeof(names->unnamed));
    return how;
}

static int resume(struct x400_assoc *a)
{
    const struct rt_point *old = &a->resuming.old;
    struct names names;
    const struct mta_in_resumable how = keeping(a, &names);
    uint8_t space[KEY];
    const struct mta_in_key key = {key_of(a->mode, &old->connection, space),
                                   rt_reference_octets(&old->activity)};

    if ((a->resuming.ambiguous &&
         rt_connection_equal(&old->connection, stack_connection(a->stack))) ||
        x400_reception_is_kept(a->connector, a->mode, &old->connection, ambiguous))
        return X4_EPROTO;
    return mta_in_resume(a->in, &key, old->serial, &how);
}

static void partials_refreshed(void *a, int result)
{
    const int error = result ? result : resume(a);

    if (error)
        resumed(a, error);
}

/* Looks up the partly received APDU that the peer resumes. The peer goes on sending without waiting
 * for an answer, so its octets are held back meanwhile. */
static void fetch_old(struct x400_assoc *a, const struct rt_point *old)
{
    a->resuming.old = *old;
    a->resuming.fetching = true;
    a->resuming.partials = (struct mta_refresh_wait){.done = partials_refreshed, .ctx = a};
    link_defer_events(&a->tcp_link, true);
    if (mta_node_ops(a->x->mta)->shares_partials)
        mta_in_refresh_partials(a->x->mta, &a->resuming.partials);
    else
        partials_refreshed(a, X4_OK);
}

void x400_reception_begin(struct x400_assoc *a, const struct rt_point *old)
{
    a->resuming.keeps = a->connector->profile.resumes;
    a->resuming.resumed = old != NULL;
    a->resuming.advanced = false;
    if (old && !a->resuming.keeps) {
        x400_reception_refuse(a, X4_EUNSUPP);
    } else if (old) {
        fetch_old(a, old);
    } else if (a->resuming.keeps) {
        struct names names;
        const struct mta_in_resumable how = keeping(a, &names);

        mta_in_make_resumable(a->in, &how);
    }
}

/* Only the initiator can recover, also when the responder was sending. */
void x400_reception_lost(struct x400_assoc *a)
{
    struct x400_connector *c = a->connector;
    const bool worth_a_call =
        a->in && a->initiator && (a->resuming.advanced || a->resuming.resumed);
    struct x400_resume_point *b = worth_a_call ? x400_resume_point_new(a, 0) : NULL;

    if (a->in && a->checkpoint && !a->abort_why && !(a->resuming.resumed && a->resuming.advanced))
        x400_window_narrow(a);
    x400_reception_stop_fetching(a);
    if (a->in)
        mta_in_suspend(&a->in);
    if (!b)
        return;
    b->recover = true;
    c->recovery.calls_due++;
    if (a->resuming.resumed && a->resuming.advanced)
        x400_note_event(c, X400_EV_PROGRESS);
    else
        x400_note_event(c, X400_EV_BROKE);
}
