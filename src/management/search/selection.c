/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses the filter of an action if it matches inside another person's name; see selection.h.
 *
 * A row is evaluated as in any search. If a term has then matched only inside a name, the row is
 * evaluated again without such matches. So a message to both Ann and Joanna is no obstacle to
 * to:ann, and neither is mail from Joanna that another term rules out. */
#include "management/search/selection.h"

#include "api/spec/entry_orders.h"
#include "base/error.h"
#include "base/limits.h"
#include "base/quantity.h"
#include "base/scan.h"
#include "base/words.h"
#include "conf/directory/index/parties.h"
#include "oraddr/readable.h"

#include <stdio.h>

#define PERSON_FIELDS "from|to|mailbox|former|user"

enum { AFTN_ADDRESS_LETTERS = 8 };

/* A match inside a name. */
struct doubt {
    const struct filter_value *value; /* NULL: there is none */
    const char *field;                /* the field to name in the advice */
    char party[LIMIT_ORADDR_TEXT];
};

/* What is known about one value of the filter. */
struct naming {
    bool is_looked_up;
    const char *local[2]; /* the first local recipients whose names contain the value as words */
    const char *matched;  /* the first party that the value has matched without doubt */
};

struct selection {
    bool is_strict; /* Matches inside a name do not count. */
    struct doubt in_row, first;
    struct naming namings[FILTER_VALUES_MAX];
};

static bool is_loose_person_term(const struct filter *filter, const struct filter_term *term)
{
    if (term->whole)
        return false;
    return term->field == FILTER_ANY_FIELD ||
           words_index(PERSON_FIELDS, filter->fields[term->field].name) >= 0;
}

void selection_begin(struct search *s)
{
    const struct filter_term *term = s->filter->terms;

    while (term && !is_loose_person_term(s->filter, term))
        term = term->next;
    if (!term)
        return;
    s->selection = arena_alloc(&s->task.arena, sizeof(*s->selection));
    search_check(s, s->selection ? X4_OK : X4_ENOMEM);
}

void selection_begin_if_asked(struct search *s, const struct admin_query *query)
{
    if (admin_query_flag(query, "for-action"))
        selection_begin(s);
}

/* ---- matching -------------------------------------------------------------------------------- */

static struct naming *look_up(struct search *s, const struct filter_term *in_words)
{
    static const enum conf_class_id classes[] = {CONF_MAILBOX, CONF_LIST, CONF_CONTACT};
    struct naming *n = &s->selection->namings[in_words->values->index];
    size_t count = 0;

    if (n->is_looked_up)
        return n;
    n->is_looked_up = true;
    if (scan_has_any(in_words->values->text, "*")) /* It is meant to match several people. */
        return n;
    for (size_t i = 0; i < sizeof(classes) / sizeof(classes[0]); i++) {
        const struct conf_object *o = NULL;

        while (count < 2 && (o = directory_next(s->directory, classes[i], o))) {
            if (search_text_matches(in_words, conf_dn_leaf(o->dn)))
                n->local[count++] = conf_dn_leaf(o->dn);
        }
    }
    return n;
}

/* The term has a single value. */
static bool matches_strictly(struct search *s, struct filter_term term, const char *party,
                             selection_match_fn *matches)
{
    struct naming *n;

    term.in_words = true;
    n = look_up(s, &term);
    term.whole = n->local[1] != NULL;
    if (!matches(s, &term, party))
        return false;
    if (!n->matched)
        n->matched = search_copy(s, party, &s->task.arena);
    return true;
}

/* A word without a field can also match the author in a Message-ID. */
static const char *person_field(const struct search *s, const struct filter_term *term)
{
    const size_t field = term->field == FILTER_ANY_FIELD ? s->tested_field : term->field;
    const char *name = s->filter->fields[field].name;

    return words_index(PERSON_FIELDS, name) >= 0 ? name : "from";
}

bool selection_party_matches(struct search *s, const struct filter_term *term, const char *party,
                             selection_match_fn *matches)
{
    struct selection *selection = s->selection;
    const struct filter_value *doubtful = NULL;

    if (!selection || term->whole)
        return matches(s, term, party);
    for (const struct filter_value *v = term->values; v; v = v->next) {
        struct filter_value only = *v;
        struct filter_term single = *term;

        only.next = NULL;
        single.values = &only;
        if (!matches(s, &single, party))
            continue;
        if (matches_strictly(s, single, party, matches))
            return true;
        doubtful = v;
    }
    if (!doubtful)
        return false;
    selection->in_row.value = doubtful;
    selection->in_row.field = person_field(s, term);
    snprintf(selection->in_row.party, sizeof(selection->in_row.party), "%s", party);
    return !selection->is_strict;
}

enum search_match selection_evaluate(struct search *s, void *row, selection_evaluate_fn *evaluate)
{
    struct selection *selection = s->selection;
    enum search_match loose, strict;

