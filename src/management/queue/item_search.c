/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the queued items that match a filter, for a page of the queue's list or for an operator's
 * command about many items (a job). It supplies the items to the common search (search/search.h).
 *
 * The first pass decides what it can from copies of the items in memory, and from a cache of their
 * addresses and other texts. The second pass reads the remaining items from the store in the order
 * of their ids, which is the order in which they are stored. */
#include "management/queue/item_search.h"

#include "api/spec/columns.h"
#include "base/compare.h"
#include "base/error.h"
#include "conf/directory/former_names.h"
#include "management/common/handlers.h"
#include "management/queue/item_texts.h"
#include "management/search/selection.h"
#include "mta/core/node.h"

#include <stdlib.h>

static struct queue_search *queue_of(struct search *s)
{
    return (struct queue_search *)s;
}

/* ---- the filter ------------------------------------------------------------------------------ */

/* The fields from REASON on need the store. */
enum {
    STATE,
    PRIORITY,
    KIND,
    AGE,
    EXPIRES,
    SIZE,
    ATTEMPTS,
    CONNECTOR,
    REASON,
    FROM,
    TO,
    ID,
    RULE,
    CONTENT_ID,
    SUBJECT,
    MESSAGE_ID
};

static const struct filter_synonym shown_states[] = {{"queued|waiting", "ready"}, {NULL}};

/* Commands act on what matches, so a word without a field must select the same items whatever the
 * user's rights. That is why the last three fields, which only some users may see, are searched
 * only if a term names the field. */
