/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the answer to a change of the configuration: what differs, and what follows from it. A
 * script gets the difference with DNs. People get a verdict first, and names. */
#include "prog/x400ctl/config/config.h"

#include "base/words.h"
#include "cli/output/answer.h"
#include "conf/directory/directory.h"
#include "conf/schema/values.h"

#include <string.h>

enum { SHORT_LIST = 3, VALUES_SHOWN = 20, READABLE_OBJECTS = 200, ROUTING_LINES = 20 };
/* These keep a preview to about ten lines. */
enum { EXAMPLES_SHOWN = 2, RULES_SHOWN = 8, ROUTING_LINES_ON_SCREEN = 4 };

static const struct kind {
    const char *change, *mark, *done, *verb;
} kinds[] = {{"added", "+", "Added", "add"},
             {"removed", "-", "Removed", "remove"},
             {"changed", "*", "Changed", "change"}};

static const struct kind *kind_of(const json_t *change)
{
    size_t i = 0;

    while (i + 1 < sizeof(kinds) / sizeof(kinds[0]) &&
           !x4_json_text_is(change, "change", kinds[i].change))
        i++;
    return &kinds[i];
}

const char *changed_name(const json_t *change)
{
    return conf_dn_leaf(x4_json_text_or(change, "object", ""));
}

json_t *new_value(const json_t *change, const char *attribute)
{
    return json_object_get(json_object_get(json_object_get(change, "attributes"), attribute), "to");
}

/* ---- the difference -------------------------------------------------------------------------- */

static const char *item_text(const json_t *item, struct buf *text)
{
    buf_reset(text);
    value_text(item, text);
    return buf_cstr(text) ? buf_cstr(text) : "...";
}

size_t show_missing(const json_t *list, const json_t *other, const char *indent, char sign,
                    size_t most)
{
    json_t *in_other = json_object();
    size_t count = 0;
    char party[PERSON_MAX];
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    JSON_FOR(item, other)
        json_object_set(in_other, item_text(item, &text), item);
    JSON_FOR(item, list) {
        if (json_object_get(in_other, item_text(item, &text)))
            continue;
        count++;
        if (count <= most)
            print_line(stdout, "%s%c %s", indent, sign, party_text(item_text(item, &text), party));
    }
    if (count > most) {
        printf("%s%c ... and %zu more\n", indent, sign, count - most);
        report_truncation(0, "values", "--json lists them all");
    }
    buf_free(&text);
    json_decref(in_other);
    return count;
}

void show_list_difference(const json_t *change, const char *indent)
{
    const json_t *from = json_object_get(change, "from"), *to = json_object_get(change, "to");
    const size_t added = show_missing(to, from, indent, '+', VALUES_SHOWN);

    if (show_missing(from, to, indent, '-', VALUES_SHOWN) + added == 0)
        printf("%s(in another order)\n", indent);
}

/* Nobody finds the one new member by comparing two long lists. A script gets them all the same, if
 * they fit into a line. */
static bool show_long_list(const char *name, const json_t *change, bool fits)
{
    const size_t from = json_array_size(json_object_get(change, "from"));
    const size_t to = json_array_size(json_object_get(change, "to"));

    if ((fits && !output_is_for_people()) || (from <= SHORT_LIST && to <= SHORT_LIST) ||
        json_array_size(json_object_get(change, "default")) > 0)
        return false;
    printf("    %s: %zu -> %zu\n", name, from, to);
    show_list_difference(change, "        ");
    return true;
}

/* What stands for an attribute that is not set. A list without items has no default to speak of. */
static const char *unset_text(const json_t *change, const char *other_side)
{
    const bool is_list = json_is_array(json_object_get(change, other_side));

    return output_is_for_people() && is_list && !json_array_size(json_object_get(change, "default"))
               ? "(none)"
               : "(default)";
}

/* attribute is NULL if x400d is newer than x400ctl and has an attribute that we do not know. */
static void put_value(const struct conf_attribute *attribute, const json_t *value, struct buf *out)
{
    char party[PERSON_MAX];
    const bool names_parties =
        attribute && words_index("members|deputy|owner", attribute->name) >= 0;

    if (names_parties && json_is_string(value)) {
        buf_text(out, party_text(json_string_value(value), party));
    } else if (names_parties && json_is_array(value)) {
        JSON_FOR_AT(i, item, value) {
            buf_text(out, i ? ", " : "");
            put_value(attribute, item, out);
        }
    } else if (attribute && json_is_integer(value)) {
        conf_print_int(attribute, json_integer_value(value), out);
    } else {
        value_text(value, out);
    }
}

static void show_attributes(const json_t *item)
{
    const struct conf_class *class_ = conf_class_find(x4_json_text_or(item, "class", ""));

    JSON_FOR_MEMBER(name, change, json_object_get(item, "attributes")) {
        const struct conf_attribute *a = class_ ? conf_attribute_find(class_, name) : NULL;
        struct buf from, to;

        buf_init(&from, PATH_MAX_LEN);
        buf_init(&to, PATH_MAX_LEN);
        put_value(a, json_object_get(change, "from"), &from);
        put_value(a, json_object_get(change, "to"), &to);
        if (!show_long_list(name, change, !from.error && !to.error))
            print_line(stdout, "    %s: %s -> %s%s", name,
                       from.len && buf_cstr(&from) ? buf_cstr(&from) : unset_text(change, "to"),
                       to.len && buf_cstr(&to) ? buf_cstr(&to) : unset_text(change, "from"),
                       x4_json_text_is(change, "reload", "restart") ? "   (after a restart)" : "");
        buf_free(&from);
        buf_free(&to);
    }
}

