/* SPDX-License-Identifier: Apache-2.0 */
/* Checks rules that concern several attributes or several objects. */
#include "conf/directory/conf_internal.h"
#include "conf/directory/parties.h"
#include "conf/schema/values.h"

#include <stdlib.h>

struct check {
    const struct directory *before, *directory;
    struct conf_errors *errors;
};

struct conf_spot conf_spot_of(const struct slot *slot, const char *name, struct conf_errors *errors)
{
    const json_t *at = name ? conf_where_key(slot->entry->where, name) : NULL;

    return (struct conf_spot){errors, at ? at : slot->entry->where, slot->object.dn, name};
}

#define WRONG(c, slot, name, ...)                                                                  \
    do {                                                                                           \
        struct conf_spot spot_ = conf_spot_of((slot), (name), (c)->errors);                        \
        conf_error_add(&spot_, __VA_ARGS__);                                                       \
    } while (0)

static enum conf_class_id parent_of(enum conf_class_id id)
{
    switch (id) {
    case CONF_ORGANIZATION: return CONF_CLASS_COUNT;
    case CONF_SITE:
    case CONF_ACCOUNT: return CONF_ORGANIZATION;
    case CONF_STACK: return CONF_SERVER;
    case CONF_ALIAS:
    case CONF_MAPPING: return CONF_GATEWAY;
    default: return CONF_SITE;
    }
}

static void check_parent(const struct check *c, const struct slot *slot)
{
    enum conf_class_id id = parent_of(slot->object.class_->id);
    const struct conf_object *removed;

    if (id == CONF_CLASS_COUNT || directory_above(c->directory, &slot->object, id))
        return;
    removed = directory_above(c->before, &slot->object, id);
    if (removed)
        WRONG(c, slot, NULL, "it is below %s, which would be removed", removed->dn);
    else
        WRONG(c, slot, NULL, "its %s does not exist", conf_class(id)->name);
}

static void check_references(const struct check *c, const struct slot *slot)
{
    const struct conf_class *class_ = slot->object.class_;

    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];
        const struct conf_object *target;

        if (a->type != CONF_DN || !conf_str(&slot->object, a->name))
            continue;
        target = directory_follow(c->directory, &slot->object, a->name);
        if (!target && directory_follow(c->before, &slot->object, a->name))
            WRONG(c, slot, a->name, "it needs %s, which would be removed",
                  conf_str(&slot->object, a->name));
        else if (!target)
            WRONG(c, slot, a->name, "there is no object %s", conf_str(&slot->object, a->name));
        else if (target->class_->id != a->refers)
            WRONG(c, slot, a->name, "%s is a %s, it must be a %s", target->dn, target->class_->name,
                  conf_class(a->refers)->name);
    }
}

static void check_selectors(const struct check *c, const struct slot *slot)
{
    static const struct {
        const char *name;
        bool x410; /* allowed in the X.410 modes */
    } selectors[] = {
        {"outgoing-s-selector", false},
        {"outgoing-p-selector", false},
        {"incoming-s-selector", false},
        {"incoming-p-selector", false},
    };

    if (conf_enum(&slot->object, "conformance") == CONF_1988_NORMAL)
        return;
    for (size_t i = 0; i < sizeof(selectors) / sizeof(selectors[0]); i++)
        if (conf_value(&slot->object, selectors[i].name))
            WRONG(c, slot, selectors[i].name, "not allowed with conformance %s",
                  conf_enum_name(&slot->object, "conformance"));
}

/* Is there a host that can be called? Prefixes only identify callers. */
static bool has_callable_host(const struct conf_object *connector)
{
    for (size_t i = 0; i < conf_count(connector, "remote-hosts"); i++)
        if (!conf_is_prefix(conf_item(connector, "remote-hosts", i)))
            return true;
    return false;
}

static void check_stack(const struct check *c, const struct slot *slot)
{
    if (conf_serves_users(&slot->object))
        conf_check_users_stack(c->directory, slot, c->errors);
    if (conf_value(&slot->object, "client-private-key") &&
        !conf_value(&slot->object, "client-certificate"))
        WRONG(c, slot, "client-certificate", "missing, but there is a client-private-key");
    if (conf_value(&slot->object, "certificate"))
        return;
    if (conf_enum(&slot->object, "tls") != CONF_TLS_OFF)
        WRONG(c, slot, "certificate", "missing, but tls is %s",
              conf_enum_name(&slot->object, "tls"));
    else if (conf_value(&slot->object, "private-key"))
        WRONG(c, slot, "certificate", "missing, but there is a private-key");
}

