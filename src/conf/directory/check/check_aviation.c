/* SPDX-License-Identifier: Apache-2.0 */
/* Validates the objects for air traffic messages: the gateways to the AFTN and to SWIM, and the
 * routing table. */
#include "conf/directory/check/check.h"
#include "conf/directory/index/index.h"
#include "conf/directory/index/swim.h"
#include "conf/directory/index/typed_address.h"
#include "conf/schema/values.h"

#define WRONG(c, ...) conf_refuse((c)->errors, __VA_ARGS__)

/* Checks the attributes that both kinds of gateway have. `own_address` names the attribute that
 * holds the gateway's AFTN address. */
static void check_gateway(const struct conf_check *c, const struct conf_object *o,
                          const char *own_address)
{
    char why[CONF_WHY];

    if (!conf_is_aftn_address(conf_str(o, own_address)))
        WRONG(c, o, own_address, "must be eight uppercase letters");
    if (!conf_is_oraddr(conf_str(o, "control-position"), why))
        WRONG(c, o, "control-position", "invalid O/R address: %s", why);
    for (size_t i = 0; i < conf_count(o, "extended-recipients"); i++) {
        const char *pattern = conf_item(o, "extended-recipients", i);

        if (strlen(pattern) > AMHS_LETTERS ||
            pattern[strspn(pattern, "ABCDEFGHIJKLMNOPQRSTUVWXYZ*")])
            WRONG(c, o, "extended-recipients",
                  "'%.64s' must be at most eight characters, each an uppercase letter or *",
                  pattern);
    }
}

/* ---- AFTN ------------------------------------------------------------------------------------ */

void conf_check_aftn_gateway(const struct conf_check *c, const struct conf_object *o)
{
    check_gateway(c, o, "aftn-address");
}

/* Each centre is looked for once, and noted in seen. */
static void check_centre(const struct conf_check *c, const struct conf_object *edition,
                         struct slice centre, json_t *seen)
{
    char name[CONF_WHY];

    snprintf(name, sizeof(name), "%.*s", SLICE_ARG(centre));
    if (!*name || json_object_get(seen, name))
        return;
    json_object_set(seen, name, json_true());
    for (const struct conf_object *o = NULL; (o = directory_next(c->directory, CONF_CONNECTOR, o));)
        if (slice_eq_nocase(slice_str(json_string_value(json_object_get(o->json, "aftn-centre"))),
                            centre))
            return;
    WRONG(c, edition, "routes",
          "a connector with aftn-centre=%s is required; if this edition is obsolete, delete it",
          name);
}

void conf_check_aftn_routes(const struct conf_check *c, const struct conf_object *o)
{
    json_t *centres = json_object(), *routed = json_object();

    for (size_t i = 0; i < conf_count(o, "routes"); i++) {
        const char *row = conf_item(o, "routes", i);
        const struct amhs_route r = amhs_route_read(slice_str(row));
        char letters[AMHS_LETTERS + 1] = "";

        if (r.fault) {
            WRONG(c, o, "routes", "%s (in row %s)", r.fault, row);
            continue;
        }
        if (json_object_get(routed, memcpy(letters, r.letters.p, r.letters.len)))
            WRONG(c, o, "routes", "duplicate row for %s", letters);
        json_object_set(routed, letters, json_true());
        check_centre(c, o, r.main, centres);
        check_centre(c, o, r.alternate, centres);
    }
    json_decref(centres);
    json_decref(routed);
}

/* ---- SWIM ------------------------------------------------------------------------------------ */

/* The syntax of an AMQP address depends on the broker, so only obvious mistakes are rejected. */
static bool check_amqp_address(const struct conf_check *c, const struct conf_object *o,
                               const char *attribute, const char *address)
{
    const size_t length = strlen(address);

    if (length == 0 || length > CONF_SWIM_ADDRESS_MAX) {
        WRONG(c, o, attribute, "the AMQP address '%.64s' must be 1 to %d bytes long", address,
              CONF_SWIM_ADDRESS_MAX);
        return false;
    }
    if (address[0] == ' ' || address[length - 1] == ' ') {
        WRONG(c, o, attribute, "the AMQP address '%.64s' must not begin or end with a space",
              address);
        return false;
    }
    return true;
}

/* Adds the AMQP addresses of the valid rows to `addresses`. */
static void check_targets(const struct conf_check *c, const struct conf_object *o,
                          json_t *addresses)
{
    json_t *prefixes = json_object();

    for (size_t i = 0; i < conf_count(o, "targets"); i++) {
        const char *row = conf_item(o, "targets", i);
        const char *address = conf_swim_target_address(row);
        const struct slice prefix = conf_swim_target_prefix(row);
        const bool is_prefix = amhs_is_beginning(prefix) || slice_eq(prefix, slice_str("*"));
        char key[AMHS_LETTERS + 1];

        if (!*address) {
            WRONG(c, o, "targets", "'%.64s' must be PREFIX;ADDRESS, such as LFPYZ;/queues/fpl",
                  row);
            continue;
        }
        if (!is_prefix) {
            WRONG(c, o, "targets",
                  "the prefix in '%.64s' must be one to eight uppercase letters, or *", row);
            continue;
        }
        snprintf(key, sizeof(key), "%.*s", SLICE_ARG(prefix));
        if (json_object_get(prefixes, key))
            WRONG(c, o, "targets", "duplicate row for %s; a prefix can have only one target", key);
        json_object_set(prefixes, key, json_true());
        if (check_amqp_address(c, o, "targets", address))
            json_object_set(addresses, address, json_true());
    }
    if (json_object_size(addresses) > CONF_SWIM_TARGETS_MAX)
        WRONG(c, o, "targets", "has %zu different AMQP addresses; the limit is %d",
              json_object_size(addresses), CONF_SWIM_TARGETS_MAX);
    json_decref(prefixes);
}

static void check_sources(const struct conf_check *c, const struct conf_object *o,
                          const json_t *targets, json_t *sources)
{
    for (size_t i = 0; i < conf_count(o, "sources"); i++) {
        const char *address = conf_item(o, "sources", i);

        if (!check_amqp_address(c, o, "sources", address))
            continue;
        if (json_object_get(sources, address))
            WRONG(c, o, "sources", "%.64s is listed twice", address);
        else if (json_object_get(targets, address))
            WRONG(c, o, "sources",
                  "%.64s is also a target, so the gateway would receive its own messages", address);
        if (conf_swim_kind(o, address) == CONF_SWIM_TOPIC && !conf_str(o, "subscription-name"))
            WRONG(
                c, o, "subscription-name",
                "is required, because the source %.64s is a topic; use a name such as x400swim-%s",
                address, conf_str(o, "default-originator"));
        json_object_set(sources, address, json_true());
    }
}

void conf_check_swim_gateway(const struct conf_check *c, const struct conf_object *o)
{
    json_t *targets = json_object();
    json_t *sources = json_object();

    check_gateway(c, o, "default-originator");
    check_targets(c, o, targets);
    check_sources(c, o, targets, sources);
    for (size_t i = 0; i < conf_count(o, "topics"); i++) {
        const char *address = conf_item(o, "topics", i);

        if (!json_object_get(targets, address) && !json_object_get(sources, address))
            WRONG(c, o, "topics", "%.64s is neither a target nor a source", address);
    }
    json_decref(sources);
    json_decref(targets);
}
