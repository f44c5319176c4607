/* SPDX-License-Identifier: Apache-2.0 */
#include "connector/x400/profile/profile.h"

#include "base/units.h"
#include "conf/directory/index/served.h"

#include <stdio.h>

static void load_host(struct x400_host *h, const char *text, uint16_t port)
{
    memset(h, 0, sizeof(*h));
    snprintf(h->name, sizeof(h->name), "%s", text);
    h->is_prefix = io_prefix_parse(text, &h->prefix) == X4_OK;
    h->callable = !h->is_prefix || strchr(text, '/') == NULL;
    if (h->is_prefix && h->callable && io_addr_parse(text, port, &h->found[0]) == X4_OK)
        h->found_count = 1;
}

static void load_hosts(struct x400_profile *p, const struct conf_object *o)
{
    p->host_count = 0;
    for (size_t i = 0; i < conf_count(o, "remote-hosts") && i < X400_HOSTS; i++)
        load_host(&p->host[p->host_count++], conf_item(o, "remote-hosts", i), p->remote_port);
}

/* Properties of the copies for this peer. By default, internal trace information does not leave the
 * domain (R2.13). */
static void load_peer(struct x400_profile *p, const struct conf_object *o,
                      const struct mts_identity *own)
{
    static const enum p1_extensions extensions[] = {
        [CONF_EXTENSIONS_AUTO] = P1_EXTENSIONS_ALL,
        [CONF_EXTENSIONS_ALL] = P1_EXTENSIONS_ALL,
        [CONF_EXTENSIONS_EXPLICIT] = P1_EXTENSIONS_EXPLICIT,
        [CONF_EXTENSIONS_CRITICAL] = P1_EXTENSIONS_CRITICAL,
    };
    const int trace = conf_enum(o, "internal-trace");
    const int sent = conf_enum(o, "extensions");
    struct conf_gdi gdi;

    p->downgrade_content = x400_capabilities(o).downgrade;
    p->remote_gdi_known = conf_gdi(o, "remote-gdi", &gdi);
    p->remote_gdi = p->remote_gdi_known ? mts_gdi_make(gdi.country, gdi.admd, gdi.prmd) : own->gdi;
    p->peer = (struct mta_peer){
        .own = &p->own,
        .same_domain = mts_gdi_equal(&p->remote_gdi, &own->gdi),
        .strip_bilateral = conf_bool(o, "strip-bilateral"),
        .to_1984 = p->mode == STACK_X410_1984,
        .size_limit = (uint64_t)conf_int(o, "message-size-limit") * KIB,
        .internal_trace = P1_INTERNAL_ALL,
        .extensions = extensions[sent],
        .adapt_extensions = sent == CONF_EXTENSIONS_AUTO,
        .adapt_domain = !p->remote_gdi_known && trace == CONF_TRACE_AUTO,
        .looks_foreign = mta_has_only_foreign_spaces(o, &own->gdi),
        .confirms_unread = p->mode == STACK_X410_1988,
    };
    /* A peer that is configured to be in our domain needs the internal trace to detect loops. It
     * gets that from the start, except in X.410 mode, where PP would discard the message. */
    const bool gets_trace_from_start = p->remote_gdi_known && !p->peer.confirms_unread;

    p->peer.adapt_trace = trace == CONF_TRACE_AUTO && p->peer.same_domain && !gets_trace_from_start;
    if (trace == CONF_TRACE_STRIP)
        p->peer.internal_trace = P1_INTERNAL_NONE;
    else if (trace == CONF_TRACE_AUTO && !p->peer.same_domain)
        p->peer.internal_trace = P1_INTERNAL_FLAGGED;
}

static void load_times(struct x400_profile *p, const struct conf_object *o)
{
    const bool limited = conf_value(o, "max-open-retries") != NULL;

    p->max_open_retries = limited ? (int)conf_int(o, "max-open-retries") : MTA_OPENS_UNLIMITED;
    p->max_transfer_retries =
        conf_value(o, "max-transfer-retries") ? (int)conf_int(o, "max-transfer-retries") : -1;
    p->open_interval_ms = conf_int(o, "open-interval") * SECOND_MS;
    p->transfer_interval_ms = conf_int(o, "transfer-interval") * SECOND_MS;
    p->reroutes_deferred = conf_bool(o, "reroute-deferred");
    p->opens_early = !conf_is_set(o, "open-interval");
    p->retries_early =
        !conf_is_set(o, "transfer-interval") && !conf_is_set(o, "max-transfer-retries");
    p->recovery_ms = conf_int(o, "recovery-timeout") * SECOND_MS;
    p->lifetime_ms = conf_int(o, "association-lifetime") * SECOND_MS;
    p->disconnect_ms = conf_int(o, "disconnect-timeout") * SECOND_MS;
    p->threshold = (unsigned)conf_int(o, "threshold");
    p->max_associations = (unsigned)conf_int(o, "max-associations");
    p->urgent_associations = (unsigned)conf_int(o, "urgent-associations");
    p->keeps_order = conf_bool(o, "keep-order");
    p->timeout_ms_per_kib[MTS_URGENT] = conf_int(o, "transfer-timeout-urgent") * SECOND_MS;
    p->timeout_ms_per_kib[MTS_NORMAL] = conf_int(o, "transfer-timeout-normal") * SECOND_MS;
    p->timeout_ms_per_kib[MTS_NON_URGENT] = conf_int(o, "transfer-timeout-non-urgent") * SECOND_MS;
}

