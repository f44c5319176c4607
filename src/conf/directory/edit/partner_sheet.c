/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the sheet that tells a partner how to reach us, and makes the attributes of a connector
 * from the sheet of a partner (partner_sheet.h). */
#include "conf/directory/edit/partner_sheet.h"

#include "base/json.h"
#include "base/limits.h"
#include "base/words.h"
#include "conf/directory/check/check.h"
#include "conf/directory/edit/naming.h"
#include "conf/schema/normal_form.h"
#include "conf/schema/values.h"
#include "oraddr/attr.h"

#include <stdlib.h>

enum { SHEET_MAX = 16 * 1024, REMARK_COLUMN = 42, SPACE_ARENA = 256 * 1024 };

static const struct key {
    const char *name;
    const char *attribute; /* of the connector, if that takes the value as it is */
    const char *remark;    /* for the person who reads the sheet */
} keys[] = {
    {"mta-name", "remote-mta-name", "name that we send in binds"},
    {"password", NULL, "whether we use one; supplied separately"},
    {"domain", "remote-gdi", "global domain identifier"},
    {"address-spaces", NULL, "route mail for these addresses to us"},
    {"site-space", NULL, "use this instead if you are in our domain"},
    {"hosts", "remote-hosts", "for inbound and outbound connections"},
    {"port", "remote-port", "TCP, RFC 1006"},
    {"t-selector", "outgoing-t-selector", "transport selector"},
    {"s-selector", "outgoing-s-selector", "session selector"},
    {"p-selector", "outgoing-p-selector", "presentation selector"},
    {"protocol", "conformance", "outbound P1 mode; we accept any mode"},
    {"two-way-alternate", "two-way-alternate", "false: monologue"},
    {"tls", NULL, "off, optional or required"},
    {"certificate-name", NULL, "name in our certificate"},
    {"authentication", "authentication", "simple, or strong (signed binds)"},
};
enum { KEYS = sizeof(keys) / sizeof(keys[0]) };

static const char tls_words[] = "off|optional|required"; /* as enum conf_tls */

static const struct conf_object *server_of(const struct directory *directory,
                                           const struct conf_object *stack)
{
    return directory_above(directory, stack, CONF_SERVER);
}

static const json_t *own_domain(const struct directory *directory, const struct conf_object *stack)
{
    const struct conf_object *site = directory_above(directory, stack, CONF_SITE);
    const json_t *gdi = conf_value(server_of(directory, stack), "gdi");

    return gdi ? gdi : conf_value(site, "gdi");
}

/* ---- our own --------------------------------------------------------------------------------- */

static const char *overridden(const struct directory *directory, const struct conf_own_facts *f,
                              const char *of_connector, const char *of_server)
{
    const char *own = f->connector ? conf_str(f->connector, of_connector) : NULL;

    return own ? own : conf_str(server_of(directory, f->stack), of_server);
}

const char *conf_own_password(const struct directory *directory, const struct conf_own_facts *f)
{
    const char *password = overridden(directory, f, "local-mta-password", "mta-password");
    const bool is_strong = f->connector && conf_enum(f->connector, "authentication") == CONF_STRONG;

    return password && *password && !is_strong ? password : NULL;
}

static void add_host(json_t *hosts, const char *host)
{
    for (size_t i = 0; host && i < json_array_size(hosts); i++)
        if (strcmp(json_string_value(json_array_get(hosts, i)), host) == 0)
            return;
    if (host && strcmp(host, "0.0.0.0") != 0 && strcmp(host, "::") != 0)
        json_array_append_new(hosts, json_string(host));
}

static void add_hosts(json_t *hosts, const struct conf_object *stack, const char *attribute)
{
    for (size_t i = 0; i < conf_count(stack, attribute); i++)
        add_host(hosts, conf_item(stack, attribute, i));
}

const struct conf_object *conf_main_stack(const struct directory *directory,
                                          const struct conf_object *server)
{
    const struct conf_object *o = NULL;
    const struct conf_object *first = NULL;

    while ((o = directory_next_within(directory, server, CONF_STACK, o))) {
        if (conf_serves_users(o))
            continue;
        if (conf_count(o, "public-hosts"))
            return o;
        if (!first)
            first = o;
    }
    return first;
}

/* Returns true if `stack` can use the public host names of `other`. A stack with different local
 * addresses may be on a network where those names do not apply. */
