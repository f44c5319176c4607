/* SPDX-License-Identifier: Apache-2.0 */
/* Helps programs to read their own settings files (node files): checks one YAML mapping against a
 * table of keys, and parses the addresses on which a program listens. */
#include "conf/node/keys.h"

#include "base/quantity.h"
#include "conf/schema/normal_form.h"
#include "conf/schema/values.h"

#include <stdio.h>

struct conf_spot conf_at_key(struct conf_spot spot, const char *key)
{
    spot.where = conf_where_key(spot.where, key);
    spot.attribute = key;
    return spot;
}

struct conf_object conf_read_mapping(struct conf_spot spot, const struct conf_class *class_,
                                     json_t *value)
{
    struct conf_object object = {.dn = "", .class_ = class_};
    json_t *flat = json_copy(value);

    if (value && !json_is_null(value) && !json_is_object(value))
        conf_error_add(&spot, "must be a mapping of attributes");
    for (size_t i = 0; i < class_->count; i++) {
        if (class_->attributes[i].type == CONF_TYPE_COUNT)
            json_object_del(flat, class_->attributes[i].name);
    }
    object.json = conf_normal_object(&spot, class_, flat, NULL, NULL);
    object.fallback = conf_class_defaults(class_);
    json_decref(flat);
    return object;
}

bool conf_parse_listener(const char *text, struct conf_listener *out)
{
    const char *colon = strrchr(text, ':');
    struct slice host = slice_make(text, colon ? (size_t)(colon - text) : 0);
    int64_t port;

    if (*text == '/')
        return (size_t)snprintf(out->address, sizeof(out->address), "%s", text) <
               sizeof(out->address);
    if (!colon || !quantity_read(colon + 1, "", &port) || port < 0 || port > UINT16_MAX)
        return false;
    if (*text == '[' && colon[-1] == ']')
        host = slice_sub(host, 1, host.len - 2);
    else if (strchr(text, ':') != colon)
        return false;
    snprintf(out->address, sizeof(out->address), "%.*s", SLICE_ARG(host));
    out->port = (uint16_t)port;
    return conf_is_address(out->address);
}

bool conf_is_local(const char *address)
{
    return *address == '/' || strncmp(address, "127.", 4) == 0 || strcmp(address, "::1") == 0;
}
