/* SPDX-License-Identifier: Apache-2.0 */
/* Warns about changes to settings that partners or user agents have in their own configuration.
 * Flags in the schema mark those attributes. To determine whether a partner is affected, its
 * connection details are printed before and after the change and compared, so an overridden
 * attribute causes no warning. Neither does a change that only gives partners more options, or that
 * repairs a failing connector. */
#include "management/impact/checks.h"

#include "base/words.h"
#include "conf/directory/edit/naming.h"
#include "conf/directory/edit/partner_sheet.h"
#include "conf/directory/index/served.h"
#include "connector/common/common.h"

#include <strings.h>
#include <sys/utsname.h>

/* ---- partners -------------------------------------------------------------------------------- */

/* Returns the names in the stack's certificate, NULL if it has no certificate, or "" if the file
 * cannot be read. */
static const char *certificate_names(struct impact *h, const struct conf_object *stack)
{
    const char *file = conf_str(stack, "certificate");

    if (!file)
        return NULL;
    if (!json_object_get(h->examined, file))
        json_object_set_new(h->examined, file, trust_certificate_names(h->io, stack));
    return x4_json_text_or(h->examined, file, "");
}

/* Prints the connection details and password for a connector's partner. If connector is NULL,
 * prints the general details for any partner. */
static void print_connection_details(struct impact *h, const struct mta_settings *s,
                                     const struct conf_object *connector, struct buf *out)
{
    struct conf_own_facts facts = {connector ? directory_follow(s->directory, connector, "stack")
                                             : conf_main_stack(s->directory, s->server),
                                   connector};

    if (!facts.stack)
        return;
    facts.certificate_names = certificate_names(h, facts.stack);
    facts.port = (int)conf_int(facts.stack, "port");
    conf_partner_sheet_print(s->directory, &facts, out);
    buf_slice(out, slice_str(conf_own_password(s->directory, &facts)));
    /* At run time the details list only this address, even if it is one of several public ones. */
    if (connector && !conf_bool(facts.stack, "behind-nat"))
        buf_slice(out, slice_str(conf_str(connector, "local-address")));
}

static bool connection_details_differ(struct impact *h, const struct conf_object *before,
                                      const struct conf_object *after)
{
    size_t len;

    buf_reset(&h->key);
    print_connection_details(h, h->before, before, &h->key);
    len = h->key.len;
    print_connection_details(h, h->after, after, &h->key);
    h->is_out_of_memory |= h->key.error != X4_OK;
    return len &&
           !slice_eq(slice_sub(buf_view(&h->key), 0, len), slice_from(buf_view(&h->key), len));
}

/* Describes the partners (or gateways) that a change to the object affects. Returns NULL if there
 * are none. */
static const char *describe_affected(struct impact *h, const struct conf_object *before,
                                     bool gateways)
{
    const struct directory *d = h->before->directory;
    size_t known = 0;
    size_t concerned = 0;

    for (const struct conf_object *old = NULL; (old = directory_next(d, CONF_CONNECTOR, old));) {
        const struct conf_object *now = directory_find(h->after->directory, old->dn);
        const bool leads_to_gateway = conf_gateway_behind(d, old) != NULL;

        if (!now || leads_to_gateway != gateways)
            continue;
        known++;
        if (before->class_->id == CONF_CONNECTOR && before != old)
            continue;
        if (connection_details_differ(h, old, now))
            concerned++;
    }
    if (concerned)
        return arena_printf(&h->arena,
                            gateways ? "%zu gateway%s" : "the partners of %zu connector%s",
                            concerned, concerned == 1 ? "" : "s");
    if (gateways || known)
        return NULL;
    return connection_details_differ(h, NULL, NULL) ? "anyone who has the old details" : NULL;
}

