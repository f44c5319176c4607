/* SPDX-License-Identifier: Apache-2.0 */
/* set: attributes as people write them on a command line. */
#include "prog/x400ctl/config/config.h"

#include "base/error.h"
#include "conf/directory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The attribute that some class has by this name, or NULL. */
static const struct conf_attribute *find_attribute(const char *name, size_t len)
{
    char copy[128];

    snprintf(copy, sizeof(copy), "%.*s", (int)len, name);
    for (const struct conf_class *c = NULL; (c = conf_next_class(c)) != NULL;) {
        const struct conf_attribute *a = conf_attribute_find(c, copy);

        if (a)
            return a;
    }
    return NULL;
}

/* A list or a mapping? */
static bool is_structured(const char *name, size_t len)
{
    const struct conf_attribute *a = find_attribute(name, len);

    return a && (a->type == CONF_ADDRESSES || a->type == CONF_HOSTS || a->type == CONF_SPACES ||
                 a->type == CONF_ORADDRS || a->type == CONF_FLAGS || a->type == CONF_GDI ||
                 a->type == CONF_RECIPIENTS || a->type == CONF_SENDERS ||
                 a->type == CONF_ASSIGNMENTS || a->type == CONF_TEXTS);
}

/* Everybody on the machine can read the arguments of a process: passwords go as soon as they have
 * been taken. */
static void hide_if_secret(char *assignment, size_t name_len)
{
    const struct conf_attribute *a = find_attribute(assignment, name_len);

    if (a && a->flags & CONF_SECRET) {
        char *value = assignment + name_len + 1;

        memset(value, '*', strlen(value));
    }
}

/* The value of "name=value" as JSON: [a, b] and {a: b} for lists and mappings, else text; NULL
 * after a message. */
static json_t *parse_value(const char *assignment, size_t name_len)
{
    const char *value = assignment + name_len + 1;
    struct conf_document document;
    struct conf_errors errors;
    char text[CONF_ERROR_TEXT];
    json_t *result;

    if (!*value)
        return json_null();
    if (!is_structured(assignment, name_len) || (*value != '[' && *value != '{'))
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

/* All assignments as one object, NULL after a message. */
static json_t *parse_assignments(const struct args *args)
{
    json_t *changes = json_object();

    for (size_t i = 1; i < args->word_count; i++) {
        char *word = args->word[i];
        const char *equals = strchr(word, '=');
        char name[128];
        json_t *value = NULL;

        if (!equals || equals == word || equals - word >= (long)sizeof(name)) {
            complain(0, "%s is not ATTRIBUTE=VALUE", word);
        } else {
            snprintf(name, sizeof(name), "%.*s", (int)(equals - word), word);
            value = parse_value(word, (size_t)(equals - word));
            hide_if_secret(word, (size_t)(equals - word));
        }
        if (!value || json_object_set_new(changes, name, value) != 0) {
            json_decref(changes);
            return NULL;
        }
    }
    return changes;
}

/* "always, never or remote-initiated", "1 to 64 KiB", "list of hosts" */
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

/* [{attribute, value, meaning}] */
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
    struct table table;
    json_t *row;
    size_t i;

    table_begin(&table, "=ATTRIBUTE|~VALUE|~MEANING");
    json_array_foreach(list, i, row)
    {
        table_add(&table, text_member(row, "attribute"));
        table_add(&table, text_member(row, "value"));
        table_add(&table, text_member(row, "meaning"));
    }
    table_end(&table, "");
}

/* What can be set in the object that the command names. */
static int list_attributes(struct ctl *ctl)
{
    const struct conf_class *class_;
    struct answer answer;
    struct buf request;
    const char *name;
    int status;

    if (object_request(ctl, "GET", &request, &status)) {
        status = api(ctl, buf_cstr(&request) ? buf_cstr(&request) : "GET /", NULL, &answer);
        name = text_member(json_object_get(answer.json, "object"), "class");
        class_ = name ? conf_class_find(name) : NULL;
        if (status == EXIT_DONE && class_) {
            json_t *allowed = allowed_in(class_);

            finish(ctl, allowed, show_allowed);
            json_decref(allowed);
        }
        answer_free(&answer);
    }
    buf_free(&request);
    return status;
}

/* Names of other objects may be short, as that of the object itself. */
static bool resolve_references(struct ctl *ctl, json_t *changes, int *status)
{
    const char *name;
    json_t *value;
    void *next;
    bool good = true;

    json_object_foreach_safe(changes, next, name, value)
    {
        const struct conf_attribute *a = find_attribute(name, strlen(name));
        struct buf dn;

        if (!a || a->type != CONF_DN || !json_is_string(value))
            continue;
        buf_init(&dn, PATH_MAX_LEN);
        good = resolve(ctl, conf_class(a->refers)->name, json_string_value(value), &dn, status);
        if (good)
            json_object_set_new(changes, name, json_string(buf_cstr(&dn)));
        buf_free(&dn);
        if (!good)
            break;
    }
    return good;
}

int cmd_set(struct ctl *ctl)
{
    struct upload upload = {.content_type = "application/json"};
    struct buf request;
    json_t *changes;
    int status = EXIT_USAGE;
    char *text;

    if (ctl->args.word_count == 1)
        return list_attributes(ctl);
    changes = parse_assignments(&ctl->args);
    if (!changes || !resolve_references(ctl, changes, &status)) {
        json_decref(changes);
        return status;
    }
    text = json_dumps(changes, JSON_COMPACT);
    json_decref(changes);
    upload.body = slice_str(text);
    if (object_request(ctl, "PATCH", &request, &status))
        status = change(ctl, &request, &upload);
    buf_free(&request);
    free(text);
    return status;
}
