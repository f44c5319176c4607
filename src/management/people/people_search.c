/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/people, by supplying the mailboxes, lists and contacts of the directory to the common
 * search (search/search.h). One pass ranks all that match by name, and a second one describes those
 * of the page. */
#include "base/ascii.h"
#include "base/scan.h"
#include "conf/directory/index/typed_address.h"
#include "management/common/handlers.h"
#include "management/people/people.h"
#include "management/search/ranking.h"
#include "management/search/search.h"

enum { NAMED_IN_A_ROW = 20, CLUE_MAX = 32, WORK_OF_A_LOOKUP = 3, WORK_OF_A_DESCRIPTION = 64 };

enum { KIND, AWAY, NAME, DEPUTY, ADDRESS, MEMBER_OF, ACCESS };
static const struct filter_field fields[] = {
    [KIND] = {"kind", FILTER_WORD, "mailbox|list|contact", "type of recipient"},
    [AWAY] = {"away", FILTER_WORD, "now|later|no", "whether mail is forwarded during an absence"},
    [NAME] = {"name", FILTER_TEXT, NULL, "name or display name"},
    [DEPUTY] = {"deputy", FILTER_TEXT, NULL, "name or address of the forwarding recipient"},
    [ADDRESS] = {"address", FILTER_TEXT, NULL, "any O/R address, or the Internet address"},
    [MEMBER_OF] = {"member-of", FILTER_TEXT, NULL,
                   "list membership, direct or through nested lists"},
    [ACCESS] = {"access", FILTER_WORD, "none|submit|p3|p7|both", "access granted to user agents"},
    {0},
};

/* The state of one search. Each of its rows is a struct ranked that points to an object. */
struct people_search {
    struct search search;
    struct people people;
    const struct conf_object *next; /* to be scanned */
    struct owner {
        const struct conf_object *object;
        bool is_known;
    } owners[FILTER_VALUES_MAX]; /* see owner_of() */
    bool has_aliases, reversed;
    int64_t total;
    struct rank from;
    struct ranking ranking;
};

static struct people_search *people_of(struct search *s)
{
    return (struct people_search *)s;
}

/* ---- the filter ------------------------------------------------------------------------------ */

static bool has_name(const struct conf_object *o, const struct filter_term *term)
{
    return search_name_matches(term, slice_str(conf_dn_leaf(o->dn))) ||
           search_text_matches(term, conf_str(o, "display-name"));
}

/* The first word of a value that is not the label of an attribute, or "". Any spelling of an
 * address that the value means has that word. */
static void read_clue(struct slice text, char clue[CLUE_MAX])
{
    size_t len = 0;

    for (size_t i = 0; i <= text.len; i++) {
        const uint8_t c = i < text.len ? text.p[i] : 0;

        if (ascii_is_alnum(c) && len < CLUE_MAX - 1)
            clue[len++] = (char)c;
        else if (c == '=' || c == ':')
            len = 0;
        else if (len)
            break;
    }
    clue[len] = '\0';
}

/* Parsing an address is what takes time. That is needed only for a value that may be another
 * spelling of it, such as "Smith, Ann" or "C=GB; S=Smith". */
static bool address_fits(struct search *s, const struct filter_term *term, const char *address)
{
    char clue[CLUE_MAX];

    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (!scan_has_any(v->text, "=,; /."))
            continue;
        read_clue(v->text, clue);
        if (strcasestr(address, clue))
            return search_address_matches(s, term, address);
    }
    return search_text_matches(term, address);
}

/* Returns the recipient that the gateways map a complete Internet address to, or NULL. */
static const struct conf_object *owner_of(struct search *s, const struct filter_value *value)
{
    struct owner *owner = &people_of(s)->owners[value->index];
    struct conf_typed typed = {.role = ADDRESS_HEADING, .is_address = true};
    struct conf_meant meant;
    json_t *address;

    if (owner->is_known)
        return owner->object;
    owner->is_known = true;
    typed.text = arena_str(&s->task.arena, value->text);
    address = typed.text ? conf_meant_value(s->directory, typed, NULL, &meant) : NULL;
    owner->object = conf_recipient_at(s->directory, json_string_value(address));
    json_decref(address);
    return owner->object;
}

struct alias_test {
    const struct filter_term *term;
    bool fits;
};

static bool test_alias(void *ctx, const struct conf_object *holder,
                       const struct conf_attribute *attribute)
{
    struct alias_test *t = ctx;

    (void)attribute;
    t->fits = holder->class_->id == CONF_ALIAS &&
              search_text_matches(t->term, conf_str(holder, "internet-address"));
    return !t->fits;
}

/* Mapping every address to the Internet would take seconds. So a person is found by a part of an
 * alias, or by a whole address, which is mapped once in the other direction. */
static bool has_internet_address(struct search *s, const struct conf_object *o,
                                 const struct filter_term *term)
{
    struct alias_test aliases = {term};
    bool may_be_one = false;

    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (scan_has_any(v->text, "@") && owner_of(s, v) == o)
            return true;
        may_be_one |= scan_has_any(v->text, "@.");
    }
    if (may_be_one && people_of(s)->has_aliases) {
        s->work += WORK_OF_A_LOOKUP;
        conf_each_reference(s->directory, o, test_alias, &aliases);
    }
    return aliases.fits;
}

static bool has_address(struct search *s, const struct conf_object *o,
                        const struct filter_term *term)
{
    const char *address;
    bool fits = o->class_->id == CONF_CONTACT && address_fits(s, term, conf_str(o, "target"));

    for (size_t i = 0; !fits && (address = conf_item(o, "addresses", i)); i++)
        fits = address_fits(s, term, address);
    return fits || has_internet_address(s, o, term);
}

