/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400gw/inbound.h"

#include "mixer/address/address.h"
#include "prog/x400gw/api.h"
#include "prog/x400gw/frame.h"
#include "prog/x400gw/in_force.h"
#include "prog/x400gw/p1_pool.h"
#include "prog/x400gw/quarantine.h"
#include "prog/x400gw/state.h"

enum { ADDRESS_MEMORY = 1024 * 1024 };

struct smtp_reply inbound_check_sender(const struct gateway *g,
                                       const struct smtp_envelope *envelope)
{
    struct smtp_reply reply = smtp_reply_make(250, "2.1.0", "ok");
    const struct address_refusal *r;
    struct why why;
    struct settings *s = in_force_get(g, &why);

    if (!s)
        return smtp_reply_make(451, "4.3.5", "%s", why.text);
    r = address_check_sender(s->mixer->map, slice_str(envelope->reverse_path));
    if (r) {
        reply = smtp_reply_make(r->code, "5.0.0", "%s", r->text);
        reply.status = (struct smtp_status){r->class_, r->subject, r->detail};
    }
    settings_unref(&s);
    return reply;
}

static struct smtp_reply ask_mta(const struct gateway *g, const struct settings *s,
                                 const struct or_address *address)
{
    struct why why;

    switch (api_check_address(g->api, address, s->connector, &why)) {
    case X4_OK: return smtp_reply_make(250, "2.1.5", "ok");
    case X4_ENOTFOUND: return smtp_reply_make(550, "5.1.1", "%s", why.text);
    default: return smtp_reply_make(451, "4.4.1", "the X.400 MTA is not available: %s", why.text);
    }
}

struct smtp_reply inbound_check_recipient(const struct gateway *g,
                                          const struct smtp_envelope *envelope)
{
    const char *recipient = envelope->recipients[envelope->recipient_count - 1].address;
    const struct mixer_memory memory = state_memory(g->state);
    struct smtp_reply reply;
    struct or_name name;
    struct arena arena;
    struct why why;
    struct settings *s = in_force_get(g, &why);
    int error;

    if (!s)
        return smtp_reply_make(451, "4.3.5", "%s", why.text);
    arena_init(&arena, ADDRESS_MEMORY);
    error = mixer_check_recipient(&(struct mixer){s->mixer, &memory, &arena, wall_ms()},
                                  envelope->reverse_path, recipient, &name, &reply);
    if (error)
        reply = smtp_reply_make(451, "4.3.0", "%s", x4_strerror(error));
    else if (smtp_reply_positive(&reply) && g->api && !or_address_absent(&name.address))
        reply = ask_mta(g, s, &name.address);
    arena_free(&arena);
    settings_unref(&s);
    return reply;
}

/* ---- the message ----------------------------------------------------------------------------- */

static int make_digest(struct conversion *c, const struct smtp_envelope *envelope)
{
    struct buf octets;
    int error;

    buf_init(&octets, FRAME_MAX);
    frame_put_envelope(&octets, envelope);
    error = octets.error ? why_no_memory(&c->why)
                         : digest_make(buf_view(&octets), c->input, &c->digest, &c->why);
    buf_free(&octets);
    return error;
}

static int hand_over(struct conversion *c, const struct smtp_envelope *envelope, int64_t deadline,
                     struct smtp_reply *verdicts)
{
    bool covered[LIMIT_SMTP_RECIPIENTS] = {false};

    LIST_EACH(it, &c->products)
    {
        const struct product *p = LIST_ITEM(it, struct product, link);

        if (p1_pool_send(c->gateway->pool, SLICE_NONE, p->octets, deadline, &c->why))
            return X4_ENET;
        GATEWAY_EVENT(c->gateway, EVENT_GATEWAY_TO_X400, EV_STR("mts-id", p->id),
                      EV_STR("sender", envelope->reverse_path),
                      EV_INT("recipients", p->cover_count), EV_INT("size", p->octets.len));
        for (size_t i = 0; i < p->cover_count; i++) {
            covered[p->covers[i]] = true;
            verdicts[p->covers[i]] = smtp_reply_make(250, "2.0.0", "transferred as %s", p->id);
        }
    }
    for (size_t i = 0; i < envelope->recipient_count; i++) {
        if (!covered[i] && smtp_reply_positive(&verdicts[i]))
            GATEWAY_EVENT(c->gateway, EVENT_GATEWAY_MAIL_ENDS,
                          EV_STR("sender", envelope->reverse_path),
                          EV_STR("recipient", envelope->recipients[i].address),
                          EV_STR("detail", verdicts[i].text));
    }
    return X4_OK;
}

static struct smtp_reply reply_to(int error, const struct why *why)
{
    switch (error) {
    case X4_EUNSUPP: return smtp_reply_make(554, "5.6.0", "%s", why->text);
    case X4_ENET: return smtp_reply_make(451, "4.4.1", "%s", why->text);
    case X4_EFULL: return smtp_reply_make(452, "4.3.1", "%s", why->text);
    default: return smtp_reply_make(451, "4.3.0", "%s", why->text);
    }
}

/* An error is the answer for every recipient, even for those whose APDU has been taken: only with
 * all of them does the next attempt make the same APDUs, which the MTA recognizes. */
void inbound_pass(const struct gateway *g, const struct smtp_envelope *envelope, struct spool *data,
                  struct smtp_reply *verdicts)
{
    const int64_t deadline = gateway_deadline(g);
    struct conversion c;
    int error;

    conversion_init(&c, g, data);
    error = make_digest(&c, envelope);
    if (!error)
        error = convert_mail(&c, envelope, verdicts);
    if (error == X4_EUNSUPP)
        quarantine(&c, SLICE_NONE, ".eml");
    if (!error)
        error = hand_over(&c, envelope, deadline, verdicts);
    for (size_t i = 0; error && i < envelope->recipient_count; i++)
        verdicts[i] = reply_to(error, &c.why);
    conversion_free(&c);
}