static void check_certificates(const struct check *c, const struct slot *slot,
                               const struct conf_object *stack, const char *needed_by)
{
    const struct conf_object *o = &slot->object;

    if (!conf_value(stack, "certificate"))
        WRONG(c, slot, needed_by, "needs a certificate in its stack");
    if (!conf_value(o, "remote-certificates") && !conf_value(o, "trust-anchors") &&
        !conf_value(stack, "trust-anchors"))
        WRONG(c, slot, needed_by,
              "needs trust-anchors, here or in its stack, or remote-certificates");
}

static void check_connector_tls(const struct check *c, const struct slot *slot)
{
    const struct conf_object *o = &slot->object;
    const struct conf_object *stack = directory_follow(c->directory, o, "stack");
    const bool pinned = conf_value(o, "remote-certificates") != NULL;
    const int tls = conf_enum(o, "tls");

    if (!stack || stack->class_->id != CONF_STACK)
        return;
    if (tls != CONF_TLS_REQUIRED && conf_flags(o, "identify-by") & 1u << CONF_BY_CERTIFICATE)
        WRONG(c, slot, "tls", "must be required, because identify-by contains certificate");
    if (tls != CONF_TLS_REQUIRED && conf_enum(stack, "tls") == CONF_TLS_REQUIRED)
        WRONG(c, slot, "tls", "must be required, because its stack requires TLS");
    if (pinned && (conf_value(o, "trust-anchors") || conf_value(o, "remote-certificate-name")))
        WRONG(c, slot, "remote-certificates", "excludes trust-anchors and remote-certificate-name");
    if (tls == CONF_TLS_OFF)
        return;
    check_certificates(c, slot, stack, "tls");
    if (conf_value(stack, "certificate") && tls == CONF_TLS_REQUIRED &&
        conf_enum(stack, "tls") == CONF_TLS_OFF)
        WRONG(c, slot, "tls", "is required, but its stack has tls: off");
}

static void check_authentication(const struct check *c, const struct slot *slot)
{
    const struct conf_object *o = &slot->object;
    const struct conf_object *stack = directory_follow(c->directory, o, "stack");

    if (conf_enum(o, "authentication") != CONF_STRONG || !stack || stack->class_->id != CONF_STACK)
        return;
    if (conf_enum(o, "conformance") == CONF_1984)
        WRONG(c, slot, "authentication", "the protocol of 1984 has no strong credentials");
    check_certificates(c, slot, stack, "authentication");
}

static void check_collect(const struct check *c, const struct slot *slot)
{
    struct conf_week calls, collections;
    const enum conf_schedule schedule = conf_schedule(&slot->object, "schedule", &calls);
    const enum conf_schedule collect = conf_schedule(&slot->object, "collect", &collections);
    bool meet = schedule != CONF_TIMES || collect != CONF_TIMES;

    if (collect == CONF_NEVER)
        return;
    for (unsigned minute = 0; minute < CONF_WEEK_MINUTES && !meet; minute++)
        meet = conf_week_has(&calls, minute) && conf_week_has(&collections, minute);
    if (!meet || schedule == CONF_REMOTE_INITIATED)
        WRONG(c, slot, "collect", "schedule allows no call at any of these times");
    if (!conf_bool(&slot->object, "two-way-alternate"))
        WRONG(c, slot, "collect",
              "needs two-way-alternate, otherwise the other MTA could not send");
}

