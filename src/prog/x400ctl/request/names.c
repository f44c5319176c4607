/* SPDX-License-Identifier: Apache-2.0 */
/* Which object a short name means. */
#include "prog/x400ctl/request/request.h"

#include "conf/search.h"
#include "terminal/terminal.h"

#include <string.h>

enum { CANDIDATES = 1000, SHOWN = 8, SHOWN_MAX = 4000 };

/* How many objects have the name, in the strictest meaning in which any has. dns: the first ones.
 */
static size_t find_names(const json_t *objects, const char *name, const char *dns[SHOWN])
{
    size_t found = 0;

    for (unsigned fit = CONF_FIT_LEAF; fit > CONF_FIT_NONE && found == 0; fit--) {
        const char *key;
        json_t *object;

        json_object_foreach((json_t *)(uintptr_t)objects, key, object)
        {
            if (conf_name_fit(key, name) != fit)
                continue;
            if (found < SHOWN)
                dns[found] = key;
            found++;
        }
    }
    return found;
}

const char *only_one_named(const json_t *objects, const char *name)
{
    const char *dns[SHOWN] = {NULL};

    return find_names(objects, name, dns) == 1 ? dns[0] : NULL;
}

static void list_candidates(const json_t *objects, const char *const dns[SHOWN], size_t found)
{
    for (size_t i = 0; i < found && i < SHOWN; i++) {
        const char *kind = text_member(json_object_get(objects, dns[i]), "class");

        terminal_error("  %-12s  %s", kind ? kind : "?", dns[i]);
    }
    if (found > SHOWN)
        terminal_error("  ...");
}

/* Asks for the objects that a name may mean, or without a name for the first ones. *objects: {DN:
 * {class}}, the caller's in any case. */
static int look_up(struct ctl *ctl, const char *kind, const char *name, json_t **objects)
{
    struct answer answer;
    struct buf request;
    json_t *item;
    size_t i;
    int status;

    buf_init(&request, PATH_MAX_LEN);
    buf_printf(&request, "GET /v1/directory?limit=%d", name ? CANDIDATES : SHOWN + 1);
    api_add_parameter(&request, "class", kind);
    api_add_parameter(&request, "name", name);
    status = api(ctl, buf_cstr(&request) ? buf_cstr(&request) : "GET /", NULL, &answer);
    *objects = json_object();
    json_array_foreach(json_object_get(answer.json, "items"), i, item)
    {
        json_object_set(*objects, text_member(item, "dn"), item);
    }
    buf_free(&request);
    answer_free(&answer);
    return status;
}

static int not_found(struct ctl *ctl, const char *kind, const char *name)
{
    json_t *objects = NULL;
    struct buf list;
    const char *key;
    json_t *object;
    size_t n = 0;

    if (kind)
        look_up(ctl, kind, NULL, &objects);
    buf_init(&list, SHOWN_MAX);
    json_object_foreach(objects, key, object)
    {
        if (n++ < SHOWN)
            buf_printf(&list, "%s%s", list.len ? ", " : "", conf_dn_leaf(key));
    }
    if (!kind)
        complain(0, "there is no object %s; x400ctl show lists all", name);
    else
        complain(0, "there is no %s %s%s%s%s", kind, name, list.len ? "; there is " : "",
                 buf_cstr(&list) ? buf_cstr(&list) : "", n > SHOWN ? ", ..." : "");
    buf_free(&list);
    json_decref(objects);
    return EXIT_REFUSED;
}

bool resolve(struct ctl *ctl, const char *kind, const char *name, struct buf *dn, int *status)
{
    const char *dns[SHOWN] = {NULL};
    json_t *objects;
    size_t found;

    *status = EXIT_DONE;
    if (*name == '/') {
        buf_text(dn, name);
        return true;
    }
    *status = look_up(ctl, kind, name, &objects);
    found = *status == EXIT_DONE ? find_names(objects, name, dns) : 0;
    if (found == 1) {
        buf_text(dn, dns[0]);
    } else if (found > 1) {
        *status = complain(EXIT_REFUSED, "%s is ambiguous; %smore of its name tells which:", name,
                           kind ? "" : "--class or ");
        list_candidates(objects, dns, found);
    } else if (*status == EXIT_DONE) {
        *status = not_found(ctl, kind, name);
    }
    json_decref(objects);
    return *status == EXIT_DONE;
}

bool resolve_connector(struct ctl *ctl, const char *name, struct buf *dn, int *status)
{
    return resolve(ctl, "connector", name, dn, status);
}

bool resolve_mailbox(struct ctl *ctl, const char *name, struct buf *dn, int *status)
{
    return resolve(ctl, "mailbox", name, dn, status);
}
