/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the queued items that a request selects. Most terms of a filter are decided by what is in
 * memory; only the items that pass those have their envelopes read, in the order of their ids, in
 * which they lie in the store. */
#include "control/queue.h"

#include "base/error.h"
#include "control/address_filter.h"
#include "control/id_heap.h"
#include "control/queue_texts.h"
#include "control/roster.h"
#include "filter/term.h"

enum { STEPS_AT_ONCE = 64, TESTS_AT_ONCE = 1024 };

const char *control_place_name(enum mta_place place)
{
    static const char *const states[] = {[MTA_PLACE_NONE] = "ready",
                                         [MTA_PLACE_READY] = "ready",
                                         [MTA_PLACE_WAITING] = "deferred",
                                         [MTA_PLACE_HELD] = "held",
                                         [MTA_PLACE_TAKEN] = "sending"};

    return states[place];
}

const char *control_rank_name(enum mta_rank rank)
{
    static const char *const names[] = {"urgent", "normal", "non-urgent"};

    return names[rank];
}

/* ---- the fields of the filter ---------------------------------------------------------------- */

struct candidate {
    struct control_search *search;
    const struct mta_item *item;
    struct queue_texts *texts; /* NULL: not read, and not needed so far */
    bool cached;               /* they come from the cache */
    bool undecided;            /* it has to be read, or needs another step */
};

static bool address_fits(struct candidate *q, const struct filter_term *term, const char *address)
{
    q->undecided = q->search->tests++ >= TESTS_AT_ONCE;
    return !q->undecided && control_address_fits(term, address);
}

static struct control_scan *scan_of(struct control_search *s, const struct filter_term *term)
{
    for (size_t i = 0; i < s->scan_count; i++) {
        if (s->scans[i].values == term->values)
            return &s->scans[i];
    }
    s->scans[s->scan_count] = (struct control_scan){.values = term->values};
    return &s->scans[s->scan_count++];
}

/* Goes on where the last step has stopped. */
static bool recipient_fits(struct candidate *q, const struct filter_term *term)
{
    struct control_scan *scan = scan_of(q->search, term);

    for (; !scan->found && scan->next < q->texts->count; scan->next++) {
        const char *address = queue_texts_recipient(q->texts, scan->next, &q->search->item_arena);

        scan->found = address_fits(q, term, address);
        if (q->undecided)
            break;
    }
    return scan->found;
}

static bool connector_fits(const struct candidate *q, const struct filter_term *term)
{
    const char *dn = q->item->queue->dn;

    return filter_text(term, slice_str(*dn == '/' ? conf_dn_leaf(dn) : dn));
}

/* X(id, name, type, words, description, test). From REASON on they need the store. */
/* clang-format off */
#define FIELDS(X) \
    X(STATE, "state", WORD, "ready|held|deferred|sending", "state of the item", \
      filter_text(term, slice_str(control_place_name(q->item->place)))) \
    X(PRIORITY, "priority", WORD, CONTROL_RANKS, "its place in the queue", \
      filter_text(term, slice_str(control_rank_name(q->item->rank)))) \
    X(KIND, "kind", WORD, "message|report|probe|quarantine", "what it is", \
      filter_text(term, slice_str(mta_kind_name(q->item->kind)))) \
    X(AGE, "age", DURATION, NULL, "time since it arrived", \
      filter_number(term, q->search->now_ms - q->item->arrival_ms)) \
    X(EXPIRES, "expires", DURATION, NULL, "time until its lifetime ends", \
      filter_number(term, q->item->expires_ms - q->search->now_ms)) \
    X(SIZE, "size", SIZE, NULL, "length of the content", \
      filter_number(term, (int64_t)q->item->content_len)) \
    X(ATTEMPTS, "attempts", NUMBER, NULL, "failed attempts", \
      filter_number(term, mta_item_attempts(q->item))) \
    X(CONNECTOR, "connector", TEXT, NULL, "name of the connector", connector_fits(q, term)) \
    X(REASON, "reason", TEXT, NULL, "why it is held or deferred", \
      filter_text(term, slice_str(q->texts->reason))) \
    X(FROM, "from", TEXT, NULL, "originator", address_fits(q, term, q->texts->originator)) \
    X(TO, "to", TEXT, NULL, "any recipient", recipient_fits(q, term)) \
    X(ID, "id", TEXT, NULL, "MTS identifier", filter_text(term, slice_str(q->texts->mts_id))) \
    X(CONTENT_ID, "content-id", TEXT, NULL, "content identifier", \
      filter_text(term, slice_str(q->texts->content_id)))

#define AS_NUMBER(id, name, type, words, doc, test) BY_##id,
#define AS_ROW(id, name, type, words, doc, test) {name, FILTER_##type, words, doc},
#define AS_CASE(id, name, type, words, doc, test) case BY_##id: return (test);

enum { FIELDS(AS_NUMBER) };
static const struct filter_field fields[] = {FIELDS(AS_ROW) {NULL}};
/* clang-format on */

