/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a mailbox accepts a message now. It refuses senders that its delivery
 * restrictions exclude, and all mail while it is disabled or full. If it is disabled or full, or
 * its owner is away, the message may go to a configured deputy instead, or to both. */
#include "connector/mailbox/mailbox.h"

#include "base/units.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/quota.h"
#include "mta/config/restrictions.h"
#include "mta/work/lookups.h"

enum condition { AWAY, FULL, DISABLED, CONDITIONS }; /* as the values of deputy-when */

static bool is_full(struct mta_lookups *lookups, const struct conf_object *o)
{
    struct mta *mta = lookups->mta;
    const int64_t mib = lookups->ignores_default_quota
                            ? conf_int(o, "size-quota")
                            : conf_size_quota(mta_directory(mta), mta_server(mta), o);
    const struct store_quota quota = {conf_int(o, "quota"), mib * MIB};

    if (lookups->ignores_quotas || !store_is_limited(quota))
        return false;
    return mta_lookup_is_full(lookups, o->dn, quota);
}

/* Sets the verdict if the mailbox is disabled or full, or its owner is away. If several of these
 * hold, one for which there is a deputy takes precedence. */
static void test_conditions(struct mta_lookups *lookups, const struct conf_object *o,
                            struct mta_verdict *v)
{
    static const char *const texts[CONDITIONS] = {[AWAY] = "the recipient is away",
                                                  [FULL] = "the mailbox is full",
                                                  [DISABLED] = "the mailbox is disabled"};
    struct mta *mta = lookups->mta;
    const char *deputy = conf_str(o, "deputy");
    const unsigned when = deputy ? conf_flags(o, "deputy-when") : 0;
    const char *away =
        conf_is_away(o, mta_wall(mta)) ? conf_away_deputy(o) : conf_deputy_outside_absence(o);
    const char *const deputies[CONDITIONS] = {[AWAY] = away,
                                              [FULL] = when & 1u << FULL ? deputy : NULL,
                                              [DISABLED] = when & 1u << DISABLED ? deputy : NULL};
    const bool holds[CONDITIONS] = {
        [AWAY] = away != NULL, [FULL] = is_full(lookups, o), [DISABLED] = !conf_bool(o, "enabled")};

    for (int c = DISABLED; c >= AWAY && !v->deputy; c--) {
        if (holds[c] && (deputies[c] || v->delivered))
            *v = (struct mta_verdict){
                .reason = MTS_UNABLE_TO_TRANSFER,
                .diagnostic = MTS_RECIPIENT_UNAVAILABLE,
                .text = texts[c],
                .deputy =
                    deputies[c] ? conf_party_address(mta_directory(mta), o, deputies[c]) : NULL,
            };
    }
    if (holds[AWAY] && !holds[FULL] && !holds[DISABLED] && conf_bool(o, "deliver-to-both"))
        v->delivered = v->keeps = true;
}

int mailbox_screen(void *ctx, const struct conf_object *mailbox, struct mta_senders senders,
                   struct mta_lookups *lookups, struct mta_verdict *v)
{
    const enum mta_permission permission = mta_permission(ctx, mailbox, senders);

    *v = (struct mta_verdict){.delivered = true};
    if (permission == MTA_PERMITTED) {
        test_conditions(lookups, mailbox, v);
        return lookups->error;
    }
    *v = (struct mta_verdict){.reason = MTS_RESTRICTED_DELIVERY,
                              .diagnostic = MTS_NO_DIAGNOSTIC,
                              .text = "the recipient does not accept messages from this sender",
                              .detail = mta_permission_text(permission)};
    return permission == MTA_PERMISSION_NOMEM ? X4_ENOMEM : X4_OK;
}
