/* SPDX-License-Identifier: Apache-2.0 */
/* Writes From, Sender, Reply-To, To and Cc from the O/R descriptors of a heading (RFC 2156 4.7.2,
 * 5.3.4). It keeps an X.400 user from sending with somebody else's Internet address as From. */
#include "internet/mixer/to_internet/draft.h"

#include "base/scan.h"
#include "internet/mixer/addresses.h"
#include "internet/mixer/notice/sent.h"
#include "text/decoder.h"

enum {
    NAME_MAX_OCTETS = 256, /* X.420 allows 64 */
    NAME_CUT = 63,         /* a name that was cut on its way into X.400 is at least this long */
    TELEPHONE_MAX = 32,
    LIST_MAX = LIMIT_MIME_HEADER * 2 / 5, /* To and Cc leave room for the rest */
};

static int find_address(const struct mixer *m, const struct or_address *x400,
                        enum address_role role, const char **address)
{
    struct address_result result;
    int error;

    *address = NULL;
    if (!x400 || or_address_absent(x400))
        return X4_OK;
    error = mixer_address_to_internet(m, x400, role, &result);
    if (!error && result.rule == ADDRESS_BY_NULL_SENDER) /* a header cannot have <> */
        error = mixer_address_to_internet(m, x400, ADDRESS_HEADING, &result);
    if (!error && !result.refusal && result.internet.len)
        *address = (const char *)result.internet.p;
    return error;
}

static const char *address_as(struct draft *d, const struct or_address *x400,
                              enum address_role role)
{
    const char *address = NULL;

    if (!d->error)
        draft_ok(d, find_address(d->m, x400, role, &address));
    return address;
}

const char *draft_address(struct draft *d, const struct or_address *x400)
{
    return address_as(d, x400, ADDRESS_HEADING);
}

static const struct or_address *formal_name(const struct ipm_or_descriptor *person)
{
    return person->formal_name ? &person->formal_name->address : NULL;
}

static int add_mailbox(struct buf *value, struct slice free_form_name, const char *address)
{
    struct buf name;
    int error;

    buf_init(&name, LIMIT_MIME_HEADER);
    charset_to_utf8(slice_sub(free_form_name, 0, NAME_MAX_OCTETS), CHARSET_T61, &name);
    if (!text_is_ascii(slice_str(address))) { /* RFC 6857 3.1.8: it becomes a group's name */
        buf_printf(&name, " %s", address);
        address = NULL;
    }
    mime_add_mailbox(value, buf_view(&name), slice_str(address));
    error = name.error;
    buf_free(&name);
    return error;
}

int mixer_add_descriptor(const struct mixer *m, const struct ipm_or_descriptor *descriptor,
                         struct buf *value, const char **address)
{
    const int error = find_address(m, formal_name(descriptor), ADDRESS_ORIGINATOR, address);

    return error ? error : add_mailbox(value, descriptor->free_form_name, *address);
}

static void add_telephone(struct buf *value, struct slice number)
{
    buf_text(value, " (Tel ");
    buf_escaped(value, slice_sub(number, 0, TELEPHONE_MAX), "()\\\"");
    buf_u8(value, ')');
}

/* Sets the carried field in which the original names of the people who are added next are looked
 * up. */
static void take_names(struct draft *d, struct slice field)
{
    d->names = field;
    d->mailboxes = ipm_mailboxes((const char *)field.p, d->m->arena);
}

/* On the way into X.400 a name may have been cut, respelt or replaced by the local part. Returns
 * the name that the mail had, or absent if it was not changed. */
static struct slice exact_name(struct draft *d, const struct ipm_or_descriptor *person)
{
    const size_t left = d->mailboxes.count;
    const struct slice name =
        left ? ipm_exact_name(person, &d->mailboxes, d->m->arena) : SLICE_NONE;

    return d->mailboxes.count < left ? name : SLICE_NONE;
}

/* Returns a person's display name as it was written in the mail, or absent if the X.400 name is to
 * be used. The written form keeps the octets of a name whose character set is in doubt. */
