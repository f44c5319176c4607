/* SPDX-License-Identifier: Apache-2.0 */
#include "control/filter.h"

#include "base/error.h"
#include "base/words.h"
#include "control/internal.h"

enum { BAD_REQUEST = 400 };

const struct filter *control_filter(struct control *c, const char *text,
                                    const struct filter_field *fields, struct arena *arena,
                                    struct admin_reply *reply)
{
    const struct filter_source source = {text, fields, mta_wall(c->p.mta)};
    const struct filter *filter;
    struct filter_error why;
    const int error = filter_parse(&source, arena, &filter, &why);

    if (error == X4_ESYNTAX) {
        json_t *term = json_pack("{s:i, s:i, s:s?}", "at", (int)why.at, "length", (int)why.len,
                                 "meant", *why.meant ? why.meant : NULL);

        admin_reply_json_status(reply, BAD_REQUEST,
                                json_pack("{s:s, s:s+, s:s, s:o}", "error", "syntax", "message",
                                          "filter: ", why.text, "where", "filter", "filter", term));
    } else if (error) {
        admin_reply_error(reply, error, "%s", x4_strerror(error));
    }
    return filter;
}

static json_t *words_json(const char *words)
{
    json_t *list = json_array();

    while (words && *words) {
        const size_t len = strcspn(words, "|");

        json_array_append_new(list, json_stringn(words, len));
        words += len + (words[len] == '|');
    }
    return list;
}

json_t *control_filter_fields(const struct filter_field *fields)
{
    json_t *list = json_array();

    for (const struct filter_field *f = fields; f->name; f++)
        json_array_append_new(list, json_pack("{s:s, s:s, s:o, s:s}", "name", f->name, "type",
                                              filter_type_name(f->type), "words",
                                              words_json(f->words), "description", f->doc));
    return list;
}

int control_read_sort(const char *text, const char *sorts, bool *reversed,
                      struct admin_reply *reply)
{
    int sort;

    *reversed = text && *text == '-';
    sort = text ? words_index(sorts, text + *reversed) : 0;
    if (sort < 0)
        admin_reply_error(reply, X4_EINVAL, "sort: must be one of %s; a leading - reverses it",
                          sorts);
    return sort;
}