static bool has_partner_in_own_domain(const struct impact *h)
{
    for (size_t i = 0; i < h->after->next_hop_count; i++) {
        const struct mta_next_hop *hop = &h->after->next_hops[i];
        const bool is_in_own_domain =
            hop->has_domain && mts_gdi_equal(&hop->domain, &h->after->identity.gdi);

        if (is_in_own_domain && directory_find(h->before->directory, hop->dn))
            return true;
    }
    return false;
}

/* The site-space in the connection details needs its own check, because it is not an attribute. It
 * is derived from the addresses of most mailboxes. */
void impact_check_site_space(struct impact *h)
{
    const struct mta_settings *s = h->after;
    struct conf_naming then, now;

    if (!has_partner_in_own_domain(h))
        return;
    if (!conf_naming_init(&then, h->before->directory, h->before->server->dn, NULL) ||
        !conf_naming_init(&now, s->directory, s->server->dn, NULL))
        return;
    if (strcasecmp(then.space, now.space) != 0)
        impact_report(h, IMPACT_IDENTITY_CHANGED, now.site,
                      "most addresses now end in %s, but the connection details given to partners "
                      "in our domain specify %s",
                      now.space, then.space);
}

/* ---- user agents ----------------------------------------------------------------------------- */

static bool admits_users(const struct impact *h)
{
    return directory_next_of(h->before->directory, CONF_MARK_ACCESS, NULL) != NULL;
}

static bool has_users(const struct impact *h, const struct conf_object *o)
{
    const struct conf_object *stack = NULL;

    if (o->class_->id == CONF_MAILBOX)
        return conf_enum(o, "access") != CONF_ACCESS_NONE;
    if (!admits_users(h))
        return false;
    if (o->class_->id != CONF_SERVER)
        return conf_serves_users(o);
    while ((stack = directory_next_within(h->before->directory, o, CONF_STACK, stack))) {
        if (conf_serves_users(stack))
            return true;
    }
    return conf_serves_users(o);
}

static bool keeps_all(const json_t *before, const json_t *after)
{
    size_t kept = 0;

    JSON_FOR(old_item, before) {
        JSON_FOR(new_item, after) {
            if (strcasecmp(json_string_value(old_item), json_string_value(new_item)) == 0)
                kept++;
        }
    }
    return kept && kept >= json_array_size(before);
}

/* Returns true if the change only extends a list or grants more access, which cannot break a user
 * agent. */
static bool only_widens(const struct conf_object *before, const struct conf_object *after,
                        const char *name)
{
    if (strcmp(name, "access") != 0)
        return keeps_all(conf_value(before, name), conf_value(after, name));
    if (conf_enum(after, name) == CONF_ACCESS_BOTH)
        return true;
    return conf_enum(before, name) == CONF_ACCESS_SUBMIT &&
           conf_enum(after, name) == CONF_ACCESS_P3;
}

/* ---- changes that do not affect partners ----------------------------------------------------- */

/* Returns true if a source address may be one of our public hosts, from which partners expect our
 * connections. Host names are not resolved here, so a name is assumed to match any address. */
static bool may_be_public(const struct impact *h, const struct conf_object *connector,
                          const char *address)
{
    const struct directory *d = h->after->directory;
    json_t *hosts = conf_public_hosts(d, directory_follow(d, connector, "stack"));
    struct io_addr source, public;
    bool is_possible = false;

    JSON_FOR(host, hosts) {
        const bool is_name = io_addr_parse(json_string_value(host), 0, &public) != X4_OK;

        if (is_name)
            is_possible = true;
        else if (io_addr_parse(address, 0, &source) == X4_OK)
            is_possible |= io_addr_same_host(&source, &public);
    }
    json_decref(hosts);
    return is_possible;
}

/* A stack with optional TLS accepts every partner. A connector that already uses TLS has shown that
 * the partner supports it. */
static bool tls_suits_partners(const struct conf_object *before, const struct conf_object *after)
{
    if (after->class_->id == CONF_STACK)
        return conf_enum(after, "tls") == CONF_TLS_MIXED;
    return conf_enum(before, "tls") != CONF_TLS_OFF && conf_enum(after, "tls") != CONF_TLS_OFF;
}

