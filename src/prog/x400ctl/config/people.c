/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl people", which lists mailboxes, lists and contacts, or describes one in sentences. */
#include "prog/x400ctl/config/config.h"

#include "cli/output/answer.h"
#include "conf/schema/dn.h"
#include "oraddr/readable.h"
#include "prog/x400ctl/request/paging.h"

#include <string.h>

enum { ROWS_OF_A_PAGE = 1000, NAMED_IN_A_SENTENCE = 30, LINE_MAX_LEN = 64 * 1024 };

static const char *leaf_of(const json_t *object, const char *name)
{
    return conf_dn_leaf(x4_json_text_or(object, name, ""));
}

static void put_address(const char *text, struct buf *out)
{
    if (!or_text_internet(slice_str(text), out))
        or_text_for_people(slice_str(text), out);
}

/* ---- what both the table and the sentences say ----------------------------------------------- */

typedef void item_fn(const json_t *item, struct buf *out);

/* Appends "a, b and c" for {items, count}, or "a, b and 7 more". */
static void put_some(const json_t *some, size_t most, item_fn *put, struct buf *out)
{
    const json_t *items = json_object_get(some, "items");
    const size_t count = (size_t)x4_json_int(some, "count");
    const size_t shown = json_array_size(items) < most ? json_array_size(items) : most;

    for (size_t i = 0; i < shown; i++) {
        buf_text(out, i == 0 ? "" : i + 1 == count ? " and " : ", ");
        put(json_array_get(items, i), out);
    }
    if (shown < count)
        buf_printf(out, " and %zu more", count - shown);
}

static void put_membership(const json_t *item, struct buf *out)
{
    buf_text(out, leaf_of(item, "list"));
    if (x4_json_text(item, "through"))
        buf_printf(out, " (through %s)", leaf_of(item, "through"));
}

static void put_limit(const char *word, const char *time, struct buf *out)
{
    if (time)
        buf_printf(out, " %s %s%s", word, time, value_time("DATE", time).lacks_zone ? " UTC" : "");
}

static void put_period(const json_t *person, struct buf *out)
{
    const json_t *deputy = json_object_get(person, "deputy");

    if (x4_json_text_is(person, "away", "later"))
        put_limit("from", x4_json_text(deputy, "away-from"), out);
    put_limit("until", x4_json_text(deputy, "away-until"), out);
}

/* ---- the table ------------------------------------------------------------------------------- */

static void add_text(struct table *table, struct buf *text)
{
    table_add(table, buf_cstr(text));
    buf_reset(text);
}

static void add_row(struct table *table, const json_t *person, struct buf *text)
{
    table_add_member(table, person, "name");
    table_add_member(table, person, "kind");
    put_some(json_object_get(person, "member-of"), SIZE_MAX, put_membership, text);
    add_text(table, text);
    if (!x4_json_text_is(person, "away", "no")) {
        buf_text(text, "to ");
        put_address(x4_json_text(json_object_get(person, "deputy"), "name"), text);
        put_period(person, text);
    }
    add_text(table, text);
    put_address(x4_json_text_or(person, "target", x4_json_text(person, "address")), text);
    add_text(table, text);
}

static void show_people(const json_t *people)
{
    struct table table;
    struct buf text;

    buf_init(&text, LINE_MAX_LEN);
    table_begin(&table, "=NAME|=KIND|~MEMBER OF|~AWAY|ADDRESS");
    JSON_FOR(person, people)
        add_row(&table, person, &text);
    table_end(&table, "no recipients found; to create a mailbox, run: x400ctl add mailbox NAME");
    buf_free(&text);
}

/* ---- one person ------------------------------------------------------------------------------ */

static void say(const char *label, struct buf *text)
{
    print_fact(label, "%.*s", SLICE_ARG(buf_view(text)));
    buf_reset(text);
}

static void put_count(long long count, const char *one, const char *many, struct buf *out)
{
    if (count == 0)
        buf_printf(out, "no %s", many);
    else
        buf_printf(out, "%lld %s", count, count == 1 ? one : many);
}

static void print_headline(const json_t *person, struct buf *s)
{
    const char *name = x4_json_text_or(person, "name", "");
    const char *display_name = x4_json_text_or(person, "display-name", "");

    buf_text(s, name);
    if (*display_name && strcmp(display_name, name) != 0)
        buf_printf(s, " (%s)", display_name);
    if (x4_json_text_is(person, "kind", "contact")) {
        buf_text(s, " is a contact");
    } else if (x4_json_text_is(person, "kind", "list")) {
        buf_printf(s, " is a %slist with ",
                   json_is_false(json_object_get(person, "enabled")) ? "disabled " : "");
        put_count(x4_json_int(person, "members"), "member", "members", s);
    } else {
        buf_printf(s, " is a %smailbox with ", x4_json_flag(person, "enabled") ? "" : "disabled ");
        put_count(x4_json_int(person, "entries"), "entry", "entries", s);
        if (x4_json_int(person, "unread"))
            buf_printf(s, ", %lld unread", x4_json_int(person, "unread"));
    }
    print_verdict("idle", "%.*s", SLICE_ARG(buf_view(s)));
    buf_reset(s);
}

