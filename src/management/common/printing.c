/* SPDX-License-Identifier: Apache-2.0 */
/* Lists that are generated while the client reads them. */

#include "management/common/printing.h"
#include "base/error.h"
#include "management/common/context.h"

#include <stdlib.h>

enum { OBJECTS_AT_ONCE = 64 };

void control_print(json_t *element, bool *any, struct buf *out)
{
    char *text = element ? json_dumps(element, JSON_COMPACT | JSON_ENCODE_ANY) : NULL;

    json_decref(element);
    if (!text) {
        out->error = X4_ENOMEM;
        return;
    }
    buf_text(out, *any ? "," : "");
    buf_text(out, text);
    *any = true;
    conf_json_text_free(text);
}

struct object_list {
    struct control *c;
    struct directory *directory; /* a snapshot, which later changes do not affect */
    enum conf_class_id class_;
    control_element_fn *element;
    const struct conf_object *last;
    bool begun, any;
};

static bool print_objects(void *ctx, struct buf *out)
{
    struct object_list *l = ctx;

    buf_text(out, l->begun ? " " : "[");
    l->begun = true;
    for (int i = 0; i < OBJECTS_AT_ONCE; i++) {
        const struct conf_object *o = directory_next(l->directory, l->class_, l->last);
        json_t *element = o ? l->element(l->c, o) : NULL;

        if (!o) {
            buf_u8(out, ']');
            return false;
        }
        if (element)
            control_print(element, &l->any, out);
        l->last = o;
    }
    return true;
}

static void objects_printed(void *ctx)
{
    struct object_list *l = ctx;

    directory_unref(&l->directory);
    free(l);
}

void control_list_objects(struct control *c, enum conf_class_id id, control_element_fn *element,
                          struct admin_reply *reply)
{
    struct object_list *l = calloc(1, sizeof(*l));
    const struct admin_pieces pieces = {"application/json", print_objects, objects_printed, l};

    if (!l) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *l = (struct object_list){.c = c,
                              .directory = directory_ref(mta_directory(c->p.mta)),
                              .class_ = id,
                              .element = element};
    admin_reply_pieces(reply, &pieces);
}

void control_print_rest(const json_t *members, struct buf *out)
{
    char *text = json_dumps(members, JSON_COMPACT | JSON_EMBED);

    if (text)
        buf_printf(out, "],%s}", text);
    else
        out->error = X4_ENOMEM;
    conf_json_text_free(text);
}
