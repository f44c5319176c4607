/* SPDX-License-Identifier: Apache-2.0 */
/* Packs the capabilities of a next hop (the content types, body parts and character sets that it
 * accepts) into one number, which is stored with a queue item as its conversion rules. It also says
 * whether an item's rules are outdated, and whether they may still be replaced (rules.h). */
#include "mta/convert/rules.h"

#include "ipm/convert/convert.h"

/* This layout is a stored format. 0 means that the item is a report, or was stored by a release
 * without rules. */
enum { KNOWN = 1, DOWNGRADE_SHIFT = 1, DOWNGRADE_MASK = 3, FORMS_SHIFT = 3, SETS_SHIFT = 8 };
/* An item without this bit is converted at startup; see send/migration.c. */
enum { SECOND_EDITION = 1 << 30 };
enum {
    SETS_MASK = 0xffff,
    KEEPS_OCTETS = 1 << 27,
    /* The items of release 0.8 lack this bit, and must be resent with the same octets. */
    PRESERVES_TEXT = 1 << 28,
    KEEPS_UNCONVERTIBLE = 1 << 29,
};
static_assert(1 << (CHARSET_COUNT - 1) <= SETS_MASK, "every character set has a bit");

/* Reading a connector's attributes costs too much to do it for each message. */
static struct mta_capabilities capabilities_of(const struct mta *mta, struct mta_queue *queue)
{
    struct mta_next_hop hop;

    if (queue->capabilities_read != mta->route_changes && *queue->dn == '/' &&
        mta_describe_next_hop(mta, queue->dn, &hop))
        queue->capabilities = hop.capabilities;
    queue->capabilities_read = mta->route_changes;
    return queue->capabilities;
}

int64_t mta_traits_of_queue(const struct mta *mta, struct mta_queue *queue)
{
    return mta_profile_traits(&queue->profile, capabilities_of(mta, queue).learns_encoding);
}

/* A sender in our own domain prohibits conversion to protect the octets of a file, which another
 * type of body part can carry as well. For senders in other domains X.411 applies strictly. */
static uint32_t body_part_rules(const struct mta_work *w, const struct mta_capabilities *peer)
{
    const struct mts_envelope *env = mta_work_envelope(w);
    const bool is_prohibited = ber_bit(&env->indicators, MTS_IMPLICIT_CONVERSION_PROHIBITED);
    const bool keeps_octets =
        is_prohibited && mts_gdi_equal(&env->identifier.gdi, &mta_identity(w->mta)->gdi);

    /* The downgrade alone may still suffice, for example for general text in ASCII. */
    if (is_prohibited && !keeps_octets && peer->keeps_unconvertible)
        return 0;
    return peer->refused_forms << FORMS_SHIFT | peer->refused_sets << SETS_SHIFT | PRESERVES_TEXT |
           (keeps_octets ? KEEPS_OCTETS : 0) |
           (peer->keeps_unconvertible ? KEEPS_UNCONVERTIBLE : 0);
}

uint32_t mta_rules_for(const struct mta_work *w, struct mta_queue *queue)
{
    const struct mta_capabilities capabilities = capabilities_of(w->mta, queue);
    uint32_t rules = KNOWN | (uint32_t)capabilities.downgrade << DOWNGRADE_SHIFT;

    if (w->kind != STORE_MESSAGE && w->kind != STORE_PROBE)
        return 0;
    if (capabilities.refused_forms || capabilities.refused_sets)
        rules |= body_part_rules(w, &capabilities);
    return rules | SECOND_EDITION;
}

uint32_t mta_rules_of(const struct mta_work *w)
{
    if (w->recipients.history.rules)
        return (uint32_t)w->recipients.history.rules;
    return mta_rules_for(w, w->replaced->queue) & ((1u << FORMS_SHIFT) - 1);
}

struct mta_capabilities mta_rules_unpack(uint32_t rules)
{
    return (struct mta_capabilities){
        .downgrade = (enum mta_downgrade)(rules >> DOWNGRADE_SHIFT & DOWNGRADE_MASK),
        .refused_forms = rules >> FORMS_SHIFT & IPM_AS_ANY,
        .refused_sets = rules >> SETS_SHIFT & SETS_MASK,
        .preserves_text = rules & PRESERVES_TEXT,
        .keeps_octets = rules & KEEPS_OCTETS,
        .keeps_unconvertible = rules & KEEPS_UNCONVERTIBLE,
    };
}

bool mta_rules_are_of_another_converter(const struct mta_work *w)
{
    return w->kind != STORE_REPORT && !(w->recipients.history.rules & SECOND_EDITION);
}

bool mta_rules_are_outdated(const struct mta_work *w)
{
    return mta_rules_of(w) != mta_rules_for(w, w->replaced->queue);
}

bool mta_rules_are_binding(const struct mta_item *item)
{
    return item->form || (item->in_doubt && !item->refused_in_doubt) ||
           (item->interrupted && item->denials < MTA_CONCLUSIVE_DENIALS);
}