static bool has_deputy(struct search *s, const struct conf_object *o,
                       const struct filter_term *term)
{
    const char *item = person_deputy(&people_of(s)->people, o);
    const struct conf_object *deputy = item ? conf_party_object(s->directory, o, item) : NULL;

    return deputy ? has_name(deputy, term) : item && address_fits(s, term, item);
}

static bool is_member(struct search *s, const struct conf_object *o, const struct filter_term *term)
{
    struct people *people = &people_of(s)->people;

    if (!search_check(s, conf_find_lists(s->directory, o, &people->lists)))
        return false;
    people->work += people->lists.count * WORK_OF_A_LOOKUP;
    for (size_t i = 1; i < people->lists.count; i++) {
        const struct conf_object *list = people->lists.objects[i];

        if (list->class_->id == CONF_LIST &&
            (has_name(list, term) || (term->whole && search_text_matches(term, list->dn))))
            return true;
    }
    return false;
}

/* A bare word is looked for in a person's own names and addresses only. */
static bool test(struct search *s, void *row, size_t field, const struct filter_term *term)
{
    const struct conf_object *o = ((const struct ranked *)row)->row;

    if (field == NAME)
        return has_name(o, term);
    if (field == ADDRESS)
        return has_address(s, o, term);
    if (term->field != field)
        return false;
    if (field == ACCESS)
        return o->class_->id == CONF_MAILBOX &&
               search_text_matches(term, conf_enum_name(o, "access"));
    if (field == KIND || field == AWAY)
        return search_text_matches(term, field == KIND ? o->class_->name
                                                       : person_away(&people_of(s)->people, o));
    return field == DEPUTY ? has_deputy(s, o, term) : is_member(s, o, term);
}

/* ---- the passes ------------------------------------------------------------------------------ */

static void charge(struct people_search *p)
{
    p->search.work += p->people.work;
    p->people.work = 0;
}

static struct rank rank_of(const struct people_search *p, const char *dn)
{
    return (struct rank){.name = conf_dn_leaf(dn), .dn = dn, .reversed = p->reversed};
}

/* A row is complete as it is, so it is ranked here, and the filter need not test it again. */
static int scan_directory(struct search *s, struct store *reader)
{
    struct people_search *p = people_of(s);

    (void)reader;
    for (bool goes_on = true; goes_on && p->next;) {
        struct ranked row = {.rank = rank_of(p, p->next->dn), .row = p->next};

        p->next = directory_next_of(s->directory, CONF_RECIPIENT_CLASSES, p->next);
        if (search_evaluate(s, &row) == SEARCH_YES) {
            p->total++;
            ranking_add(&p->ranking, &row);
        }
        charge(p);
        goes_on = search_take(s, 0, NULL);
    }
    return X4_OK;
}

static bool show(struct search *s, void *row)
{
    struct people_search *p = people_of(s);
    json_t *json = person_json(&p->people, ((const struct ranked *)row)->row);

    p->people.work += WORK_OF_A_DESCRIPTION;
    charge(p);
    return search_print(s, json);
}

static const struct search_pass *begin_page_output(struct search *s)
{
    static const struct search_pass showing = {NULL, NULL, NULL, show};

    s->array = ranking_finish(&people_of(s)->ranking);
    return &showing;
}

/* The cursor is the DN of the first person of the next page. */
static json_t *end_page(struct search *s)
{
    const struct people_search *p = people_of(s);
    const struct ranking *r = &p->ranking;

    return json_pack("{s:s?, s:I}", "next", r->has_more ? r->best[r->limit].rank.dn : NULL, "total",
                     (json_int_t)p->total);
}

static void clear(struct search *s)
{
    people_free(&people_of(s)->people);
}

void control_people(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_source source = {sizeof(struct people_search), fields, clear};
    static const struct search_pass ranking = {scan_directory, NULL, test, NULL,
                                               .next = begin_page_output};
    const char *cursor = admin_query_text(query, "cursor");
    const size_t limit = (size_t)admin_query_int(query, "limit", ADMIN_PAGE_ROWS);
    bool reversed;
    const int sort = search_read_sort(admin_query_text(query, "sort"), "name", &reversed, reply);
    struct people_search *p =
        sort < 0 ? NULL : search_new(ctx, &source, admin_query_text(query, "filter"), reply);
    struct search *s = (struct search *)p;

    if (!p)
        return;
    if (cursor && *cursor && *cursor != '/') {
        task_refuse(s, X4_EINVAL, "cursor: must be the 'next' value of the previous page");
        return;
    }
    s->pass = &ranking;
    s->rest = end_page;
    s->runs_to_completion = true;
    p->people = (struct people){s->directory, s->now_ms, NAMED_IN_A_ROW};
    p->next = directory_next_of(s->directory, CONF_RECIPIENT_CLASSES, NULL);
    p->has_aliases = directory_next(s->directory, CONF_ALIAS, NULL) != NULL;
    p->reversed = reversed;
    search_check(s, ranking_init(&p->ranking, limit, &s->task.arena));
    cursor = cursor && *cursor ? search_copy(s, cursor, &s->task.arena) : NULL;
    if (cursor) {
        p->from = rank_of(p, cursor);
        p->ranking.from = &p->from;
    }
    search_answer(s);
}

SEARCH_FIELDS_HANDLER(control_people_fields, fields)