static struct slice whole_name(struct draft *d, struct slice name, const char *address,
                               bool is_carried)
{
    const struct slice whole = address ? carried_take_name(&d->names, address) : SLICE_NONE;

    if (name.len <= NAME_MAX_OCTETS && carried_is_encoded(d, name) &&
        (whole.len || !scan_has_any(name, "()<>@,;:\\\"[]")))
        return whole.len || !address ? whole : name;
    return is_carried || name.len >= NAME_CUT ||
                   (name.len && slice_eq_nocase(name, slice_sub(slice_str(address), 0, name.len)))
               ? whole
               : SLICE_NONE;
}

static void add_person(struct draft *d, const struct ipm_or_descriptor *person, const char *address)
{
    const size_t before = d->value.len, begin = draft_item(d)->len;
    const struct slice exact = exact_name(d, person);
    const struct slice name = whole_name(d, person->free_form_name, address, exact.len > 0);

    if (name.len)
        buf_printf(&d->value, "%.*s <%s>", SLICE_ARG(name), address);
    else if (exact.len && exact.len <= NAME_MAX_OCTETS && text_is_ascii(slice_str(address)))
        mime_add_mailbox(&d->value, exact, slice_str(address));
    else
        draft_ok(d, add_mailbox(&d->value, person->free_form_name, address));
    if (d->value.len == begin)
        d->value.len = before;
    else if (d->m->settings->heading_comments && person->telephone_number.len)
        add_telephone(&d->value, person->telephone_number);
}

void draft_add_person(struct draft *d, const struct ipm_or_descriptor *person)
{
    add_person(d, person, draft_address(d, formal_name(person)));
}

static void add_recipients(struct draft *d, const struct ber_list *list)
{
    BER_FOR_AT(i, const struct ipm_recipient_specifier, r, *list) {
        const size_t before = d->value.len;

        if (before > LIST_MAX) { /* MTAs would cut the field within an address, or refuse it */
            buf_printf(draft_item(d), "and %zu more:;", list->count - i);
            return;
        }
        draft_add_person(d, &r->recipient);
        if (d->m->settings->heading_comments && r->reply_requested && d->value.len > before)
            buf_text(&d->value, " (Reply requested)");
    }
}

static void add_sender(struct draft *d, const struct ipm_or_descriptor *person, const char *address)
{
    if (person->free_form_name.len || !draft_add_short_sender(d, person->formal_name))
        add_person(d, person, address);
}

/* Adds those people of the list who have an Internet address. */
static void add_reachable(struct draft *d, const struct ber_list *list, enum address_role role)
{
    BER_FOR(const struct ipm_or_descriptor, person, *list) {
        const char *address = address_as(d, formal_name(person), role);

        if (address && role == ADDRESS_ORIGINATOR)
            add_sender(d, person, address);
        else if (address)
            add_person(d, person, address);
    }
}

/* Adds the people of a carried field whose addresses are not ASCII, and so could not be mapped to
 * X.400. They are written as empty groups (RFC 6857 3.1.8), so that readers still see them. */
static void add_downgraded(struct draft *d, struct slice field)
{
    const struct ipm_mailboxes all = ipm_mailboxes((const char *)field.p, d->m->arena);

    for (size_t i = 0; i < all.count && d->value.len < MIME_LINE_MAX; i++) {
        if (ipm_mailbox_is_downgraded(&all.items[i]) && all.items[i].name.len <= NAME_MAX_OCTETS)
            mime_add_mailbox(draft_item(d), all.items[i].name, SLICE_NONE);
    }
}

bool draft_is_known_mail(struct draft *d)
{
    struct mixer_sent_mail sent;
    bool trusted = false;

    if (!d->envelope || d->depth || d->m->is_export)
        return true;
    if (!draft_ok(d, address_check_trusted(d->m->settings->map, &d->envelope->originator.address,
                                           &trusted)) ||
        trusted)
        return trusted;
    return draft_ok(d, mixer_find_mail(d->m, &d->envelope->identifier, &d->envelope->originator,
                                       &sent)) &&
           sent.authors;
}

static const struct ipm_or_descriptor nobody;

static bool is_author(const struct ipm_heading *h, const struct ipm_or_descriptor *originator)
{
    const struct ipm_or_descriptor *first = h->authorizing_users.items;

    return !h->authorizing_users.count ||
           slice_eq(first->free_form_name, originator->free_form_name);
}

