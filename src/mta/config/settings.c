/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the settings that follow from the directory: identity, limits, routes. */

#include "mta/config/settings.h"
#include "base/ascii.h"
#include "base/units.h"
#include "conf/directory/edit/naming.h"
#include "conf/directory/rules/rules.h"
#include "mta/core/state.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    SETTINGS_ARENA = 256 * 1024 * 1024, /* routes of a large site */
};
#define ABSOLUTE_AGE (INT64_C(60) * DAY_MS) /* R2.10b: since the first trace element */

const struct conf_object *mta_pick_server(const struct directory *directory, const char *dn,
                                          char *text, size_t size)
{
    const struct conf_object *first;

    if (dn) {
        first = directory_find(directory, dn);
        if (!first)
            snprintf(text, size,
                     "server %s, specified in the node configuration file, does not exist", dn);
        else if (first->class_->id != CONF_SERVER)
            snprintf(text, size,
                     "%s is a %s, but the node configuration file specifies it as the server", dn,
                     first->class_->name);
        return first && first->class_->id == CONF_SERVER ? first : NULL;
    }
    first = directory_next(directory, CONF_SERVER, NULL);
    if (!first)
        snprintf(text, size, "the configuration has no server object");
    else if (directory_next(directory, CONF_SERVER, first)) {
        snprintf(text, size,
                 "several servers are configured; specify one in the node configuration file");
        return NULL;
    }
    return first;
}

static int make_identity(struct mta_settings *s, const struct directory *directory, char *text,
                         size_t size)
{
    const struct conf_object *site = directory_above(directory, s->server, CONF_SITE);
    struct conf_gdi gdi;
    const char *name = conf_str(s->server, "mta-name");

    if (!conf_gdi(s->server, "gdi", &gdi) && !(site && conf_gdi(site, "gdi", &gdi))) {
        snprintf(text, size, "%s: gdi must be set on the server or on its site", s->server->dn);
        return X4_ECONFIG;
    }
    /* The texts belong to the directory's objects, and stay valid until these change. */
    s->identity.gdi = mts_gdi_make(gdi.country, gdi.admd, gdi.prmd);
    s->identity.mta_name = slice_str(name);
    for (size_t i = 0, n = 0; name[i] && n < sizeof(s->token) - 1; i++) {
        if (ascii_is_alnum((uint8_t)name[i]))
            s->token[n++] = name[i];
    }
    return X4_OK;
}

static void make_limits(struct mta_settings *s)
{
    const struct conf_object *o = s->server;

    s->size_limit = (uint64_t)conf_int(o, "message-size-limit") * KIB;
    s->answer_ms = conf_int(o, "answer-timeout") * SECOND_MS;
    s->minimum_rate = conf_int(o, "minimum-rate");
    s->receive_memory = conf_int(o, "receive-memory") * MIB;
    s->queue_alarm = (size_t)conf_int(o, "queue-alarm");
    s->dead_letters = conf_str(o, "dead-letter-mailbox");
    s->min_free = conf_int(o, "minimum-free-disk") * KIB * KIB;
    s->return_max = (uint64_t)conf_int(o, "returned-content-limit") * KIB;
    s->duplicate_ms = conf_int(o, "duplicate-memory") * DAY_MS;
    s->track_ms = conf_int(o, "tracking-retention") * DAY_MS;
    s->events_ms = conf_int(o, "event-retention") * DAY_MS;
    s->archive = conf_bool(o, "archive");
    s->archive_ms = conf_int(o, "archive-retention") * DAY_MS;
    s->track_subjects = conf_bool(o, "track-subjects");
    s->keep_message_events = conf_bool(o, "keep-message-events");
    s->ages.by_priority_ms[MTS_URGENT] = conf_int(o, "message-timeout-urgent") * MINUTE_MS;
    s->ages.by_priority_ms[MTS_NORMAL] = conf_int(o, "message-timeout-normal") * MINUTE_MS;
    s->ages.by_priority_ms[MTS_NON_URGENT] = conf_int(o, "message-timeout-non-urgent") * MINUTE_MS;
    s->ages.absolute_ms = ABSOLUTE_AGE;
}

static bool lists_senders(const struct conf_object *o)
{
    return o && (o->class_->id == CONF_GATEWAY ||
                 json_array_size(json_object_get(o->json, "accept-from")) ||
                 json_array_size(json_object_get(o->json, "originators")));
}

