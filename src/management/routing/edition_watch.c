/* SPDX-License-Identifier: Apache-2.0 */
/* Logs an event when an edition of the AFTN tables takes effect, which needs no configuration
 * change. A note names the edition that was logged last. An edition is therefore logged once for a
 * whole cluster, even if its date passed while the MTA was stopped. */
#include "base/json_time.h"
#include "management/common/context.h"
#include "management/routing/routing.h"
#include "mta/core/node.h"
#include "mta/core/notes.h"

#define TOPIC SLICE_LIT("aftn-edition")
#define KEY   SLICE_LIT("logged")

enum { CHECK_MS = 5 * SECOND_MS };

struct edition_watch {
    struct task task;
    json_t *logged; /* the note, or NULL */
};

static void clear(void *ctx)
{
    json_decref(((struct edition_watch *)ctx)->logged);
}

static bool find_unlogged(const struct edition_watch *w, struct conf_aftn_edition *out)
{
    struct mta *mta = control_mta(w->task.c);

    *out = conf_aftn_edition(mta_directory(mta), mta_wall(mta));
    return out->object && mta_does_upkeep(mta) &&
           !x4_json_text_is(w->logged, "edition", out->object->dn);
}

static int read_note(struct store *reader, void *ctx)
{
    struct edition_watch *w = ctx;

    x4_json_replace(&w->logged, NULL);
    return mta_note_read(reader, TOPIC, KEY, &w->logged);
}

/* Without a note, as after an upgrade, an edition may have been in effect for weeks. */
static bool is_old(const struct edition_watch *w, const struct conf_aftn_edition *edition)
{
    const bool has_date = edition->from_ms != INT64_MIN;

    return !w->logged && has_date && edition->from_ms < mta_wall(control_mta(w->task.c)) - DAY_MS;
}

static void log_edition(void *ctx, int result)
{
    struct edition_watch *w = ctx;
    struct conf_aftn_edition edition;
    struct utc_text from = {"none"};

    if (control_is_unanswered(result) || !find_unlogged(w, &edition))
        return;
    if (edition.from_ms != INT64_MIN)
        from = utc_text(edition.from_ms);
    if (!is_old(w, &edition))
        CONTROL_EVENT(w->task.c, EVENT_AFTN_EDITION_IN_EFFECT,
                      EV_STR("edition", conf_dn_leaf(edition.object->dn)),
                      EV_STR("from", from.text));
    x4_json_replace(&w->logged, json_pack("{s:s}", "edition", edition.object->dn));
    mta_note_save(control_mta(w->task.c), TOPIC, KEY, INT64_MAX, json_incref(w->logged));
}

static void check(void *ctx)
{
    struct edition_watch *w = ctx;
    struct conf_aftn_edition edition;

    task_wake_in(w, CHECK_MS);
    if (!w->task.is_reading && find_unlogged(w, &edition))
        task_try_read(w, read_note, log_edition);
}

struct task *edition_watch_new(struct control *c)
{
    struct task *t = task_new_with_timer(c, NULL, sizeof(struct edition_watch), clear, check);

    if (t)
        task_wake_in(t, 0);
    return t;
}