static void show_addresses(const json_t *person)
{
    const bool is_contact = x4_json_text_is(person, "kind", "contact");

    print_member_fact(is_contact ? "Stands for" : "Address", person, "address");
    JSON_FOR_AT(i, other, json_object_get(person, "other-addresses"))
        print_fact(is_contact && i == 0 ? "Address" : "", "%s", json_string_value(other));
    print_member_fact("Internet", person, "internet-address");
    print_member_fact("Sends as", person, "sends-as");
}

static void suggest_alias(const json_t *person)
{
    const char *domain = strrchr(x4_json_text_or(person, "sends-as", ""), '@');

    if (domain && !x4_json_text_is(person, "kind", "contact"))
        suggest_command("send from a readable Internet address", "add", "alias",
                        phrase_of("NAME%s", domain).text, x4_json_text_or(person, "name", ""),
                        NULL);
}

/* For a deputy who has nothing to do now: "when the mailbox is full or disabled". */
static void put_occasions(const json_t *deputy, struct buf *s)
{
    const char *joint = ", when the mailbox is ";

    JSON_FOR(when, json_object_get(deputy, "when")) {
        if (slice_eq(slice_str(json_string_value(when)), SLICE_LIT("away")))
            continue;
        buf_printf(s, "%s%s", joint, json_string_value(when));
        joint = " or ";
    }
}

static void say_absence(const json_t *person, struct buf *s)
{
    const json_t *deputy = json_object_get(person, "deputy");
    /* A copy without dates is how a duty mailbox is set up, and nobody's absence. */
    const bool is_standing_copy = x4_json_flag(deputy, "deliver-to-both") &&
                                  !x4_json_text(deputy, "away-from") &&
                                  !x4_json_text(deputy, "away-until");

    if (!deputy)
        return;
    if (!x4_json_text_is(person, "away", "no") && !is_standing_copy) {
        buf_text(s, x4_json_text_is(person, "away", "now") ? "now" : "scheduled");
        put_period(person, s);
        say("Away", s);
    }
    put_address(x4_json_text(deputy, "name"), s);
    if (x4_json_text_is(person, "away", "no"))
        put_occasions(deputy, s);
    else
        buf_text(s, x4_json_flag(deputy, "deliver-to-both")
                        ? " gets a copy, and the mailbox keeps the mail"
                        : " gets the mail instead");
    if (x4_json_text(deputy, "otherwise")) {
        buf_text(s, "; before and after the absence: ");
        put_address(x4_json_text(deputy, "otherwise"), s);
    }
    say("Deputy", s);
}

static void put_represented(const json_t *item, struct buf *out)
{
    buf_text(out, leaf_of(item, "mailbox"));
    if (x4_json_text_is(item, "away", "now"))
        buf_text(out, " (away now)");
}

static void put_naming(const json_t *item, struct buf *out)
{
    buf_printf(out, "%s of the %s %s", x4_json_text_or(item, "attribute", ""),
               x4_json_text_or(item, "class", ""), leaf_of(item, "object"));
}

static void say_some(const json_t *some, const char *label, item_fn *put, struct buf *s)
{
    put_some(some, NAMED_IN_A_SENTENCE, put, s);
    say(label, s);
    if (x4_json_int(some, "count") > NAMED_IN_A_SENTENCE)
        report_truncation(0, "references", "use --json, or search the output of x400ctl export");
}

static void say_tokens(const json_t *person, struct buf *s)
{
    JSON_FOR_AT(i, token, json_object_get(person, "tokens")) {
        buf_printf(s, "%s%s", i ? ", " : "", x4_json_text_or(token, "name", ""));
        if (!x4_json_text_is(token, "state", "active"))
            buf_printf(s, " (%s)", x4_json_text_or(token, "state", ""));
    }
    say("API tokens", s);
}

static bool works_for(const json_t *token, const char *mailbox)
{
    JSON_FOR(item, json_object_get(token, "mailboxes")) {
        if (conf_dn_equal(x4_json_text_or(item, "mailbox", ""), mailbox))
            return x4_json_flag(item, "enabled") && x4_json_text_is(token, "state", "active");
    }
    return false;
}

static void warn_of_tokens(const json_t *tokens, const char *mailbox)
{
    JSON_FOR(token, tokens) {
        const char *name = x4_json_text_or(token, "name", "");

        if (works_for(token, mailbox))
            complain(0,
                     "warning: the API token %s still works for the mailbox %s, because access "
                     "applies only to P3 and P7; to revoke it, run: x400ctl token revoke %s",
                     name, conf_dn_leaf(mailbox), name);
    }
}