static bool is_reached_like(const struct conf_object *stack, const struct conf_object *other)
{
    if (conf_stack_is_on_loopback(stack) || conf_stack_is_on_loopback(other))
        return false;
    if (!conf_count(stack, "local-addresses") || !conf_differs(stack, other, "local-addresses"))
        return true;
    return conf_serves_users(stack) && !conf_count(other, "local-addresses");
}

json_t *conf_public_hosts(const struct directory *directory, const struct conf_object *stack)
{
    const struct conf_object *first = conf_main_stack(directory, server_of(directory, stack));
    const bool inherits_hosts = first && is_reached_like(stack, first);
    const struct conf_object *from[] = {stack, inherits_hosts ? first : stack};
    json_t *hosts = json_array();

    for (size_t i = 0; i < 2 && !json_array_size(hosts); i++)
        add_hosts(hosts, from[i], "public-hosts");
    for (size_t i = 0; i < 2 && !json_array_size(hosts); i++)
        add_hosts(hosts, from[i], "local-addresses");
    return hosts;
}

/* Fills in the hosts of the details. Returns false if the local host name had to stand in for a
 * public host. */
static bool list_hosts(const struct directory *directory, const struct conf_own_facts *f,
                       json_t *hosts)
{
    const bool needs_public_hosts = !x4_json_flag(f->partner_hosts, "suffices");
    bool lacks_public_host;

    if (needs_public_hosts) {
        json_t *public_hosts = conf_public_hosts(directory, f->stack);

        json_array_extend(hosts, public_hosts);
        json_decref(public_hosts);
    }
    lacks_public_host = needs_public_hosts && json_array_size(hosts) == 0;
    if (lacks_public_host)
        add_host(hosts, f->host_name);
    JSON_FOR(host, json_object_get(f->partner_hosts, "hosts"))
        add_host(hosts, json_string_value(host));
    /* The connector may belong to another server, and then only its configuration is known. */
    if (f->connector && !f->partner_hosts && !conf_bool(f->stack, "behind-nat"))
        add_host(hosts, conf_str(f->connector, "local-address"));
    return !lacks_public_host;
}

/* This is a comment, because released versions reject connection details with unknown keys. */
static void print_note(struct buf *out, const char *text, const json_t *hosts)
{
    if (json_array_size(hosts) == 0)
        return;
    buf_printf(out, "# Note: %s", text);
    JSON_FOR_AT(i, host, hosts)
        buf_printf(out, "%s %s", i ? "," : "", json_string_value(host));
    buf_printf(out, ".\n");
}

/* A peer expects the MTA name in a certificate unless it is told another, so that one is best. */
static json_t *certificate_name(const char *names, const char *mta_name)
{
    for (const char *name = names; *name; name += strspn(name, ", ")) {
        const struct slice one = slice_make(name, strcspn(name, ","));

        if (slice_eq_nocase(one, slice_str(mta_name)))
            return json_string(mta_name);
        name += one.len;
    }
    return json_stringn(names, strcspn(names, ","));
}

static void describe_protocols(const struct conf_own_facts *f, json_t *facts)
{
    const struct conf_object *c = f->connector;
    const bool is_normal = !c || conf_enum(c, "conformance") == CONF_1988_NORMAL;
    const bool needs_tls = c && conf_enum(c, "tls") == CONF_TLS_REQUIRED;

    json_object_update_new(
        facts, json_pack("{s:i, s:s*, s:s*, s:s*, s:s, s:b, s:s, s:s}", "port", f->port,
                         "t-selector", conf_str(f->stack, "t-selector"), "s-selector",
                         is_normal ? conf_str(f->stack, "s-selector") : NULL, "p-selector",
                         is_normal ? conf_str(f->stack, "p-selector") : NULL, "protocol",
                         c ? conf_enum_name(c, "conformance") : "1988-normal", "two-way-alternate",
                         c && conf_bool(c, "two-way-alternate"), "tls",
                         needs_tls ? "required" : conf_enum_name(f->stack, "tls"), "authentication",
                         c ? conf_enum_name(c, "authentication") : "simple"));
}

/* The remark goes on the line of the key. The items of a list follow on lines of their own. */
static void print_key(const struct key *key, const json_t *value, struct buf *out)
{
    json_t *one = json_pack("{s:O}", key->name, value);
    char *text = one ? conf_yaml_print(one) : NULL;
    const int len = text ? (int)strcspn(text, "\n") : 0;

    if (text)
        buf_printf(out, "%-*.*s # %s%s", REMARK_COLUMN, len, text, key->remark, text + len);
    else
        buf_fail(out, X4_ENOMEM);
    free(text);
    json_decref(one);
}

