/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/affected, which describes whose mail a bulk action affects. Filters match parts of
 * names, so from:ann also selects Joanna's mail, and the operator must see that before confirming.
 *
 * The client supplies the addresses of its selection, because a selection may be assembled from
 * several pages, mailboxes or cluster nodes. The answer names the commonest senders and recipients,
 * and has a warning for each value of the filter that matches more than one person. */
#include "api/spec/journal_fields.h"
#include "base/compare.h"
#include "base/limits.h"
#include "base/words.h"
#include "conf/directory/index/parties.h"
#include "management/common/handlers.h"
#include "management/mailbox/mailbox.h"
#include "management/queue/item_search.h"
#include "management/storage/storage.h"
#include "oraddr/readable.h"
#include "text/caseless.h"

#include <stdlib.h>

enum { ADDRESSES_MAX = 50000, COMMONEST = 5, CHOICES = 3, WORK_OF_AN_ADDRESS = 20 };

/* These are the names of both the request's members and the filter's fields. */
enum role { FROM, TO, MAILBOX, ROLES };
static const char *const role_names[ROLES] = {"from", "to", "mailbox"};

struct party {
    enum role role;
    const char *address; /* for MAILBOX, a DN; "" is the sender of reports */
    json_int_t count;
};

/* The people whom one value of the filter matches. */
struct matches {
    json_t *people; /* the keys are from put_identity() */
    const struct party *choices[CHOICES];
    size_t choice_count;
};

struct affected {
    struct search search;
    json_t *request;
    struct matches matches[FILTER_VALUES_MAX];
};

/* ---- names ----------------------------------------------------------------------------------- */

/* Appends the value of a filter term that matches only this party. */
static void put_exact_value(const struct party *p, struct buf *out)
{
    if (p->role == MAILBOX)
        buf_text(out, conf_dn_leaf(p->address));
    else if (!or_text_internet(slice_str(p->address), out))
        buf_text(out, p->address);
}

/* The addresses of one mailbox, list or contact all belong to the same person. So do addresses that
 * an exact term cannot tell apart, such as those that differ only in case. */
static void put_identity(const struct search *s, const struct party *p, struct buf *out)
{
    const struct conf_object *owner =
        p->role == MAILBOX ? NULL : conf_recipient_at(s->directory, p->address);
    struct buf value;

    if (owner || p->role == MAILBOX) {
        buf_text(out, owner ? owner->dn : p->address);
        return;
    }
    buf_init(&value, LIMIT_ORADDR_TEXT);
    put_exact_value(p, &value);
    caseless_put(buf_view(&value), out);
    buf_fail(out, value.error);
    buf_free(&value);
}

static json_t *short_name(const struct party *p)
{
    struct buf text;

    if (p->role == MAILBOX)
        return json_string(conf_dn_leaf(p->address));
    if (!*p->address)
        return json_string("an MTA (reports)");
    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_text_person(slice_str(p->address), &text);
    return x4_json_take_text(&text);
}

/* Returns the short name, or the whole address if another party in the list has the same name. */
static json_t *distinct_name(const struct party *const *list, size_t count, size_t index)
{
    json_t *name = short_name(list[index]);
    bool is_shared = false;
    struct buf text;

    for (size_t i = 0; i < count; i++) {
        json_t *other = short_name(list[i]);

        is_shared |= i != index && json_equal(name, other);
        json_decref(other);
    }
    if (name && !is_shared)
        return name;
    json_decref(name);
    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_text_for_people(slice_str(list[index]->address), &text);
    return x4_json_take_text(&text);
}

/* ---- matching, on the reader thread ---------------------------------------------------------- */

static bool applies_to(const struct search *s, const struct filter_term *term, enum role role)
{
    if (term->negated)
        return false;
    if (term->field == FILTER_ANY_FIELD)
        return role != MAILBOX;
    return strcmp(s->source->fields[term->field].name, role_names[role]) == 0;
}

static bool party_matches(struct search *s, const struct filter_term *term, const struct party *p)
{
    if (p->role == MAILBOX)
        return search_name_matches(term, slice_str(conf_dn_leaf(p->address)));
    return *p->address && search_address_matches(s, term, p->address);
}

/* The parties arrive commonest first. But the person who has exactly the typed name is probably the
 * one that was meant, and is therefore offered first. */
