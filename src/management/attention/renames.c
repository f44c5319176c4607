/* SPDX-License-Identifier: Apache-2.0 */
/* Lets an alert continue when its object is renamed. The id of an alert ends with the object's DN,
 * so the alert moves to a new id, with its age and acknowledgement. */
#include "management/attention/problems.h"

#include "conf/directory/former_names.h"
#include "management/common/sorted_table.h"

#include <stdio.h>

struct problem_id problem_current_id(const struct directory *directory, const char *id)
{
    const char *dn = strstr(id, "/o=");
    const struct conf_object *successor = dn ? directory_successor(directory, dn) : NULL;
    struct problem_id current;

    snprintf(current.text, sizeof(current.text), "%.*s%s", successor ? (int)(dn - id) : 0, id,
             successor ? successor->dn : id);
    return current;
}

static void take_over(const struct control *c, struct problem *m, const struct problem *old)
{
    const char *id = m->id;
    struct store_txn *txn = old->note || old->raised_ms ? store_begin(control_store(c)) : NULL;

    *m = *old;
    m->id = m->finding.fault = id;
    m->finding.object = strstr(id, "/o=");
    /* The queue with the old name may have been freed. If another node owns the new queue, that
     * node continues the alert, and this node must not report it as resolved. */
    if (m->finding.duty)
        m->finding.duty = mta_find_queue(control_mta(c), m->finding.object);
    json_object_set_new(json_incref(m->note), "id", json_string(id));
    if (!txn)
        return;
    problem_put_note(c, txn, m);
    store_commit(&txn, NULL, NULL);
}

static void follow_rename(struct attention *a, struct problem *old)
{
    const struct problem_id id = problem_current_id(mta_directory(control_mta(a->task.c)), old->id);
    struct problem *m = NULL;

    if (!old->since_ms || strcmp(id.text, old->id) == 0)
        return;
    if (a->count < PROBLEMS_MAX && !sorted_table_find(a->by_id, a->count, id.text))
        m = sorted_table_add(a->by_id, &a->count, id.text, sizeof(*m));
    if (m)
        take_over(a->task.c, m, old);
    /* The evaluation removes this entry and its stored note, without logging a resolution. */
    *old = (struct problem){.id = old->id, .note = old->note, .raised_ms = old->raised_ms};
}

/* An insertion into the table can only make the loop visit an entry twice. */
void problems_follow_renames(struct attention *a)
{
    for (size_t i = 0; i < a->count; i++)
        follow_rename(a, a->by_id[i]);
}