static void put_senders(struct draft *d, const struct draft_message *message,
                        const struct ipm_heading *heading, const char *otherwise)
{
    const struct slice from = carried_find(&message->fields, "From");
    const struct ipm_or_descriptor *sender = heading->originator ? heading->originator : &nobody;
    const char *address = address_as(d, formal_name(sender), ADDRESS_ORIGINATOR);
    bool has_authors;

    take_names(d, from);
    add_reachable(d, &heading->authorizing_users, ADDRESS_ORIGINATOR);
    /* A group's name can look like an Internet address, so an X.400 user could forge From with it.
     * It is therefore restored only in mail that is known to have come from the Internet. */
    if (from.len && (!address || heading->authorizing_users.count) && draft_is_known_mail(d))
        add_downgraded(d, from);
    has_authors = d->value.len > 0;
    draft_built(d, "From");
    take_names(d, carried_find(&message->fields, has_authors ? "Sender" : "From"));
    if (has_authors && !address && is_author(heading, sender))
        sender = &nobody; /* whose name must not stand before the address of the envelope */
    add_sender(d, sender, address ? address : otherwise);
    draft_built(d, has_authors ? "Sender" : "From");
}

static bool is_unverified(struct draft *d, const struct or_name *name)
{
    bool genuine;

    return name && !d->error &&
           draft_ok(d, mixer_check_author(d->m, d->envelope, name, &genuine)) && !genuine;
}

/* Returns an author who may not be From, because nothing shows that the Internet address is theirs;
 * else NULL. */
static const struct ipm_or_descriptor *unverified_author(struct draft *d,
                                                         const struct ipm_heading *h)
{
    BER_FOR(const struct ipm_or_descriptor, author, h->authorizing_users) {
        if (is_unverified(d, author->formal_name))
            return author;
    }
    return h->originator && is_unverified(d, h->originator->formal_name) ? h->originator : NULL;
}

static const char *submitter_of(struct draft *d)
{
    const struct or_name *name = &d->envelope->originator;

    return address_as(
        d, is_unverified(d, name) ? address_map_null_sender(d->m->settings->map) : &name->address,
        ADDRESS_ORIGINATOR);
}

/* Do the reply recipients only repeat the authors? A mail program answers those anyway. */
static bool answers_go_to_authors(const struct ipm_heading *h)
{
    const struct ipm_or_descriptor *authors = h->authorizing_users.items;
    const struct ipm_or_descriptor *named = h->reply_recipients.items;
    size_t same = 0;

    for (size_t i = 0; i < h->authorizing_users.count; i++) {
        if (!authors[i].formal_name)
            continue;
        if (same == h->reply_recipients.count || !named[same].formal_name ||
            !or_address_equal(formal_name(&authors[i]), formal_name(&named[same])))
            return false;
        same++;
    }
    return same == h->reply_recipients.count;
}

/* Returns the first author whose address may not be in From (forwarder.c), or NULL. An author
 * without any address would be written with the address of the envelope, or as a group. */
static const struct ipm_or_descriptor *foreign_author(struct draft *d, const struct ipm_heading *h)
{
    const struct ipm_or_descriptor *sender = h->originator ? h->originator : &nobody;
    bool has_own_author = false;

    BER_FOR(const struct ipm_or_descriptor, author, h->authorizing_users) {
        if (draft_is_foreign(d, author->formal_name))
            return author;
        has_own_author |= address_as(d, formal_name(author), ADDRESS_ORIGINATOR) != NULL;
    }
    if (has_own_author)
        return NULL;
    if (address_as(d, formal_name(sender), ADDRESS_ORIGINATOR))
        return draft_is_foreign(d, sender->formal_name) ? sender : NULL;
    if (trace_count_conversions(&d->envelope->trace) ||
        draft_is_foreign(d, &d->envelope->originator))
        return sender;
    return NULL;
}

/* Returns the author in whose place the forwarder sends the mail, or NULL. An unverified author is
 * normally replaced by the envelope's originator instead. */
static const struct ipm_or_descriptor *replaced_author(struct draft *d, const struct ipm_heading *h,
                                                       const struct ipm_or_descriptor *unverified)
{
    if (d->m->is_export)
        return NULL;
    if (unverified)
        return draft_is_foreign(d, &d->envelope->originator) ? unverified : NULL;
    return foreign_author(d, h);
}

