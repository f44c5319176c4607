/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the senders of a message against the attributes accept-from and reject-from of a mailbox,
 * list or connector. For a connector, a mailbox that has redirected the message counts as a sender
 * too. */
#include "mta/config/restrictions.h"
#include "ber/shorthand.h"
#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mts/amend.h"

bool mta_has_restrictions(const struct conf_object *object)
{
    return conf_count(object, "accept-from") > 0 || conf_count(object, "reject-from") > 0;
}

static enum mta_permission check_senders(struct mta_settings *s, const struct conf_object *object,
                                         const struct or_name *const names[MTA_SENDERS],
                                         unsigned spoofed_mask)
{
    enum mta_permission permission =
        conf_count(object, "accept-from") ? MTA_NOT_ACCEPTED : MTA_PERMITTED;

    for (size_t i = 0; i < MTA_SENDERS && names[i]; i++) {
        const struct or_address *address = &names[i]->address;
        int found = conf_has_sender(s->directory, object, "reject-from", address, &s->senders[i]);

        if (found > 0)
            return MTA_REJECTED;
        if (!found && permission != MTA_PERMITTED)
            found = conf_accepts_sender(s->directory, object, address, &s->senders[i]);
        if (found < 0)
            return MTA_PERMISSION_NOMEM;
        if (found)
            permission = (spoofed_mask & (1u << i)) ? MTA_BORROWED : MTA_PERMITTED;
    }
    return permission;
}

/* Reads the list that has expanded the message last. The other names of the history are skipped
 * without decoding, because this runs for each recipient. */
static int read_last_list(const struct mts_envelope *envelope, struct arena *arena,
                          struct or_name *out)
{
    const struct mts_extension *ext =
        mts_extension_find(&envelope->extensions, MTS_EXT_DL_EXPANSION_HISTORY);
    struct ber_tlv history, step, name;

    if (!ext || ber_single(ext->value, &history))
        return X4_ENOTFOUND;
    for (size_t n = 0; n < MTS_UB_DL_EXPANSIONS && ber_next(&history.value, &step) == X4_OK; n++) {
        if (history.value.len == 0 && ber_next(&step.value, &name) == X4_OK)
            return ber_decode(&ber_type_or_name, name.raw, arena, out, NULL, NULL);
    }
    return X4_ESYNTAX;
}

enum mta_permission mta_permission(struct mta *mta, const struct conf_object *object,
                                   struct mta_senders senders)
{
    const struct or_name *names[MTA_SENDERS] = {NULL};
    enum mta_permission permission = MTA_PERMISSION_NOMEM;
    struct or_name list;
    struct arena arena;
    int error;

    if (!senders.envelope || !mta_has_restrictions(object))
        return MTA_PERMITTED;
    names[0] = &senders.envelope->originator;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = read_last_list(senders.envelope, &arena, &list);
    if (!error)
        names[1] = &list;
    if (error != X4_ENOMEM || arena.full)
        permission = check_senders(mta->settings, object, names, senders.borrowed);
    arena_free(&arena);
    return permission;
}

enum mta_permission mta_permission_redirected(struct mta *mta, const struct conf_object *connector,
                                              const struct mts_recipient *r)
{
    struct mta_settings *s = mta->settings;
    struct ber_list history = {.count = 0};
    struct arena arena;
    int found;

    if (!conf_count(connector, "reject-from"))
        return MTA_PERMITTED;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    found = mts_extension_get(&r->extensions, MTS_EXT_REDIRECTION_HISTORY, &arena, &history);
    if (found) { /* there is none, or it cannot be read */
        history.count = 0;
        found = found == X4_ENOMEM && !arena.full ? found : 0;
    }
    for (size_t i = 0; i < history.count && !found; i++) {
        const struct mts_redirection *step = BER_ITEM(history, struct mts_redirection, i);

        if (step->reason == MTS_REDIRECT_RECIPIENT_ASSIGNED)
            found = conf_has_sender(s->directory, connector, "reject-from",
                                    &step->intended.name.address, &s->redirector);
    }
    arena_free(&arena);
    return found < 0 ? MTA_PERMISSION_NOMEM : found ? MTA_REJECTED : MTA_PERMITTED;
}

static SEQUENCE_OF(redirectors_type, "Redirectors", &ber_type_per_recipient_fields, 0, 0);

int mta_redirectors_encode(const struct mta_redirectors *chain, struct arena *arena,
                           struct slice *out)
{
    struct ber_list recipients = {.count = 0};

    *out = SLICE_NONE;
    for (; chain; chain = chain->before) {
        const struct mts_extension *history =
            mts_extension_find(&chain->recipient->extensions, MTS_EXT_REDIRECTION_HISTORY);
        struct mts_extension *kept = arena_alloc(arena, sizeof(*kept));
        struct mts_recipient *recipient = mts_list_append(&recipients, sizeof(*recipient), arena);

        if (!recipient || !kept)
            return X4_ENOMEM;
        /* The other extensions are left out, because a peer may send megabytes of them. */
        if (history)
            *kept = *history;
        *recipient = *chain->recipient;
        recipient->raw = SLICE_NONE;
        recipient->extensions = (struct ber_list){.items = kept, .count = history ? 1 : 0};
    }
    return recipients.count ? mts_encode(&redirectors_type, &recipients, arena, out) : X4_OK;
}

int mta_redirectors_decode(struct slice octets, struct arena *arena,
                           const struct mta_redirectors **out)
{
    struct ber_list recipients;
    int error;

    *out = NULL;
    if (octets.len == 0)
        return X4_OK;
    error = ber_decode(&redirectors_type, octets, arena, &recipients, NULL, NULL);
    if (error)
        return error;
    BER_FOR(const struct mts_recipient, recipient, recipients) {
        struct mta_redirectors *link = arena_alloc(arena, sizeof(*link));

        if (!link)
            return X4_ENOMEM;
        *link = (struct mta_redirectors){.recipient = recipient};
        *out = link;
        out = &link->before;
    }
    return X4_OK;
}

enum mta_permission mta_permission_redirectors(struct mta *mta, const struct conf_object *connector,
                                               const struct mta_redirectors *redirectors)
{
    enum mta_permission permission = MTA_PERMITTED;

    for (; redirectors && permission == MTA_PERMITTED; redirectors = redirectors->before)
        permission = mta_permission_redirected(mta, connector, redirectors->recipient);
    return permission;
}

const char *mta_permission_text(enum mta_permission permission)
{
    static const char *const texts[] = {
        [MTA_PERMITTED] = "the sender is permitted",
        [MTA_REJECTED] = "the sender is in reject-from",
        [MTA_NOT_ACCEPTED] = "the sender is not in accept-from",
        [MTA_BORROWED] = ("the sender is in accept-from, but is not a permitted originator for the "
                          "connector on which the message arrived"),
        [MTA_PERMISSION_NOMEM] = "out of memory",
    };

    return texts[permission];
}
