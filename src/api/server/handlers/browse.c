/* SPDX-License-Identifier: Apache-2.0 */
/* Answers GET /v1/directory, by which the web console browses the configuration and x400ctl
 * resolves short names. It returns a page of the children of one DN, or of the objects below that
 * DN which fit a search. The cursor is the last DN of a page, so no object is missed if the
 * configuration changes between two pages. The answer includes the total, so the walk goes on
 * beyond the page; it is done in portions while the client reads, so as not to hold up the MTA. */
#include "api/server/handlers/handlers.h"
#include "base/error.h"
#include "base/json.h"
#include "conf/directory/index/names.h"
#include "conf/directory/search.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    EFFORT_AT_ONCE = 2048, /* objects examined in one batch */
    EFFORT_TO_PRINT = 16,  /* printing one takes as long as looking at so many */
    TEXT_SIZE = CONF_DN_MAX + 1,
};

struct walk {
    struct directory *directory;
    const struct conf_object *at;    /* the next one to look at */
    const struct conf_class *class_; /* NULL: any */
    char parent[TEXT_SIZE], search[TEXT_SIZE], name[TEXT_SIZE];
    char cursor[TEXT_SIZE];
    bool by_name;
    int64_t limit, printed, total;
    size_t effort; /* spent in this batch */
    bool begun, more;
};

/* The address that a list shows for the object; NULL if it has none. */
static json_t *address_of(const json_t *object)
{
    json_t *address = json_array_get(json_object_get(object, "addresses"), 0);

    if (!address)
        address = json_object_get(object, "internet-address");
    return address ? address : json_object_get(object, "domain");
}

/* Counts an entry, and prints it if it belongs on this page. object is NULL for a container, which
 * is only a step in the names of others. w->at is already past the entry itself. */
static void found(struct walk *w, const char *dn, const struct conf_object *object, struct buf *out)
{
    const json_t *own = object ? object->json : NULL;

    w->total++;
    if (w->more || conf_dn_compare(dn, w->cursor) <= 0)
        return;
    w->more = w->printed == w->limit;
    if (w->more)
        return;
    buf_text(out, w->printed++ ? "," : "");
    x4_json_print_new(json_pack("{s:s, s:s, s:s?, s:b, s:O*, s:O*}", "dn", dn, "name",
                                conf_dn_leaf(dn), "class", object ? object->class_->name : NULL,
                                "has-children", w->at && conf_dn_is_below(w->at->dn, dn),
                                "display-name", json_object_get(own, "display-name"), "address",
                                address_of(own)),
                      out);
    snprintf(w->cursor, sizeof(w->cursor), "%s", dn);
    w->effort += EFFORT_TO_PRINT;
}

static const struct conf_object *advance(struct walk *w)
{
    const struct conf_object *object = w->at;

    w->at = directory_next(w->directory, CONF_CLASS_COUNT, object);
    return object;
}

/* Reports the next child of the parent, which is the next object or a container above it, and skips
 * everything below that child. */
static void next_child(struct walk *w, struct buf *out)
{
    const char *end = strchrnul(w->at->dn + strlen(w->parent) + 1, '/');
    char dn[TEXT_SIZE];

    snprintf(dn, sizeof(dn), "%.*s", (int)(end - w->at->dn), w->at->dn);
    found(w, dn, *end ? NULL : advance(w), out);
    if (w->at && conf_dn_is_below(w->at->dn, dn))
        w->at = directory_seek(w->directory, dn, true);
}

static bool is_match(const struct walk *w, const struct conf_object *object)
{
    if (w->class_ && !conf_class_is(object->class_, w->class_))
        return false;
    if (w->by_name && conf_name_fit(object->dn, w->name) == CONF_FIT_NONE)
        return false;
    return conf_object_has_words(object, w->search);
}

static void next_match(struct walk *w, struct buf *out)
{
    const struct conf_object *object = advance(w);

    w->effort += strlen(w->search) / 2;
    if (is_match(w, object))
        found(w, object->dn, object, out);
    if (w->by_name)
        w->at = conf_next_called(w->directory, slice_str(w->name), object);
    else if (w->class_)
        w->at = directory_next(w->directory, w->class_->id, object);
}

/* Once the page is full, the remaining objects of a class can be counted without reading them. */
static bool can_count_rest(const struct walk *w)
{
    if (!w->more || w->by_name || *w->search)
        return false;
    return w->class_ && w->class_ == conf_class(w->class_->id);
}

static bool walk_on(void *ctx, struct buf *out)
{
    struct walk *w = ctx;

    buf_text(out, w->begun ? " " : "{\"items\":[");
    w->begun = true;
    for (w->effort = 0; w->at && conf_dn_is_below(w->at->dn, w->parent); w->effort++) {
        if (w->effort >= EFFORT_AT_ONCE)
            return true;
        if (can_count_rest(w)) {
            w->total += (int64_t)directory_count(w->directory, w->class_->id, w->parent, w->at);
            break;
        }
        if (w->class_ || w->by_name || *w->search)
            next_match(w, out);
        else
            next_child(w, out);
    }
    buf_printf(out, "],\"total\":%lld,\"next\":", (long long)w->total);
    x4_json_print_new(w->more ? json_string(w->cursor) : json_null(), out);
    buf_u8(out, '}');
    return false;
}

static void walk_free(void *ctx)
{
    struct walk *w = ctx;

    directory_unref(&w->directory);
    free(w);
}

/* False after an error reply. */
static bool take_text(struct request *request, const char *name, char to[TEXT_SIZE])
{
    const char *text = request_param(request, name);

    if (snprintf(to, TEXT_SIZE, "%s", text ? text : "") < TEXT_SIZE)
        return true;
    admin_reply_error(&request->reply, X4_EINVAL, "%s: longer than %d bytes", name, CONF_DN_MAX);
    return false;
}

static bool take_params(struct request *request, struct walk *w)
{
    w->by_name = request_param(request, "name") != NULL;
    w->limit = admin_query_int(&request->query, "limit", ADMIN_PAGE_ROWS);
    return request_class(request, &w->class_) && take_text(request, "parent", w->parent) &&
           take_text(request, "search", w->search) && take_text(request, "name", w->name) &&
           take_text(request, "cursor", w->cursor);
}

void admin_get_directory(struct request *request)
{
    struct walk *w = calloc(1, sizeof(*w));

    if (!w)
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
    if (!w || !take_params(request, w)) {
        free(w);
        return;
    }
    w->directory = directory_ref(request_directory(request));
    w->at = directory_seek(w->directory, w->parent, false);
    if (w->at && conf_dn_equal(w->at->dn, w->parent))
        advance(w);
    admin_reply_pieces(&request->reply,
                       &(struct admin_pieces){"application/json", walk_on, walk_free, w});
}
