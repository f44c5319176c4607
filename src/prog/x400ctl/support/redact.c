/* SPDX-License-Identifier: Apache-2.0 */
/* Masks a configuration. A bundle is often written because a file is wrong, and a wrong value may
 * be a secret in the wrong place. A value is therefore shown only if the schema accepts it and does
 * not mark it as secret. */
#include "prog/x400ctl/support/support.h"

#include "base/json.h"
#include "base/scan.h"
#include "conf/document/misplaced_secret.h"
#include "conf/node/keys.h"
#include "conf/schema/normal_form.h"

#include <stdlib.h>
#include <unistd.h>

#define INVALID MASK " (invalid value)"
#define UNKNOWN MASK " (unknown key)"

enum { PORT_DIGITS = 5 };

struct redaction {
    struct bundle *bundle;
    char *base; /* for relative DNs, or NULL */
};

/* ---- values ---------------------------------------------------------------------------------- */

/* Accepts a socket path, HOST:PORT and SCHEME://HOST[:PORT], which have no room for a login. */
static bool is_endpoint(const char *text, bool is_port_optional)
{
    struct slice rest = slice_str(text);
    struct slice after_scheme = slice_from(rest, scan_span(rest, SCAN_ALNUM));
    const bool has_scheme = scan_skip(&after_scheme, "://");
    const bool needs_port = !has_scheme && !is_port_optional;
    uint64_t port;

    if (*text == '/')
        return true;
    if (has_scheme)
        rest = after_scheme;
    if (scan_skip(&rest, "[")) {
        rest = slice_from(rest, scan_span(rest, "0123456789abcdefABCDEF.:"));
        scan_skip(&rest, "]");
    } else {
        rest = slice_from(rest, scan_span(rest, SCAN_ALNUM ".-"));
    }
    if (scan_skip(&rest, ":") ? !scan_number(&rest, PORT_DIGITS, &port) : needs_port)
        return false;
    scan_skip(&rest, "/");
    return rest.len == 0;
}

static bool is_url_with_login(const char *text)
{
    const char *authority = strstr(text, "://");

    return authority && strchr(authority, '@');
}

/* Applies the rules that a text's type does not express. */
static bool is_valid_text(const struct conf_attribute *attribute, const char *text)
{
    if (conf_find_secret(text))
        return false;
    if (attribute->flags & CONF_ENDPOINT)
        return is_endpoint(text, attribute->flags & CONF_PORT_OPTIONAL);
    /* A command with arguments has the form of a path, but names no file. */
    if (attribute->type == CONF_PATH && strchr(text, ' '))
        return access(text, F_OK) == 0;
    return true;
}

/* The parsers of YAML and JSON limit the depth. NOLINTBEGIN(misc-no-recursion) */
static bool has_valid_texts(const struct conf_attribute *attribute, const json_t *value)
{
    if (json_is_string(value))
        return is_valid_text(attribute, json_string_value(value));
    JSON_FOR(item, value) {
        if (!has_valid_texts(attribute, item))
            return false;
    }
    JSON_FOR_MEMBER(key, member, value) {
        if (attribute->flags & CONF_ENDPOINT || !has_valid_texts(attribute, member))
            return false;
    }
    return true;
}

/* The schema accepts almost any free text, including a URL with a login, and a wrongly indented
 * setting that YAML has joined to the value above it. Such texts are masked in the logs too. */
static bool forbid_suspect_texts(struct bundle *bundle, const json_t *value)
{
    const char *text = json_string_value(value);
    bool has_any = false;

    if (text && (is_url_with_login(text) || strchr(text, '\n') ||
                 json_object_get(bundle->multiline, text))) {
        quotes_forbid(bundle, text);
        return true;
    }
    JSON_FOR(item, value)
        has_any |= forbid_suspect_texts(bundle, item);
    JSON_FOR_MEMBER(key, member, value)
        has_any |= forbid_suspect_texts(bundle, member);
    return has_any;
}

static bool is_accepted(const struct redaction *r, const struct conf_attribute *attribute,
                        const json_t *value)
{
    struct conf_errors errors;
    json_t *normal;
    bool is_valid;

    if (attribute->type == CONF_TYPE_COUNT) /* The program parses this value itself. */
        return attribute->flags & CONF_ENDPOINT && has_valid_texts(attribute, value);
    conf_errors_init(&errors, NULL);
    normal = conf_normal_value(&(struct conf_spot){&errors}, attribute, value, NULL, r->base);
    is_valid = normal && has_valid_texts(attribute, normal);
    json_decref(normal);
    conf_errors_free(&errors);
    return is_valid;
}

static json_t *redact_value(const struct redaction *r, const struct conf_attribute *attribute,
                            const json_t *value)
{
    const char *text = json_string_value(value);
    /* The login and the parameters of a database URI may contain passwords. */
    const bool may_have_login = attribute->type == CONF_STORE && text && strpbrk(text, "@?");

    if (json_is_null(value))
        return json_null();
    if (attribute->flags & CONF_SECRET || may_have_login)
        return json_string(MASK);
    if (is_accepted(r, attribute, value))
        return forbid_suspect_texts(r->bundle, value) ? json_string(MASK) : json_deep_copy(value);
    quotes_forbid(r->bundle, text);
    return json_string(INVALID);
}