const struct filter_field queue_fields[] = {
    [STATE] = {"state", FILTER_WORD, API_ITEM_STATES, "state of the item",
               .synonyms = shown_states},
    [PRIORITY] = {"priority", FILTER_WORD, API_PRIORITIES, "priority in the queue"},
    [KIND] = {"kind", FILTER_WORD, "message|report|probe|quarantine", "type of item"},
    [AGE] = {"age", FILTER_DURATION, NULL, "time since arrival"},
    [EXPIRES] = {"expires", FILTER_DURATION, NULL, "time until expiry"},
    [SIZE] = {"size", FILTER_SIZE, NULL, "content size"},
    [ATTEMPTS] = {"attempts", FILTER_NUMBER, NULL, "failed attempts"},
    [CONNECTOR] = {"connector", FILTER_TEXT, NULL, "name of the connector"},
    [REASON] = {"reason", FILTER_TEXT, NULL, "why the item is held or deferred"},
    [FROM] = {"from", FILTER_TEXT, NULL, "originator"},
    [TO] = {"to", FILTER_TEXT, NULL, "any recipient"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier"},
    [RULE] = {"rule", FILTER_TEXT, NULL, "mail rule that holds the item"},
    [CONTENT_ID] = {"content-id", FILTER_TEXT, NULL, "content identifier", FILTER_CONTENTS_BY_NAME},
    [SUBJECT] = HEADING_SUBJECT_FIELD(FILTER_CONTENTS_BY_NAME),
    [MESSAGE_ID] = HEADING_ID_FIELD(FILTER_CONTENTS_BY_NAME),
    {0},
};

/* A rule that has been deleted is known by its first name. */
static bool rule_matches(struct search *s, const struct filter_term *term, const char *held_by)
{
    const char *dn = x4_json_text_or(queue_of(s)->rules, held_by, held_by);

    return search_name_matches(term, slice_str(conf_dn_leaf(dn)));
}

static bool test_texts(struct search *s, struct queue_row *row, size_t field,
                       const struct filter_term *term)
{
    const struct queue_texts *t =
        row->texts ? row->texts : queue_cache_find(queue_of(s)->cache, row->id);

    row->texts = t;
    if (!t || (field == REASON && row->is_rewritten && !row->is_read) ||
        (field >= SUBJECT && !t->heading))
        return search_undecided(s);
    for (size_t i = 0; field == TO && i < t->count; i++) {
        if (search_address_matches(s, term, t->recipients[i]))
            return true;
    }
    switch (field) {
    case REASON: return search_text_matches(term, t->reason);
    case FROM: return search_address_matches(s, term, t->originator);
    case ID: return search_text_matches(term, t->mts_id);
    case RULE: return t->held_by && rule_matches(s, term, t->held_by);
    case CONTENT_ID: return search_text_matches(term, t->content_id);
    case SUBJECT: return heading_subject_matches(term, t->heading);
    case MESSAGE_ID: return heading_id_matches(s, term, t->heading);
    default: return false;
    }
}

static bool test(struct search *s, void *ctx, size_t field, const struct filter_term *term)
{
    struct queue_row *row = ctx;

    switch (field) {
    case STATE: return search_text_matches(term, control_place_name(row->place));
    case PRIORITY: return search_text_matches(term, control_rank_name(row->rank));
    case KIND: return search_text_matches(term, mta_kind_name(row->kind));
    case AGE: return filter_number(term, s->now_ms - row->arrival_ms);
    case EXPIRES: return filter_number(term, row->expires_ms - s->now_ms);
    case SIZE: return filter_number(term, row->content_len);
    case ATTEMPTS: return filter_number(term, row->attempts);
    case CONNECTOR:
        return search_name_matches(
            term,
            slice_str(*row->connector == '/' ? conf_dn_leaf(row->connector) : row->connector));
    default: return test_texts(s, row, field, term);
    }
}

static bool has_requested_state(const struct queue_search *q, const struct queue_row *row)
{
    return !q->state ||
           slice_eq_nocase(slice_str(control_place_name(row->place)), slice_str(q->state));
}

static bool count_match(struct search *s, void *ctx)
{
    struct queue_search *q = queue_of(s);
    const struct queue_row *row = ctx;

    q->by_place[row->place]++;
    if (has_requested_state(q, row))
        q->found(q, row);
    return true;
}

/* ---- on the loop ----------------------------------------------------------------------------- */

/* Keeps a copy of the DN, because the queue may be gone before the row is judged. NULL: out of
 * memory. */
static const char *keep_connector(struct queue_search *q, const char *dn)
{
    if (q->last_connector && strcmp(q->last_connector, dn) == 0)
        return q->last_connector;
    if (!json_object_get(q->connectors, dn))
        json_object_set_new_nocheck(q->connectors, dn, json_string_nocheck(dn));
    q->last_connector = x4_json_text(q->connectors, dn);
    return q->last_connector;
}

/* In a cluster, another node may have changed the item's row while it served the queue. So there
 * the cache is never trusted for the reason why an item is held or deferred. */
static void copy_item(void *ctx, const struct mta_item *item)
{
    struct queue_search *q = ctx;
    const struct queue_row row = {.id = item->id,
                                  .arrival_ms = item->arrival_ms,
                                  .expires_ms = item->expires_ms,
                                  .content_len = (int64_t)item->content_len,
                                  .connector = keep_connector(q, item->queue->dn),
                                  .attempts = mta_item_attempts(item),
                                  .kind = item->kind,
                                  .rank = item->rank,
                                  .place = item->place,
                                  .is_rewritten =
                                      item->rewritten ||
                                      mta_node_ops(control_mta(q->search.task.c))->shares_queues};

    buf_append(&q->copies, &row, sizeof(row));
    search_check(&q->search, row.connector ? q->copies.error : X4_ENOMEM);
}

static void copy_portion(struct search *s)
{
    enum { COPIES = SEARCH_BATCH_WORK / SEARCH_WORK_OF_A_ROW };
    struct queue_search *q = queue_of(s);

    if (q->judged < q->copies.len / sizeof(struct queue_row))
        return;
    buf_reset(&q->copies);
    q->judged = 0;
    while (!q->is_scanned && !s->error && q->copies.len < COPIES * sizeof(struct queue_row))
        q->is_scanned = !mta_item_scan_step(control_mta(s->task.c), &q->scan);
}

static void collect(struct search *s)
{
    struct queue_search *q = queue_of(s);
    const int64_t *ids = (const void *)q->selected.p;

    for (size_t i = 0; i < q->selected.len / sizeof(*ids); i++) {
        const struct mta_item *item = mta_find_item(control_mta(s->task.c), ids[i]);

        if (item)
            q->select(q->job, item);
    }
    buf_reset(&q->selected);
}

static const struct search_pass *next_pass(struct search *s)
{
    return queue_of(s)->next ? queue_of(s)->next(queue_of(s)) : NULL;
}

/* ---- the second pass ------------------------------------------------------------------------- */

static int scan_unread(struct search *s, struct store *reader)
{
    struct queue_row *rows = (void *)queue_of(s)->unread.p;
    const size_t count = queue_of(s)->unread.len / sizeof(*rows);

    (void)reader;
    if (s->cursor == 0)
        qsort(rows, count, sizeof(*rows), compare_int64);
    return search_take_array(s, rows, count, sizeof(*rows));
}

static bool offer_item(struct search *s, void *ctx, const struct store_row *stored)
{
    struct queue_search *q = queue_of(s);
    struct queue_row *row = ctx;

    arena_reset(&q->texts);
    row->is_read = true;
    row->texts = stored->error ? NULL : queue_texts_make(s, q->cache, stored, &q->texts);
    return row->texts ? search_offer(s) : search_skip(s);
}

/* ---- the first pass -------------------------------------------------------------------------- */

/* A listing counts the matches in every state. A job ignores the other states, so that their items
 * cannot cause a refusal of its filter (selection.h). */
static bool is_wanted(const struct queue_search *q, const struct queue_row *row)
{
    if (q->connector && !conf_dn_equal(row->connector, q->connector))
        return false;
    return !q->job || has_requested_state(q, row);
}

static int scan_copies(struct search *s, struct store *reader)
{
    struct queue_search *q = queue_of(s);
    struct queue_row *rows = (void *)q->copies.p;
    const size_t count = q->copies.len / sizeof(*rows);

    (void)reader;
    while (q->judged < count && s->work < SEARCH_BATCH_WORK) {
        struct queue_row *row = &rows[q->judged++];
        const enum search_match verdict = is_wanted(q, row) ? search_evaluate(s, row) : SEARCH_NO;

        if (verdict == SEARCH_YES)
            count_match(s, row);
        else if (verdict == SEARCH_UNDECIDED)
            buf_append(&q->unread, row, sizeof(*row));
        s->work++;
    }
    s->scan_has_more = q->judged < count || !q->is_scanned;
    return q->unread.error;
}

static const struct search_pass *go_on_to_unread(struct search *s)
{
    static const struct search_pass reading = {
        scan_unread, search_load_stored, test, count_match, NULL, collect, next_pass};

    return queue_of(s)->unread.len ? &reading : next_pass(s);
}

static void index_rules(struct queue_search *q, const struct directory *directory)
{
    q->rules = task_keep(q, json_object());
    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_RULE, o));) {
        if (json_object_set_new(q->rules, directory_lasting_name(directory, o->dn),
                                json_string(o->dn)))
            search_check(&q->search, X4_ENOMEM);
    }
}

