/* SPDX-License-Identifier: Apache-2.0 */
/* Announces the distress alarms that x400d's API has not received. See unreported.h. */
#include "prog/x400aftn/position/unreported.h"

#include "gateway/p1/p1.h"
#include "gateway/settings/api.h"
#include "prog/x400aftn/position/position.h"

#include <stdio.h>

enum { KEY_SIZE = 48, TRANSFER_MS = 5 * SECOND_MS };

/* The row of a case is empty while its alarm is unreported, and has the notice's MTS identifier
 * once the alarm has been announced. An alarm that a poll has reported has no row. */
static const struct state_table alarms_table = {"distress-alarms", STATE_DAYS(30)};

/* The number of an expired case can be used again, so the key also has the time. */
static struct slice key_of(const struct position_case *c, char key[KEY_SIZE])
{
    snprintf(key, KEY_SIZE, "%lld %lld", (long long)c->id, (long long)c->time_ms);
    return slice_str(key);
}

static int put_row(const struct gateway *g, const struct position_case *c, const char *notice)
{
    char key[KEY_SIZE];

    return state_put(g->state, &alarms_table, key_of(c, key), slice_str(notice));
}

/* Returns NULL if the case has no row. */
static const char *get_row(const struct gateway *g, const struct position_case *c,
                           struct arena *arena)
{
    char key[KEY_SIZE];
    struct slice row;

    if (state_get(g->state, &alarms_table, key_of(c, key), arena, &row))
        return NULL;
    return row.len ? arena_str(arena, row) : "";
}

static void delete_row(const struct gateway *g, const struct position_case *c)
{
    char key[KEY_SIZE];

    state_delete(g->state, &alarms_table, key_of(c, key));
}

/* ---- visiting the open alarms ---------------------------------------------------------------- */

/* Distress alarms come first, with the newest at the front. */
struct walk {
    struct case_page page;
    struct arena arena; /* is reset at each step */
    struct position_case c;
    bool has_ended;
};

static void walk_begin(struct walk *w)
{
    *w = (struct walk){.page.limit = 1};
    arena_init(&w->arena, POSITION_ARENA);
}

static bool walk_next(const struct gateway *g, struct walk *w)
{
    arena_reset(&w->arena);
    w->page.count = 0;
    if (w->has_ended || cases_list(g, false, &w->page) || !w->page.count)
        return false;
    w->has_ended = !w->page.cursor;
    return case_get(g, w->page.ids[0], &w->arena, &w->c) == X4_OK && w->c.is_alarm;
}

/* ---- unreported alarms ----------------------------------------------------------------------- */

int unreported_add(const struct gateway *g, const struct position_case *c)
{
    return put_row(g, c, "");
}

/* Alarms are reported or announced oldest first, so the unreported ones are at the front. */
void unreported_find(const struct gateway *g, struct unreported *out)
{
    struct walk w;

    out->count = 0;
    walk_begin(&w);
    while (out->count < CASE_IDS && walk_next(g, &w)) {
        const char *notice = get_row(g, &w.c, &w.arena);

        if (!notice || *notice)
            break;
        out->ids[out->count++] = w.c.id;
    }
    arena_free(&w.arena);
}

void unreported_forget(const struct gateway *g, const struct unreported *alarms)
{
    struct position_case c;
    struct arena arena;

    arena_init(&arena, POSITION_ARENA);
    for (size_t i = alarms->count; i-- > 0; arena_reset(&arena)) {
        if (case_get(g, alarms->ids[i], &arena, &c) == X4_OK)
            delete_row(g, &c);
    }
    arena_free(&arena);
}

/* The notice bypasses the journal's queue for the MTA. There it could wait behind a backlog, and
 * arrive after a poll has reported the alarm. */
static int send_notice(const struct gateway *g, const struct position_case *c, struct arena *arena,
                       const char **mts_id)
{
    struct slice apdu;
    struct why why;
    const int error = position_encode_alarm_notice(g, c, arena, &apdu, mts_id);

    if (error)
        return error;
    return p1_pool_send(g->pool, apdu, (struct run){.len = 0}, clock_ms() + TRANSFER_MS, &why);
}

/* One message may have hundreds of cases, which share a notice. */
void unreported_announce(const struct gateway *g, const struct unreported *alarms)
{
    char notice[LIMIT_ORADDR_TEXT] = "";
    int64_t announced_serial = 0;
    struct arena arena;

    arena_init(&arena, POSITION_ARENA);
    for (size_t i = alarms->count; i-- > 0; arena_reset(&arena)) {
        struct position_case c;
        const char *mts_id;

        if (case_get(g, alarms->ids[i], &arena, &c))
            break;
        if (!c.serial || c.serial != announced_serial) {
            if (send_notice(g, &c, &arena, &mts_id))
                break;
            snprintf(notice, sizeof(notice), "%s", mts_id);
            announced_serial = c.serial;
        }
        if (put_row(g, &c, notice))
            break;
    }
    arena_free(&arena);
}

/* ---- announced alarms ------------------------------------------------------------------------ */

const char *announcement_of(const struct gateway *g, const struct position_case *c,
                            struct arena *arena)
{
    const char *notice = get_row(g, c, arena);

    return notice && *notice ? notice : NULL;
}

int64_t first_unannounced_alarm(const struct gateway *g)
{
    int64_t id = 0;
    struct walk w;

    walk_begin(&w);
    while (!id && walk_next(g, &w)) {
        if (!announcement_of(g, &w.c, &w.arena))
            id = w.c.id;
    }
    arena_free(&w.arena);
    return id;
}

void announcements_verify(const struct gateway *g)
{
    struct walk w;

    walk_begin(&w);
    while (walk_next(g, &w) && case_is_critical(&w.c)) {
        const char *notice = announcement_of(g, &w.c, &w.arena);

        if (notice && !api_has_delivered(g->api, slice_str(notice)))
            delete_row(g, &w.c);
    }
    arena_free(&w.arena);
}