static void check_connector(const struct check *c, const struct slot *slot)
{
    const struct conf_object *object = &slot->object;
    const struct conf_object *stack = directory_follow(c->directory, object, "stack");
    unsigned evidence = conf_flags(object, "identify-by");
    struct conf_week week;
    enum conf_schedule schedule = conf_schedule(object, "schedule", &week);

    if (stack && conf_serves_users(stack))
        WRONG(c, slot, "stack", "%s serves users, not MTAs", conf_dn_leaf(stack->dn));
    check_authentication(c, slot);
    check_collect(c, slot);
    check_selectors(c, slot);
    check_connector_tls(c, slot);
    if (evidence == 0)
        WRONG(c, slot, "identify-by", "must list at least one criterion");
    if ((evidence & (1u << CONF_BY_ADDRESS)) && conf_count(object, "remote-hosts") == 0)
        WRONG(c, slot, "remote-hosts", "missing, but identify-by contains address");
    if ((schedule == CONF_ALWAYS || schedule == CONF_TIMES) && conf_bool(object, "enabled") &&
        !has_callable_host(object))
        WRONG(c, slot, "remote-hosts",
              "no host to connect to, which only schedule remote-initiated or never allows");
    if (schedule == CONF_REMOTE_INITIATED && !conf_bool(object, "two-way-alternate"))
        WRONG(c, slot, "schedule",
              "remote-initiated needs two-way-alternate, otherwise nothing could be sent");
    if ((evidence & (1u << CONF_BY_CALLING)) && !conf_value(object, "incoming-t-selector") &&
        !conf_value(object, "outgoing-t-selector"))
        WRONG(c, slot, "identify-by",
              "calling-selectors needs incoming-t-selector or outgoing-t-selector");
}

static void check_server(const struct check *c, const struct slot *slot)
{
    const struct conf_object *site = directory_above(c->directory, &slot->object, CONF_SITE);
    struct conf_gdi gdi;

    if (!conf_gdi(&slot->object, "gdi", &gdi) && !(site && conf_gdi(site, "gdi", &gdi)))
        WRONG(c, slot, "gdi", "missing in the server and in its site");
}

static void check_list(const struct check *c, const struct slot *slot)
{
    const char *owner = conf_str(&slot->object, "owner");
    const struct conf_object *object =
        owner ? conf_party_object(c->directory, &slot->object, owner) : NULL;

    if (strcmp(conf_enum_name(&slot->object, "report-failures-to"), "owner") == 0 && !owner)
        WRONG(c, slot, "owner", "missing, but report-failures-to is owner");
    if (object && object->class_->id == CONF_LIST)
        WRONG(c, slot, "owner", "%s is a list, and reports are not distributed", owner);
}

static void check_mailbox(const struct check *c, const struct slot *slot)
{
    const struct conf_object *o = &slot->object;
    const char *deputy = conf_str(o, "deputy");
    int64_t from, until;

    conf_check_password_hash(slot, c->errors);
    if (deputy && conf_party_object(c->directory, o, deputy) == o)
        WRONG(c, slot, "deputy", "a mailbox cannot be its own deputy");
    if (conf_time(o, "away-from", false, &from) && conf_time(o, "away-until", true, &until) &&
        until <= from)
        WRONG(c, slot, "away-until", "must be after away-from");
}

/* A site may have only one mta-defaults object. */
static void check_defaults(const struct check *c, const struct slot *slot)
{
    const struct conf_object *site = directory_above(c->directory, &slot->object, CONF_SITE);
    const struct conf_object *first = NULL;

    while ((first = directory_next(c->directory, CONF_MTA_DEFAULTS, first)))
        if (site && directory_above(c->directory, first, CONF_SITE) == site)
            break;
    if (first && first != &slot->object)
        WRONG(c, slot, NULL, "the site already has mta-defaults: %s", first->dn);
}

void conf_check_object(const struct directory *before, const struct directory *directory,
                       const struct slot *slot, struct conf_errors *errors)
{
    const struct check c = {before, directory, errors};

    check_parent(&c, slot);
    check_references(&c, slot);
    conf_check_parties(before, directory, slot, errors);
    if (slot->object.class_ == conf_class(CONF_CONNECTOR)) /* not those of other kinds */
        check_connector(&c, slot);
    if (slot->object.class_->id == CONF_LIST)
        check_list(&c, slot);
    if (slot->object.class_->id == CONF_STACK)
        check_stack(&c, slot);
    if (slot->object.class_->id == CONF_MAILBOX)
        check_mailbox(&c, slot);
    if (slot->object.class_->id == CONF_CONTACT)
        conf_check_contact(slot, errors);
    if (slot->object.class_->id == CONF_SERVER)
        check_server(&c, slot);
    if (slot->object.class_->id == CONF_MTA_DEFAULTS)
        check_defaults(&c, slot);
    if (slot->object.class_->id == CONF_ACCOUNT)
        conf_check_account(slot, errors);
    if (slot->object.class_->id == CONF_AFTN_GATEWAY)
        conf_check_aftn_gateway(slot, errors);
}