/* Names are enough for people, unless the changes are in several sites. */
static bool wants_names(const json_t *changes)
{
    const char *first = x4_json_text_or(json_array_get(changes, 0), "object", "");
    const size_t len = site_length(first);

    JSON_FOR(item, changes) {
        const char *dn = x4_json_text_or(item, "object", "");

        if (site_length(dn) != len || strncmp(dn, first, len) != 0)
            return false;
    }
    return output_is_for_people();
}

static void show_object(const json_t *item, bool by_name)
{
    const char *new_dn = x4_json_text(item, "renamed-to");
    const char *mark = new_dn ? ">" : kind_of(item)->mark;
    const char *class_name = x4_json_text_or(item, "class", "");

    if (by_name)
        printf("  %s %s %s", mark, class_name, changed_name(item));
    else
        printf("%s %s (%s)", mark, x4_json_text_or(item, "object", ""), class_name);
    printf("%s%s\n", new_dn ? " is renamed to " : "", new_dn ? conf_dn_leaf(new_dn) : "");
    if (*mark == '*')
        show_attributes(item);
}

void show_difference(const json_t *json, size_t most)
{
    const json_t *changes = json_object_get(json, "changes");
    const json_t *sheet = json_object_get(json, "sheet"); /* then x400d may have left some out */
    const size_t count = sheet ? (size_t)x4_json_int(sheet, "changes") : json_array_size(changes);
    const bool by_name = wants_names(changes);
    size_t i;

    for (i = 0; i < json_array_size(changes) && i < most; i++) {
        if (!x4_json_text(json_array_get(changes, i), "renamed-from"))
            show_object(json_array_get(changes, i), by_name);
    }
    if (i >= count)
        return;
    printf("%s... and %zu more\n", by_name ? "  " : "", count - i);
    report_truncation((long long)(count - i), "changes",
                      sheet ? "use --dry-run --all, or x400ctl revision show after the import"
                            : "use --dry-run to list them all");
}

/* ---- the consequences ------------------------------------------------------------------------ */

static void show_warning(const char *text)
{
    struct buf space;

    if (output_is_for_people())
        print_fact("Warning", "%s", text_with_names(text, &space));
    else
        print_line(stdout, "warning: %s", text_with_names(text, &space));
    buf_free(&space);
}

/* "warnings" begins with the texts of the harms, and ends with mere information. */
static void show_warnings(const json_t *json)
{
    JSON_FOR(warning, json_object_get(json, "warnings"))
        show_warning(json_string_value(warning));
}

static void show_changed_route(const json_t *route)
{
    const char *from = x4_json_text(route, "from");
    const char *to = x4_json_text(route, "to");
    const json_t *sample = json_object_get(route, "sample");

    printf("another route for %lld queued: ", x4_json_int(route, "count"));
    print_safe(stdout, from ? conf_dn_leaf(from) : "?");
    printf(" -> ");
    print_safe(stdout, to ? conf_dn_leaf(to) : "(no route)");
    JSON_FOR(item, sample) {
        print_labelled("\n    ", item, "id");
        print_labelled("  ", item, "recipient");
    }
    printf("%s\n",
           x4_json_int(route, "count") > (int64_t)json_array_size(sample) ? "\n    ..." : "");
}

/* Scripts rely on the layout of a piped listing, so there the lines go to standard error. */
static void show_routing_line(const char *text)
{
    if (output_is_for_people()) {
        print_fact("Routing", "%s", text);
        return;
    }
    fflush(stdout);
    print_line(stderr, "routing: %s", text);
}

static void show_routing_lines(const json_t *changes, long long not_listed, const char *noun)
{
    const size_t listed = json_array_size(changes);
    const size_t most = output_is_for_people() ? ROUTING_LINES_ON_SCREEN : ROUTING_LINES;
    const long long only_in_json = listed > most ? (long long)(listed - most) : 0;
    const long long more = only_in_json + not_listed;

    JSON_FOR_AT(i, change, changes) {
        if (i < most)
            show_routing_line(x4_json_text_or(change, "text", ""));
    }
    if (only_in_json)
        report_truncation(more, noun, phrase_of("--json lists %lld of them", only_in_json).text);
    else if (more)
        report_truncation(more, noun, "to check an address, run x400ctl route after the change");
}

static void show_routing(const json_t *routing)
{
    show_routing_lines(json_object_get(routing, "changes"), x4_json_int(routing, "not-listed"),
                       "routing changes");
    show_routing_lines(json_object_get(routing, "backups"),
                       x4_json_int(routing, "backups-not-listed"), "backup route changes");
    if (routing && !x4_json_flag(routing, "complete"))
        show_routing_line("The change is too large to examine all overlapping address spaces");
}