bool conf_partner_sheet_print(const struct directory *directory, const struct conf_own_facts *f,
                              struct buf *out)
{
    const char *name = overridden(directory, f, "local-mta-name", "mta-name");
    json_t *domain = conf_domain_text(own_domain(directory, f->stack));
    json_t *facts = json_pack("{s:s, s:b, s:O, s:[O], s:[]}", "mta-name", name, "password",
                              conf_own_password(directory, f) != NULL, "domain", domain,
                              "address-spaces", domain, "hosts");
    const bool knows_hosts = list_hosts(directory, f, json_object_get(facts, "hosts"));
    struct conf_naming naming;

    conf_naming_init(&naming, directory, f->stack->dn, NULL);
    if (*naming.space && !x4_json_text_is(facts, "domain", naming.space))
        json_object_set_new(facts, "site-space", json_string(naming.space));
    describe_protocols(f, facts);
    if (f->certificate_names && *f->certificate_names)
        json_object_set_new(facts, "certificate-name",
                            certificate_name(f->certificate_names, name));
    buf_printf(out,
               "# How to exchange X.400 mail with the MTA %s. Selectors that are not listed may be "
               "empty.\n# With x400d: x400ctl add connector NAME --from THIS-FILE\n",
               name);
    for (size_t i = 0; i < KEYS; i++)
        if (json_object_get(facts, keys[i].name))
            print_key(&keys[i], json_object_get(facts, keys[i].name), out);
    if (x4_json_flag(f->partner_hosts, "suffices"))
        print_note(out, "we also accept connections at",
                   json_object_get(f->partner_hosts, "others"));
    else
        print_note(out, "we currently connect from", json_object_get(f->partner_hosts, "sources"));
    if (!facts)
        buf_fail(out, X4_ENOMEM);
    json_decref(facts);
    json_decref(domain);
    return knows_hosts;
}

/* ---- a partner's ----------------------------------------------------------------------------- */

struct reading {
    const struct directory *directory;
    const struct conf_object *stack;
    struct conf_document sheet;
    json_t *attributes;
    const struct conf_spot *spot;
};

#define REFUSE(r, key, format, ...)                                                                \
    conf_error_add(&(struct conf_spot){(r)->spot->errors, NULL, NULL, NULL},                       \
                   "connection details, line %d: %.64s: " format,                                  \
                   conf_where_line(conf_where_key((r)->sheet.where, key)), key, __VA_ARGS__)

static const json_t *value_of(const struct reading *r, const char *key)
{
    const json_t *value = json_object_get(r->sheet.root, key);

    return json_is_null(value) ? NULL : value;
}

static bool is_given(const struct reading *r, const char *attribute)
{
    return json_object_get(r->attributes, attribute) != NULL;
}

/* Checks a value as that of the connector's attribute, but names the sheet's line if it is wrong.
 * What the operator has given for the attribute comes first. */
static void take(const struct reading *r, const char *key, const char *attribute)
{
    const struct conf_attribute *a = conf_attribute_find(conf_class(CONF_CONNECTOR), attribute);
    struct conf_errors errors;
    const struct conf_spot spot = {.errors = &errors};

    if (!value_of(r, key) || is_given(r, attribute))
        return;
    conf_errors_init(&errors, NULL);
    json_object_set_new(r->attributes, attribute,
                        conf_normal_value(&spot, a, value_of(r, key), NULL, NULL));
    if (errors.count)
        REFUSE(r, key, "%s", errors.item[0].message);
    conf_errors_free(&errors);
}

static void refuse_unknown_keys(const struct reading *r)
{
    struct buf known;

    buf_init(&known, LIMIT_EVENT_TEXT);
    for (size_t i = 0; i < KEYS; i++)
        buf_printf(&known, "%s%s", i ? "|" : "", keys[i].name);
    JSON_FOR_MEMBER(name, value, buf_cstr(&known) ? r->sheet.root : NULL) {
        const struct slice near = words_nearest(buf_cstr(&known), slice_str(name));
        const int i = words_index(buf_cstr(&known), name);

        if (i >= 0 && strcmp(keys[i].name, name) == 0)
            continue;
        if (slice_present(near))
            REFUSE(r, name, "unknown key; did you mean %.*s?", SLICE_ARG(near));
        else
            REFUSE(r, name, "%s",
                   "unknown key; connection details may only describe the partner's MTA");
    }
    buf_free(&known);
}

