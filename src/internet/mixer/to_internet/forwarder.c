/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the sender of mail whose author is on the Internet.
 * The conversion breaks the author's DKIM signature, and the author's SPF record does not list our
 * host, so receivers that enforce DMARC would reject the author's address. As mailing lists do, the
 * gateway sends such mail from the "forwarder": the list or mailbox that has passed it on.
 * people.c writes the forwarder in From. */
#include "internet/mixer/to_internet/draft.h"

#include "internet/mixer/addresses.h"
#include "oraddr/readable.h"
#include "text/utf8.h"

enum { AUTHOR_NAME_MAX = 64 }; /* characters; a longer name could push "via" out of view */

static bool map_sender(struct draft *d, const struct or_name *name, struct address_result *out)
{
    if (!name || d->error || or_address_absent(&name->address))
        return false;
    return draft_ok(d, mixer_address_to_internet(d->m, &name->address, ADDRESS_ORIGINATOR, out)) &&
           !out->refusal && out->internet.len > 0;
}

int mixer_check_foreign(const struct mixer *m, const struct mts_envelope *envelope,
                        const struct or_name *name, bool *is_foreign)
{
    const struct address_mapper unauthenticated = {m->settings->map, .is_untrusted = true};
    struct address_result mapped, back;
    int error;

    *is_foreign = false;
    if (m->is_export)
        return X4_OK;
    error = mixer_address_to_internet(m, &name->address, ADDRESS_ORIGINATOR, &mapped);
    if (error || mapped.refusal)
        return error;
    /* The domain does not matter for these, because an outsider may have claimed one of ours. */
    if (mapped.rule == ADDRESS_BY_DDA || mapped.rule == ADDRESS_BY_NULL_SENDER) {
        *is_foreign = true;
        return X4_OK;
    }
    if (address_is_in_own_domain(m->settings->map, mapped.internet))
        return X4_OK;
    /* An alias or a mapping gives an address in another domain. That is the operator's choice for
     * an X.400 user, unless the mail has come from the Internet. The trace does not show that for a
     * receipt, but an outside correspondent's alias is the only one that needs no authentication.
     */
    *is_foreign = trace_count_conversions(&envelope->trace) > 0;
    if (*is_foreign)
        return X4_OK;
    error = address_to_x400(&unauthenticated, mapped.internet, ADDRESS_ORIGINATOR, m->arena, &back);
    *is_foreign = !error && back.rule == ADDRESS_BY_ALIAS;
    return error;
}

bool draft_is_foreign(struct draft *d, const struct or_name *name)
{
    bool is_foreign;

    return name && !d->error &&
           draft_ok(d, mixer_check_foreign(d->m, d->envelope, name, &is_foreign)) && is_foreign;
}

/* Appends the personal or common name that an O/R address contains. */
static void add_name_of(struct draft *d, const struct or_name *name, struct buf *out)
{
    const char *text = or_address_text(&name->address, OR_TEXT_B, d->m->arena);

    if (text)
        or_text_person(slice_str(text), out);
}

/* ---- choosing the forwarder ------------------------------------------------------------------ */

/* Returns the mailbox that has forwarded the message to this recipient, or NULL. After any other
 * kind of redirection, the intended recipient need not exist. */
static const struct or_name *forwarding_mailbox(struct draft *d, const struct mts_recipient *r)
{
    const struct ber_list steps = draft_history(d, &r->extensions, MTS_EXT_REDIRECTION_HISTORY);
    const struct mts_redirection *last;

    if (steps.count == 0)
        return NULL;
    last = BER_ITEM(steps, struct mts_redirection, steps.count - 1);
    return last->reason == MTS_REDIRECT_RECIPIENT_ASSIGNED ? &last->intended.name : NULL;
}

/* All recipients get the same From, which must not tell one of them about another's mailbox. */
static const struct or_name *common_forwarding_mailbox(struct draft *d)
{
    const struct or_name *common = NULL;

    BER_FOR(const struct mts_recipient, r, d->envelope->recipients) {
        const struct or_name *mailbox;

        if (!mts_responsible(r))
            continue;
        mailbox = forwarding_mailbox(d, r);
        if (!mailbox || (common && !or_address_equal(&common->address, &mailbox->address)))
            return NULL;
        common = mailbox;
    }
    return common;
}

