/* SPDX-License-Identifier: Apache-2.0 */
/* Handles messages with a spoofed sender: an address that the peer is not entitled to use
 * (name_owner.h).
 *
 * Lists and redirections legitimately produce such mail, and record this in the message's
 * histories. A peer can forge a history, however, so a history only suppresses the warning. To pass
 * accept-from, the message must previously have left this MTA with the same sender. Marks in the
 * store's digest table prove this.
 *
 * All mail of our own mailboxes and lists originates here. If it has not (own_mail.c), it is
 * quarantined. A bounce would go to the user whose name was misused, and the mail cannot be
 * discarded either: it may be genuine, and its records lost in a restore. */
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

/* Computes the digest that records that the message left this MTA with this sender. It covers the
 * content; otherwise a peer that had received one message could send anything under its
 * identifier. */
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

    if (!w->routing.group_count)
        return;
    /* Without sender lists, no other MTA is entitled to a local sender. */
    if (s->sender_lists || *w->root->source == '\0')
        mta_own_mail_note_exit(w);
    for (unsigned n = 0; s->sender_lists && n < MTA_SENDERS; n++) {
        if (sender(w, n) && !(w->next_history.borrowed & (1 << n)))
            mta_lookups_use(mta_work_lookups(w), exit_mark(w, sender(w, n), key), MTA_DIGEST_PUT,
                            mta_wall(w->mta) + s->duplicate_ms);
    }
}

/* Returns true if the histories show that a list or recipient behind the connector forwarded the
 * message. Only one recipient is checked, since a peer that can forge one history can forge them
 * all. */
static bool history_shows_forwarding(struct mta_work *w, const struct conf_object *connector)
{
    const struct mts_redirection *last;
    struct ber_list steps;
    uint32_t i = 0;

    if (sender(w, 1) && !mta_name_owner(w, connector, sender(w, 1)))
        return true;
    while (i < mta_work_envelope(w)->recipients.count && !mta_work_is_responsible(w, i))
        i++;
    if (i == mta_work_envelope(w)->recipients.count)
        return false;
    steps = mta_work_history(w, &mta_work_fields(w, i)->extensions, MTS_EXT_REDIRECTION_HISTORY);
    if (steps.count == 0)
        return false;
    last = BER_ITEM(steps, struct mts_redirection, steps.count - 1);
    return !mta_name_owner(w, connector, &last->intended.name);
}

/* 1984 P1 has no histories, and some MTAs drop them. Our tracking records or the trace may still
 * show that the message was forwarded. */
static bool seems_forwarded(struct mta_work *w)
{
    const struct mts_envelope *env = mta_work_envelope(w);

    if (mta_lookup_first_track(mta_work_lookups(w), slice_str(w->mts_id)) != MTS_NO_TIME)
        return true;
    for (size_t i = 0; i < env->trace.count; i++) {
        if (mts_has_actions(&BER_ITEM(env->trace, struct mts_trace_element, i)->info.other_actions))
            return true;
    }
    return false;
}

/* Limits warnings to one per hour for each connector and address owner, across all nodes. Finding
 * the mark in the store forces the decision to be repeated, so recent marks are cached in
 * memory. */
static bool is_warning_due(struct mta_work *w, const struct conf_object *owner, bool is_rejected)
{
    const int64_t which[] = {mta_wall(w->mta) / HOUR_MS, is_rejected};
    const struct slice parts[] = {slice_str(w->source), slice_str(owner->dn),
                                  slice_make(which, sizeof(which))};
    uint8_t key[MTA_DIGEST] = {0};
    uint8_t *known;

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), key))
        w->error = X4_ENOMEM;
    known = w->mta->works->warned[key[0] % MTA_WARNED];
    if (memcmp(known, key, MTA_DIGEST) == 0 || mta_lookup_mark(mta_work_lookups(w), key)) {
        memcpy(known, key, MTA_DIGEST);
        return false;
    }
    if (!is_rejected && seems_forwarded(w))
        return false;
    return mta_lookups_use(mta_work_lookups(w), key, MTA_DIGEST_PUT, mta_wall(w->mta) + HOUR_MS);
}

/* If sender n is spoofed, records this and returns the real owner of the address. Otherwise returns
 * NULL. */
static const struct conf_object *record_if_spoofed(struct mta_work *w,
                                                   const struct conf_object *connector, unsigned n)
{
    const struct or_name *name = sender(w, n);
    const struct conf_object *owner = name ? mta_name_owner(w, connector, name) : NULL;
    uint8_t key[MTA_DIGEST] = {0};

    if (!owner)
        return NULL;
    if (w->mta->settings->sender_lists &&
        mta_lookup_mark(mta_work_lookups(w), exit_mark(w, name, key)))
        return NULL;
    w->next_history.borrowed |= 1 << n;
    return owner;
}

static void warn(struct mta_work *w, const struct conf_object *connector,
                 const struct conf_object *owner, bool is_rejected)
{
    if (is_warning_due(w, owner, is_rejected))
        MTA_WORK_EVENT(w, is_rejected ? EVENT_ORIGINATOR_REFUSED : EVENT_ORIGINATOR_BORROWED,
                       EV_STR("mts-id", w->mts_id), EV_STR("connector", connector->dn),
                       EV_STR("originator", mta_work_originator(w)),
                       EV_STR("to", mta_work_recipients(w)),
                       EV_STR("owner", owner == connector ? NULL : conf_dn_leaf(owner->dn)));
}

bool mta_names_check(struct mta_work *w, struct slice beginning)
{
    const struct conf_object *connector =
        *w->source ? directory_find(mta_directory(w->mta), mta_current_source(w)) : NULL;
    const struct conf_object *owner;
    enum mta_origin origin = MTA_FROM_HERE;

    if (!connector || w->kind == STORE_REPORT)
        return true;
    record_if_spoofed(w, connector, 1);
    owner = record_if_spoofed(w, connector, 0);
    if (!owner)
        return true;
    if (mta_local_sender(w, sender(w, 0)) && !mta_is_own_gateway(w, connector))
        origin = mta_own_mail_recognize(w, beginning);
    if (origin == MTA_NOT_FROM_HERE) {
        w->next_history.borrowed = 0; /* The check is repeated when the item is released. */
        warn(w, connector, owner, true);
        return false;
    }
    if (origin == MTA_FROM_HERE_BUT_ALTERED)
        w->next_history.borrowed |= MTA_BORROWED_ALTERED;
    /* A history can be forged, so it must not bypass the connector's originators attribute. */
    w->decide.is_originator_refused = mta_connector_refuses_spoofing(connector);
    if (w->decide.is_originator_refused || !history_shows_forwarding(w, connector))
        warn(w, connector, owner, w->decide.is_originator_refused);
    return true;
}