/* A cached reason may also have been rewritten while another node was the home. */
static bool find_text(struct candidate *q, size_t field)
{
    if (!q->texts) {
        q->texts = queue_texts_cached(q->search->c, q->item);
        q->cached = true;
    }
    return q->texts &&
           !(field == BY_REASON && q->cached && (q->item->rewritten || q->search->c->roster));
}

static bool field_fits(void *ctx, size_t field, const struct filter_term *term)
{
    struct candidate *q = ctx;

    q->undecided |= field >= BY_REASON && !find_text(q, field);
    if (q->undecided)
        return false;
    switch (field) {
        FIELDS(AS_CASE)
    default: return false;
    }
}

void control_queue_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    admin_reply_json(reply, control_filter_fields(fields));
}

/* ---- the search ------------------------------------------------------------------------------ */

/* False: it is undecided. */
static bool judge(struct control_search *s, const struct mta_item *item)
{
    struct candidate q = {.search = s, .item = item, .texts = s->texts};
    const char *state = s->value[QUEUE_BY_STATE];

    if (filter_matches(s->filter, field_fits, &q) && !q.undecided) {
        s->by_place[item->place]++;
        if (!state || slice_eq_nocase(slice_str(control_place_name(item->place)), slice_str(state)))
            s->found(s->ctx, item);
    }
    return !q.undecided;
}

static void judge_unread(void *ctx, const struct mta_item *item)
{
    struct control_search *s = ctx;
    const char *dn = s->value[QUEUE_BY_CONNECTOR];

    s->scan_count = 0;
    if ((!dn || conf_dn_equal(item->queue->dn, dn)) && !judge(s, item))
        id_heap_push(&s->unread, item->id);
}

/* False: it needs another step. */
static bool read_and_judge(struct control_search *s, int64_t id)
{
    const struct mta_item *item = mta_find_item(control_mta(s->c), id);

    if (item && !s->texts) {
        s->scan_count = 0;
        s->texts = queue_texts_read(s->c, item, &s->item_arena);
        s->unanswered |= !s->texts && !control_store_answers(s->c);
    }
    if (item && s->texts && !judge(s, item))
        return false;
    s->texts = NULL;
    arena_reset(&s->item_arena);
    return true;
}

bool control_search_begin(struct control_search *s, const struct admin_queue_filter *filter,
                          struct admin_reply *reply)
{
    arena_init(&s->arena, CONTROL_ARENA);
    arena_init(&s->item_arena, CONTROL_ARENA);
    buf_init(&s->unread, CONTROL_ARENA);
    s->walk = (struct mta_walk){.each = judge_unread, .ctx = s};
    s->now_ms = mta_wall(control_mta(s->c));
    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++) {
        s->value[i] = filter->value[i] ? arena_str(&s->arena, slice_str(filter->value[i])) : NULL;
        if (filter->value[i] && !s->value[i]) {
            admin_reply_error(reply, X4_ENOMEM, "out of memory");
            return false;
        }
    }
    s->filter = control_filter(s->c, s->value[QUEUE_BY_FILTER], fields, &s->arena, reply);
    return s->filter != NULL;
}

static void judge_portion(void *ctx)
{
    struct control_search *s = ctx;

    s->c->envelopes = 0;
    if (!s->texts)
        store_begin_portion(control_store(s->c), s->portion + s->portion_at,
                            s->portion_count - s->portion_at);
    while (s->portion_at < s->portion_count && s->c->envelopes < CONTROL_PORTION &&
           read_and_judge(s, s->portion[s->portion_at]))
        s->portion_at++;
    store_end_portion(control_store(s->c));
}

static enum control_step read_some(struct control_search *s, struct store_prefetch *batch)
{
    store_read_together(control_store(s->c), judge_portion, s);
    if (s->unanswered)
        return CONTROL_NO_STORE;
    if (s->portion_at < s->portion_count)
        return CONTROL_GOES_ON;
    if (!s->unread.len)
        return CONTROL_DONE;
    s->portion_at = s->portion_count = 0;
    while (s->unread.len && s->portion_count < control_portion(s->c, SIZE_MAX))
        s->portion[s->portion_count++] = id_heap_pop(&s->unread);
    return control_prefetch(s->c, batch, s->portion, s->portion_count) ? CONTROL_WAITS
                                                                       : CONTROL_GOES_ON;
}

enum control_step control_search_step(struct control_search *s, void (*read)(void *ctx), void *ctx)
{
    s->tests = 0;
    if (s->walked)
        return read_some(s, &(struct store_prefetch){.done = read, .ctx = ctx});
    /* Stops early, because a cached item for which no tests are left would be read again. */
    for (int i = 0; i < STEPS_AT_ONCE && !s->walked && s->tests < TESTS_AT_ONCE / 4; i++)
        s->walked = !mta_walk_step(control_mta(s->c), &s->walk);
    if (s->unread.error)
        return CONTROL_NO_MEMORY;
    return s->walked && !s->unread.len ? CONTROL_DONE : CONTROL_GOES_ON;
}

void control_search_end(struct control_search *s)
{
    buf_free(&s->unread);
    arena_free(&s->item_arena);
    arena_free(&s->arena);
}