static void add_choice(struct matches *m, const struct party *p, bool is_exact)
{
    if (m->choice_count == CHOICES && !is_exact)
        return;
    if (m->choice_count < CHOICES)
        m->choice_count++;
    for (size_t i = m->choice_count - 1; is_exact && i > 0; i--)
        m->choices[i] = m->choices[i - 1];
    m->choices[is_exact ? 0 : m->choice_count - 1] = p;
}

/* Returns false if the person is already among the matches, or after an error. */
static bool add_person(struct search *s, struct matches *m, const struct party *p)
{
    const size_t known = json_object_size(m->people);
    struct buf identity;

    if (!m->people)
        m->people = json_object();
    buf_init(&identity, CONTROL_ARENA);
    put_identity(s, p, &identity);
    if (json_object_set_new(m->people, buf_cstr(&identity), json_true()))
        search_check(s, X4_ENOMEM);
    buf_free(&identity);
    return json_object_size(m->people) > known;
}

/* The values of from:ann,bob are tested separately, because they are meant to be two people. */
static void test_value(struct affected *a, const struct filter_term *term,
                       const struct filter_value *value, const struct party *p)
{
    struct search *s = &a->search;
    struct matches *m = &a->matches[value->index];
    struct filter_value only = *value;
    struct filter_term single = *term;

    only.next = NULL;
    single.values = &only;
    if (!party_matches(s, &single, p) || !add_person(s, m, p))
        return;
    single.whole = true;
    add_choice(m, p, party_matches(s, &single, p));
}

static bool test_party(struct search *s, void *row)
{
    const struct party *p = row;

    for (const struct filter_term *term = s->filter->terms; term; term = term->next) {
        if (!applies_to(s, term, p->role))
            continue;
        for (const struct filter_value *v = term->values; v; v = v->next) {
            test_value((struct affected *)s, term, v, p);
            s->work += WORK_OF_AN_ADDRESS;
        }
    }
    return true;
}

/* ---- the answer ------------------------------------------------------------------------------ */

static json_t *exact_term(const struct party *p)
{
    struct buf value, term;

    buf_init(&value, LIMIT_ORADDR_TEXT);
    put_exact_value(p, &value);
    buf_init(&term, CONTROL_ARENA);
    buf_printf(&term, "%s=", role_names[p->role]);
    filter_put_value(buf_view(&value), &term);
    buf_fail(&term, value.error);
    buf_free(&value);
    return x4_json_take_text(&term);
}

static json_t *warning_json(const struct affected *a, const struct filter_term *term,
                            const struct filter_value *value)
{
    const struct matches *m = &a->matches[value->index];
    const bool is_minimum = x4_json_flag(a->request, "approximate");
    json_t *choices = json_array();
    struct buf text;

    for (size_t i = 0; i < m->choice_count; i++)
        json_array_append_new(choices, json_pack("{s:o, s:o}", "name",
                                                 distinct_name(m->choices, m->choice_count, i),
                                                 "term", exact_term(m->choices[i])));
    buf_init(&text, CONTROL_ARENA);
    if (term->values->next)
        buf_printf(&text, "The value %.*s in ", SLICE_ARG(value->text));
    buf_printf(&text,
               "%.*s matches %s%zu different people. To select only one, use the exact form:",
               SLICE_ARG(term->typed), is_minimum ? "at least " : "", json_object_size(m->people));
    return json_pack("{s:o, s:o}", "text", x4_json_take_text(&text), "choices", choices);
}

static json_t *warnings_json(const struct affected *a)
{
    json_t *warnings = json_array();

    for (const struct filter_term *term = a->search.filter->terms; term; term = term->next) {
        for (const struct filter_value *v = term->values; v; v = v->next) {
            if (json_object_size(a->matches[v->index].people) > 1)
                json_array_append_new(warnings, warning_json(a, term, v));
        }
    }
    return warnings;
}

static json_t *commonest_json(const struct search *s, enum role role)
{
    const struct party *parties = s->array.rows;
    const struct party *shown[COMMONEST];
    json_t *list = json_array();
    size_t count = 0, others = 0;

    for (const struct party *p = parties; p < parties + s->array.count; p++) {
        if (p->role != role || p->count == 0)
            continue;
        if (count < COMMONEST)
            shown[count++] = p;
        else
            others++;
    }
    for (size_t i = 0; i < count; i++)
        json_array_append_new(list,
                              json_pack("{s:o, s:s, s:I}", "name", distinct_name(shown, count, i),
                                        "address", shown[i]->address, "count", shown[i]->count));
    return json_pack("{s:o, s:I}", "commonest", list, "others", (json_int_t)others);
}

