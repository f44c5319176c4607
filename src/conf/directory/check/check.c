/* SPDX-License-Identifier: Apache-2.0 */
/* Checks rules that concern several attributes or several objects. It checks only the objects that
 * have changed and those that may depend on them, because checking all would make every change to a
 * large directory slow. */
#include "conf/directory/check/check.h"
#include "base/working_days.h"
#include "conf/directory/index/index.h"
#include "conf/directory/index/typed_address.h"
#include "conf/schema/values.h"

#define WRONG(c, ...) conf_refuse((c)->errors, __VA_ARGS__)

/* CONF_CLASS_COUNT: it has none. */
static enum conf_class_id parent_of(enum conf_class_id id)
{
    switch (id) {
    case CONF_NODE:
    case CONF_ORGANIZATION: return CONF_CLASS_COUNT;
    case CONF_SITE:
    case CONF_ACCOUNT: return CONF_ORGANIZATION;
    case CONF_STACK: return CONF_SERVER;
    case CONF_ALIAS:
    case CONF_MAPPING: return CONF_GATEWAY;
    default: return CONF_SITE;
    }
}

static void check_parent(const struct conf_check *c, const struct conf_object *o,
                         enum conf_class_id id)
{
    const struct conf_object *removed;

    if (id == CONF_CLASS_COUNT || directory_above(c->directory, o, id))
        return;
    removed = directory_above(c->before, o, id);
    if (removed)
        WRONG(c, o, NULL, "this object belongs to %s, which would be removed", removed->dn);
    else
        WRONG(c, o, NULL, "the parent %s does not exist", conf_class(id)->name);
}

static void check_references(const struct conf_check *c, const struct conf_object *o)
{
    const struct conf_class *class_ = o->class_;

    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];
        const struct conf_object *target;

        if (a->type != CONF_DN || !conf_str(o, a->name))
            continue;
        target = directory_follow(c->directory, o, a->name);
        if (!target && directory_follow(c->before, o, a->name))
            WRONG(c, o, a->name, "refers to %s, which would be removed", conf_str(o, a->name));
        else if (!target)
            WRONG(c, o, a->name, "object %s does not exist", conf_str(o, a->name));
        else if (target->class_->id != a->refers)
            WRONG(c, o, a->name, "%s has class %s, expected %s", target->dn, target->class_->name,
                  conf_class(a->refers)->name);
    }
}

static void check_selectors(const struct conf_check *c, const struct conf_object *o)
{
    static const char *const selectors[] = {"outgoing-s-selector", "outgoing-p-selector",
                                            "incoming-s-selector", "incoming-p-selector"};

    if (conf_enum(o, "conformance") == CONF_1988_NORMAL)
        return;
    for (size_t i = 0; i < sizeof(selectors) / sizeof(selectors[0]); i++)
        if (conf_value(o, selectors[i]))
            WRONG(c, o, selectors[i], "not allowed with conformance %s",
                  conf_enum_name(o, "conformance"));
}

/* Is there a host that can be called? Prefixes only identify callers. */
static bool has_callable_host(const struct conf_object *connector)
{
    for (size_t i = 0; i < conf_count(connector, "remote-hosts"); i++)
        if (!conf_is_prefix(conf_item(connector, "remote-hosts", i)))
            return true;
    return false;
}

static void check_stack(const struct conf_check *c, const struct conf_object *o)
{
    if (conf_serves_users(o))
        conf_check_users_stack(c, o);
    if (conf_value(o, "client-private-key") && !conf_value(o, "client-certificate"))
        WRONG(c, o, "client-certificate", "required when client-private-key is set");
    if (conf_value(o, "certificate"))
        return;
    if (conf_enum(o, "tls") != CONF_TLS_OFF)
        WRONG(c, o, "certificate", "must be set when tls is '%s'", conf_enum_name(o, "tls"));
    else if (conf_value(o, "private-key"))
        WRONG(c, o, "certificate", "required when private-key is set");
}

static void check_certificates(const struct conf_check *c, const struct conf_object *o,
                               const struct conf_object *stack, const char *needed_by)
{
    if (!conf_value(stack, "certificate"))
        WRONG(c, o, needed_by, "requires a certificate on the connector's stack");
    if (!conf_value(o, "remote-certificates") && !conf_value(o, "trust-anchors") &&
        !conf_value(stack, "trust-anchors"))
        WRONG(
            c, o, needed_by,
            "requires either trust-anchors (on the connector or its stack) or remote-certificates");
}

