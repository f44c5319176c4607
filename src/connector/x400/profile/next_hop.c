/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the MTA what it needs to know about X.400 connectors for routing. */
#include "connector/x400/profile/next_hop.h"

#include "base/units.h"
#include "connector/x400/x400.h"
#include "mta/config/next_hop.h"

/* Applies to associations that we open; those that the peer opens may differ (R2.13). */
static enum mta_trace_visibility trace_of(const struct conf_object *o,
                                          const struct mta_next_hop *hop, const struct mts_gdi *own)
{
    if (hop->has_domain && !mts_gdi_equal(&hop->domain, own))
        return MTA_TRACE_EXTERNAL;
    return hop->to_1984 || conf_enum(o, "internal-trace") == CONF_TRACE_STRIP ? MTA_TRACE_HIDDEN
                                                                              : MTA_TRACE_INTERNAL;
}

static void describe(const struct directory *directory, const struct conf_object *o,
                     const struct mts_identity *own, struct mta_next_hop *out)
{
    const struct conf_object *stack = directory_follow(directory, o, "stack");
    struct conf_gdi gdi;
    struct conf_week week;

    *out = (struct mta_next_hop){
        .dn = o->dn,
        .server = stack ? directory_above(directory, stack, CONF_SERVER) : NULL,
        .size_limit = (uint64_t)conf_int(o, "message-size-limit") * KIB,
        .to_1984 = conf_enum(o, "conformance") == CONF_1984,
        .closed = !conf_bool(o, "enabled") || conf_schedule(o, "schedule", &week) == CONF_NEVER,
        .capabilities = mta_takes_read(o),
        .extensions = conf_enum(o, "extensions"),
        .own_name = conf_str(o, "local-mta-name"),
        .mta_name = conf_str(o, "remote-mta-name"),
        .has_domain = conf_gdi(o, "remote-gdi", &gdi),
        .own_domain_beyond = conf_bool(o, "own-domain-beyond"),
    };
    if (out->has_domain)
        out->domain = mts_gdi_make(gdi.country, gdi.admd, gdi.prmd);
    out->trace = trace_of(o, out, &own->gdi);
}

static const char *address_space(const struct conf_object *o, size_t number, unsigned *cost)
{
    if (number >= conf_count(o, "address-spaces"))
        return NULL;
    *cost = (unsigned)conf_space_cost(o, "address-spaces", number);
    return conf_item(o, "address-spaces", number);
}

static const struct mta_next_hop_ops ops = {.describe = describe, .address_space = address_space};

void x400_describe_next_hops(struct mta *mta)
{
    mta_set_next_hops(mta, &ops);
}

int x400_try_directory(struct directory *directory, const char *server_dn, char *text, size_t size)
{
    return mta_try_directory(&ops, server_dn, directory, text, size);
}