const struct search_pass *queue_search_rewind(struct queue_search *q)
{
    static const struct search_pass walking = {scan_copies,  NULL,    test,           NULL,
                                               copy_portion, collect, go_on_to_unread};

    q->search.stored = (struct store_rows_wanted){
        STORE_OF_ITEMS,
        .part = search_uses_contents(&q->search) ? STORE_PART_HEAD : STORE_PART_OBJECT};
    q->search.offer_stored = offer_item;
    q->scan = (struct mta_item_scan){.each = copy_item, .ctx = q};
    q->is_scanned = false;
    buf_reset(&q->unread);
    memset(q->by_place, 0, sizeof(q->by_place));
    return &walking;
}

void *queue_search_new(struct control *c, const struct search_source *source,
                       const struct admin_queue_filter *filter, struct admin_reply *reply)
{
    struct queue_search *q = search_new(c, source, filter->value[QUEUE_BY_FILTER], reply);

    if (!q)
        return NULL;
    q->connector =
        search_copy(&q->search, filter->value[QUEUE_BY_CONNECTOR], &q->search.task.arena);
    q->state = search_copy(&q->search, api_item_state(filter->value[QUEUE_BY_STATE]),
                           &q->search.task.arena);
    q->connectors = task_keep(q, json_object());
    if (search_uses(&q->search, RULE))
        index_rules(q, mta_directory(control_mta(c)));
    buf_init(&q->copies, CONTROL_ARENA);
    buf_init(&q->unread, SIZE_MAX / 2); /* The rows take less memory than the items themselves. */
    arena_init(&q->texts, CONTROL_ARENA);
    for (size_t field = REASON; queue_fields[field].name && !q->cache; field++)
        q->cache = search_uses(&q->search, field) ? queue_cache_hold(c) : NULL;
    q->search.pass = queue_search_rewind(q);
    return q;
}

void queue_search_clear(struct search *s)
{
    struct queue_search *q = queue_of(s);

    buf_free(&q->copies);
    buf_free(&q->unread);
    arena_free(&q->texts);
    if (q->cache)
        task_release(q->cache);
    buf_free(&q->selected);
}

bool queue_search_names_rule(const struct search *s)
{
    for (const struct filter_term *term = s->filter->terms; term; term = term->next) {
        if (term->field == RULE && !term->negated)
            return true;
    }
    return false;
}

SEARCH_FIELDS_HANDLER(control_queue_fields, queue_fields)

/* ---- the selection for a job ----------------------------------------------------------------- */

static void note_id(struct queue_search *q, const struct queue_row *row)
{
    buf_append(&q->selected, &row->id, sizeof(row->id));
    search_check(&q->search, q->selected.error);
}

struct search *queue_select(struct task *job, const struct admin_queue_filter *filter,
                            queue_found_fn *found, task_result_fn *ended)
{
    static const struct search_source source = {sizeof(struct queue_search), queue_fields,
                                                queue_search_clear};
    struct queue_search *q = queue_search_new(job->c, &source, filter, job->reply);

    if (!q)
        return NULL;
    q->job = job;
    q->select = found;
    q->found = note_id;
    buf_init(&q->selected, CONTROL_ARENA);
    selection_begin(&q->search);
    search_run(&q->search, ended, job);
    return &q->search;
}
