/* SPDX-License-Identifier: Apache-2.0 */
/* Small helpers for all handlers of the API. They give access to the MTA, the store and the clock
 * behind the opaque struct control, turn addresses, texts and ids into JSON in the one spelling
 * that all answers use, and add up the figures of several nodes. */
#include "base/limits.h"
#include "management/common/context.h"

#include <stdckdint.h>
#include <stdlib.h>

struct mta *control_mta(const struct control *c)
{
    return c->p.mta;
}

struct store *control_store(const struct control *c)
{
    return mta_store(c->p.mta);
}

int64_t control_now(const struct control *c)
{
    return mta_io(c->p.mta)->ops->now(mta_io(c->p.mta));
}

const char *control_node_name(const struct control *c)
{
    return c->p.node;
}

json_t *control_string_of(struct buf *text, const char *otherwise)
{
    json_t *string = json_string(buf_cstr(text) ? buf_cstr(text) : otherwise);

    buf_free(text);
    return string;
}

json_t *control_text(struct slice s)
{
    struct buf escaped;

    buf_init(&escaped, LIMIT_EVENT_TEXT);
    event_escape(&escaped, s);
    return control_string_of(&escaped, "");
}

json_t *control_id(int64_t id)
{
    return json_sprintf("%lld", (long long)id);
}

int64_t control_read_id(const json_t *text)
{
    const char *digits = json_string_value(text);

    return digits && !digits[strspn(digits, "0123456789")] ? strtoll(digits, NULL, 10) : 0;
}

void control_count(json_t *counts, const char *name, size_t by)
{
    if (json_integer_set(json_object_get(counts, name), x4_json_int(counts, name) + (json_int_t)by))
        json_object_set_new(counts, name, json_integer((json_int_t)by));
}

json_t *control_address(const struct or_address *address)
{
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_address_print(address, OR_TEXT_B, &text);
    return control_string_of(&text, "?");
}

void control_add_figures(json_t *sum, const json_t *more)
{
    JSON_FOR_MEMBER(name, value, more) {
        json_t *own = json_object_get(sum, name);
        const json_int_t a = json_integer_value(own), b = json_integer_value(value);
        json_int_t both = a < b ? a : b;

        if (!own || json_is_null(own))
            json_object_set_new(sum, name, json_deep_copy(value));
        else if (json_is_object(own))
            control_add_figures(own, value);
        else if (json_is_integer(value) && strcmp(name, "newest-ms") == 0)
            json_integer_set(own, a > b ? a : b);
        else if (json_is_integer(value) &&
                 (strcmp(name, "oldest-ms") == 0 || !ckd_add(&both, a, b)))
            json_integer_set(own, both);
    }
}

const char *partner_name(const char *connector_name)
{
    const bool has_prefix = slice_has_prefix(slice_str(connector_name), "to ");

    return has_prefix ? connector_name + strlen("to ") : connector_name;
}
