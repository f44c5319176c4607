/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the broker for a queue or a durable subscription, and checks what it has granted. */
#include "prog/x400swim/broker/terminus.h"

#include "gateway/amhs/amhs.h"

#include <proton/codec.h>

/* Each source needs its own name, because ActiveMQ Classic allows one connection for a
 * container-id, and Solace uses only the link's name. Brokers store these names, so their form must
 * not change. */
static int name_subscription(struct terminus *t, const char *prefix)
{
    struct digest digest;

    if (digest_of(slice_str(t->address), &digest))
        return X4_ENOMEM;
    snprintf(t->subscription, sizeof(t->subscription), "%s-%016llx", prefix,
             (unsigned long long)slice_big_endian(slice_make(digest.octets, sizeof(uint64_t))));
    return X4_OK;
}

static bool is_configured(const struct terminus *t, const struct conf_object *gateway)
{
    const bool is_target = t->role == BROKER_SENDER;
    const char *attribute = is_target ? "targets" : "sources";

    for (size_t i = 0; i < conf_count(gateway, attribute); i++) {
        const char *row = conf_item(gateway, attribute, i);

        if (strcmp(is_target ? conf_swim_target_address(row) : row, t->address) == 0)
            return true;
    }
    return false;
}

static int read_object(struct terminus *t, const struct conf_object *gateway, struct why *why)
{
    /* A topic that has just been removed must not be attached again as a queue. */
    if (!is_configured(t, gateway))
        return why_set(why, X4_ENOTFOUND, "it is no longer in use");
    t->kind = conf_swim_kind(gateway, t->address);
    if (t->kind == CONF_SWIM_UNSPECIFIED && t->is_added)
        t->kind = conf_swim_implied_kind(t->address);
    t->subscription[0] = '\0';
    if (t->kind != CONF_SWIM_TOPIC || t->role == BROKER_SENDER)
        return X4_OK;
    if (!conf_str(gateway, "subscription-name")) {
        why_set(why, X4_ECONFIG,
                "a topic needs a durable subscription; set subscription-name=x400swim-%s on the "
                "gateway",
                conf_str(gateway, "default-originator"));
        return why_blame(why, X4_ECONFIG, FAULT_TARGET);
    }
    return name_subscription(t, conf_str(gateway, "subscription-name")) ? why_no_memory(why)
                                                                        : X4_OK;
}

int terminus_read_settings(struct terminus *t, const struct gateway *g, struct why *why)
{
    struct settings *settings = in_force_get(g, why);
    int error;

    if (!settings)
        return X4_ECONFIG;
    error = read_object(t, ((const struct amhs_settings *)settings->derived)->object, why);
    settings_unref(&settings);
    return error;
}

void terminus_request(const struct terminus *t, pn_link_t *link)
{
    pn_terminus_t *terminus =
        t->role == BROKER_SENDER ? pn_link_target(link) : pn_link_source(link);
    const char *capability = t->kind == CONF_SWIM_TOPIC ? "topic" : "queue";

    pn_terminus_set_address(terminus, t->address);
    if (t->kind == CONF_SWIM_UNSPECIFIED)
        return;
    pn_data_put_symbol(pn_terminus_capabilities(terminus),
                       pn_bytes(strlen(capability), capability));
    if (*t->subscription) {
        pn_terminus_set_durability(terminus, PN_CONFIGURATION);
        pn_terminus_set_expiry_policy(terminus, PN_EXPIRE_NEVER);
    }
}

/* ActiveMQ Classic ignores capabilities, and takes the kind from the address. */
int terminus_check_address(const struct terminus *t, struct engine *e)
{
    const struct slice address = slice_str(t->address);
    const bool is_classic = slice_eq(engine_broker_property(e, "product"), SLICE_LIT("ActiveMQ"));

    if (t->kind == CONF_SWIM_UNSPECIFIED || !is_classic)
        return e->error;
    if (slice_has_prefix(address, "temp-queue://") || slice_has_prefix(address, "temp-topic://"))
        return engine_fail(
            e, "does not keep the messages of a temporary address; use a durable queue");
    if (t->kind == CONF_SWIM_TOPIC && !slice_has_prefix(address, "topic://"))
        return engine_fail(e, "is ActiveMQ Classic, which would treat this topic as a queue; write "
                              "the address as topic://NAME");
    return e->error;
}

/* The field has either one symbol or an array. */
static bool has_capability(pn_terminus_t *terminus, const char *name)
{
    pn_data_t *capabilities = pn_terminus_capabilities(terminus);

    pn_data_rewind(capabilities);
    while (pn_data_next(capabilities)) {
        const pn_bytes_t symbol = pn_data_get_symbol(capabilities);

        if (pn_data_type(capabilities) == PN_ARRAY)
            pn_data_enter(capabilities);
        else if (slice_eq(slice_make(symbol.start, symbol.size), slice_str(name)))
            return true;
    }
    return false;
}

static bool is_topic(pn_terminus_t *terminus)
{
    if (pn_terminus_get_distribution_mode(terminus) == PN_DIST_MODE_COPY)
        return true;
    return has_capability(terminus, "topic") && !has_capability(terminus, "queue");
}

int terminus_check_reply(const struct terminus *t, struct engine *e)
{
    const bool is_source = t->role == BROKER_RECEIVER;
    pn_terminus_t *granted =
        is_source ? pn_link_remote_source(e->link) : pn_link_remote_target(e->link);

    if (is_source && pn_link_remote_snd_settle_mode(e->link) == PN_SND_SETTLED)
        return engine_fail(e, "would delete messages before the gateway has accepted them; use the "
                              "address of a durable queue");
    if (t->kind == CONF_SWIM_QUEUE && is_topic(granted))
        return engine_fail(e, "has a topic at this address; use a durable queue, or list the "
                              "address in the gateway's topics");
    if (*t->subscription && pn_terminus_get_durability(granted) == PN_NONDURABLE)
        return engine_fail(
            e,
            "did not grant a durable subscription, so messages would be lost while the gateway is "
            "stopped; subscribe a durable queue to the topic, and use that queue as the source");
    return e->error;
}
