/* SPDX-License-Identifier: Apache-2.0 */
/* Prints JSON lists element by element, so that a long answer is made while the client reads it and
 * is never in memory as a whole. */
#include "management/common/printing.h"

#include "base/error.h"
#include "base/json.h"
#include "conf/document/compact_json.h"
#include "management/common/task.h"

void control_print(json_t *element, bool *any, struct buf *out)
{
    buf_text(out, *any ? "," : "");
    compact_json_print(element, out);
    json_decref(element);
    *any = true;
}

struct object_list {
    struct task task;
    struct directory *directory; /* a snapshot, which later changes do not affect */
    enum conf_class_id class_;
    control_element_fn *element;
    json_t *data;
    const struct conf_object *last;
};

static bool print_objects(void *ctx, struct buf *out)
{
    struct object_list *l = ctx;

    for (int i = 0; i < CONTROL_PRINTED_AT_ONCE; i++) {
        json_t *element;

        l->last = directory_next(l->directory, l->class_, l->last);
        if (!l->last) {
            buf_u8(out, ']');
            return false;
        }
        element = l->element(l->task.c, l->last, l->data);
        if (!json_is_null(element))
            control_print(element, &l->task.any, out);
    }
    return true;
}

void control_list_objects(struct control *c, enum conf_class_id id, control_element_fn *element,
                          json_t *data, struct admin_reply *reply)
{
    struct object_list *l = task_new(c, reply, sizeof(*l), NULL);

    if (!l)
        return;
    l->directory = task_directory(l);
    l->class_ = id;
    l->element = element;
    l->data = task_keep(l, json_incref(data));
    task_print(l, "[", NULL, print_objects);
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