static void refuse_prefixes(const struct reading *r)
{
    json_t *hosts = conf_list_items(CONF_HOSTS, value_of(r, "hosts"));

    JSON_FOR(host, hosts) {
        if (json_is_string(host) && conf_is_prefix(json_string_value(host)))
            REFUSE(r, "hosts",
                   "%s is an entire network; to accept connections from it, set remote-hosts "
                   "explicitly",
                   json_string_value(host));
    }
    json_decref(hosts);
}

/* Returns how many attributes the space narrows besides those of the domain, or -1 if it does not
 * name exactly that domain. */
static int depth_in(const char *space, const json_t *domain)
{
    static const char *const members[] = {
        [OR_C] = "country", [OR_ADMD] = "admd", [OR_PRMD] = "prmd"};
    struct slice named[OR_PRMD + 1] = {SLICE_NONE};
    struct or_attributes attributes = {.count = 0};
    struct arena arena;
    int depth = 0;

    arena_init(&arena, SPACE_ARENA);
    if (or_attributes_parse(slice_str(space), OR_PARSE_PATTERN, &arena, &attributes, NULL))
        attributes.count = 0;
    for (size_t i = 0; i < attributes.count; i++) {
        if (attributes.items[i].attr <= OR_PRMD)
            named[attributes.items[i].attr] = slice_trim(attributes.items[i].text, " ");
        else if (!slice_eq(attributes.items[i].text, SLICE_LIT("*")))
            depth++;
    }
    for (int attr = OR_C; attr <= OR_PRMD; attr++) {
        const struct slice own =
            slice_trim(slice_str(x4_json_text_or(domain, members[attr], "")), " ");

        if ((own.len || named[attr].len) && !slice_eq_nocase(own, named[attr]))
            depth = -1;
    }
    arena_free(&arena);
    return depth;
}

/* Is the mail for all of this domain, or for this very space, sent to another partner so far? A
 * site of our own domain may take its part from a connector that has the whole. */
static const struct conf_object *find_rival(const struct reading *r, const char *space,
                                            const json_t *domain, bool is_own_domain)
{
    const struct conf_object *o = NULL;

    while (
        (o = directory_next_within(r->directory, directory_above(r->directory, r->stack, CONF_SITE),
                                   CONF_CONNECTOR, o))) {
        for (size_t i = 0; i < conf_count(o, "address-spaces"); i++) {
            const char *taken = conf_item(o, "address-spaces", i);

            if (slice_eq_nocase(slice_str(taken), slice_str(space)) ||
                (!is_own_domain && depth_in(taken, domain) == 0))
                return o;
        }
    }
    return NULL;
}

/* A blank ADMD stands for any, so without a PRMD such a domain names nobody in particular. */
static bool is_country(const json_t *domain)
{
    return !x4_json_text(domain, "prmd") &&
           slice_trim(slice_str(x4_json_text_or(domain, "admd", "")), " ").len == 0;
}

/* In the AMHS, the routing table decides which neighbour gets the mail for a domain. The address
 * spaces that come with the connection details therefore cost more than its main routes. */
static void rank_below_routing_table(const struct reading *r)
{
    JSON_FOR(item, json_object_get(r->attributes, "address-spaces")) {
        if (x4_json_int(item, "cost") < CONF_AFTN_NEIGHBOUR_COST)
            json_object_set_new(item, "cost", json_integer(CONF_AFTN_NEIGHBOUR_COST));
    }
}

static void take_spaces(const struct reading *r)
{
    static const char advice[] = "if this is intended, set address-spaces explicitly";
    const json_t *domain = json_object_get(r->attributes, "remote-gdi");
    json_t *own = conf_domain_text(own_domain(r->directory, r->stack));
    const bool is_own_domain = own && depth_in(json_string_value(own), domain) == 0;
    const char *key = is_own_domain ? "site-space" : "address-spaces";

    json_decref(own);
    if (is_given(r, "address-spaces"))
        return;
    take(r, key, "address-spaces");
    if (!is_own_domain && conf_aftn_is_air_traffic(r->attributes))
        rank_below_routing_table(r);
    if (is_own_domain && !value_of(r, key))
        REFUSE(r, "domain", "this is the local domain, and site-space is not specified; %s",
               advice);
    JSON_FOR(item, json_object_get(r->attributes, "address-spaces")) {
        const char *space = x4_json_text_or(item, "space", "");
        const int depth = depth_in(space, domain);
        const struct conf_object *rival = find_rival(r, space, domain, is_own_domain);

        if (depth < 0)
            REFUSE(r, key, "'%.100s' includes addresses outside the partner's domain; %s", space,
                   advice);
        else if (is_country(domain))
            REFUSE(r, key, "'%.100s' specifies neither a PRMD nor an ADMD; %s", space, advice);
        else if (depth == 0 && is_own_domain)
            REFUSE(r, key, "'%.100s' covers the entire local domain; %s", space, advice);
        else if (rival)
            REFUSE(r, key, "mail for '%.100s' is currently routed to connector %s; %s", space,
                   conf_dn_leaf(rival->dn), advice);
    }
}