static json_t *notes_json(const struct affected *a)
{
    const long long unexamined = x4_json_int(a->request, "unexamined");
    const char *reason = a->search.source->fields == queue_fields
                             ? " A large selection is only sampled, and unreadable items and "
                               "those on a node of an older release are not counted."
                             : "";
    json_t *notes = json_array();

    if (unexamined > 0)
        json_array_append_new(notes,
                              json_sprintf("The senders and recipients of %lld %s are not "
                                           "included.%s",
                                           unexamined, unexamined == 1 ? "item" : "items", reason));
    if (x4_json_flag(a->request, "approximate"))
        json_array_append_new(notes, json_string("There are too many addresses to count them all, "
                                                 "so the true numbers may be higher."));
    return notes;
}

static void answer(void *ctx, int error)
{
    struct affected *a = ctx;
    struct search *s = &a->search;

    if (error)
        control_reply_read_error(s->task.reply, error);
    else
        admin_reply_json(s->task.reply,
                         json_pack("{s:o, s:o, s:o, s:o}", "from", commonest_json(s, FROM), "to",
                                   commonest_json(s, TO), "warnings", warnings_json(a), "notes",
                                   notes_json(a)));
}

/* ---- the request ----------------------------------------------------------------------------- */

static int commonest_first(const void *x, const void *y)
{
    const struct party *a = x, *b = y;

    if (a->count != b->count)
        return COMPARE(b->count, a->count);
    return a->role != b->role ? COMPARE(a->role, b->role) : strcmp(a->address, b->address);
}

static bool has_valid_counts(const json_t *body, size_t *total)
{
    for (enum role role = FROM; role < ROLES; role++) {
        const json_t *counts = json_object_get(body, role_names[role]);

        if (counts && !json_is_object(counts))
            return false;
        *total += json_object_size(counts);
        if (*total > ADDRESSES_MAX)
            return false;
        JSON_FOR_MEMBER(address, count, counts) {
            if (!json_is_integer(count) || json_integer_value(count) < 0 ||
                strlen(address) >= LIMIT_ORADDR_TEXT)
                return false;
        }
    }
    return true;
}

static void list_parties(struct affected *a, size_t total)
{
    struct party *parties = arena_array(&a->search.task.arena, total + 1, sizeof(*parties));
    size_t n = 0;

    if (!parties) {
        search_check(&a->search, X4_ENOMEM);
        return;
    }
    for (enum role role = FROM; role < ROLES; role++) {
        JSON_FOR_MEMBER(address, count, json_object_get(a->request, role_names[role]))
            parties[n++] = (struct party){role, address, json_integer_value(count)};
    }
    qsort(parties, n, sizeof(*parties), commonest_first);
    a->search.array = (struct search_array){parties, n, sizeof(*parties)};
}

static void clear(struct search *s)
{
    struct affected *a = (struct affected *)s;

    for (size_t i = 0; i < FILTER_VALUES_MAX; i++)
        json_decref(a->matches[i].people);
    json_decref(a->request);
}

void control_affected(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct filter_field journal_fields[] = {JOURNAL_FIELDS(JOURNAL_FIELD_ROW){NULL}};
    static const struct filter_field case_fields[] = {CASE_FIELDS(JOURNAL_FIELD_ROW){NULL}};
    static const struct search_source sources[] = {
        {sizeof(struct affected), queue_fields, clear},
        {sizeof(struct affected), entry_fields, clear},
        {sizeof(struct affected), archive_fields, clear},
        {sizeof(struct affected), journal_fields, clear},
        {sizeof(struct affected), case_fields, clear},
    };
    static const struct search_pass pass = {.found = test_party};
    const int list = words_index("queue|entries|archive|journal|cases",
                                 x4_json_text_or(query->body, "list", ""));
    struct affected *a;
    size_t total = 0;

    if (list < 0) {
        admin_reply_error(reply, X4_EINVAL,
                          "list: must be queue, entries, archive, journal or cases");
        return;
    }
    if (!has_valid_counts(query->body, &total)) {
        admin_reply_error(reply, X4_EINVAL,
                          "from, to, mailbox: must map at most %d addresses to counts",
                          ADDRESSES_MAX);
        return;
    }
    a = search_new(ctx, &sources[list], x4_json_text(query->body, "filter"), reply);
    if (!a)
        return;
    a->request = json_incref(query->body);
    a->search.pass = &pass;
    list_parties(a, total);
    search_run(&a->search, answer, a);
}