/* ---- mappings -------------------------------------------------------------------------------- */

/* A misspelt key is worth showing. But YAML also reads a stray value as a key. */
static void put_unknown(const struct redaction *r, json_t *copy, const char *key,
                        const json_t *value)
{
    const bool is_name = !key[strspn(key, "abcdefghijklmnopqrstuvwxyz-_")] && !json_is_null(value);

    if (!is_name)
        quotes_forbid(r->bundle, key);
    json_object_set_new(copy, is_name ? key : MASK, json_string(UNKNOWN));
}

static const struct conf_section *find_section(const struct conf_file *file, const char *key)
{
    for (const struct conf_section *section = file->sections; section && section->key; section++) {
        if (strcmp(section->key, key) == 0)
            return section;
    }
    return NULL;
}

static json_t *redact_mapping(const struct redaction *r, const struct conf_file *file,
                              const json_t *mapping);

static json_t *redact_section(const struct redaction *r, const struct conf_section *section,
                              const json_t *value)
{
    const struct conf_file inner = {section->keys};
    const bool is_collection = json_is_array(value) || json_is_object(value);
    json_t *copy;

    if (!section->is_repeated || !is_collection)
        return redact_mapping(r, &inner, value);
    copy = json_is_array(value) ? json_array() : json_object();
    JSON_FOR(item, value)
        json_array_append_new(copy, redact_mapping(r, &inner, item));
    JSON_FOR_MEMBER(name, member, value) {
        if (json_is_object(member) && !conf_find_secret(name))
            json_object_set_new(copy, name, redact_mapping(r, &inner, member));
        else
            put_unknown(r, copy, name, member);
    }
    return copy;
}

static json_t *redact_mapping(const struct redaction *r, const struct conf_file *file,
                              const json_t *mapping)
{
    json_t *copy;

    if (!json_is_object(mapping))
        return json_is_null(mapping) ? json_null() : json_string(INVALID);
    copy = json_object();
    JSON_FOR_MEMBER(key, value, mapping) {
        const struct conf_section *section = find_section(file, key);
        const struct conf_attribute *attribute = conf_attribute_find(file->keys, key);

        if (section)
            json_object_set_new(copy, key, redact_section(r, section, value));
        else if (attribute)
            json_object_set_new(copy, key, redact_value(r, attribute, value));
        else if (strcmp(key, "class") == 0 && conf_class_find(x4_json_text_or(mapping, key, "")))
            json_object_set_new(copy, key, json_deep_copy(value));
        else
            put_unknown(r, copy, key, value);
    }
    return copy;
}
/* NOLINTEND(misc-no-recursion) */

json_t *redact_settings(struct bundle *bundle, const struct conf_file *file, const json_t *tree)
{
    return redact_mapping(&(struct redaction){bundle}, file, tree);
}

/* ---- the objects of a site ------------------------------------------------------------------- */

/* Returns NULL if the text is not a DN. The caller frees the result. */
static char *normal_dn(const char *base, const char *text)
{
    struct conf_errors errors;
    char *dn;

    if (!text || conf_find_secret(text))
        return NULL;
    conf_errors_init(&errors, NULL);
    dn = conf_dn_normal(&(struct conf_spot){&errors}, base, text);
    conf_errors_free(&errors);
    return dn;
}

static const struct conf_class *class_of(const struct redaction *r, const char *name)
{
    char *dn = normal_dn(r->base, name);
    const struct conf_class *class_ = dn ? conf_next_class(NULL) : NULL;

    while (class_ && !conf_dn_has_shape(dn, class_->shape))
        class_ = conf_next_class(class_);
    free(dn);
    return class_;
}

static json_t *redact_objects(const struct redaction *r, const json_t *objects)
{
    json_t *copy = json_object();

    JSON_FOR_MEMBER(name, object, objects) {
        const struct conf_file file = {class_of(r, name)};

        if (file.keys)
            json_object_set_new(copy, name, redact_mapping(r, &file, object));
        else
            put_unknown(r, copy, name, object);
    }
    return copy;
}

json_t *redact_site(struct bundle *bundle, const json_t *tree)
{
    const bool is_suspect = forbid_suspect_texts(bundle, json_object_get(tree, "base"));
    const struct redaction r = {bundle,
                                is_suspect ? NULL : normal_dn(NULL, x4_json_text(tree, "base"))};
    json_t *copy = json_object();

    JSON_FOR_MEMBER(key, value, tree) {
        if (strcmp(key, "base") == 0)
            json_object_set_new(copy, key, json_string(r.base ? r.base : INVALID));
        else if (strcmp(key, "objects") == 0)
            json_object_set_new(copy, key, redact_objects(&r, value));
        else
            put_unknown(&r, copy, key, value);
    }
    free(r.base);
    return copy;
}