/* The connection details of a connector with a local-address have named no other address. */
static bool keeps_known_source(const struct impact *h, const struct conf_object *before,
                               const struct conf_object *after)
{
    const char *old_address = conf_str(before, "local-address");
    const char *new_address = conf_str(after, "local-address");
    const struct conf_object *stack = directory_follow(h->after->directory, after, "stack");

    if (!old_address)
        return may_be_public(h, after, new_address);
    if (new_address || (stack && conf_count(stack, "local-addresses") > 1))
        return false;
    return may_be_public(h, after, old_address);
}

/* Returns true if partners can keep using their current connection details after this attribute has
 * changed. */
static bool suits_partners(const struct impact *h, const struct conf_object *before,
                           const struct conf_object *after, const char *name)
{
    if (strcmp(name, "tls") == 0)
        return tls_suits_partners(before, after);
    if (strcmp(name, "certificate") == 0)
        return !conf_value(before, name);
    /* If the partner rejects two-way alternate mode, we fall back to monologue mode. */
    if (strcmp(name, "two-way-alternate") == 0)
        return conf_bool(after, name);
    if (strcmp(name, "local-address") == 0)
        return keeps_known_source(h, before, after);
    if (strcmp(name, "public-hosts") == 0)
        return !conf_count(before, name) || only_widens(before, after, name);
    if (strcmp(name, "local-addresses") == 0)
        return !conf_count(after, name) || only_widens(before, after, name);
    return strcmp(name, "behind-nat") == 0;
}

/* ---- the check ------------------------------------------------------------------------------- */

/* Returns true if the new value of an attribute needs no action from users or partners. */
static bool is_compatible_change(struct impact *h, const struct conf_object *before,
                                 const struct conf_object *after, const struct conf_attribute *a,
                                 enum conf_flag flag)
{
    const bool ignores_case = a->type == CONF_IA5 && !(a->flags & CONF_SECRET);

    if (flag == CONF_USERS && only_widens(before, after, a->name))
        return true;
    if (flag == CONF_PARTNERS && suits_partners(h, before, after, a->name))
        return true;
    if (ignores_case)
        return slice_eq_nocase(slice_str(conf_str(before, a->name)),
                               slice_str(conf_str(after, a->name)));
    /* If the new certificate is unreadable, the old one remains in use. Another warning reports
     * that case. */
    return a->type == CONF_PATH && certificate_names(h, after) && !*certificate_names(h, after);
}

/* Returns the names of the attributes with this flag that differ, or NULL. */
static const char *changed_attributes(struct impact *h, const struct conf_object *before,
                                      const struct conf_object *after, enum conf_flag flag,
                                      const char *except)
{
    const char *names = NULL;

    for (size_t i = 0; i < after->class_->count; i++) {
        const struct conf_attribute *a = &after->class_->attributes[i];

        if (!(a->flags & flag) || !conf_differs(before, after, a->name))
            continue;
        if (words_index(except, a->name) >= 0 || is_compatible_change(h, before, after, a, flag))
            continue;
        names = names ? arena_printf(&h->arena, "%s, %s", names, a->name) : a->name;
    }
    return names;
}

static bool gives_up_public_source(const struct impact *h, const struct conf_object *before,
                                   const struct conf_object *after)
{
    return x4_json_text_is(before->json, "connect-from", "public-address") &&
           conf_differs(before, after, "connect-from") &&
           directory_next(h->after->directory, CONF_CONNECTOR, NULL);
}

static void report_partners(struct impact *h, const struct conf_object *object, const char *names,
                            const char *who)
{
    impact_report(h, IMPACT_IDENTITY_CHANGED, object,
                  "partners rely on its %s, so mail may stop until they update their settings; "
                  "send the new connection details (x400ctl partner) to %s",
                  names, who);
    if (object->class_->id == CONF_CONNECTOR)
        h->is_out_of_memory |=
            json_object_set_new(h->partner_attributes, object->dn, json_string(names)) != 0;
}

