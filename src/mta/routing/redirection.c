/* SPDX-License-Identifier: Apache-2.0 */
/* Extends and tests redirection histories (redirection.h). */
#include "mta/routing/redirection.h"

#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mts/amend.h"

int mta_redirection_record(const struct mts_recipient *recipient,
                           enum mts_redirection_reason reason, int64_t now_ms, struct arena *arena,
                           struct ber_list *out)
{
    char *now = arena_alloc(arena, MTS_UTCTIME_LEN + 1);
    const int error =
        mts_extension_get(&recipient->extensions, MTS_EXT_REDIRECTION_HISTORY, arena, out);
    struct mts_redirection *step;

    if (error)
        *out = (struct ber_list){.count = 0};
    step = mts_list_append(out, sizeof(*step), arena);
    if (!now || !step || error == X4_ENOMEM)
        return X4_ENOMEM;
    mts_utctime_print(now_ms, now);
    *step = (struct mts_redirection){.intended = {.name = recipient->name, .time = slice_str(now)},
                                     .reason = reason};
    return X4_OK;
}

/* A mailbox that has kept the message must not get it again under another of its addresses. */
static int leads_back_to_mailbox(const struct directory *directory, const struct ber_list *history,
                                 const struct or_name *name, struct arena *arena)
{
    struct mta_party to, passed;
    int error = mta_party_of(directory, name, arena, &to);

    if (error || !to.object)
        return error;
    BER_FOR(const struct mts_redirection, step, *history) {
        error = mta_party_of(directory, &step->intended.name, arena, &passed);
        if (error)
            return error;
        if (passed.object == to.object)
            return 1;
    }
    return 0;
}

int mta_redirection_loops(const struct directory *directory, const struct ber_list *history,
                          const struct or_name *to, bool is_copy, struct arena *arena)
{
    if (history->count > MTA_REDIRECTIONS) /* R3.3d */
        return 1;
    BER_FOR(const struct mts_redirection, step, *history) {
        if (or_address_equal(&step->intended.name.address, &to->address))
            return 1;
    }
    return is_copy ? leads_back_to_mailbox(directory, history, to, arena) : 0;
}

int mta_default_recipient(const struct mta *mta, const struct or_address *unknown, const char **out)
{
    const struct mta_settings *s = mta->settings;
    const int error = conf_assigned(s->server, "default-recipients", unknown, out);

    if (*out)
        *out = conf_party_address(s->directory, s->server, *out);
    return error;
}
