/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the configuration classes as JSON schemas, and serves them alone (/v1/schema) and as
 * part of the full OpenAPI document. */
#include "api/server/handlers/handlers.h"

#include "api/spec/openapi.h"
#include "base/json.h"

#include <ctype.h>
#include <stdio.h>

static json_t *list_of(json_t *items)
{
    return json_pack("{s:s, s:o}", "type", "array", "items", items);
}

static json_t *text_type(const char *format)
{
    return format ? json_pack("{s:s, s:s}", "type", "string", "format", format)
                  : json_pack("{s:s}", "type", "string");
}

static json_t *words_of(const struct conf_attribute *a)
{
    json_t *values = json_array();

    for (size_t i = 0; a->values[i]; i++)
        json_array_append_new(values, json_string(a->values[i]));
    return values;
}

static json_t *choice_type(const struct conf_attribute *a)
{
    return json_pack("{s:s, s:o}", "type", "string", "enum", words_of(a));
}

static json_t *space_type(void)
{
    return json_pack("{s:s, s:{s:{s:s}, s:{s:s, s:i, s:i}}, s:[s]}", "type", "object", "properties",
                     "space", "type", "string", "cost", "type", "integer", "minimum", 1, "maximum",
                     100, "required", "space");
}

/* An object with these members, which are texts. third may be NULL. Takes the reference of
 * required. */
static json_t *texts_type(const char *first, const char *second, const char *third,
                          json_t *required)
{
    json_t *properties = json_pack("{s:o, s:o}", first, text_type(NULL), second, text_type(NULL));

    if (third)
        json_object_set_new(properties, third, text_type(NULL));
    return json_pack("{s:s, s:o, s:o}", "type", "object", "properties", properties, "required",
                     required);
}

static json_t *type_of(const struct conf_attribute *a)
{
    switch (a->type) {
    case CONF_BOOL: return json_pack("{s:s}", "type", "boolean");
    case CONF_INT:
        return json_pack("{s:s, s:I, s:I}", "type", "integer", "minimum", (json_int_t)a->min,
                         "maximum", (json_int_t)a->max);
    case CONF_ENUM: return choice_type(a);
    case CONF_FLAGS: return list_of(choice_type(a));
    case CONF_ADDRESSES:
    case CONF_HOSTS:
    case CONF_TEXTS:
    case CONF_RECIPIENTS:
    case CONF_SENDERS:
    case CONF_ORADDRS: return list_of(text_type(NULL));
    case CONF_SPACES: return list_of(space_type());
    case CONF_ASSIGNMENTS:
        return list_of(texts_type("space", "to", NULL, json_pack("[s, s]", "space", "to")));
    case CONF_SINKS: return list_of(texts_type("to", "level", NULL, json_pack("[s]", "to")));
    case CONF_GDI: return texts_type("country", "admd", "prmd", json_pack("[s]", "country"));
    case CONF_IA5:
    case CONF_TEXT:
        if (a->flags & CONF_SECRET)
            return text_type("password");
        return json_pack("{s:s, s:I, s:I}", "type", "string", "minLength", (json_int_t)a->min,
                         "maxLength", (json_int_t)a->max);
    default: return text_type(NULL);
    }
}

/* "Remote MTA name" for remote-mta-name. */
static json_t *label_of(const struct conf_attribute *a)
{
    char label[64];

    if (a->label)
        return json_string(a->label);
    snprintf(label, sizeof(label), "%s", a->name);
    for (char *word = label; *word;) {
        const size_t len = strcspn(word, "-");
        const bool acronym =
            strncmp(word, "mta-", len + 1) == 0 || strncmp(word, "tpdu-", len + 1) == 0;

        for (size_t i = 0; i < len && (acronym || word + i == label); i++)
            word[i] = (char)toupper((unsigned char)word[i]);
        word += len;
        if (*word)
            *word++ = ' ';
    }
    return json_string(label);
}

/* Where and how the n-th attribute stands on the property pages. */
static json_t *place_of(const struct conf_class *class_, size_t n)
{
    const struct conf_attribute *all = class_->attributes;
    const char *page = "General", *group = NULL;

    for (size_t i = 0; i <= n; i++) {
        if (all[i].page)
            page = all[i].page;
        if (all[i].page || all[i].group)
            group = all[i].group;
    }
    return json_pack("{s:s, s:s*, s:i, s:o, s:s*}", "x-page", page, "x-group", group, "x-order",
                     (int)n, "x-label", label_of(&all[n]), "x-example", all[n].example);
}

static void add_bounds(json_t *schema, const struct conf_attribute *a)
{
    if (json_object_get(schema, "items") && a->max) {
        json_object_set_new(schema, "minItems", json_integer(a->min));
        json_object_set_new(schema, "maxItems", json_integer(a->max));
    }
    if (a->type == CONF_SELECTOR)
        json_object_set_new(schema, "x-max-octets", json_integer(a->max));
    if (a->type == CONF_SCHEDULE)
        json_object_set_new(schema, "x-words", words_of(a));
    if (a->type == CONF_DN)
        json_object_set_new(schema, "x-refers", json_string(conf_class(a->refers)->name));
    if (a->flags & CONF_UNIQUE)
        json_object_set_new(schema, "x-unique", json_true());
}

static json_t *attribute_schema(const struct conf_attribute *a)
{
    json_t *schema = type_of(a);

    add_bounds(schema, a);
    json_object_set_new(schema, "description", json_string(a->doc));
    if (a->def)
        json_object_set_new(schema, "default", x4_json_parse(slice_str(a->def)));
    if (*a->unit)
        json_object_set_new(schema, "x-unit", json_string(a->unit));
    if (a->flags & CONF_INHERIT)
        json_object_set_new(schema, "x-inherited", json_true());
    json_object_set_new(schema, "x-reload", json_string(conf_reload_name(a->reload)));
    json_object_set_new(schema, "x-type", json_string(conf_type_name(a->type)));
    return schema;
}

static json_t *class_schema(const struct conf_class *class_)
{
    json_t *properties =
        json_pack("{s:{s:s, s:[s]}}", "class", "type", "string", "enum", class_->name);
    json_t *required = json_array();
    json_t *schema;

    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];

        json_object_set_new(properties, a->name, attribute_schema(a));
        json_object_update_new(json_object_get(properties, a->name), place_of(class_, i));
        if (a->flags & CONF_REQUIRED)
            json_array_append_new(required, json_string(a->name));
    }
    schema =
        json_pack("{s:s, s:s, s:s, s:o, s:b}", "type", "object", "description", class_->doc,
                  "x-name", class_->shape, "properties", properties, "additionalProperties", 0);
    if (json_array_size(required) > 0)
        json_object_set(schema, "required", required);
    json_decref(required);
    return schema;
}

static json_t *class_schemas(void)
{
    json_t *schemas = json_object();

    for (const struct conf_class *c = NULL; (c = conf_next_class(c)) != NULL;)
        json_object_set_new(schemas, c->name, class_schema(c));
    return schemas;
}

void admin_get_schema(struct request *request)
{
    admin_reply_json(&request->reply, class_schemas());
}

json_t *admin_openapi(const char *version)
{
    return api_openapi_full(version, class_schemas());
}

void admin_get_openapi(struct request *request)
{
    admin_reply_json(&request->reply, admin_openapi(request->reply.admin->params.version));
}
