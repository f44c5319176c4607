/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the queued items that a request selects. Most terms of a filter are decided by what is in
 * memory; only the items that pass those have their envelopes read. */
#include "control/queue.h"

#include "base/error.h"
#include "control/address_filter.h"

enum { STEPS_AT_ONCE = 64 };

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

json_t *control_item_recipient(const json_t *envelope, const struct store_item *row, size_t n)
{
    const json_t *all = json_object_get(envelope, "recipients");
    const size_t index = mta_recipients_at(row->recipients, n);

    if (!all)
        return n == 0 ? json_object_get(envelope, "destination") : NULL;
    /* An item in quarantine lists none. */
    return json_object_get(json_array_get(all, n == 0 && index == SIZE_MAX ? 0 : index), "address");
}

/* ---- the fields of the filter ---------------------------------------------------------------- */

struct candidate {
    const struct mta_item *item;
    int64_t now_ms;
    const struct store_item *row; /* NULL: not read, nor is the envelope */
    const json_t *envelope;
    bool must_read;
};

static bool member_fits(const struct candidate *q, const struct filter_term *term, const char *name)
{
    return filter_text(term, slice_str(json_string_value(json_object_get(q->envelope, name))));
}

static bool recipient_fits(const struct candidate *q, const struct filter_term *term)
{
    const json_t *address;

    for (size_t n = 0; (address = control_item_recipient(q->envelope, q->row, n)); n++) {
        if (control_address_fits(term, json_string_value(address)))
            return true;
    }
    return false;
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
      filter_number(term, q->now_ms - q->item->arrival_ms)) \
    X(EXPIRES, "expires", DURATION, NULL, "time until its lifetime ends", \
      filter_number(term, q->item->expires_ms - q->now_ms)) \
    X(SIZE, "size", SIZE, NULL, "length of the content", \
      filter_number(term, (int64_t)q->item->content_len)) \
    X(ATTEMPTS, "attempts", NUMBER, NULL, "failed attempts", \
      filter_number(term, mta_item_attempts(q->item))) \
    X(CONNECTOR, "connector", TEXT, NULL, "name of the connector", connector_fits(q, term)) \
    X(REASON, "reason", TEXT, NULL, "why it is held or deferred", filter_text(term, q->row->reason)) \
    X(FROM, "from", TEXT, NULL, "originator", \
      control_address_fits(term, json_string_value(json_object_get(q->envelope, "originator")))) \
    X(TO, "to", TEXT, NULL, "any recipient", recipient_fits(q, term)) \
    X(ID, "id", TEXT, NULL, "MTS identifier", member_fits(q, term, "mts-id")) \
    X(CONTENT_ID, "content-id", TEXT, NULL, "content identifier", \
      member_fits(q, term, "content-identifier"))

#define AS_NUMBER(id, name, type, words, doc, test) BY_##id,
#define AS_ROW(id, name, type, words, doc, test) {name, FILTER_##type, words, doc},
#define AS_CASE(id, name, type, words, doc, test) case BY_##id: return (test);

enum { FIELDS(AS_NUMBER) };
static const struct filter_field fields[] = {FIELDS(AS_ROW) {NULL}};
/* clang-format on */

static bool field_fits(void *ctx, size_t field, const struct filter_term *term)
{
    struct candidate *q = ctx;

    q->must_read |= field >= BY_REASON && !q->row;
    if (q->must_read)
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

static void judge(struct control_search *s, struct candidate *q)
{
    const char *state = s->value[QUEUE_BY_STATE];
    const bool matches = filter_matches(s->filter, field_fits, q);

    if (q->must_read) {
        buf_append(&s->unread, &q->item->id, sizeof(q->item->id));
    } else if (matches) {
        s->by_place[q->item->place]++;
        if (!state ||
            slice_eq_nocase(slice_str(control_place_name(q->item->place)), slice_str(state)))
            s->found(s->ctx, q->item);
    }
}

static void judge_unread(void *ctx, const struct mta_item *item)
{
    struct control_search *s = ctx;
    const char *dn = s->value[QUEUE_BY_CONNECTOR];

    if (!dn || conf_dn_equal(item->queue->dn, dn))
        judge(s, &(struct candidate){.item = item, .now_ms = s->now_ms});
}

static void read_and_judge(struct control_search *s, int64_t id)
{
    const struct mta_item *item = mta_find_item(control_mta(s->c), id);
    struct store_item row;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    if (item && store_get_item(control_store(s->c), id, &arena, &row) == X4_OK) {
        json_t *envelope = control_object_json(s->c, item->object_id);

        if (envelope)
            judge(s, &(struct candidate){item, s->now_ms, &row, envelope});
        json_decref(envelope);
    }
    arena_free(&arena);
}

bool control_search_begin(struct control_search *s, const struct admin_queue_filter *filter,
                          struct admin_reply *reply)
{
    arena_init(&s->arena, CONTROL_ARENA);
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

static enum control_step read_some(struct control_search *s, struct store_prefetch *batch)
{
    int64_t ids[CONTROL_AT_ONCE];
    const struct slice next = slice_sub(buf_view(&s->unread), 0, sizeof(ids));
    const size_t count = next.len / sizeof(ids[0]);
    size_t n = 0;

    memcpy(ids, next.p, next.len);
    s->fetching = !s->fetching && control_prefetch(s->c, batch, ids, count);
    if (s->fetching)
        return CONTROL_WAITS;
    s->c->envelopes = 0;
    while (n < count && s->c->envelopes < CONTROL_PORTION)
        read_and_judge(s, ids[n++]);
    buf_consume(&s->unread, n * sizeof(ids[0]));
    return CONTROL_GOES_ON;
}

enum control_step control_search_step(struct control_search *s, void (*read)(void *ctx), void *ctx)
{
    if (s->unread.len)
        return read_some(s, &(struct store_prefetch){.done = read, .ctx = ctx});
    for (int i = 0; i < STEPS_AT_ONCE && !s->walked; i++)
        s->walked = !mta_walk_step(control_mta(s->c), &s->walk);
    if (s->unread.error)
        return CONTROL_NO_MEMORY;
    return s->walked && !s->unread.len ? CONTROL_DONE : CONTROL_GOES_ON;
}

void control_search_end(struct control_search *s)
{
    buf_free(&s->unread);
    arena_free(&s->arena);
}