static void check_connector_tls(const struct conf_check *c, const struct conf_object *o)
{
    const struct conf_object *stack = directory_follow(c->directory, o, "stack");
    const bool pinned = conf_value(o, "remote-certificates") != NULL;
    const int tls = conf_enum(o, "tls");

    if (!stack || stack->class_->id != CONF_STACK)
        return;
    if (tls != CONF_TLS_REQUIRED && conf_flags(o, "identify-by") & 1u << CONF_BY_CERTIFICATE)
        WRONG(c, o, "tls", "must be set to 'required' when identify-by includes 'certificate'");
    if (tls != CONF_TLS_REQUIRED && conf_enum(stack, "tls") == CONF_TLS_REQUIRED)
        WRONG(c, o, "tls", "must be set to 'required' because the connector's stack requires TLS");
    if (pinned && (conf_value(o, "trust-anchors") || conf_value(o, "remote-certificate-name")))
        WRONG(c, o, "remote-certificates",
              "cannot be combined with trust-anchors or remote-certificate-name");
    if (tls == CONF_TLS_OFF)
        return;
    check_certificates(c, o, stack, "tls");
    if (conf_value(stack, "certificate") && tls == CONF_TLS_REQUIRED &&
        conf_enum(stack, "tls") == CONF_TLS_OFF)
        WRONG(c, o, "tls", "cannot be 'required' while TLS is off on the connector's stack");
}

static void check_authentication(const struct conf_check *c, const struct conf_object *o)
{
    const struct conf_object *stack = directory_follow(c->directory, o, "stack");

    if (conf_enum(o, "authentication") != CONF_STRONG || !stack || stack->class_->id != CONF_STACK)
        return;
    if (conf_enum(o, "conformance") == CONF_1984)
        WRONG(c, o, "authentication", "the 1984 protocol does not support strong authentication");
    check_certificates(c, o, stack, "authentication");
}

static void check_collect(const struct conf_check *c, const struct conf_object *o)
{
    struct conf_week calls, collections;
    const enum conf_schedule schedule = conf_schedule(o, "schedule", &calls);
    const enum conf_schedule collect = conf_schedule(o, "collect", &collections);
    bool meet = schedule != CONF_TIMES || collect != CONF_TIMES;

    if (collect == CONF_NEVER)
        return;
    for (unsigned minute = 0; minute < CONF_WEEK_MINUTES && !meet; minute++)
        meet = conf_week_has(&calls, minute) && conf_week_has(&collections, minute);
    if (!meet || schedule == CONF_REMOTE_INITIATED)
        WRONG(c, o, "collect",
              "the schedule does not allow outbound connections at any of these times");
    if (!conf_bool(o, "two-way-alternate"))
        WRONG(c, o, "collect",
              "requires two-way-alternate, so that the remote MTA can send over our connection");
}

static void check_connector(const struct conf_check *c, const struct conf_object *o)
{
    const struct conf_object *stack = directory_follow(c->directory, o, "stack");
    unsigned evidence = conf_flags(o, "identify-by");
    struct conf_week week;
    enum conf_schedule schedule = conf_schedule(o, "schedule", &week);

    if (stack && conf_serves_users(stack))
        WRONG(c, o, "stack", "%s serves users, not MTAs", conf_dn_leaf(stack->dn));
    check_authentication(c, o);
    check_collect(c, o);
    check_selectors(c, o);
    check_connector_tls(c, o);
    for (size_t i = 0; i < conf_count(o, "aftn-routes"); i++) {
        if (!amhs_is_beginning(slice_str(conf_item(o, "aftn-routes", i))))
            WRONG(c, o, "aftn-routes", "'%.64s' must be one to eight uppercase letters",
                  conf_item(o, "aftn-routes", i));
    }
    if (!conf_str(o, "new-remote-mta-password") != !conf_str(o, "old-password-until"))
        WRONG(c, o, "old-password-until",
              "must be set and removed together with new-remote-mta-password");
    if (evidence == 0)
        WRONG(c, o, "identify-by", "must list at least one criterion");
    if ((evidence & (1u << CONF_BY_ADDRESS)) && conf_count(o, "remote-hosts") == 0)
        WRONG(c, o, "remote-hosts", "required when identify-by includes 'address'");
    if ((schedule == CONF_ALWAYS || schedule == CONF_TIMES) && conf_bool(o, "enabled") &&
        !has_callable_host(o))
        WRONG(c, o, "remote-hosts",
              "a host to connect to is required unless schedule is 'remote-initiated' or 'never'");
    if (schedule == CONF_REMOTE_INITIATED && !conf_bool(o, "two-way-alternate"))
        WRONG(c, o, "schedule",
              "remote-initiated requires two-way-alternate; otherwise no mail can be sent");
    if ((evidence & (1u << CONF_BY_CALLING)) && !conf_value(o, "incoming-t-selector") &&
        !conf_value(o, "outgoing-t-selector"))
        WRONG(c, o, "identify-by",
              "calling-selectors requires incoming-t-selector or outgoing-t-selector");
}

static void check_server(const struct conf_check *c, const struct conf_object *o)
{
    const struct conf_object *site = directory_above(c->directory, o, CONF_SITE);
    struct conf_gdi gdi;
    struct working_days days;

    if (!working_days_parse(conf_str(o, "working-days"), &days))
        WRONG(c, o, "working-days", "'%s' is not allowed: " WORKING_DAYS_EXPECTED,
              conf_str(o, "working-days"));
    if (!conf_gdi(o, "gdi", &gdi) && !(site && conf_gdi(site, "gdi", &gdi)))
        WRONG(c, o, "gdi", "must be set on the server or on its site");
}

