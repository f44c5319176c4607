/* SPDX-License-Identifier: Apache-2.0 */
/* Predicts what x400d would do with a copy of a message, from its answers to /v1/route. */
#include "prog/x400aftn/position/amhs_check.h"

#include "conf/directory/index/aftn.h"
#include "gateway/amhs/amhs.h"
#include "gateway/settings/api.h"

enum {
    NAME_SIZE = 256, /* an upper estimate for a name in the heading of the converted message */
    SIZE_STEP = 256, /* Sizes are rounded up, so that similar messages share an answer. */
};

#define OBSTACLE(...) why_set(why, X4_ESTATE, __VA_ARGS__)
#define UNMAPPED      "%.*s has no mapping in the address tables"

void amhs_check_begin(struct amhs_check *c, const struct gateway *g)
{
    struct why why;

    *c = (struct amhs_check){g, in_force_get(g, &why), json_object()};
    c->is_unanswered = !c->settings || !g->api;
}

void amhs_check_end(struct amhs_check *c)
{
    settings_unref(&c->settings);
    json_decref(c->routes);
    json_decref(c->gateways);
}

/* ---- addresses ------------------------------------------------------------------------------- */

static int map(const struct amhs_check *c, struct slice letters, struct arena *arena,
               struct amhs_mapped *out)
{
    const struct amhs_settings *s = c->settings ? c->settings->derived : NULL;

    if (!s)
        return X4_ECONFIG;
    return amhs_to_or(conf_aftn_edition(s->directory, clock_wall_ms()).tables, letters, arena, out);
}

static bool is_mapped(const struct amhs_check *c, struct slice letters)
{
    struct amhs_mapped mapped;
    struct arena arena;
    int error;

    arena_init(&arena, POSITION_ARENA);
    error = map(c, letters, &arena, &mapped);
    arena_free(&arena);
    return error == X4_OK;
}

int amhs_check_mapping(const struct amhs_check *c, const struct aftn_message *m, struct why *why)
{
    if (!is_mapped(c, m->originator))
        return OBSTACLE(UNMAPPED, SLICE_ARG(m->originator));
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (is_mapped(c, m->addressees[i]))
            return X4_OK;
    }
    return OBSTACLE(UNMAPPED, SLICE_ARG(m->addressees[0]));
}

/* ---- routes ---------------------------------------------------------------------------------- */

/* Returns a borrowed RouteAnswer, or NULL. After one failure x400d is not asked again, because each
 * attempt may take seconds. */
static const json_t *route_of(struct amhs_check *c, const struct aftn_message *m,
                              struct slice addressee)
{
    const size_t estimate = m->text.len + NAME_SIZE * (m->addressee_count + 1);
    const struct api_ats_message message = {m->priority, (estimate / SIZE_STEP + 1) * SIZE_STEP};
    struct amhs_mapped from, to;
    struct arena arena;
    struct why key;
    json_t *route;

    why_set(&key, X4_OK, "%.*s %.*s %.*s %zu", SLICE_ARG(m->priority), SLICE_ARG(m->originator),
            SLICE_ARG(addressee), message.size);
    route = json_object_get(c->routes, key.text);
    if (route || c->is_unanswered)
        return route;
    arena_init(&arena, POSITION_ARENA);
    if (!map(c, m->originator, &arena, &from) && !map(c, addressee, &arena, &to)) {
        const struct api_question question = {&to.name.address, &from.name.address,
                                              c->settings->connector};

        c->is_unanswered = api_route_ats_message(c->g->api, &question, message, &route) != X4_OK;
    }
    arena_free(&arena);
    return json_object_set_new(c->routes, key.text, route) ? NULL : route;
}

static int check_originator(const struct aftn_message *m, const json_t *route, struct why *why)
{
    if (!x4_json_flag(route, "originator-refused"))
        return X4_OK;
    return OBSTACLE("x400d would reject the copy, because %.*s is not among the originators of the "
                    "gateway's connector",
                    SLICE_ARG(m->originator));
}

/* A bounce of such a message comes back to the gateway, so x400d's silence is no obstacle. */
int amhs_check_relay(struct amhs_check *c, const struct aftn_message *m, struct why *why)
{
    if (amhs_check_mapping(c, m, why))
        return X4_ESTATE;
    for (size_t i = 0; i < m->addressee_count; i++) {
        const json_t *route = route_of(c, m, m->addressees[i]);

        if (check_originator(m, route, why))
            return X4_ESTATE;
        if (x4_json_text(route, "no-route") && !x4_json_text(route, "default-recipient"))
            return OBSTACLE("the copy for %.*s would bounce: %s", SLICE_ARG(m->addressees[i]),
                            x4_json_text(route, "no-route"));
    }
    return X4_OK;
}

static bool cannot_send(const json_t *gateway)
{
    if (!x4_json_text_is(gateway, "state", "blocked"))
        return x4_json_text_is(gateway, "state", "stopped");
    JSON_FOR(fault, json_object_get(gateway, "faults")) {
        if (!x4_json_text_is(fault, "direction", "in"))
            return true;
    }
    return false;
}

/* Routing notices the failure of a gateway only when it has mail for that gateway. */
static bool leads_to_failed_gateway(struct amhs_check *c, const char *connector)
{
    struct why why;

    if (!c->gateways)
        (void)api_get(c->g->api, "/v1/gateways", &c->gateways, &why);
    JSON_FOR(gateway, c->gateways) {
        if (conf_dn_equal(x4_json_text_or(gateway, "connector", ""), connector))
            return cannot_send(gateway);
    }
    return false;
}

static int check_alternate(struct amhs_check *c, const struct aftn_message *m, struct slice to,
                           struct why *why)
{
    const json_t *route = route_of(c, m, to);
    const char *chosen = x4_json_text(route, "chosen");
    const bool is_failing = json_is_false(json_object_get(route, "sending"));

    if (!route)
        return OBSTACLE("x400d has not answered the query for a route to %.*s", SLICE_ARG(to));
    if (check_originator(m, route, why))
        return X4_ESTATE;
    if (!chosen)
        return OBSTACLE("there is no alternate route to %.*s (%s)", SLICE_ARG(to),
                        x4_json_text_or(route, "no-route", ""));
    if (c->settings->connector && conf_dn_equal(chosen, c->settings->connector))
        return OBSTACLE("the route to %.*s leads back to this circuit", SLICE_ARG(to));
    if (is_failing || leads_to_failed_gateway(c, chosen))
        return OBSTACLE("the alternate route to %.*s, over the connector %s, is not working",
                        SLICE_ARG(to), conf_dn_leaf(chosen));
    JSON_FOR(rule, json_object_get(route, "rules")) {
        if (x4_json_text_is(rule, "action", "hold"))
            return OBSTACLE("the mail rule %s would hold the copy for %.*s",
                            conf_dn_leaf(x4_json_text_or(rule, "rule", "")), SLICE_ARG(to));
    }
    return X4_OK;
}

int amhs_check_diversion(struct amhs_check *c, const struct aftn_message *m, struct why *why)
{
    if (!is_mapped(c, m->originator))
        return OBSTACLE(UNMAPPED, SLICE_ARG(m->originator));
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (!is_mapped(c, m->addressees[i]))
            return OBSTACLE(UNMAPPED, SLICE_ARG(m->addressees[i]));
        if (check_alternate(c, m, m->addressees[i], why))
            return X4_ESTATE;
    }
    return X4_OK;
}