static const char *either(const char *a, const char *b)
{
    return a ? a : b;
}

void x400_profile_load(struct x400_profile *p, const struct directory *directory,
                       const struct conf_object *o, const struct conf_object *server,
                       const struct mts_identity *own)
{
    static const char *const outgoing[] = {"outgoing-t-selector", "outgoing-s-selector",
                                           "outgoing-p-selector"};
    static const char *const incoming[] = {"incoming-t-selector", "incoming-s-selector",
                                           "incoming-p-selector"};
    static const enum stack_mode modes[] = {[CONF_1988_NORMAL] = STACK_NORMAL,
                                            [CONF_1988_X410] = STACK_X410_1988,
                                            [CONF_1984] = STACK_X410_1984};
    const struct conf_object *stack = directory_follow(directory, o, "stack");
    const char *address = conf_str(o, "local-address");

    memset(p, 0, sizeof(*p));
    p->object = o;
    p->stack = stack;
    p->tls = (enum conf_tls)conf_enum(o, "tls");
    p->stack_dn = stack ? stack->dn : "";
    p->remote_name = conf_str(o, "remote-mta-name");
    p->remote_password = conf_str(o, "remote-mta-password");
    p->new_password = conf_str(o, "new-remote-mta-password");
    (void)conf_time(o, "old-password-until", true, &p->old_password_until_ms);
    p->local_name = either(conf_str(o, "local-mta-name"), conf_str(server, "mta-name"));
    p->local_password = either(conf_str(o, "local-mta-password"), conf_str(server, "mta-password"));
    p->remote_port = (uint16_t)conf_int(o, "remote-port");
    p->has_local_address = address && io_addr_parse(address, 0, &p->local_address) == X4_OK;
    p->prefers_public_source = stack && !p->has_local_address &&
                               strcmp(conf_str(stack, "connect-from"), "public-address") == 0;
    load_hosts(p, o);
    connector_selectors_load(&p->outgoing, o, outgoing);
    connector_selectors_load(&p->incoming, o, incoming);
    p->evidence = conf_flags(o, "identify-by");
    p->mode = modes[conf_enum(o, "conformance")];
    p->schedule = conf_schedule(o, "schedule", &p->week);
    p->strong = conf_enum(o, "authentication") == CONF_STRONG;
    p->enabled = conf_bool(o, "enabled");
    p->two_way = conf_bool(o, "two-way-alternate");
    p->checkpoint_kib = (unsigned)conf_int(o, "checkpoint-size");
    p->window = (unsigned)conf_int(o, "window-size");
    p->resumes = conf_bool(o, "resume-transfers");
    load_times(p, o);
    p->own = (struct mts_identity){.gdi = own->gdi, .mta_name = slice_str(p->local_name)};
    load_peer(p, o, own);

    const struct conf_object *gateway = conf_gateway_behind(directory, o);

    p->peer.is_gateway = gateway != NULL;
    p->is_local_gateway = gateway && !conf_gateway_is_elsewhere(directory, gateway, server);
    p->is_air_gateway = p->is_local_gateway && gateway->class_->id != CONF_GATEWAY;
    p->may_stay_busy = p->is_air_gateway || p->reroutes_deferred;
}

void x400_profile_keep_addresses(struct x400_profile *p, const struct x400_profile *before)
{
    for (unsigned i = 0; i < p->host_count; i++) {
        struct x400_host *h = &p->host[i];

        for (unsigned k = 0; k < before->host_count && !h->is_prefix; k++) {
            const struct x400_host *old = &before->host[k];

            if (strcmp(h->name, old->name) == 0 && before->remote_port == p->remote_port)
                *h = *old;
        }
    }
}

struct stack_selectors x400_selectors(const struct connector_selectors *s, enum stack_mode mode)
{
    return (struct stack_selectors){
        .tsel = connector_selector_slice(&s->t),
        .ssel = mode == STACK_NORMAL ? connector_selector_slice(&s->s) : SLICE_NONE,
        .psel = mode == STACK_NORMAL ? connector_selector_slice(&s->p) : SLICE_NONE,
    };
}

const char *x400_mode_name(enum stack_mode mode)
{
    static const char *const names[] = {[STACK_NORMAL] = "1988-normal",
                                        [STACK_X410_1988] = "1988-x410",
                                        [STACK_X410_1984] = "1984"};

    return names[mode];
}
