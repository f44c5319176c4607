/* SPDX-License-Identifier: Apache-2.0 */
/* Mailboxes become O/R descriptors (RFC 2156 4.7.1). */
#include "base/limits.h"
#include "mixer/addresses.h"
#include "mixer/to_x400/inbound.h"
#include "mts/amend.h"
#include "text/spelling.h"

enum { FREE_FORM_MAX = 64 };

/* What T.61 makes of it; *len gets the octets. */
static struct spelling_cost in_teletex(struct slice text, size_t *len)
{
    struct buf octets = inbound_list();
    const struct spelling_cost cost = spelling_write(text, CHARSET_T61, octets.max, &octets);

    *len = octets.len;
    buf_free(&octets);
    return cost;
}

/* The best that T.61 can hold, never "????"; absent: nothing, or nothing is needed. */
static struct slice free_form_name(const struct mime_mailbox *mailbox, bool has_formal_name)
{
    const struct slice address = slice_str(mailbox->address);
    const char *at = mailbox->address ? strrchr(mailbox->address, '@') : NULL;
    const struct slice domain = slice_str(at);
    const struct slice choices[] = {
        slice_str(mailbox->name),
        has_formal_name ? slice_sub(address, 0, address.len - domain.len) : address,
        has_formal_name ? SLICE_NONE : domain,
    };

    if (has_formal_name && !mailbox->name)
        return SLICE_NONE;
    for (size_t i = 0; i < sizeof(choices) / sizeof(*choices); i++) {
        size_t len;

        if (!in_teletex(choices[i], &len).lost && len)
            return choices[i];
    }
    return SLICE_NONE;
}

/* Only the TLV is kept, because a heading may have thousands. */
static int formal_name(const struct mixer *m, const char *address, struct slice *tlv)
{
    struct arena arena;
    struct mixer scratch = *m;
    struct address_result result;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    scratch.arena = &arena;
    error = mixer_address_to_x400(&scratch, address, ADDRESS_HEADING, &result);
    if (!error && !result.refusal)
        error = mts_encode(&ber_type_or_name, &result.x400, m->arena, tlv);
    arena_free(&arena);
    return error;
}

int mixer_person_to_x400(const struct mixer *m, const struct mime_mailbox *mailbox,
                         struct ipm_person *out)
{
    struct slice name;
    int error;

    *out = (struct ipm_person){0};
    error = mailbox->address ? formal_name(m, mailbox->address, &out->or_name) : X4_OK;
    name = free_form_name(mailbox, slice_present(out->or_name));
    if (error || !slice_present(name))
        return error;
    out->free_form_name = arena_str(m->arena, name);
    return out->free_form_name ? X4_OK : X4_ENOMEM;
}

static bool is_whole(const struct mime_mailbox *mailbox, const struct ipm_person *person)
{
    size_t len;
    const bool exact = !spelling_missing(in_teletex(slice_str(mailbox->name), &len));

    /* An address that could not be read, or what the way back would take for an encoded word. */
    if (mailbox->name &&
        (strstr(mailbox->name, "=?") || (!mailbox->address && strpbrk(mailbox->name, "@<"))))
        return false;
    return (!mailbox->address || slice_present(person->or_name)) &&
           (!mailbox->name || (exact && len > 0 && len <= FREE_FORM_MAX));
}

struct ipm_people inbound_people(struct inbound *in, const struct mime_entity *message,
                                 const char *field, bool *cut)
{
    const bool formal_only = mime_name_in(field, "Reply-To"); /* X.420 ReplyRecipientsSubfield */
    struct buf list = inbound_list();
    struct ipm_people people;

    for (const struct mime_header_field *f = NULL; (f = mime_find_next(message, field, f));) {
        for (size_t i = 0; i < f->mailbox_count && !in->error; i++) {
            struct ipm_person person;

            inbound_ok(in, mixer_person_to_x400(in->m, &f->mailboxes[i], &person));
            *cut |= !is_whole(&f->mailboxes[i], &person);
            if (slice_present(person.or_name) || (person.free_form_name && !formal_only))
                buf_append(&list, &person, sizeof(person));
            else
                *cut = true;
        }
    }
    people.items = inbound_items(in, &list, sizeof(*people.items), &people.count);
    return people;
}
