/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl set": changes attributes of one object, given as NAME=VALUE on the command line.
 * NAME+=VALUE adds to a list and NAME-=VALUE removes from it, which x400d carries out.
 * Without such arguments it lists the attributes that can be set. */
#include "prog/x400ctl/config/config.h"

#include "base/error.h"
#include "conf/directory/directory.h"
#include "conf/schema/values.h"

#include <inttypes.h>
#include <string.h>

/* Returns the first attribute with this name in any class of objects, or NULL. */
static const struct conf_attribute *find_attribute(const char *name)
{
    const struct conf_attribute *a = NULL;

    for (int id = 0; id < CONF_NODE && !a; id++)
        a = conf_attribute_find(conf_class((enum conf_class_id)id), name);
    return a;
}

/* Is the value of the attribute a list or a mapping? a may be NULL. */
static bool is_structured(const struct conf_attribute *a)
{
    return a && (conf_type_is_list(a->type) || a->type == CONF_GDI);
}

/* Returns the value of "name=value" as JSON. For a list or mapping, [a, b] and {a: b} are parsed.
 * An empty value becomes null, and anything else a string. Returns NULL after printing an error. */
static json_t *parse_value(const struct conf_attribute *a, const char *assignment)
{
    const char *value = strchr(assignment, '=') + 1;
    struct conf_document document;
    struct conf_errors errors;
    char text[CONF_ERROR_TEXT];
    json_t *result;

    if (!*value)
        return json_null();
    if (!is_structured(a) || (*value != '[' && *value != '{'))
        return json_string(value);
    conf_errors_init(&errors, NULL);
    if (conf_document_parse(slice_str(value), &document, &errors) != X4_OK) {
        conf_error_print(&errors, 0, text);
        complain(0, "%s: %s", assignment, text);
    }
    result = json_incref(document.root);
    conf_document_free(&document);
    conf_errors_free(&errors);
    return result;
}

static bool is_list_edit(const char *name)
{
    return name[strlen(name) - 1] == '+' || name[strlen(name) - 1] == '-';
}

/* Puts an assignment among the changes, and takes the reference. Values that are added to a list or
 * removed from it in several arguments are gathered. False: out of memory. */
static bool put_assignment(json_t *changes, const struct conf_attribute *a, const char *name,
                           json_t *value)
{
    json_t *earlier = json_object_get(changes, name), *items;
    bool good;

    if (!a || !is_list_edit(name))
        return json_object_set_new(changes, name, value) == 0;
    items = conf_list_items(a->type, value);
    good = !(earlier ? json_array_extend(earlier, items) : json_object_set(changes, name, items));
    json_decref(items);
    json_decref(value);
    return good;
}

/* A password that is named without a value is asked for, or read from standard input. Returns NULL
 * after printing an error. */
static json_t *read_secret(const struct conf_attribute *a)
{
    char question[128], line[ANSWER_SIZE];
    json_t *value;

    snprintf(question, sizeof(question), "%s:", a->name);
    value = ask_password(question, line) && *line ? json_string(line) : NULL;
    explicit_bzero(line, sizeof(line));
    if (!value)
        complain(0, "%s: no password was entered; to remove the password, use %s=", a->name,
                 a->name);
    return value;
}

/* Puts all assignments into changes. Returns that, or NULL after printing an error. */
static json_t *parse_assignments(const struct args *args, size_t first, json_t *changes)
{
    for (size_t i = first; i < args->word_count; i++) {
        char *word = args->word[i];
        char *equals = strchr(word, '=');
        const struct conf_attribute *a = NULL;
        char name[128], attribute[128];
        json_t *value = NULL;

        if (!equals && (a = find_attribute(word)) && a->flags & CONF_SECRET) {
            snprintf(name, sizeof(name), "%s", a->name);
            value = read_secret(a);
        } else if (!equals || equals == word || equals - word >= (long)sizeof(name)) {
            complain(0, "invalid argument %s: expected ATTRIBUTE=VALUE", word);
        } else if (!equals[1] && (equals[-1] == '+' || equals[-1] == '-')) {
            complain(0, "%s requires a value to %s", word, equals[-1] == '+' ? "add" : "remove");
        } else {
            snprintf(name, sizeof(name), "%.*s", (int)(equals - word), word);
            snprintf(attribute, sizeof(attribute), "%.*s", (int)strlen(name) - is_list_edit(name),
                     name);
            a = find_attribute(attribute);
            value = parse_value(a, word);
            if (a && (a->type == CONF_TIME || a->flags & CONF_DAY) && output_is_for_people() &&
                value_time("DATE", equals + 1).lacks_zone)
                complain(0, "%s is interpreted as UTC", word);
            /* Overwrite a password, because everybody on the machine can read the arguments of a
             * process. */
            if (a && a->flags & CONF_SECRET)
                memset(equals + 1, '*', strlen(equals + 1));
        }
        if (!value || !put_assignment(changes, a, name, value))
            return NULL;
    }
    return changes;
}

