/* SPDX-License-Identifier: Apache-2.0 */
/* Groups alerts so that each fault occupies one row of the alert list. An unreachable partner, for
 * example, also causes late mail and warning events. The most severe alert of a fault heads the
 * row, and the other alerts are shown under it. */
#include "management/attention/problems.h"

#include "management/common/context.h"
#include "management/common/sorted_table.h"

/* rows maps the key of each fault, and the name of each rule, to an index into a->by_id. */
static struct problem *row_for(const struct attention *a, const json_t *rows, const char *key)
{
    const json_t *index = key ? json_object_get(rows, key) : NULL;

    return index ? a->by_id[json_integer_value(index)] : NULL;
}

static bool outranks(const struct finding *f, const struct finding *other)
{
    if (f->severity != other->severity)
        return f->severity > other->severity;
    if (f->is_explained != other->is_explained)
        return other->is_explained;
    return f->rule < other->rule;
}

static void propose_row(const struct attention *a, json_t *rows, const char *key, size_t index)
{
    const struct problem *row = row_for(a, rows, key);

    if (!key)
        return;
    if (!row || outranks(&a->by_id[index]->finding, &row->finding))
        json_object_set_new(rows, key, json_integer((json_int_t)index));
}

/* Returns the first open alert that is a possible cause of the finding, or NULL. Causes below
 * `least` are skipped, because grouping must not hide a serious alert under a minor one. */
static struct problem *open_cause(const struct attention *a, const json_t *rows,
                                  const struct finding *f, enum alert_severity least)
{
    for (size_t i = 0; i < sizeof(f->causes) / sizeof(*f->causes); i++) {
        struct problem *cause = row_for(a, rows, f->causes[i]);

        if (cause && cause->finding.severity >= least)
            return cause;
    }
    return NULL;
}

/* Follows the chain of causes to the root cause. For example, an event is caused by a failed
 * connection, which in turn is caused by an expired certificate. */
static const struct problem *root_of(const struct attention *a, const json_t *rows,
                                     const struct problem *m)
{
    enum { DEPTH_MAX = 4 };

    for (int depth = 0; depth < DEPTH_MAX; depth++) {
        const struct problem *row = row_for(a, rows, m->finding.fault);

        if (!row)
            break;
        m = open_cause(a, rows, &row->finding, row->finding.severity);
        if (!m)
            return row;
    }
    return m;
}

static void record_cause(const struct attention *a, const json_t *rows, struct problem *m)
{
    const struct finding *f = &m->finding;
    /* A notice may stay open forever, so it must not extend a symptom's grace period. */
    const enum alert_severity least =
        f->rule->flags & OUTLASTS_CAUSE ? f->rule->severity : f->severity;

    if (open_cause(a, rows, f, least))
        m->history.caused_ms = mta_wall(a->task.c->p.mta);
    else if (f->severity != ALERT_NOTICE)
        m->history.is_independent = true;
}

void problems_group(struct attention *a, struct arena *arena)
{
    json_t *rows = json_object();

    for (size_t i = 0; i < a->count; i++) {
        if (a->by_id[i]->found) {
            propose_row(a, rows, a->by_id[i]->finding.fault, i);
            propose_row(a, rows, a->by_id[i]->finding.rule->name, i);
            propose_row(a, rows, a->by_id[i]->finding.cause_key, i);
        }
    }
    for (size_t i = 0; i < a->count; i++) {
        struct problem *m = a->by_id[i];
        struct finding *f = &m->finding;
        const struct problem *root = root_of(a, rows, m);

        if (root != m)
            f->part_of = arena_str(arena, slice_str(root->id));
        else if (f->part_of && !sorted_table_find(a->by_id, a->count, f->part_of))
            f->part_of = NULL; /* The parent of this resolved alert has been removed. */
        if (m->found)
            record_cause(a, rows, m);
    }
    json_decref(rows);
}