/* Returns true if the connector is failing, and one of the named attributes is a suggested
 * cause. */
static bool is_repair(const struct mta *mta, const char *dn, const char *names)
{
    const struct mta_queue *queue = mta_find_queue(mta, dn);
    struct connector_figures connector;

    if (!queue || !connector_figures(queue, &connector))
        return false;
    JSON_FOR(field, json_object_get(connector.failure, "fields")) {
        for (struct slice rest = slice_str(names); rest.len;) {
            const struct slice name = slice_trim(slice_take_until(&rest, ','), " ");

            if (slice_eq(name, slice_str(json_string_value(field))))
                return true;
        }
    }
    return false;
}

void impact_drop_repair_warnings(struct impact *h, const struct mta *mta)
{
    json_t *warnings = h->warnings[IMPACT_IDENTITY_CHANGED];

    /* A change to this many objects is unlikely to be a repair. */
    if (h->unlisted[IMPACT_IDENTITY_CHANGED])
        return;
    for (size_t i = json_array_size(warnings); i-- > 0;) {
        const char *dn = x4_json_text(json_array_get(warnings, i), "object");
        const char *names = x4_json_text(h->partner_attributes, dn);

        if (names && is_repair(mta, dn, names))
            json_array_remove(warnings, i);
    }
}

static void check_removed_stack(struct impact *h, const struct conf_object *stack)
{
    if (conf_serves_users(stack) || directory_next(h->before->directory, CONF_CONNECTOR, NULL))
        impact_report(h, IMPACT_IDENTITY_CHANGED, stack,
                      "clients of this stack will no longer be able to connect");
}

static bool narrows_local_addresses(const struct conf_object *before,
                                    const struct conf_object *after)
{
    if (after->class_->id != CONF_STACK || conf_serves_users(before))
        return false;
    return conf_count(after, "local-addresses") && !only_widens(before, after, "local-addresses");
}

static bool changes_drop_folder_address(const struct conf_object *before,
                                        const struct conf_object *after)
{
    if (after->class_->id != CONF_MAILBOX || !conf_served_by(before))
        return false;
    return !only_widens(before, after, "addresses") ||
           strcasecmp(conf_recipient_address(before), conf_recipient_address(after)) != 0;
}

static void check_user_attributes(struct impact *h, const struct conf_object *before,
                                  const struct conf_object *after)
{
    const char *names = changed_attributes(h, before, after, CONF_USERS, "");

    if (names)
        impact_report(
            h, IMPACT_IDENTITY_CHANGED, after,
            "user agents rely on its %s, and may be unable to connect until they are reconfigured",
            names);
}

static void check_gateway_attributes(struct impact *h, const struct conf_object *before,
                                     const struct conf_object *after)
{
    static const char not_in_node_files[] =
        "public-hosts|local-addresses|local-address|behind-nat|gdi|conformance|two-way-alternate";
    const char *names = changed_attributes(h, before, after, CONF_PARTNERS, not_in_node_files);
    const char *gateways = names ? describe_affected(h, before, true) : NULL;

    if (gateways)
        impact_report(h, IMPACT_IDENTITY_CHANGED, after,
                      "gateways rely on its %s; update the node configuration file of %s, then "
                      "restart each gateway",
                      names, gateways);
}

static void check_partner_attributes(struct impact *h, const struct conf_object *before,
                                     const struct conf_object *after)
{
    const char *names = changed_attributes(h, before, after, CONF_PARTNERS, "");

    if (!names)
        return;
    if (CONF_TRANSFER_CLASSES & (1u << after->class_->id)) {
        const char *partners = describe_affected(h, before, false);

        if (partners)
            report_partners(h, after, names, partners);
    } else {
        impact_report(h, IMPACT_IDENTITY_CHANGED, after,
                      "senders use its %s to address mail, so their replies may no longer arrive",
                      names);
    }
    check_gateway_attributes(h, before, after);
}