static void check_list(const struct conf_check *c, const struct conf_object *o)
{
    const char *owner = conf_str(o, "owner");
    const struct conf_object *object = owner ? conf_party_object(c->directory, o, owner) : NULL;

    if (strcmp(conf_enum_name(o, "report-failures-to"), "owner") == 0 && !owner)
        WRONG(c, o, "owner", "required when report-failures-to is 'owner'");
    if (object && object->class_->id == CONF_LIST)
        WRONG(c, o, "owner", "%s is a list, and lists cannot receive reports", owner);
}

static void check_deputy(const struct conf_check *c, const struct conf_object *o, const char *name)
{
    const char *deputy = conf_str(o, name);

    if (deputy && conf_party_object(c->directory, o, deputy) == o)
        WRONG(c, o, name, "a mailbox cannot forward to itself");
}

static void check_mailbox(const struct conf_check *c, const struct conf_object *o)
{
    int64_t from, until;

    conf_check_password_hash(c, o);
    check_deputy(c, o, "deputy");
    check_deputy(c, o, "away-deputy");
    if (conf_time(o, "away-from", false, &from) && conf_time(o, "away-until", true, &until) &&
        until <= from)
        WRONG(c, o, "away-until", "must be after away-from");
}

const struct conf_object *conf_site_defaults(const struct directory *directory,
                                             const struct conf_object *object)
{
    const struct conf_object *site = directory_above(directory, object, CONF_SITE), *o = NULL;

    while (site && (o = directory_next(directory, CONF_MTA_DEFAULTS, o)))
        if (conf_dn_is_below(o->dn, site->dn))
            break;
    return o;
}

/* A site may have only one mta-defaults object. */
static void check_defaults(const struct conf_check *c, const struct conf_object *o)
{
    const struct conf_object *first = conf_site_defaults(c->directory, o);

    if (first && first != o)
        WRONG(c, o, NULL, "the site already has mta-defaults: %s", first->dn);
}

static const struct {
    conf_rule_fn *check;
    unsigned reads; /* the classes of the other objects that check() looks at */
} rules[CONF_CLASS_COUNT] = {
    [CONF_MTA_DEFAULTS] = {check_defaults, 1u << CONF_MTA_DEFAULTS},
    [CONF_SERVER] = {check_server, 1u << CONF_SITE},
    [CONF_STACK] = {check_stack, 1u << CONF_STACK},
    [CONF_CONNECTOR] = {check_connector, 1u << CONF_STACK},
    [CONF_MAILBOX] = {check_mailbox},
    [CONF_LIST] = {check_list},
    [CONF_CONTACT] = {conf_check_contact},
    [CONF_ACCOUNT] = {conf_check_account},
    [CONF_AFTN_GATEWAY] = {conf_check_aftn_gateway},
    [CONF_AFTN_TABLES] = {conf_check_aftn_routes, 1u << CONF_CONNECTOR},
    [CONF_SWIM_GATEWAY] = {conf_check_swim_gateway},
    [CONF_RULE] = {conf_check_mail_rule, CONF_RECIPIENT_CLASSES | 1u << CONF_CONNECTOR},
};

static void check_object(const struct conf_check *c, const struct conf_object *o)
{
    const enum conf_class_id id = o->class_->id;

    check_parent(c, o, parent_of(id));
    check_references(c, o);
    conf_check_parties(c, o);
    if (rules[id].check && o->class_ == conf_class(id)) /* not connectors of other kinds */
        rules[id].check(c, o);
}

static void check_change(void *ctx, void *before, void *after)
{
    struct conf_check *c = ctx;
    const struct conf_object *o = after ? after : before;

    c->changed |= 1u << o->class_->id;
    if (after) {
        check_object(c, o);
    } else {
        c->removed |= 1u << o->class_->id;
        conf_dependents_add(&c->dependents, o);
    }
}

/* Classes whose objects must all be checked, because they may depend on those that have changed. */
static unsigned dependent_classes(const struct conf_check *c)
{
    unsigned classes = 0;

    for (const struct conf_class *class_ = NULL; (class_ = conf_next_class(class_)) != NULL;) {
        if ((c->changed & rules[class_->id].reads) || (c->removed & 1u << parent_of(class_->id)))
            classes |= 1u << class_->id;
    }
    return classes;
}

static void check_if_unchanged(void *ctx, const struct conf_object *o)
{
    const struct conf_check *c = ctx;

    if (directory_find(c->directory, o->dn) == o) /* The others have just been checked. */
        check_object(c, o);
}

void conf_check_changes(const struct directory *before, const struct directory *after,
                        struct conf_errors *errors)
{
    struct conf_check c = {before, after, errors};

    conf_dependents_init(&c.dependents, before);
    sorted_compare(&before->objects, &after->objects, 0, check_change, &c);
    if (c.changed & 1u << CONF_ACCOUNT)
        conf_check_administrators(&c);
    c.dependents.classes |= dependent_classes(&c);
    if (conf_dependents_visit(&c.dependents, check_if_unchanged, &c) != X4_OK)
        conf_error_add(&(struct conf_spot){errors}, "out of memory");
}
