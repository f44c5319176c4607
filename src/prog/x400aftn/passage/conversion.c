/* SPDX-License-Identifier: Apache-2.0 */
/* Sets up a conversion, and stores its correlation records in the table "memos". */
#include "prog/x400aftn/passage/conversion.h"

#include "conf/directory/index/aftn.h"
#include "gateway/state/expiry_clock.h"

enum { MEMO_DAYS_MAX = 7 }; /* the longest time for which the converter keeps a memo */

int conversion_recall(struct state *state, const char *key, struct arena *arena,
                      struct slice data[MTCU_RECALL_MAX])
{
    struct query q =
        state_query(state, SQL("SELECT data FROM memos WHERE key = ? AND expires_ms > ?"
                               " ORDER BY expires_ms DESC, id DESC",
                               SQL_VAR(key), SQL_INT(expiry_clock_now(STATE_DAYS(MEMO_DAYS_MAX)))));
    int count = 0;
    int error;

    while (count < MTCU_RECALL_MAX && query_next(&q, arena, SQL_INTO(SQL_BLOB(data[count]))))
        count++;
    error = query_end(&q);
    if (error == X4_ENOMEM)
        return arena_error(arena);
    return error ? error : count;
}

static int recall(void *ctx, const char *key, struct arena *arena,
                  struct slice data[MTCU_RECALL_MAX])
{
    const struct conversion *c = ctx;
    int count = conversion_recall(c->gateway->state, key, arena, data);

    if (count < 0 || !c->sibling_memos.key || strcmp(key, c->sibling_memos.key) != 0)
        return count;
    for (int i = 0; i < c->sibling_memos.count && count < MTCU_RECALL_MAX; i++)
        data[count++] = c->sibling_memos.data[i];
    return count;
}

/* Thousands of records may share a key, so only the newest MTCU_RECALL_MAX are searched for the
 * record to replace. */
int conversion_remember(struct state *state, const struct mtcu_memo *memo)
{
    state_run(state,
              SQL("DELETE FROM memos WHERE rowid = (SELECT n FROM (SELECT rowid AS n, id FROM"
                  " memos WHERE key = ? ORDER BY expires_ms DESC, id DESC LIMIT ?) WHERE id = ?)",
                  SQL_VAR(memo->key), SQL_INT(MTCU_RECALL_MAX), SQL_VAR(memo->id)));
    return state_run(state,
                     SQL("REPLACE INTO memos VALUES (?, ?, ?, ?)", SQL_VAR(memo->key),
                         SQL_VAR(memo->expires_ms), SQL_VAR(memo->id), SQL_BLOB(memo->data)));
}

static bool is_extended(void *ctx, const char *addressee)
{
    const struct amhs_settings *s = ((const struct conversion *)ctx)->settings->derived;

    return conf_aftn_is_extended(s->object, addressee);
}

int conversion_begin(struct conversion *c, const struct gateway *g, int64_t time_ms)
{
    const struct amhs_settings *s;
    struct why why;

    *c = (struct conversion){g, in_force_get(g, &why)};
    if (!c->settings)
        return X4_ECONFIG;
    s = c->settings->derived;
    c->mtcu = (struct mtcu){.own = s->own,
                            .aftn_address = conf_str(s->object, "aftn-address"),
                            .tables = conf_aftn_edition(s->directory, time_ms).tables,
                            .centre = conf_str(&g->node, "centre-address"),
                            .rules = channel_text_rules(g),
                            .splits = conf_bool(s->object, "split-long-texts"),
                            .cuts_optional_data = conf_bool(s->object, "cut-optional-data"),
                            .converts_latin1 = conf_bool(s->object, "convert-latin1"),
                            .label_limit = conf_enum(s->object, "drop-labels-up-to"),
                            .is_extended = is_extended,
                            .recall = recall,
                            .ctx = c};
    return X4_OK;
}

bool conversion_needs_siblings(const struct conversion *c)
{
    return c->result.missed_key && !c->sibling_memos.key && siblings_exist(c->settings->derived);
}

void conversion_query_siblings(struct conversion *c, const char *key, struct arena *arena)
{
    siblings_ask(c->gateway, key, arena, &c->sibling_memos);
    c->mtcu.silent_sibling = c->sibling_memos.silent;
}

void conversion_describe(const struct conversion *c, struct journal_entry *entry)
{
    entry->is_conversion = true;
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

bool conversion_error_is_permanent(int error, const struct arena *arena)
{
    return error == X4_ENOMEM ? arena->full : error && error != X4_EIO && error != X4_ECONFIG;
}

int conversion_give_up(const struct gateway *g, struct journal_entry *entry, int error)
{
    struct why why;

    entry->action = SLICE_LIT("cannot be converted");
    why_set(&why, error,
            "The message cannot be converted (%s). The originator has not been notified.",
            x4_strerror(error));
    return station_of(g)->user->fault(g, CHANNEL_STRANDED, entry, why.text);
}