/* TLS is used if both sides can. If one insists and the other cannot, the check of the connector
 * says what is missing. */
static void take_tls(const struct reading *r)
{
    const char *word = value_of(r, "tls") ? json_string_value(value_of(r, "tls")) : "off";
    const int theirs = word ? words_index(tls_words, word) : -1, ours = conf_enum(r->stack, "tls");
    const bool is_pinned = is_given(r, "remote-certificates");
    const bool is_able =
        conf_value(r->stack, "certificate") &&
        (conf_value(r->stack, "trust-anchors") || is_given(r, "trust-anchors") || is_pinned);
    const bool is_required = ours == CONF_TLS_REQUIRED || theirs == CONF_TLS_REQUIRED;

    if (theirs < 0)
        REFUSE(r, "tls", "%s", "must be off, optional or required");
    else if (theirs == CONF_TLS_OFF && ours == CONF_TLS_REQUIRED && !is_given(r, "tls"))
        REFUSE(r, "tls", "%s", "the partner does not offer TLS, but the local stack requires it");
    else if (!is_given(r, "tls") && (is_required || (theirs != CONF_TLS_OFF && is_able)))
        json_object_set_new(
            r->attributes, "tls",
            json_string(is_required && ours != CONF_TLS_OFF ? "required" : "outgoing"));
    if (!is_pinned)
        take(r, "certificate-name", "remote-certificate-name");
}

static void expect_password(const struct reading *r)
{
    const char *word = json_string_value(value_of(r, "password"));
    bool has_one = false;

    if (value_of(r, "password") && !(word && conf_parse_bool(word, &has_one)))
        REFUSE(r, "password", "%s",
               "must be true or false; the password itself is exchanged separately");
    else if (has_one && !is_given(r, "remote-mta-password"))
        conf_error_add(
            &(struct conf_spot){r->spot->errors, NULL, r->spot->dn, "remote-mta-password"},
            "missing: the partner uses a password, which you must obtain separately from its "
            "connection details");
}

static void take_all(const struct reading *r)
{
    static const char *const needed[] = {"mta-name", "domain", "hosts"};

    for (size_t i = 0; i < sizeof(needed) / sizeof(needed[0]); i++) {
        if (!value_of(r, needed[i])) {
            conf_error_add(
                &(struct conf_spot){.errors = r->spot->errors},
                "invalid connection details: %s is missing; expected the output of x400ctl partner",
                needed[i]);
            return;
        }
    }
    refuse_unknown_keys(r);
    if (!is_given(r, "remote-hosts"))
        refuse_prefixes(r);
    for (size_t i = 0; i < KEYS; i++)
        if (keys[i].attribute)
            take(r, keys[i].name, keys[i].attribute);
    if (r->spot->errors->count)
        return;
    take_spaces(r);
    take_tls(r);
    expect_password(r);
}

void conf_partner_sheet_import(const struct directory *directory, const struct conf_object *stack,
                               struct slice text, json_t *attributes, const struct conf_spot *spot)
{
    const struct conf_spot whole = {.errors = spot->errors};
    struct reading r = {directory, stack, .attributes = attributes, .spot = spot};
    struct conf_errors errors;

    conf_errors_init(&errors, NULL);
    if (text.len > SHEET_MAX)
        conf_error_add(&whole, "invalid connection details: larger than %d bytes", SHEET_MAX);
    else if (conf_document_parse(text, &r.sheet, &errors) == X4_OK)
        take_all(&r);
    else
        conf_error_add(&whole, "connection details, line %d: %s",
                       errors.count ? errors.item[0].line : 1,
                       errors.count ? errors.item[0].message : "cannot parse the text");
    conf_document_free(&r.sheet);
    conf_errors_free(&errors);
}