void impact_check_identity(struct impact *h, const struct conf_object *before,
                           const struct conf_object *after)
{
    if (before && !after && before->class_->id == CONF_STACK)
        check_removed_stack(h, before);
    if (!before || !after)
        return;
    if (narrows_local_addresses(before, after))
        impact_report(
            h, IMPACT_IDENTITY_CHANGED, after,
            "clients can no longer connect to addresses that are not in local-addresses; gateways "
            "connect to 127.0.0.1 unless mta is set differently in their node configuration files");
    if (gives_up_public_source(h, before, after))
        impact_report(h, IMPACT_IDENTITY_CHANGED, after,
                      "connections may no longer come from our public address, so partners may "
                      "refuse them");
    if (changes_drop_folder_address(before, after))
        impact_report(h, IMPACT_IDENTITY_CHANGED, after,
                      "drop folder partners rely on this mailbox's address; inform them before you "
                      "change it");
    if (has_users(h, before))
        check_user_attributes(h, before, after);
    if (!conf_serves_users(before))
        check_partner_attributes(h, before, after);
}

/* Warns if the certificate does not cover a host that users connect to. Without public hosts, users
 * are given the local host name. IPv6 addresses, which have many notations, and truncated lists of
 * certificate names are not checked. */
static void check_certificate(struct impact *h, const struct conf_object *stack,
                              const json_t *hosts)
{
    const char *names = certificate_names(h, stack);
    const char *name_list = names && *names ? arena_printf(&h->arena, ", %s,", names) : NULL;
    const size_t host_count = json_array_size(hosts) ? json_array_size(hosts) : 1;
    struct utsname machine;

    if (!name_list || uname(&machine) != 0)
        return;
    for (size_t i = 0; i < host_count; i++) {
        const char *host = json_string_value(json_array_get(hosts, i));
        const char *name = host ? host : machine.nodename;
        const char *list_entry = arena_printf(&h->arena, ", %s,", name);

        if (!list_entry || strpbrk(list_entry, ":/") || strstr(name_list, "..."))
            continue;
        if (!strcasestr(name_list, list_entry))
            impact_report(h, IMPACT_IDENTITY_CHANGED, stack,
                          "users are instructed to connect to %s, but the certificate is for %s; "
                          "replace the certificate, or set public-hosts",
                          name, names);
    }
}

/* A stack for user agents may inherit its public hosts from another stack, so it is checked even if
 * it is unchanged. */
void impact_check_users_hosts(struct impact *h)
{
    const struct conf_object *o = NULL;

    while ((o = directory_next_within(h->after->directory, h->after->server, CONF_STACK, o))) {
        const struct conf_object *old = directory_find(h->before->directory, o->dn);
        json_t *then = old ? conf_public_hosts(h->before->directory, old) : NULL;
        json_t *now = conf_public_hosts(h->after->directory, o);
        const bool is_same = json_equal(then, now);
        const bool is_examined = conf_serves_users(o) && !h->renamed;
        const bool had_users = is_examined && old && admits_users(h);
        const bool users_lose_host = had_users && !is_same && !keeps_all(then, now);
        const bool uses_tls = is_examined && conf_enum(o, "tls") != CONF_TLS_OFF;

        if (users_lose_host && !changed_attributes(h, old, o, CONF_USERS, ""))
            impact_report(h, IMPACT_IDENTITY_CHANGED, o,
                          "the host name that users are instructed to connect to will also change");
        if (uses_tls && (!is_same || changed_attributes(h, old, o, CONF_CALLERS, "")))
            check_certificate(h, o, now);
        json_decref(then);
        json_decref(now);
    }
}
