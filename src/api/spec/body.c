/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the JSON body of a request, after a quick estimate of the memory that its tree would take,
 * so that a client cannot exhaust the server's memory with a short text. */
#include "api/spec/body.h"

#include "base/json.h"

#include <stdio.h>

/* The first four constants are the octets that jansson allocates for an object, an array, a member
 * and an element. A parsed tree may take ALWAYS octets plus TIMES the length of its text. The
 * densest real request, a list of six-digit numbers, takes nine times its length. */
enum { OBJECT = 240, ARRAY = 128, MEMBER = 96, ELEMENT = 64, ALWAYS = 8 << 20, TIMES = 16 };

static size_t size_of_tree(struct slice text)
{
    bool in_string = false;
    size_t size = 0;

    for (size_t i = 0; i < text.len; i++) {
        const uint8_t c = text.p[i];

        if (c == '"')
            in_string = !in_string;
        else if (in_string)
            i += c == '\\';
        else
            size += c == '{'   ? OBJECT
                    : c == '[' ? ARRAY
                    : c == ':' ? MEMBER
                    : c == ',' ? ELEMENT
                               : 0;
    }
    return size;
}

struct slice api_body_skip_bom(struct slice text)
{
    static const char bom[] = "\xef\xbb\xbf";

    return slice_has_prefix(text, bom) ? slice_from(text, strlen(bom)) : text;
}

json_t *api_body_parse(struct slice text, json_error_t *error)
{
    return api_body_parse_within(text, ALWAYS + TIMES * text.len, error);
}

json_t *api_body_parse_within(struct slice text, size_t tree_max, json_error_t *error)
{
    if (size_of_tree(text) <= tree_max)
        return x4_json_parse_request(api_body_skip_bom(text), error);
    if (error) {
        *error = (json_error_t){.line = 1};
        snprintf(error->text, sizeof(error->text), "too many JSON values for a body of %zu bytes",
                 text.len);
    }
    return NULL;
}
