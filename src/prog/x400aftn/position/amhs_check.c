/* SPDX-License-Identifier: Apache-2.0 */
/* Maps the addresses of a message, and asks x400d's /v1/route what would happen to each copy. */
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

/* A bounce of such a message comes back to the gateway, so x400d's silence is no obstacle. */
size_t amhs_check_count_bounces(struct amhs_check *c, const struct aftn_message *m, struct why *why)
{
    size_t count = 0;

    for (size_t i = 0; i < m->addressee_count; i++) {
        const json_t *prospect = json_object_get(route_of(c, m, m->addressees[i]), "prospect");

        if (x4_json_text_is(prospect, "outcome", "bounces") && count++ == 0)
            OBSTACLE("the copy for %.*s would bounce: %s", SLICE_ARG(m->addressees[i]),
                     x4_json_text_or(prospect, "why", ""));
    }
    return count;
}

static int check_alternate(struct amhs_check *c, const struct aftn_message *m, struct slice to,
                           struct why *why)
{
    const json_t *route = route_of(c, m, to), *prospect = json_object_get(route, "prospect");
    const char *own = c->settings->connector;

    if (!prospect)
        return OBSTACLE("x400d has not answered the query for a route to %.*s", SLICE_ARG(to));
    if (own && conf_dn_equal(x4_json_text_or(route, "chosen", ""), own))
        return OBSTACLE("the route to %.*s leads back to this circuit", SLICE_ARG(to));
    if (x4_json_text_is(prospect, "outcome", "passes"))
        return X4_OK;
    return OBSTACLE("there is no alternate route to %.*s for a message from %.*s (%s)",
                    SLICE_ARG(to), SLICE_ARG(m->originator), x4_json_text_or(prospect, "why", ""));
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
