/* SPDX-License-Identifier: Apache-2.0 */
/* Describes whose mail a rule has affected among the samples (rule_preview.h). */
#include "management/impact/rules/rule_preview.h"

#include "management/common/forecast_text.h"

enum { NAMES_SHOWN = 3, EXAMPLES = 4 };

/* ---- examples -------------------------------------------------------------------------------- */

static const char *name_in_example(struct rule_trial *t, const struct rule_party *party)
{
    if (party->kind != PARTY_CONNECTOR)
        return party->name;
    return rule_text(t,
                     arena_printf(&t->scratch, "somebody behind the connector '%s'", party->name));
}

/* A message to oneself, or with an unknown domain, is kept only until there is a better example. */
static bool is_poor_example(const struct rule_party *from, const struct rule_party *to)
{
    return from->name == to->name || from->kind == PARTY_STRANGER || to->kind == PARTY_STRANGER;
}

/* There is one example for each pair of kinds. The last place is for mail from outside. */
bool rule_wants_example(const struct rule_trial *t, const struct rule_party *from,
                        const struct rule_party *to)
{
    const size_t count = json_array_size(t->examples);

    if (count == EXAMPLES || t->has_example[from->kind][to->kind])
        return false;
    if (is_poor_example(from, to))
        return count == 0;
    return count < EXAMPLES - 1 || from->source;
}

void rule_add_example(struct rule_trial *t, const struct rule_party *from,
                      const struct rule_party *to, const struct mta_forecast *forecast)
{
    const bool is_poor = is_poor_example(from, to);
    json_t *outcome, *text;
    size_t place;

    if (t->has_poor_example) {
        json_array_clear(t->examples);
        t->local_examples = 0;
    }
    t->has_poor_example = is_poor;
    t->has_example[from->kind][to->kind] = !is_poor;
    outcome = forecast_json(t->directory, forecast, &t->scratch);
    text = json_sprintf("A %smessage from %s to %s %s", t->is_ordinary ? "" : "matching ",
                        name_in_example(t, from), name_in_example(t, to),
                        x4_json_text_or(outcome, "text", ""));
    /* Clients show only the first examples, so mail for existing recipients comes first. */
    place = to->object ? t->local_examples++ : json_array_size(t->examples);
    if (json_array_insert_new(
            t->examples, place,
            json_pack("{s:o, s:o, s:s*, s:I, s:s, s:s, s:s, s:o, s:o}", "from",
                      control_address(&from->address), "to", control_address(&to->address),
                      "source", from->source, "size", (json_int_t)t->size, "priority",
                      t->words[CONF_RULE_PRIORITY], "content-type",
                      t->words[CONF_RULE_CONTENT_TYPE], "label", t->words[CONF_RULE_LABEL],
                      "forecast", outcome, "text", text)))
        t->impact->is_out_of_memory = true;
}

/* ---- counts ---------------------------------------------------------------------------------- */

static const char *const nouns[PARTY_KINDS][2] = {[PARTY_MAILBOX] = {"mailbox", "mailboxes"},
                                                  [PARTY_LIST] = {"list", "lists"},
                                                  [PARTY_CONNECTOR] = {"connector", "connectors"}};

static void put_names(const struct rule_side *side, enum party_kind kind, struct buf *out)
{
    size_t count = 0;

    for (const struct rule_party *p = side->first; p; p = p->next) {
        if (p->kind == kind && p->is_affected && count++ < NAMES_SHOWN)
            buf_printf(out, "%s%s", count > 1 ? ", " : "", p->name);
    }
    if (count > NAMES_SHOWN)
        buf_printf(out, " and %zu more", count - NAMES_SHOWN);
}

static void put_kind(const struct rule_trial *t, const struct rule_side *side, enum party_kind kind,
                     struct buf *out)
{
    size_t tested = 0, affected = 0;

    for (const struct rule_party *p = side->first; p; p = p->next) {
        tested += p->kind == kind;
        affected += p->kind == kind && p->is_affected;
    }
    if (affected == 0)
        return;
    buf_text(out, out->len ? "; " : "");
    if (!nouns[kind][0]) {
        put_names(side, kind, out);
        return;
    }
    if (!t->is_sampled[kind])
        tested = t->totals[kind];
    buf_printf(out, "%s%zu of %zu %s%s", kind == PARTY_CONNECTOR ? "addresses behind " : "",
               affected, tested, t->is_sampled[kind] ? "sampled " : "", nouns[kind][tested != 1]);
    buf_text(out, " (");
    put_names(side, kind, out);
    buf_text(out, ")");
}

/* Returns NULL if nobody is affected. */
static const char *describe_side(struct rule_trial *t, const struct rule_side *side)
{
    struct buf text;

    if (json_array_size(t->examples) == 0)
        return NULL;
    buf_init(&text, LIMIT_ENVELOPE);
    for (enum party_kind kind = PARTY_MAILBOX; kind < PARTY_KINDS; kind++) {
        /* A sender in another domain arrives on one of the connectors, which are already listed. */
        if (kind != PARTY_STRANGER || side == &t->recipients || text.len == 0)
            put_kind(t, side, kind, &text);
    }
    return rule_text(t, arena_keep_str(&t->arena, &text));
}

/* ---- the preview ----------------------------------------------------------------------------- */

static json_t *describe_effect(const struct rule_trial *t)
{
    const char *target = conf_str(t->rule->object, "target");

    if (!t->rule->is_enabled)
        return json_string("The rule is disabled, so it affects no mail");
    if (json_array_size(t->examples) == 0)
        return json_string("The rule applies to none of the sample messages");
    switch (t->rule->action) {
    case CONF_REJECT: return json_string("Matching mail bounces");
    case CONF_HOLD: return json_string("Matching mail is held until you release it");
    case CONF_REDIRECT: return json_sprintf("Matching mail is redirected to %s", target);
    default: return json_sprintf("Matching mail is copied to %s", target);
    }
}

static json_t *list_remarks(struct rule_trial *t)
{
    json_t *all = json_array();
    int failed = 0;

    if (t->earlier)
        failed |= json_array_append_new(
            all, json_sprintf("The earlier rule %s takes some or all of the matching mail first",
                              conf_dn_leaf(t->earlier->object->dn)));
    for (enum party_kind kind = PARTY_MAILBOX; kind < PARTY_KINDS; kind++) {
        if (t->is_sampled[kind])
            failed |=
                json_array_append_new(all, json_sprintf("Only a sample of the %zu %s was tested",
                                                        t->totals[kind], nouns[kind][1]));
    }
    if (t->has_long_list)
        failed |= json_array_append_new(
            all, json_string("Only the first members of long lists were tested"));
    t->impact->is_out_of_memory |= failed != 0;
    return all;
}

json_t *rule_summarize(struct rule_trial *t)
{
    return json_pack("{s:s, s:o, s:o, s:s*, s:s*, s:O, s:o}", "rule", t->rule->object->dn, "terms",
                     rule_describe_terms(t), "effect", describe_effect(t), "senders",
                     describe_side(t, &t->senders), "recipients", describe_side(t, &t->recipients),
                     "examples", t->examples, "remarks", list_remarks(t));
}
