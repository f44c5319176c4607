/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the senders of a message against the attributes accept-from and reject-from of a mailbox,
 * list or connector. For a connector, a mailbox that has redirected the message counts as a sender
 * too. */
#include "mta/config/restrictions.h"
#include "mta/config/settings.h"
#include "mta/core/state.h"

bool mta_has_restrictions(const struct conf_object *object)
{
    return conf_count(object, "accept-from") > 0 || conf_count(object, "reject-from") > 0;
}

/* Returns 1 if the attribute covers one of the senders, 0 if it does not, or X4_ENOMEM. */
static int has_sender(struct mta_settings *s, const struct conf_object *object,
                      const char *attribute, const struct or_name *const senders[MTA_SENDERS])
{
    int found = 0;

    for (size_t i = 0; i < MTA_SENDERS && senders[i] && !found; i++)
        found =
            conf_has_sender(s->directory, object, attribute, &senders[i]->address, &s->senders[i]);
    return found;
}

static enum mta_permission judge(struct mta_settings *s, const struct conf_object *object,
                                 const struct or_name *const senders[MTA_SENDERS])
{
    const int rejected = has_sender(s, object, "reject-from", senders);
    const int accepted =
        conf_count(object, "accept-from") ? has_sender(s, object, "accept-from", senders) : 1;

    if (rejected < 0 || accepted < 0)
        return MTA_PERMISSION_NOMEM;
    return rejected ? MTA_REJECTED : accepted ? MTA_PERMITTED : MTA_NOT_ACCEPTED;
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
                                   const struct mts_envelope *envelope)
{
    const struct or_name *senders[MTA_SENDERS] = {&envelope->originator};
    enum mta_permission permission = MTA_PERMISSION_NOMEM;
    struct or_name list;
    struct arena arena;
    int error;

    if (!mta_has_restrictions(object))
        return MTA_PERMITTED;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = read_last_list(envelope, &arena, &list);
    if (!error)
        senders[1] = &list;
    if (error != X4_ENOMEM || arena.full)
        permission = judge(mta->settings, object, senders);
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
        [MTA_PERMISSION_NOMEM] = "out of memory",
    };

    return texts[permission];
}
