/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the gateway's present settings, and replaces them when their source has changed. The source
 * is x400d's configuration, which is polled, or a site file (the same objects in a local file). The
 * last settings are also saved on the disk, so that the gateway can start while x400d is down. */
#include "gateway/settings/in_force.h"

#include "base/heap.h"
#include "base/json.h"
#include "gateway/core/admission.h"
#include "gateway/core/observations.h"
#include "gateway/settings/api.h"
#include "gateway/state/state.h"

#include <stdlib.h>

static const struct state_table settings_table = {"settings", STATE_FOREVER};

struct in_force {
    pthread_mutex_t lock; /* protects the next two members */
    struct settings *settings;
    json_t *restore;         /* see in_force_restore() */
    pthread_mutex_t renewal; /* guards the rest */
    struct digest meaning;   /* of the extract from which the settings were made */
    json_t *version;         /* of x400d's directory when it was read last */
    struct why logged;       /* the present problem, so that it is logged only once */
};

struct settings *in_force_get_for_report(const struct gateway *g)
{
    struct settings *s;

    pthread_mutex_lock(&g->in_force->lock);
    s = g->in_force->settings;
    if (s)
        s->refs++;
    pthread_mutex_unlock(&g->in_force->lock);
    return s;
}

struct settings *in_force_get(const struct gateway *g, struct why *why)
{
    struct settings *s = in_force_get_for_report(g);

    if (!s)
        *why = (struct why){"the gateway has not received its settings from x400d; see the "
                            "gateway's log for details",
                            FAULT_NO_SETTINGS};
    else if (admission_check(g, why))
        settings_unref(&s);
    return s;
}

json_t *in_force_restore(const struct gateway *g)
{
    json_t *copy;

    if (admission_check(g, NULL))
        return NULL;
    pthread_mutex_lock(&g->in_force->lock);
    copy = json_deep_copy(g->in_force->restore);
    pthread_mutex_unlock(&g->in_force->lock);
    return copy;
}

static void replace(struct in_force *f, struct settings *settings)
{
    struct settings *old = f->settings;

    pthread_mutex_lock(&f->lock);
    f->settings = settings;
    pthread_mutex_unlock(&f->lock);
    settings_unref(&old);
}

/* Unlike the version of settings, this does not depend on the order of attributes. */
static int meaning_of(const json_t *extract, struct digest *out)
{
    char *text = json_dumps(extract, JSON_COMPACT | JSON_SORT_KEYS);
    const int error = text ? digest_of(slice_str(text), out) : X4_ENOMEM;

    conf_json_text_free(text);
    return error;
}

static bool is_in_force(const struct in_force *f, const json_t *extract)
{
    struct digest meaning;

    return f->settings && meaning_of(extract, &meaning) == X4_OK &&
           slice_eq(digest_view(&meaning), digest_view(&f->meaning));
}

static int adopt(const struct gateway *g, json_t *extract, const char *source, struct why *why)
{
    struct digest meaning = {{0}};
    char *text = meaning_of(extract, &meaning) ? NULL : json_dumps(extract, JSON_COMPACT);
    struct settings *s = NULL;
    int error = text ? settings_make(g->program->settings, extract, &s, why) : why_no_memory(why);

    if (s && g->program->adopt && (error = g->program->adopt(g, s, why)) != X4_OK)
        settings_unref(&s);
    /* An operator who deletes the gateway's object in x400d means to stop the mail. */
    if (s || (error == X4_ENOTFOUND && g->api)) {
        replace(g->in_force, s);
        g->in_force->meaning = meaning;
        state_put(g->state, &settings_table, SLICE_NONE, slice_str(text));
    }
    if (s)
        GATEWAY_EVENT(g, EVENT_GATEWAY_CONFIGURED, EV_STR("domain", s->name),
                      EV_STR("source", source));
    conf_json_text_free(text);
    return error;
}

static int read_anew(const struct gateway *g, struct why *why)
{
    json_t *extract;
    int error = settings_fetch(g, &extract, why);

    if (!error && (*g->in_force->logged.text || !is_in_force(g->in_force, extract)))
        error = adopt(g, extract, g->api ? "x400d" : conf_str(&g->node, "directory"), why);
    json_decref(extract);
    heap_trim(); /* Reading takes several times the memory of what is kept. */
    return error;
}

static void recall(const struct gateway *g)
{
    json_t *extract = NULL;
    struct arena arena;
    struct slice text;
    struct why why;

    arena_init(&arena, CONF_FILE_MAX);
    if (state_get(g->state, &settings_table, SLICE_NONE, &arena, &text) == X4_OK)
        extract = x4_json_parse(text);
    if (extract && settings_add_node(g, extract) == X4_OK)
        adopt(g, extract, "the last run", &why);
    json_decref(extract);
    arena_free(&arena);
    heap_trim();
}

/* The version is read before the settings, so that the next poll detects any change that is made
 * while they are being read. */
static int poll_for_change(const struct gateway *g, bool *changed, struct why *why)
{
    struct in_force *f = g->in_force;
    json_t *status, *version;
    const int error = api_get(g->api, "/v1/status", &status, why);

    version = json_pack("[O?, O?]", json_object_get(status, "started-ms"),
                        json_object_get(status, "revision"));
    *changed = !json_equal(version, f->version);
    x4_json_replace(&f->version, version);
    pthread_mutex_lock(&f->lock);
    json_decref(f->restore);
    f->restore = NULL;
    if (!error)
        f->restore = json_pack("{s:O*, s:O*}", "started-ms", json_object_get(status, "started-ms"),
                               "lost-span", json_object_get(status, "lost-span"));
    pthread_mutex_unlock(&f->lock);
    json_decref(status);
    return error;
}

static void renew(const struct gateway *g, bool reload)
{
    struct in_force *f = g->in_force;
    struct why why = {""};
    bool changed = false;
    int error = g->api ? poll_for_change(g, &changed, &why) : X4_OK;

    if (error == X4_ENET && g->observations)
        observations_set_availability(g->observations, MTA_UNREACHABLE);
    if (!error && !changed && !reload)
        return;
    if (!error)
        error = read_anew(g, &why);
    if (error && error != X4_ECONFIG && error != X4_ENOTFOUND)
        json_array_clear(f->version); /* Retry at the next poll. */
    if (error && reload && !f->settings)
        recall(g);
    if (error && (reload || strcmp(why.text, f->logged.text) != 0))
        GATEWAY_EVENT(g, EVENT_GATEWAY_NOT_CONFIGURED, EV_STR("detail", why.text),
                      EV_STR("effect", f->settings ? "the previous settings remain in effect"
                                                   : "mail is deferred"));
    f->logged = why;
}

void in_force_renew(const struct gateway *g, bool reload)
{
    pthread_mutex_lock(&g->in_force->renewal);
    renew(g, reload);
    pthread_mutex_unlock(&g->in_force->renewal);
}

int in_force_open(struct gateway *g, struct why *why)
{
    g->in_force = malloc(sizeof(*g->in_force));
    if (!g->in_force)
        return why_no_memory(why);
    *g->in_force =
        (struct in_force){.lock = PTHREAD_MUTEX_INITIALIZER, .renewal = PTHREAD_MUTEX_INITIALIZER};
    if (!g->api)
        return read_anew(g, why);
    in_force_renew(g, true);
    return X4_OK;
}

void in_force_close(struct in_force **in_force)
{
    if (!*in_force)
        return;
    replace(*in_force, NULL);
    json_decref((*in_force)->version);
    json_decref((*in_force)->restore);
    free(*in_force);
    *in_force = NULL;
}
