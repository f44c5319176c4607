/* SPDX-License-Identifier: Apache-2.0 */
/* Summarises a change of the directory (the configuration) in one line, for the event log and the
 * list of revisions. */
#include "base/json.h"
#include "conf/directory/directory.h"

enum { OBJECTS_SHOWN = 8, ATTRIBUTES_SHOWN = 6 };

static void put_attributes(const json_t *attributes, struct buf *out)
{
    const char *name;
    json_t *value;
    size_t n = 0;

    json_object_foreach((json_t *)(uintptr_t)attributes, name, value)
    {
        if (n < ATTRIBUTES_SHOWN)
            buf_printf(out, "%s%s", n ? ", " : " (", name);
        n++;
    }
    if (n > ATTRIBUTES_SHOWN)
        buf_printf(out, " and %zu more", n - ATTRIBUTES_SHOWN);
    buf_text(out, n ? ")" : "");
}

void directory_diff_text(const json_t *diff, struct buf *out)
{
    size_t count = json_array_size(diff);

    for (size_t i = 0; i < count && i < OBJECTS_SHOWN; i++) {
        const json_t *item = json_array_get(diff, i);
        const char *change = x4_json_text(item, "change");
        const char *to = x4_json_text(item, "renamed-to");

        if (x4_json_text(item, "renamed-from"))
            continue;
        buf_printf(out, "%s%s %s %s", i ? "; " : "", to ? "renamed" : change,
                   x4_json_text(item, "class"), conf_dn_leaf(x4_json_text(item, "object")));
        if (to)
            buf_printf(out, " to %s", conf_dn_leaf(to));
        if (strcmp(change, "changed") == 0)
            put_attributes(json_object_get(item, "attributes"), out);
    }
    if (count > OBJECTS_SHOWN)
        buf_printf(out, "; and %zu more", count - OBJECTS_SHOWN);
}
