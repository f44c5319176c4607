/* SPDX-License-Identifier: Apache-2.0 */
/* What both providers have in common: the session connection identifier, and the primitives that
 * carry no APDU of RTSE. */
#include "osi/rtse/lower_internal.h"

#include "base/error.h"

enum {
    OUT_MAX = 64 * 1024, /* PPDUs with a bind argument in them */
    ADDITIONAL_BASE = 36,
};

void rt_lower_init(struct rt_lower *l, const struct rt_provider *provider,
                   const struct rt_lower_params *params, struct arena *arena)
{
    *l = (struct rt_lower){.provider = provider, .params = *params, .arena = arena};
    presentation_init(&l->presentation, params->syntaxes, params->syntaxes ? RL_SYNTAXES : 0);
    buf_init(&l->out, OUT_MAX);
}

void rt_lower_free(struct rt_lower *l)
{
    buf_free(&l->out);
}

/* ---- connection identifier ------------------------------------------------------------------- */

/* The identifier we propose. The additional reference has room for two characters only. */
void lower_make_id(struct rt_lower *l, uint32_t user_ref_tag)
{
    static const char digits[] = "0123456789abcdefghijklmnopqrstuvwxyz";
    uint32_t n = l->params.connection_number;
    char text[2] = {digits[n / ADDITIONAL_BASE % ADDITIONAL_BASE], digits[n % ADDITIONAL_BASE]};

    l->id.calling = rt_reference_make(user_ref_tag, slice_str(l->params.user_reference));
    l->id.common = rt_reference_make(BER_T_UTCTIME, slice_str(l->params.utctime));
    l->id.additional =
        rt_reference_make(BER_T_TELETEX, n ? slice_make(text, sizeof(text)) : SLICE_NONE);
}

void lower_put_connect(const struct rt_lower *l, const struct rl_prim *prim, struct s_prim *out)
{
    struct s_connect *c = &out->u.connect;

    *c = (struct s_connect){
        .id = {.user_ref = rt_reference_octets(&l->id.calling),
               .common_ref = rt_reference_octets(&l->id.common),
               .additional_ref = rt_reference_octets(&l->id.additional)},
        .requirements = SESSION_RTS_UNITS,
        .turn_here = prim->u.connect.turn_here,
    };
    if (prim->op == PRIM_REQUEST) {
        c->calling_ssel = l->params.calling_ssel;
        c->called_ssel = l->params.called_ssel;
        return;
    }
    c->result = prim->u.connect.accepted ? S_ACCEPTED : S_REFUSED_BY_USER;
    if (l->has_called_ssel)
        c->called_ssel = slice_make(l->called_ssel, l->called_ssel_len);
}

void lower_set_data(struct rt_lower *l, struct s_prim *out)
{
    out->data = gather_one(buf_view(&l->out));
}

/* ---- primitives ------------------------------------------------------------------------------ */

static void take_p_abort(const struct s_prim *prim, struct rl_prim *out)
{
    enum s_abort_cause cause = prim->u.p_abort.cause;

    if (cause == S_ABORT_REFUSED) {
        out->service = S_CONNECT;
        lower_refused(out, STACK_LAYER_LOCAL, -1, prim->u.p_abort.text);
        return;
    }
    out->u.abort = (struct rl_abort){
        .layer = cause == S_ABORT_TRANSPORT_LOST ? STACK_LAYER_TRANSPORT : STACK_LAYER_SESSION,
        .by_peer = cause == S_ABORT_TRANSPORT_LOST || cause == S_ABORT_PEER_PROVIDER,
        .code = -1,
        .text = prim->u.p_abort.text,
    };
}

/* The old connection is named only if it is not this one. */
static void put_resume(const struct rt_lower *l, const struct rl_prim *prim, struct s_activity *out)
{
    const struct rt_point *old = prim->u.activity.old;

    *out = (struct s_activity){.id = prim->u.activity.id,
                               .old_id = rt_reference_octets(&old->activity),
                               .serial = old->serial};
    if (rt_connection_equal(&old->connection, &l->id))
        return;
    out->calling_ref = rt_reference_octets(&old->connection.calling);
    out->called_ref = rt_reference_octets(&old->connection.called);
    out->common_ref = rt_reference_octets(&old->connection.common);
    out->additional_ref = rt_reference_octets(&old->connection.additional);
}

/* A responder may put the initiator's reference where it had echoed it: into the called one. */
static void take_resume(struct rt_lower *l, const struct s_activity *from, struct rl_prim *out)
{
    const struct slice calling =
        slice_present(from->calling_ref) ? from->calling_ref : from->called_ref;

    l->resumed = (struct rt_point){l->id, rt_reference_of(from->old_id), from->serial};
    if (slice_present(calling) || slice_present(from->common_ref))
        l->resumed.connection = (struct rt_connection){
            .calling = rt_reference_of(calling),
            .called = rt_reference_of(from->called_ref),
            .common = rt_reference_of(from->common_ref),
            .additional = rt_reference_of(from->additional_ref),
        };
    out->u.activity.id = from->id;
    out->u.activity.old = &l->resumed;
}

int rt_lower_put(struct rt_lower *l, const struct rl_prim *prim, struct s_prim *out)
{
    int error;

    *out = (struct s_prim){.service = prim->service, .op = prim->op, .part = prim->part};
    buf_reset(&l->out);
    switch (prim->service) {
    case S_ACTIVITY_START:
        out->u.activity = (struct s_activity){.id = prim->u.activity.id};
        return X4_OK;
    case S_ACTIVITY_RESUME: put_resume(l, prim, &out->u.activity); return X4_OK;
    case S_SYNC_MINOR: out->u.serial = prim->u.serial; return X4_OK;
    case S_ACTIVITY_INTERRUPT:
    case S_ACTIVITY_DISCARD:
    case S_U_EXCEPTION_REPORT: out->u.reason = prim->u.reason; return X4_OK;
    case S_ACTIVITY_END:
    case S_CONTROL_GIVE: return X4_OK;
    default: error = l->provider->put(l, prim, out); break;
    }
    return error ? error : l->out.error;
}

int rt_lower_take(struct rt_lower *l, const struct s_prim *prim, struct rl_prim *out,
                  struct s_prim *reply)
{
    *out = (struct rl_prim){.service = prim->service, .op = prim->op};
    switch (prim->service) {
    case S_SYNC_MINOR: out->u.serial = prim->u.serial; return X4_OK;
    case S_ACTIVITY_INTERRUPT:
    case S_ACTIVITY_DISCARD:
    case S_U_EXCEPTION_REPORT:
    case S_P_EXCEPTION_REPORT: out->u.reason = prim->u.reason; return X4_OK;
    case S_ACTIVITY_START: out->u.activity.id = prim->u.activity.id; return X4_OK;
    case S_ACTIVITY_RESUME: take_resume(l, &prim->u.activity, out); return X4_OK;
    case S_ACTIVITY_END:
    case S_CONTROL_GIVE: return X4_OK;
    case S_P_ABORT: take_p_abort(prim, out); return X4_OK;
    case S_CONNECT:
        if (prim->op == PRIM_INDICATION && !lower_take_ssel(l, prim, out, reply))
            return X4_EPROTO;
        return l->provider->take(l, prim, out, reply);
    default: return l->provider->take(l, prim, out, reply);
    }
}

int64_t rt_lower_user_context(const struct rt_lower *l)
{
    return presentation_context_id(&l->presentation, RL_USER);
}