static void count_change(void *count, enum directory_change change,
                         const struct conf_object *before, const struct conf_object *after)
{
    (void)change;
    *(int *)count += lists_senders(after) - lists_senders(before);
}

static int count_sender_lists(const struct mta_settings *in_force, const struct directory *d)
{
    int count = in_force ? in_force->sender_lists : 0;

    if (in_force)
        directory_diff(in_force->directory, d, 0, count_change, &count);
    for (enum conf_class_id id = 0; !in_force && id < CONF_NODE; id++) {
        for (const struct conf_object *o = NULL; (o = directory_next(d, id, o));)
            count += lists_senders(o);
    }
    return count;
}

/* The copier's address is among those of the site's mailboxes, so that partners can route reports
 * to it. No mailbox needs to have it; see decide/rule_copy.c. */
static int make_mail_rules(struct mta_settings *s)
{
    const struct conf_object *site = directory_above(s->directory, s->server, CONF_SITE);
    const int error = conf_rules_compile(s->directory, site, &s->mail_rules);
    struct conf_naming naming;
    const char *copier;

    if (error || !s->mail_rules)
        return error;
    conf_naming_init_like(&naming, s->directory, site);
    copier = arena_printf(&s->arena, "S=Mail rule; %s", naming.space);
    return copier ? or_name_parse(slice_str(copier), &s->arena, &s->rule_copier, NULL) : X4_ENOMEM;
}

const struct conf_object *mta_settings_server(const struct mta_settings *settings)
{
    return settings->server;
}

int mta_prepare(struct mta *mta, struct directory *directory, struct mta_settings **out, char *text,
                size_t size)
{
    struct mta_settings *s = calloc(1, sizeof(*s));
    int error = X4_OK;

    *out = NULL;
    if (!s)
        return X4_ENOMEM;
    arena_init(&s->arena, SETTINGS_ARENA);
    s->directory = directory_ref(directory);
    s->server = mta_pick_server(directory, mta->server_dn, text, size);
    if (!s->server)
        error = X4_ECONFIG;
    if (!error)
        error = make_identity(s, directory, text, size);
    if (!error) {
        make_limits(s);
        s->has_lists = directory_next(directory, CONF_LIST, NULL) != NULL;
        s->has_contacts = directory_next(directory, CONF_CONTACT, NULL) != NULL;
        s->has_swim_gateway = directory_next(directory, CONF_SWIM_GATEWAY, NULL) != NULL;
        s->has_air_traffic = conf_has_air_traffic(directory);
        s->sender_lists = count_sender_lists(mta->settings, directory);
        error = mta_routes_make(mta, s, text, size);
    }
    if (!error)
        error = make_mail_rules(s);
    if (error)
        mta_settings_free(&s);
    *out = s;
    return error;
}

/* Preparing runs beside the event loop, and so needs no more of an MTA than this. */
int mta_try_directory(struct mta_kinds kinds, const char *server_dn, struct directory *directory,
                      char *text, size_t size)
{
    struct mta unstarted = {.kinds = kinds, .server_dn = (char *)(uintptr_t)server_dn};
    struct mta_settings *settings;
    const int error = mta_prepare(&unstarted, directory, &settings, text, size);

    mta_settings_free(&settings);
    return error;
}

void mta_settings_free(struct mta_settings **settings)
{
    struct mta_settings *s = *settings;

    *settings = NULL;
    if (!s)
        return;
    for (size_t i = 0; i < MTA_SENDERS; i++)
        conf_sender_free(&s->senders[i]);
    conf_sender_free(&s->redirector);
    conf_rules_free(&s->mail_rules);
    route_table_free(&s->routes);
    arena_free(&s->arena);
    directory_unref(&s->directory);
    free(s);
}

/* ---- the settings in force ------------------------------------------------------------------- */

const struct mta_settings *mta_settings_in_force(const struct mta *mta)
{
    return mta->settings;
}

struct directory *mta_directory(const struct mta *mta)
{
    return mta->settings ? mta->settings->directory : NULL;
}

const struct conf_object *mta_server(const struct mta *mta)
{
    return mta->settings->server;
}

uint64_t mta_size_limit(const struct mta *mta)
{
    return mta->settings->size_limit;
}

const struct mts_identity *mta_identity(const struct mta *mta)
{
    return &mta->settings->identity;
}

bool mta_keeps_message_events(const struct mta *mta)
{
    return mta->settings && mta->settings->keep_message_events;
}