static bool try_forwarder(struct draft *d, const struct or_name *name)
{
    struct address_result mapped;

    if (!map_sender(d, name, &mapped) || mapped.rule == ADDRESS_BY_DDA)
        return false;
    if (!address_is_in_own_domain(d->m->settings->map, mapped.internet))
        return false;
    d->forwarder = (struct draft_forwarder){name, (const char *)mapped.internet.p};
    return true;
}

const struct or_name *draft_last_list(struct draft *d)
{
    const struct ber_list lists =
        draft_history(d, &d->envelope->extensions, MTS_EXT_DL_EXPANSION_HISTORY);

    return lists.count ? &BER_ITEM(lists, struct mts_dl_expansion, lists.count - 1)->name : NULL;
}

const char *draft_postmaster(struct draft *d)
{
    const char *address = arena_printf(d->m->arena, "postmaster@%s", d->m->settings->domain);

    return draft_ok(d, address ? X4_OK : X4_ENOMEM) ? address : "";
}

static const char *forwarder_address(struct draft *d)
{
    if (!d->forwarder.address && !try_forwarder(d, draft_last_list(d)) &&
        !try_forwarder(d, common_forwarding_mailbox(d)))
        d->forwarder.address = draft_postmaster(d);
    return d->forwarder.address;
}

/* ---- display names --------------------------------------------------------------------------- */

/* These characters could make a name appear behind the words that follow it. */
static bool changes_direction(uint32_t code)
{
    return (code >= 0x202a && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
}

/* Receivers take a display name that contains another address for phishing, so "@" is spelt out. */
static void add_defused(struct buf *out, struct slice text, size_t max_characters)
{
    for (size_t count = 0; text.len > 0 && count < max_characters; count++) {
        const uint32_t code = utf8_next(&text);

        if (code == '@')
            buf_text(out, " at ");
        else if (code < ' ' || changes_direction(code))
            buf_u8(out, ' ');
        else
            utf8_put(code, out);
    }
}

/* The name is whatever the author has chosen, so the address is always shown too. An address in
 * our own domains is only a claim, or it would have been mapped to its X.400 user. */
static void add_author(struct draft *d, const struct draft_author *author, struct buf *out)
{
    const struct slice address = slice_str(author->address);
    const bool is_claim =
        author->is_unverified || address_is_in_own_domain(d->m->settings->map, address);

    if (is_claim)
        buf_text(out, "Unverified: ");
    add_defused(out, author->name, AUTHOR_NAME_MAX);
    if (author->name.len > 0 && address.len > 0)
        buf_text(out, " (");
    add_defused(out, address, SIZE_MAX);
    if (author->name.len > 0 && address.len > 0)
        buf_u8(out, ')');
}

void draft_add_forwarder(struct draft *d, const struct draft_author *author)
{
    const char *address = forwarder_address(d);
    struct buf name;

    buf_init(&name, LIMIT_MIME_HEADER);
    add_author(d, author, &name);
    buf_text(&name, " via ");
    if (d->forwarder.name)
        add_name_of(d, d->forwarder.name, &name);
    else
        buf_text(&name, d->m->settings->domain);
    if (draft_ok(d, name.error))
        mime_add_mailbox(draft_item(d), buf_view(&name), slice_str(address));
    buf_free(&name);
}

int mixer_put_forwarder(const struct mixer *m, const struct mts_envelope *envelope,
                        const struct ipm_or_descriptor *author, struct buf *header)
{
    struct draft_author shown = {.is_unverified = true};
    struct draft d;

    draft_init(&d, m, envelope, NULL);
    shown.address = draft_address(&d, &author->formal_name->address);
    shown.name = ipm_exact_name(author, &d.mailboxes, m->arena);
    draft_add_forwarder(&d, &shown);
    if (draft_ok(&d, d.value.error))
        mime_put_built(header, "From", &d.value);
    if (shown.address)
        mime_put_field(header, "Reply-To", slice_str(shown.address));
    draft_free(&d);
    return d.error;
}

bool draft_add_short_sender(struct draft *d, const struct or_name *sender)
{
    struct address_result mapped;
    struct buf name;

    if (d->m->is_export || !map_sender(d, sender, &mapped) || mapped.rule != ADDRESS_BY_SHORT)
        return false;
    buf_init(&name, LIMIT_MIME_HEADER);
    add_name_of(d, sender, &name);
    if (draft_ok(d, name.error))
        mime_add_mailbox(draft_item(d), buf_view(&name), mapped.internet);
    buf_free(&name);
    return true;
}
