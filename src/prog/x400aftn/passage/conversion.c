/* SPDX-License-Identifier: Apache-2.0 */
/* Sets up a conversion, and keeps its memos in the gateway's state. The row of a memo has as its
 * key the memo's key, its expiry and its id, so that the newest are found without reading all. */
#include "prog/x400aftn/passage/conversion.h"

#include "conf/directory/index/aftn.h"
#include "gateway/state/pack.h"

#define MEMOS "memos"

struct recalled {
    struct arena *arena;
    struct slice *data;
    int count; /* or an error */
};

static struct slice with_nul(const char *key)
{
    return slice_make(key, strlen(key) + 1);
}

static bool add_recalled(void *ctx, struct slice key, struct slice value)
{
    struct recalled *r = ctx;

    (void)key;
    r->data[r->count] = arena_dup(r->arena, value);
    r->count = r->data[r->count].p ? r->count + 1 : arena_error(r->arena);
    return r->count > 0 && r->count < MTCU_RECALL_MAX;
}

int conversion_recall(struct state *state, const char *key, struct arena *arena,
                      struct slice data[MTCU_RECALL_MAX])
{
    struct recalled r = {arena, data, 0};
    const int error =
        state_scan(state, &(struct state_table){MEMOS}, with_nul(key), add_recalled, &r);

    return error ? error : r.count;
}

static int recall(void *ctx, const char *key, struct arena *arena,
                  struct slice data[MTCU_RECALL_MAX])
{
    const struct conversion *c = ctx;
    int count = conversion_recall(c->gateway->state, key, arena, data);

    if (count < 0 || !c->loan.key || strcmp(key, c->loan.key) != 0)
        return count;
    for (int i = 0; i < c->loan.count && count < MTCU_RECALL_MAX; i++)
        data[count++] = c->loan.data[i];
    return count;
}

/* The search for the row that a memo replaces, among those that can be recalled. */
struct predecessor {
    const struct mtcu_memo *memo;
    int seen;
    struct buf key;
};

static bool find_predecessor(void *ctx, struct slice key, struct slice value)
{
    struct predecessor *p = ctx;

    (void)value;
    if (slice_eq(slice_from(key, with_nul(p->memo->key).len + sizeof(int64_t)),
                 slice_str(p->memo->id)))
        buf_slice(&p->key, key);
    return !p->key.len && ++p->seen < MTCU_RECALL_MAX;
}

int conversion_remember(struct state *state, const struct mtcu_memo *memo)
{
    const struct state_table table = {MEMOS, memo->expires_ms - clock_wall_ms()};
    struct predecessor p = {memo};
    int error;

    buf_init(&p.key, PACKED_MAX);
    error = state_scan(state, &table, with_nul(memo->key), find_predecessor, &p);
    if (!error && p.key.len)
        error = state_delete(state, &table, buf_view(&p.key));
    buf_reset(&p.key);
    buf_slice(&p.key, with_nul(memo->key));
    pack_number(&p.key, memo->expires_ms);
    buf_text(&p.key, memo->id);
    if (!error)
        error = p.key.error ? p.key.error : state_put(state, &table, buf_view(&p.key), memo->data);
    buf_free(&p.key);
    return error;
}

static bool is_extended(void *ctx, const char *addressee)
{
    const struct aftn_settings *s = ((const struct conversion *)ctx)->settings->derived;

    return conf_aftn_is_extended(s->object, addressee);
}

int conversion_begin(struct conversion *c, const struct gateway *g, int64_t time_ms)
{
    const struct aftn_text_rules rules = channel_text_rules(g);
    const struct aftn_settings *s;
    struct why why;

    *c = (struct conversion){g, in_force_get(g, &why)};
    if (!c->settings)
        return X4_ECONFIG;
    s = c->settings->derived;
    c->mtcu = (struct mtcu){.own = s->own,
                            .aftn_address = conf_str(s->object, "aftn-address"),
                            .tables = conf_aftn_edition(s->directory, time_ms).tables,
                            .centre = conf_str(&g->node, "centre-address"),
                            .text_max = rules.text_max,
                            .line_max = rules.line_max,
                            .has_compact_marks = rules.has_compact_marks,
                            .full_ia5 = rules.full_ia5,
                            .is_ita2 = rules.format == AFTN_ITA2,
                            .splits = conf_bool(s->object, "split-long-texts"),
                            .cuts_optional_data = conf_bool(s->object, "cut-optional-data"),
                            .converts_latin1 = conf_bool(s->object, "convert-latin1"),
                            .label_limit = conf_enum(s->object, "drop-labels-up-to"),
                            .is_extended = is_extended,
                            .recall = recall,
                            .ctx = c};
    return X4_OK;
}

bool conversion_must_borrow(const struct conversion *c)
{
    return c->result.missed_key && !c->loan.key && siblings_exist(c->settings->derived);
}

void conversion_borrow(struct conversion *c, const char *key, struct arena *arena)
{
    siblings_ask(c->gateway, key, arena, &c->loan);
    c->mtcu.silent_sibling = c->loan.silent;
}

void conversion_describe(const struct conversion *c, struct journal_entry *entry)
{
    entry->action = slice_str(c->result.action);
    entry->origin = slice_str(c->result.origin);
    entry->mts_id = slice_str(c->result.mts_id);
    entry->ipm_id = slice_str(c->result.ipm_id);
    entry->subject_origin = slice_str(c->result.subject_origin);
    entry->subject_mts_id = slice_str(c->result.subject_mts_id);
}

int conversion_keep(const struct conversion *c, const struct journal_entry *entry)
{
    int error = X4_OK;

    for (size_t i = 0; !error && i < c->result.memo_count; i++)
        error = conversion_remember(c->gateway->state, &c->result.memos[i]);
    return error ? error : station_of(c->gateway)->converted(c->gateway, entry, &c->result);
}

void conversion_end(struct conversion *c)
{
    settings_unref(&c->settings);
}

bool conversion_is_hopeless(int error, const struct arena *arena)
{
    return error == X4_ENOMEM ? arena->full : error && error != X4_EIO && error != X4_ECONFIG;
}

int conversion_give_up(const struct gateway *g, struct journal_entry *entry, int error)
{
    struct why why;

    entry->action = SLICE_LIT("cannot be converted");
    why_set(&why, error,
            "The message cannot be converted (%s), and its originator has not been told.",
            x4_strerror(error));
    return station_of(g)->user->trouble(g, CHANNEL_UNREADABLE, entry, why.text);
}
