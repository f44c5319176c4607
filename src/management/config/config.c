/* SPDX-License-Identifier: Apache-2.0 */
/* Helpers for everything that loads or changes the configuration (the "directory"). They put a
 * directory in force, tell the connectors and the background counters about a new one, write its
 * objects into the store, and free large data away from the event loop. */
#include "management/config/config.h"

#include "api/server/server.h"
#include "base/error.h"
#include "conf/directory/index/served.h"
#include "conf/document/compact_json.h"
#include "management/common/context.h"
#include "management/config/reload.h"
#include "management/mailbox/dead_letters.h"
#include "management/monitor/series.h"
#include "management/storage/renamed_mailboxes.h"

void control_follow_directory(struct control *c)
{
    connectors_configure(c->p.connectors);
    if (!c->series) /* control_watch() has not been called yet. */
        return;
    series_follow_names(c->series);
    dead_letters_recount(c->dead_letters);
    late_deliveries_follow(c->late_deliveries);
}

int control_configure(struct control *c, struct directory *directory, char *text, size_t size)
{
    int error = mta_configure(c->p.mta, directory, text, size);

    if (!error)
        control_follow_directory(c);
    if (!error && c->reload)
        reload_start(c->reload);
    return error;
}

/* Stores the object in the JSON format that directory_load() expects. */
int control_put_entry(struct store_txn *txn, const struct conf_object *o)
{
    struct store_entry entry = {.dn = slice_str(o->dn), .class_name = slice_str(o->class_->name)};
    struct buf text;
    int error;

    buf_init(&text, SIZE_MAX / 2);
    buf_u8(&text, '{');
    JSON_FOR_MEMBER(name, value, o->json) {
        compact_json_string(text.len > 1 ? "," : "", slice_str(name), &text);
        buf_u8(&text, ':');
        compact_json_print(value, &text);
    }
    if (o->revision != 1)
        buf_printf(&text, "%s\"revision\":%lld", text.len > 1 ? "," : "", (long long)o->revision);
    buf_u8(&text, '}');
    entry.json = buf_view(&text);
    error = text.error;
    if (!error)
        store_put_entry(txn, &entry);
    buf_free(&text);
    return error;
}

int control_put_entries(struct store_txn *txn, const struct directory *d)
{
    const struct conf_object *o = NULL;
    int error = X4_OK;

    while (!error && (o = directory_next(d, CONF_CLASS_COUNT, o)))
        error = control_put_entry(txn, o);
    return error;
}

void control_free_aside(const struct control *c, void (*free_it)(void *what), void *what)
{
    if (c->admin)
        admin_work(c->admin, free_it, NULL, what);
    else
        free_it(what);
}