/* Describes the allowed values: "always, never or remote-initiated", "1 to 64 KiB", "list of
 * hosts". */
static void value_allowed(const struct conf_attribute *a, struct buf *out)
{
    if (a->type == CONF_BOOL) {
        buf_text(out, "true or false");
    } else if (a->type == CONF_INT) {
        buf_printf(out, "%" PRId64 " to %" PRId64 "%s%s", a->min, a->max, *a->unit ? " " : "",
                   a->unit);
    } else if (a->values) {
        if (a->type == CONF_SCHEDULE)
            buf_text(out, "times of the week, ");
        for (size_t i = 0; a->values[i]; i++)
            buf_printf(out, "%s%s", i == 0 ? "" : a->values[i + 1] ? ", " : " or ", a->values[i]);
    } else {
        buf_text(out, conf_type_name(a->type));
    }
}

/* The attributes of a class, as [{attribute, value, meaning}]. */
static json_t *allowed_in(const struct conf_class *class_)
{
    json_t *list = json_array();
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];

        buf_reset(&text);
        value_allowed(a, &text);
        json_array_append_new(list, json_pack("{s:s, s:s?, s:s?}", "attribute", a->name, "value",
                                              buf_cstr(&text), "meaning", a->doc));
    }
    buf_free(&text);
    return list;
}

static void show_allowed(const json_t *list)
{
    static const struct column columns[] = {{"attribute", "=ATTRIBUTE", table_add_member},
                                            {"value", "~VALUE", table_add_member},
                                            {"meaning", "~MEANING", table_add_member},
                                            {NULL}};

    show_list(list, columns, "");
}

/* Lists the attributes that can be set on the object named on the command line. */
static int list_attributes(struct ctl *ctl)
{
    struct request r = object_request(ctl);
    const json_t *object = request_send(&r) ? json_object_get(r.json, "object") : NULL;
    const struct conf_class *class_ = conf_class_find(x4_json_text_or(object, "class", ""));

    if (class_)
        print_result(ctl, keep(ctl, allowed_in(class_)), show_allowed);
    return request_end(&r);
}

/* An attribute that refers to another object may be given that object's short name. This replaces
 * such names by DNs. */
static int resolve_references(struct ctl *ctl, json_t *changes)
{
    int status = EXIT_DONE;
    const char *dn;

    JSON_FOR_MEMBER(name, value, changes) {
        const struct conf_attribute *a = find_attribute(name);

        if (a && a->type == CONF_DN &&
            (dn = resolve(ctl, conf_class(a->refers)->name, json_string_value(value), &status)))
            json_object_set_new(changes, name, json_string(dn));
    }
    return status;
}

json_t *read_assignments(struct ctl *ctl, size_t first, int *status)
{
    json_t *changes = parse_assignments(&ctl->args, first, keep(ctl, json_object()));

    *status = changes ? resolve_references(ctl, changes) : EXIT_USAGE;
    return *status == EXIT_DONE ? changes : NULL;
}

/* An empty value resets the attribute to its default, which is none. */
static bool removes_access(const json_t *changes)
{
    return json_is_null(json_object_get(changes, "access")) ||
           slice_eq_nocase(slice_str(x4_json_text(changes, "access")), SLICE_LIT("none"));
}

int cmd_set(struct ctl *ctl)
{
    struct request r;
    const char *dn;
    json_t *changes;
    int status;

    if (ctl->args.word_count == 1)
        return list_attributes(ctl);
    changes = read_assignments(ctl, 1, &status);
    if (!changes)
        return status;
    r = request_begin(ctl, "PATCH", "/v1/objects");
    dn = resolve_best(ctl, ctl->args.word[0], changes, &r.status);
    request_append_dn(&r, NULL, dn);
    request_set_json(&r, json_incref(changes));
    status = send_change(&r);
    if (status == EXIT_DONE && removes_access(changes))
        warn_of_working_tokens(ctl, dn);
    return status;
}

/* The dry run of "connector enable" and "connector disable", which set the attribute enabled. */
int cmd_connector_dry_run(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "POST", "/v1/connectors");
    const char *dn = resolve(ctl, "connector", ctl->args.word[0], &r.status);

    request_append_dn(&r, NULL, dn);
    buf_printf(&r.target, "/%s", args_verb(&ctl->args));
    return send_change(&r);
}
