/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what becomes of a message whose sender is not its peer's to speak for (name_owner.h).
 *
 * Lists and redirections honestly bring such mail, and their histories say so. But a peer can make
 * up a history. So that only spares a message the warning; to pass accept-from, it must be one that
 * has left here in that name. Marks in the store's table of digests prove that. */
#include "base/units.h"
#include "mta/decide/decide.h"
#include "mta/routing/former_holder.h"
#include "mta/routing/name_owner.h"

/* Sender 0 is the originator, and sender 1 the last list, or NULL if there has been none. */
static const struct or_name *sender(struct mta_work *w, unsigned n)
{
    const struct ber_list lists = mta_work_expansions(w);

    if (n == 0)
        return &mta_work_envelope(w)->originator;
    return lists.count ? &BER_ITEM(lists, struct mts_dl_expansion, lists.count - 1)->name : NULL;
}

/* The mark that the message has left in this name. It includes the content, or a peer that has got
 * one message could send anything under its identifier. */
static const uint8_t *exit_mark(struct mta_work *w, const struct or_name *name,
                                uint8_t key[MTA_DIGEST])
{
    const struct slice parts[] = {SLICE_LIT("left as"), slice_str(mta_work_party(w, name).key),
                                  slice_str(w->mts_id), w->next_history.checksum};

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), key))
        w->error = X4_ENOMEM;
    return key;
}

void mta_names_note_exit(struct mta_work *w)
{
    const struct mta_settings *s = w->mta->settings;
    uint8_t key[MTA_DIGEST] = {0};

    for (unsigned n = 0; s->sender_lists && w->routing.group_count && n < MTA_SENDERS; n++) {
        if (sender(w, n) && !(w->next_history.borrowed & 1 << n))
            mta_lookups_use(mta_work_lookups(w), exit_mark(w, sender(w, n), key), MTA_DIGEST_PUT,
                            mta_wall(w->mta) + s->duplicate_ms);
    }
}

/* All mail of our own mailboxes begins here. So if tracking does not know a message in such a name,
 * no list or deputy can have brought it back, whatever its histories say. */
static bool begins_here(struct mta_work *w)
{
    return mta_work_mailbox(w, &sender(w, 0)->address) != NULL;
}

/* Do the histories say that a list or a recipient behind the connector has passed the message on?
 * One recipient stands for all, since a peer that lies about one can lie about all. */
static bool is_passed_on(struct mta_work *w, const struct conf_object *connector)
{
    struct ber_list steps;
    uint32_t i = 0;

    if (sender(w, 1) && !mta_name_owner(w, connector, sender(w, 1)))
        return true;
    while (i < mta_work_envelope(w)->recipients.count && !mta_work_is_responsible(w, i))
        i++;
    if (i == mta_work_envelope(w)->recipients.count)
        return false;
    steps = mta_work_history(w, &mta_work_fields(w, i)->extensions, MTS_EXT_REDIRECTION_HISTORY);
    return steps.count &&
           !mta_name_owner(
               w, connector,
               &BER_ITEM(steps, struct mts_redirection, steps.count - 1)->intended.name);
}

/* 1984 P1 has no histories, and some MTAs drop them. Our tracking or the trace may still tell. */
static bool seems_passed_on(struct mta_work *w)
{
    const struct mts_envelope *env = mta_work_envelope(w);
    bool seems = mta_lookup_first_track(mta_work_lookups(w), slice_str(w->mts_id)) != MTS_NO_TIME;

    if (begins_here(w))
        return seems;
    for (size_t i = 0; i < env->trace.count && !seems; i++)
        seems =
            mts_has_actions(&BER_ITEM(env->trace, struct mts_trace_element, i)->info.other_actions);
    return seems;
}

/* True once in each hour for a connector and an owner, on whichever node. A mark that is found
 * costs a second round of the decision, so the latest ones are remembered. */
static bool is_warning_due(struct mta_work *w, const struct conf_object *owner, bool is_refused)
{
    const int64_t which[] = {mta_wall(w->mta) / HOUR_MS, is_refused};
    const struct slice parts[] = {slice_str(w->source), slice_str(owner->dn),
                                  slice_make(which, sizeof(which))};
    uint8_t key[MTA_DIGEST] = {0}, *known;

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), key))
        w->error = X4_ENOMEM;
    known = w->mta->works->warned[key[0] % MTA_WARNED];
    if (memcmp(known, key, MTA_DIGEST) != 0 && !mta_lookup_mark(mta_work_lookups(w), key))
        return (is_refused || !seems_passed_on(w)) &&
               mta_lookups_use(mta_work_lookups(w), key, MTA_DIGEST_PUT,
                               mta_wall(w->mta) + HOUR_MS);
    memcpy(known, key, MTA_DIGEST);
    return false;
}

/* Records it if the sender's name is borrowed, and then returns its owner. */
static const struct conf_object *note_borrowed(struct mta_work *w,
                                               const struct conf_object *connector, unsigned n)
{
    const struct or_name *name = sender(w, n);
    const struct conf_object *owner = name ? mta_name_owner(w, connector, name) : NULL;
    uint8_t key[MTA_DIGEST] = {0};

    if (!owner || (w->mta->settings->sender_lists &&
                   mta_lookup_mark(mta_work_lookups(w), exit_mark(w, name, key))))
        return NULL;
    w->next_history.borrowed |= 1 << n;
    return owner;
}

bool mta_names_admit(struct mta_work *w)
{
    const struct mta_settings *s = w->mta->settings;
    const struct conf_object *connector =
        *w->source ? directory_find(s->directory, mta_current_source(w)) : NULL;
    const struct conf_object *owner;
    bool is_refused;

    if (!connector)
        return true;
    note_borrowed(w, connector, 1);
    owner = note_borrowed(w, connector, 0);
    if (!owner)
        return true;
    is_refused = conf_count(connector, "originators") > 0;
    /* A history is only the peer's word, which must not get a name past its originators. */
    if (!is_refused && !begins_here(w) && is_passed_on(w, connector))
        return true;
    if (is_warning_due(w, owner, is_refused))
        MTA_WORK_EVENT(w, is_refused ? EVENT_ORIGINATOR_REFUSED : EVENT_ORIGINATOR_BORROWED,
                       EV_STR("mts-id", w->mts_id), EV_STR("connector", connector->dn),
                       EV_STR("originator", mta_work_originator(w)),
                       EV_STR("to", mta_work_recipients(w)),
                       EV_STR("owner", owner == connector ? NULL : conf_dn_leaf(owner->dn)));
    return !is_refused;
}
