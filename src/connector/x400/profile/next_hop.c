/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the MTA's routing what the attributes of an X.400 connector say about the peer: its domain,
 * which protocol and contents it takes, and how it is recognized under another connector's name. */
#include "connector/x400/profile/profile.h"

#include "base/units.h"
#include "conf/schema/dependent.h"
#include "ipm/convert/convert.h"

/* The values of body-parts are in the order of enum ipm_form. */
struct mta_capabilities x400_capabilities(const struct conf_object *connector)
{
    static const enum mta_downgrade downgrades[] = {
        [CONF_DOWNGRADE_AUTO] = MTA_DOWNGRADE_WITH_P1,
        [CONF_DOWNGRADE_ALWAYS] = MTA_DOWNGRADE_ALWAYS,
        [CONF_DOWNGRADE_NEVER] = MTA_DOWNGRADE_NEVER,
    };
    static const unsigned sets[] = {1 << CHARSET_8859_1,  1 << CHARSET_8859_2,  1 << CHARSET_8859_3,
                                    1 << CHARSET_8859_4,  1 << CHARSET_8859_5,  1 << CHARSET_8859_6,
                                    1 << CHARSET_8859_7,  1 << CHARSET_8859_8,  1 << CHARSET_8859_9,
                                    1 << CHARSET_8859_10, 1 << CHARSET_8859_15, 1 << CHARSET_UTF8,
                                    IPM_OTHER_SETS};
    const unsigned taken = conf_flags(connector, "character-sets");
    struct mta_capabilities capabilities = {
        .downgrade = downgrades[conf_enum(connector, "downgrade-content")],
        .refused_forms = IPM_AS_ANY & ~conf_flags(connector, "body-parts"),
        .learns_encoding = conf_enum(connector, "extensions") == CONF_EXTENSIONS_AUTO,
    };

    for (size_t i = 0; i < sizeof(sets) / sizeof(sets[0]); i++) {
        if (!(taken & 1u << i))
            capabilities.refused_sets |= sets[i];
    }
    /* The defaults of a 1984 connector must not bounce a part that MIME can carry. */
    capabilities.keeps_unconvertible =
        !capabilities.refused_sets && conf_has_body_parts_of_1984(connector);
    return capabilities;
}

/* Applies to associations that we open; those that the peer opens may differ (R2.13). */
static enum mta_trace_visibility trace_of(const struct conf_object *o,
                                          const struct mta_next_hop *hop, const struct mts_gdi *own)
{
    if (hop->has_domain && !mts_gdi_equal(&hop->domain, own))
        return MTA_TRACE_EXTERNAL;
    return hop->to_1984 || conf_enum(o, "internal-trace") == CONF_TRACE_STRIP ? MTA_TRACE_HIDDEN
                                                                              : MTA_TRACE_INTERNAL;
}

void x400_describe_next_hop(const struct directory *directory, const struct conf_object *o,
                            const struct mts_identity *own, struct mta_next_hop *out)
{
    const struct conf_object *stack = directory_follow(directory, o, "stack");
    struct conf_gdi gdi;
    struct conf_week week;

    out->server = stack ? directory_above(directory, stack, CONF_SERVER) : NULL;
    out->retry_ms = conf_int(o, "transfer-interval") * SECOND_MS;
    out->to_1984 = conf_enum(o, "conformance") == CONF_1984;
    out->closed = out->closed || conf_schedule(o, "schedule", &week) == CONF_NEVER;
    out->tls = (enum conf_tls)conf_enum(o, "tls");
    out->capabilities = x400_capabilities(o);
    out->extensions = conf_enum(o, "extensions");
    out->label_limit = conf_enum(o, "drop-labels-up-to");
    out->own_name = conf_str(o, "local-mta-name");
    out->mta_name = conf_str(o, "remote-mta-name");
    out->has_domain = conf_gdi(o, "remote-gdi", &gdi);
    out->own_domain_beyond = conf_bool(o, "own-domain-beyond");
    if (out->has_domain)
        out->domain = mts_gdi_make(gdi.country, gdi.admd, gdi.prmd);
    out->trace = trace_of(o, out, &own->gdi);
}

struct mta_peer_address x400_peer_of(const struct conf_object *o)
{
    return (struct mta_peer_address){conf_str(o, "remote-mta-name"), conf_value(o, "remote-hosts")};
}