static void show_preview_line(const char *label, const char *text)
{
    if (!text)
        return;
    if (output_is_for_people()) {
        print_fact(label, "%s", text);
        return;
    }
    fflush(stdout);
    print_line(stderr, "preview: %-10s %s", label, text);
}

static void show_rule_preview(const json_t *preview)
{
    JSON_FOR_AT(i, term, json_object_get(preview, "terms"))
        show_preview_line(i ? "and" : "If", json_string_value(term));
    show_preview_line("Effect", x4_json_text(preview, "effect"));
    show_preview_line("Senders", x4_json_text(preview, "senders"));
    show_preview_line("Recipients", x4_json_text(preview, "recipients"));
    JSON_FOR_AT(i, example, json_object_get(preview, "examples")) {
        if (i < EXAMPLES_SHOWN)
            show_preview_line("Example", x4_json_text(example, "text"));
    }
    JSON_FOR(remark, json_object_get(preview, "remarks"))
        show_preview_line("Remark", json_string_value(remark));
}

static void show_rule_summary(const json_t *preview)
{
    const char *recipients = x4_json_text(preview, "recipients");
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    buf_printf(&text, "%s: %s", conf_dn_leaf(x4_json_text_or(preview, "rule", "")),
               x4_json_text_or(preview, "effect", ""));
    if (recipients)
        buf_printf(&text, ". Recipients: %s", recipients);
    show_preview_line("Rule", buf_cstr(&text));
    buf_free(&text);
}

/* Several full previews would push the warnings off the screen. */
static void show_rule_previews(const json_t *previews)
{
    const size_t count = json_array_size(previews);

    if (count == 1) {
        show_rule_preview(json_array_get(previews, 0));
        return;
    }
    for (size_t i = 0; i < count && i < RULES_SHOWN; i++)
        show_rule_summary(json_array_get(previews, i));
    if (count > RULES_SHOWN)
        report_truncation((long long)(count - RULES_SHOWN), "rule previews", "--json has them all");
}

void show_consequences(const json_t *json)
{
    const json_t *queued = json_object_get(json, "queued");

    show_warnings(json);
    /* The diff is for reviewing a change, so it is not printed once the change has been applied. */
    if (x4_json_flag(json, "dry-run") || x4_json_flag(json, "withheld"))
        show_routing(json_object_get(json, "routing"));
    show_rule_previews(json_object_get(json, "rule-previews"));
    JSON_FOR(item, json_object_get(json, "not-reverted")) {
        print_labelled("not reverted: ", item, "object");
        print_labelled(": ", item, "attribute");
        print_labelled(": ", item, "why");
        printf("\n");
    }
    JSON_FOR(item, json_object_get(queued, "routes"))
        show_changed_route(item);
    if (x4_json_int(queued, "not-examined"))
        printf("%lld queued messages were not examined\n", x4_json_int(queued, "not-examined"));
}

/* ---- whole answers --------------------------------------------------------------------------- */

void print_change_verdict(const json_t *json, const char *done, const char *verb,
                          const char *format, ...)
{
    const bool is_dry_run = x4_json_flag(json, "dry-run");
    char subject[PATH_MAX_LEN];

    FORMAT_ARGUMENTS(subject, sizeof(subject), format);
    if (is_dry_run)
        print_verdict("idle", "This would %s %s", verb, subject);
    else
        print_verdict("ok", "%s %s", done, subject);
}

void print_no_change(const char *why)
{
    print_verdict("idle", "Nothing to change%s%s", *why ? ": " : "", why);
}

void suggest_revert(const json_t *json)
{
    char revision[24];

    snprintf(revision, sizeof(revision), "%lld", x4_json_int(json, "revision"));
    if (!x4_json_flag(json, "dry-run") && json_array_size(json_object_get(json, "changes")))
        suggest_command("to roll back this change", "revision", "revert", revision, NULL);
}

/* Whoever has set an attribute sees its old value, and needs no advice on how to get it back. */
static void print_changes(const json_t *json)
{
    const json_t *changes = json_object_get(json, "changes"), *first = json_array_get(changes, 0);
    const bool is_one = json_array_size(changes) == 1;
    const bool is_edit = is_one && x4_json_text_is(first, "change", "changed");

    if (!first)
        print_no_change("");
    else if (is_one)
        print_change_verdict(json, kind_of(first)->done, kind_of(first)->verb, "the %s %s",
                             x4_json_text_or(first, "class", "object"), changed_name(first));
    else
        print_change_verdict(json, "Changed", "change", "%zu objects", json_array_size(changes));
    if (is_edit)
        show_attributes(first);
    else if (!is_one)
        show_difference(json, READABLE_OBJECTS);
    show_consequences(json);
    if (!is_edit)
        suggest_revert(json);
}

void show_changes(const json_t *json)
{
    if (output_is_for_people()) {
        print_changes(json);
        return;
    }
    show_difference(json, SIZE_MAX);
    if (json_array_size(json_object_get(json, "changes")) == 0)
        printf("nothing to change\n");
    show_consequences(json);
}