/* Writes the forwarder as From, and makes sure that replies still go where they would have gone. */
static void put_forwarder(struct draft *d, const struct draft_message *message,
                          const struct ipm_or_descriptor *author, bool is_unverified)
{
    const struct ipm_heading *h = message->ipm.heading;
    const struct slice from = carried_find(&message->fields, "From");
    const struct slice reply_to = carried_find(&message->fields, "Reply-To");
    const char *address = draft_address(d, formal_name(author));
    const char *submitter = draft_address(d, &d->envelope->originator.address);
    struct draft_author shown = {.address = address, .is_unverified = is_unverified};

    take_names(d, from);
    shown.name = ipm_exact_name(author, &d->mailboxes, d->m->arena);
    if (!address && !shown.name.len)
        shown.address = submitter;
    draft_add_forwarder(d, &shown);
    draft_built(d, "From");

    take_names(d, reply_to.len ? reply_to : from);
    add_reachable(d, &h->reply_recipients, ADDRESS_HEADING);
    add_downgraded(d, reply_to);
    take_names(d, from);
    if (!d->value.len)
        add_reachable(d, &h->authorizing_users, ADDRESS_HEADING);
    if (!d->value.len && address)
        add_person(d, author, address);
    if (!d->value.len)
        add_downgraded(d, from);
    if (!d->value.len)
        add_person(d, author, submitter);
    draft_built(d, "Reply-To");
}

/* Receivers cannot apply DMARC to a From with several addresses, and may reject it (RFC 7489
 * 6.6.1). This keeps the first author who has an address. Replies still go to all of them. */
static void keep_one_author(struct draft *d, struct ipm_heading *h)
{
    const struct ber_list authors = h->authorizing_users;
    size_t reachable = 0;

    BER_FOR(struct ipm_or_descriptor, author, authors) {
        if (address_as(d, formal_name(author), ADDRESS_ORIGINATOR) && ++reachable == 1)
            h->authorizing_users = (struct ber_list){author, 1};
    }
    if (reachable > 1 && h->reply_recipients.count == 0)
        h->reply_recipients = authors;
}

static void put_origin(struct draft *d, const struct draft_message *message, bool outermost)
{
    struct ipm_heading heading = *message->ipm.heading;
    const struct ipm_or_descriptor *unverified = outermost ? unverified_author(d, &heading) : NULL;
    const struct slice reply_to = carried_find(&message->fields, "Reply-To");
    const char *submitter = outermost ? submitter_of(d) : NULL;
    const struct ipm_or_descriptor *replaced =
        outermost ? replaced_author(d, &heading, unverified) : NULL;

    if (replaced) {
        put_forwarder(d, message, replaced, unverified != NULL);
        return;
    }
    if (unverified) {
        if (!draft_add_short_sender(d, &d->envelope->originator))
            add_person(d, &nobody, submitter);
        draft_built(d, "From");
    } else {
        if (outermost && !d->m->is_export)
            keep_one_author(d, &heading);
        put_senders(d, message, &heading, submitter);
    }
    take_names(d, reply_to);
    if (unverified || scan_has_any(d->names, "@") || !answers_go_to_authors(&heading))
        add_reachable(d, &heading.reply_recipients, ADDRESS_HEADING);
    add_downgraded(d, reply_to);
    if (unverified && !d->value.len)
        draft_add_person(d, unverified);
    draft_built(d, "Reply-To");
}

void draft_people(struct draft *d, const struct draft_message *message)
{
    const struct ipm_heading *heading = message->ipm.heading;
    const bool outermost = d->envelope && !d->depth;
    size_t before;

    put_origin(d, message, outermost);
    before = d->text.len;
    take_names(d, carried_find(&message->fields, "To"));
    add_recipients(d, &heading->primary_recipients);
    draft_built(d, "To");
    take_names(d, carried_find(&message->fields, "Cc"));
    add_recipients(d, &heading->copy_recipients);
    draft_built(d, "Cc");
    take_names(d, SLICE_NONE);
    if (d->m->is_export)
        add_recipients(d, &heading->blind_copy_recipients);
    draft_built(d, "Bcc");
    if (!outermost)
        return;
    if (d->text.len == before)
        draft_field(d, "To", "undisclosed-recipients:;");
    d->copy_place = d->text.len;
}