void warn_of_working_tokens(struct ctl *ctl, const char *mailbox)
{
    warn_of_tokens(fetch(ctl, "/v1/tokens", NULL, NULL), mailbox);
}

/* null stands for the default, which is none. */
static bool ends_access(const json_t *change)
{
    const json_t *access = json_object_get(json_object_get(change, "attributes"), "access");

    if (!x4_json_text_is(change, "change", "changed"))
        return false;
    return json_is_null(json_object_get(access, "to")) || x4_json_text_is(access, "to", "none");
}

void warn_of_tokens_after_changes(struct ctl *ctl, const json_t *answer)
{
    const json_t *tokens = NULL;

    JSON_FOR(change, json_object_get(answer, "changes")) {
        if (!ends_access(change))
            continue;
        if (!tokens && !(tokens = fetch(ctl, "/v1/tokens", NULL, NULL)))
            return;
        warn_of_tokens(tokens, x4_json_text_or(change, "object", ""));
    }
}

void show_person(const json_t *person)
{
    struct buf s;

    buf_init(&s, LINE_MAX_LEN);
    print_headline(person, &s);
    show_addresses(person);
    if (x4_json_text(person, "access"))
        print_fact("Access", "%s%s", access_in_words(x4_json_text(person, "access")),
                   x4_json_flag(person, "has-password") ? "" : ", but no password is set");
    say_tokens(person, &s);
    say_absence(person, &s);
    say_some(json_object_get(person, "member-of"), "Member of", put_membership, &s);
    say_some(json_object_get(person, "deputy-of"), "Deputy of", put_represented, &s);
    say_some(json_object_get(person, "named-in"), "Named as", put_naming, &s);
    suggest_alias(person);
    buf_free(&s);
}

/* ---- the command ----------------------------------------------------------------------------- */

static int make_filter(struct ctl *ctl, struct buf *filter)
{
    const char *kind = args_option(&ctl->args, "kind"), *words = args_option(&ctl->args, "search");
    int status = EXIT_DONE;
    const char *list = resolve(ctl, "list", args_option(&ctl->args, "member-of"), &status);

    if (list) {
        /* "=" instead of ":" asks for the whole DN. */
        filter_put_term("member-of", slice_str(list), filter);
        if (!filter->error)
            filter->p[strlen("member-of")] = '=';
    }
    if (kind)
        filter_put_term("kind", slice_str(kind), filter);
    if (args_option(&ctl->args, "away"))
        buf_text(filter, " away:now,later");
    if (words) {
        buf_text(filter, " \"");
        buf_escaped(filter, slice_str(words), "\"\\");
        buf_text(filter, "\"");
    }
    if (args_option(&ctl->args, "filter"))
        buf_printf(filter, " %s", args_option(&ctl->args, "filter"));
    return status || buf_cstr(filter) ? status : complain(EXIT_USAGE, "the filter is too long");
}

static int list_people(struct ctl *ctl)
{
    const size_t limit = (size_t)args_int(&ctl->args, "limit", ROWS_OF_A_PAGE);
    struct request r = request_begin(ctl, "GET", "/v1/people");
    json_t *people = json_array();
    long long total = 0;
    struct buf filter;

    buf_init(&filter, 2 * FILTER_TEXT_MAX);
    r.status = make_filter(ctl, &filter);
    request_add(&r, "filter", buf_cstr(&filter));
    request_add_int(&r, "limit", limit && limit < ROWS_OF_A_PAGE ? (int64_t)limit : ROWS_OF_A_PAGE);
    while (json_array_size(people) < limit && request_next_page(&r, "cursor")) {
        json_array_extend(people, json_object_get(r.json, "items"));
        total = x4_json_int(r.json, "total");
    }
    while (json_array_size(people) > limit)
        json_array_remove(people, json_array_size(people) - 1);
    if (r.status == EXIT_DONE)
        print_result(ctl, people, show_people);
    if (r.status == EXIT_DONE && (size_t)total > json_array_size(people))
        complain(0, "showing %zu of %lld; use --search to narrow the list, or --limit to show more",
                 json_array_size(people), total);
    json_decref(people);
    buf_free(&filter);
    return request_end(&r);
}

int cmd_people(struct ctl *ctl)
{
    const char *listing_option = args_any(&ctl->args, "kind|away|member-of|search|filter|limit");
    struct request r;

    if (ctl->args.word_count == 0)
        return list_people(ctl);
    if (listing_option)
        return complain(EXIT_USAGE, "--%s cannot be used with a name", listing_option);
    r = request_begin(ctl, "GET", "/v1/people");
    request_append_dn(&r, NULL, resolve_person(ctl, ctl->args.word[0], &r.status));
    return request_show(&r, show_person);
}