    selection->in_row.value = NULL;
    loose = evaluate(s, row);
    if (!selection->in_row.value)
        return loose;
    selection->is_strict = true;
    strict = evaluate(s, row);
    selection->is_strict = false;
    if (loose == strict)
        return loose;
    if (loose == SEARCH_UNDECIDED || strict == SEARCH_UNDECIDED)
        return SEARCH_UNDECIDED;
    if (!selection->first.value)
        selection->first = selection->in_row;
    return SEARCH_NO;
}

/* ---- refusing -------------------------------------------------------------------------------- */

/* Appends the name of a local recipient, or else the address. A term with "=" accepts each. */
static void put_party(const struct search *s, const char *party, struct buf *out)
{
    const struct conf_object *owner = *party == '/' ? conf_recipient_at(s->directory, party) : NULL;
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    if (owner)
        buf_text(&text, conf_dn_leaf(owner->dn));
    else if (!or_text_internet(slice_str(party), &text))
        buf_text(&text, party);
    filter_put_value(buf_view(&text), out);
    buf_fail(out, text.error);
    buf_free(&text);
}

/* Appends a term that selects one person, and if possible the one who was probably meant. */
static void put_exact_term(const struct search *s, const struct doubt *doubt, struct buf *out)
{
    const struct naming *n = &s->selection->namings[doubt->value->index];
    const char *meant = n->matched ? n->matched : n->local[0];

    buf_printf(out, "%s=", doubt->field);
    put_party(s, meant ? meant : "NAME OR ADDRESS", out);
}

static void put_wildcard_term(const char *field, struct slice value, struct buf *out)
{
    struct buf pattern;

    buf_init(&pattern, FILTER_TEXT_MAX + sizeof("**"));
    buf_printf(&pattern, "*%.*s*", SLICE_ARG(slice_trim(value, "*")));
    buf_printf(out, "%s:", field);
    filter_put_value(buf_view(&pattern), out);
    buf_fail(out, pattern.error);
    buf_free(&pattern);
}

/* Frees the text. */
static void send_refusal(struct buf *text, struct admin_reply *reply)
{
    json_t *message = x4_json_take_text(text);

    if (message)
        admin_reply_json_status(reply, 400,
                                json_pack("{s:s, s:o, s:s}", "error", "invalid", "message", message,
                                          "where", "filter"));
    else
        admin_reply_error(reply, X4_EINVAL, "filter: a term matches inside another name");
}

bool selection_refuse(const struct search *s, struct admin_reply *reply)
{
    const struct doubt *doubt = s->selection ? &s->selection->first : NULL;
    struct buf text;

    if (!doubt || !doubt->value)
        return false;
    buf_init(&text, CONTROL_ARENA);
    buf_text(&text, "filter: ");
    filter_put_value(doubt->value->text, &text);
    buf_text(&text, " matches only a part of ");
    put_party(s, doubt->party, &text);
    buf_text(&text, ", so nothing was done. To select one person, write ");
    put_exact_term(s, doubt, &text);
    buf_text(&text, ". To select every name that contains the text, write ");
    put_wildcard_term(doubt->field, doubt->value->text, &text);
    send_refusal(&text, reply);
    return true;
}

static bool may_mean_months(struct search *s, const struct filter_term *term)
{
    if (term->field == FILTER_ANY_FIELD || s->filter->fields[term->field].type < FILTER_SINCE)
        return false;
    for (const struct filter_value *v = term->values; v; v = v->next) {
        const char *text = arena_str(&s->task.arena, v->text);

        if (!text || instant_read(text, s->now_ms, 0).may_mean_months)
            return true;
    }
    return false;
}

bool selection_refuse_months(struct search *s, struct admin_reply *reply)
{
    const struct filter_term *term = s->filter->terms;

    while (term && !may_mean_months(s, term))
        term = term->next;
    if (!term)
        return false;
    admin_reply_json_status(
        reply, 400,
        json_pack("{s:s, s:s, s:s}", "error", API_ERROR_AMBIGUOUS, "message",
                  "filter: ambiguous unit; specify minutes as 6min, or months in days, as 180d",
                  "where", "filter"));
    return true;
}

bool selection_refuse_aftn(const struct filter *filter, struct admin_reply *reply)
{
    for (const struct filter_term *term = filter->terms; term; term = term->next) {
        const char *field = term->field == FILTER_ANY_FIELD ? "" : filter->fields[term->field].name;

        if (term->whole || words_index("from|to|address", field) < 0)
            continue;
        for (const struct filter_value *v = term->values; v; v = v->next) {
            struct buf text;

            if (v->text.len >= AFTN_ADDRESS_LETTERS || scan_has_any(v->text, "*"))
                continue;
            buf_init(&text, CONTROL_ARENA);
            buf_printf(&text,
                       "filter: \"%.*s\" is only a part of an AFTN address, so nothing was done. "
                       "Write all eight letters, or %s=%.*s* for every address that begins with "
                       "these letters",
                       SLICE_ARG(v->text), field, SLICE_ARG(v->text));
            send_refusal(&text, reply);
            return true;
        }
    }
    return false;
}
