/* SPDX-License-Identifier: Apache-2.0 */
/* Calls the address mapping (internet/mixer/address) with the settings and stored tables of one
 * conversion. It also checks the sender and the recipients of an incoming mail, and makes the SMTP
 * replies to MAIL and RCPT. */
#include "internet/mixer/addresses.h"

int mixer_address_to_x400(const struct mixer *m, const char *internet, enum address_role role,
                          struct address_result *out)
{
    const struct address_mapper mapper = {m->settings->map, m->memory};

    return address_to_x400(&mapper, slice_str(internet), role, m->arena, out);
}

int mixer_sender_to_x400(const struct mixer *m, const char *internet, enum address_role role,
                         struct address_result *out)
{
    const struct address_mapper mapper = {m->settings->map, m->memory,
                                          .is_untrusted = !m->is_sender_trusted};

    return address_to_x400(&mapper, slice_str(internet), role, m->arena, out);
}

int mixer_address_to_internet(const struct mixer *m, const struct or_address *x400,
                              enum address_role role, struct address_result *out)
{
    /* An export cannot store a short address, so a reply to one would not arrive. */
    const struct address_mapper mapper = {m->settings->map, m->memory,
                                          .avoids_quotes = !m->is_export};

    return address_to_internet(&mapper, x400, role, m->arena, out);
}

struct smtp_reply mixer_address_reply(const struct address_refusal *refusal)
{
    struct smtp_reply reply = smtp_reply_make(refusal->code, "5.0.0", "%s", refusal->text);

    reply.status = (struct smtp_status){refusal->class_, refusal->subject, refusal->detail};
    return reply;
}

static int map_sender(const struct mixer *m, const char *reverse_path, struct address_result *r)
{
    *r = (struct address_result){
        .refusal = address_check_sender(m->settings->map, slice_str(reverse_path))};
    return r->refusal ? X4_OK : mixer_sender_to_x400(m, reverse_path, ADDRESS_ORIGINATOR, r);
}

int mixer_check_sender(const struct mixer *m, const char *reverse_path, struct smtp_reply *verdict)
{
    struct address_result r;
    const int error = map_sender(m, reverse_path, &r);

    if (!error)
        *verdict = r.refusal ? mixer_address_reply(r.refusal) : smtp_reply_make(250, "2.1.0", "ok");
    return error;
}

int mixer_check_recipient(const struct mixer *m, const char *reverse_path, const char *recipient,
                          struct or_name *name, struct smtp_reply *verdict)
{
    struct address_result r;
    int error = map_sender(m, reverse_path, &r);

    if (!error && !r.refusal)
        error = mixer_address_to_x400(m, recipient, ADDRESS_RECIPIENT, &r);
    if (error)
        return error;
    memset(name, 0, sizeof(*name));
    if (r.refusal) {
        *verdict = mixer_address_reply(r.refusal);
    } else if (r.rule == ADDRESS_BY_NULL_SENDER) {
        *verdict = smtp_reply_make(250, "2.1.5", "mail to this address is discarded");
    } else {
        *verdict = smtp_reply_make(250, "2.1.5", "recipient accepted");
        *name = r.x400;
    }
    return X4_OK;
}
