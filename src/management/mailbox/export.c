/* SPDX-License-Identifier: Apache-2.0 */
/* Exports mailbox entries, archive entries and queue items as Internet mail: a single entry as EML,
 * or many as an mbox (RFC 4155, with mboxrd quoting). A reader thread converts each entry after the
 * client has received the previous one. An entry that cannot be converted is replaced in the mbox
 * by a message that gives the reason. */
#include "base/units.h"
#include "conf/directory/index/gateway.h"
#include "internet/mixer/address/map.h"
#include "internet/mixer/mixer.h"
#include "management/common/handlers.h"
#include "management/mailbox/mailbox.h"
#include "management/object/lookup.h"
#include "management/search/selection.h"
#include "mta/retain/archive.h"

#include <stdio.h>
#include <time.h>

#define NO_DOMAIN "x400.invalid"

struct mail_export {
    struct task task;
    struct search *search; /* the search that selects the mbox entries; NULL for an EML export */
    char place[CONF_DN_MAX + 1];
    struct address_map *map; /* fallback mapping for a site without a gateway */
    struct mixer_settings settings;
    struct buf ids;               /* IDs of the remaining entries, consumed from the end */
    struct store_delivery queued; /* for a queue item: its ID, its object and the current time */
    bool must_be_complete;        /* see struct mixer */

    /* State of the current entry. */
    struct mta_mail mail;
    struct buf eml, mbox;
    struct slice unsent;
    int fault; /* error that causes this entry to be skipped */
    int error; /* error that aborts the whole export */
};

static int collect(void *ctx, struct slice data)
{
    buf_slice(ctx, data);
    return ((struct buf *)ctx)->error;
}

static int convert(struct mail_export *e, struct store *reader, const struct store_delivery *entry)
{
    const int error = mta_mail_read(&e->mail, reader, entry->object_id, &(size_t){0});
    const struct mixer m = {&e->settings,      NULL,
                            &e->mail.arena,    entry->delivered_ms,
                            .is_export = true, .must_be_complete = e->must_be_complete};
    struct mta_stored_content stored = {reader, entry->object_id, {e->mail.head, e->mail.head_len}};
    const struct ipm_source content = mta_stored_source(&stored, e->mail.object.content_len);

    if (error)
        return error;
    if (e->mail.object.kind == STORE_PROBE)
        return X4_EUNSUPP;
    if (content.len > CONTROL_CONTENT_MAX)
        return X4_ELIMIT;
    return mixer_export(&m, &(struct mixer_object){&e->mail.apdu, &content},
                        &(struct mixer_mail_sink){.write = collect, .ctx = &e->eml});
}

/* Returns NULL unless the fault lies in the message, which can then still be exported as BER. */
static const char *why_unconvertible(const struct mail_export *e)
{
    if (e->fault == X4_EUNSUPP)
        return "it has no form as Internet mail; export it as BER";
    if (e->fault != X4_ELIMIT)
        return NULL;
    if (e->mail.object.content_len > CONTROL_CONTENT_MAX)
        return "it is larger than 64 MiB; export it as BER";
    return "its subject or other heading fields are too long for Internet mail, or it has too many "
           "body parts; export it as BER";
}

static void put_into_mbox(struct mail_export *e, const struct store_delivery *entry)
{
    const time_t time = entry->delivered_ms / SECOND_MS;
    const char *why = why_unconvertible(e);
    char date[CONTROL_TEXT];
    struct tm tm;

    strftime(date, sizeof(date), "%a %b %e %T %Y", gmtime_r(&time, &tm));
    buf_printf(&e->mbox, "From %s@" NO_DOMAIN " %s\nStatus: %s\n", e->fault ? "left-out" : "export",
               date, entry->read ? "RO" : "O");
    if (e->fault)
        buf_printf(&e->mbox,
                   "From: left-out@" NO_DOMAIN "\nSubject: Entry %lld was not exported: %s\n\n",
                   (long long)entry->id, why ? why : x4_strerror(e->fault));
    for (struct slice rest = buf_view(&e->eml); rest.len && !e->fault;) {
        const struct slice line = slice_trim(slice_take_until(&rest, '\n'), "\r");

        buf_text(&e->mbox, slice_has_prefix(slice_trim(line, ">"), "From ") ? ">" : "");
        buf_slice(&e->mbox, line);
        buf_u8(&e->mbox, '\n');
    }
    buf_u8(&e->mbox, '\n');
}

static int read_next(struct store *reader, void *ctx)
{
    struct mail_export *e = ctx;
    struct store_delivery entry = e->queued;

    mta_mail_clear(&e->mail);
    arena_reset(&e->task.arena);
    buf_reset(&e->eml);
    buf_reset(&e->mbox);
    e->ids.len -= sizeof(entry.id);
    memcpy(&entry.id, e->ids.p + e->ids.len, sizeof(entry.id));
    e->fault = X4_OK;
    if (!entry.object_id)
        e->fault = store_get_delivery(reader, entry.id, &e->task.arena, &entry);
    if (!e->fault)
        e->fault = convert(e, reader, &entry);
    if (e->search)
        put_into_mbox(e, &entry);
    e->unsent = buf_view(e->search ? &e->mbox : &e->eml);
    if (e->fault == X4_EAGAIN)
        return e->fault;
    /* An EML export cannot skip its only entry. send_eml() explains these faults. */
    if (!e->search && !why_unconvertible(e))
        return e->fault;
    return e->mbox.error;
}

static void resume(void *ctx, int result)
{
    struct mail_export *e = ctx;

    e->error = result;
    if (!result && !e->fault)
        CONTROL_EVENT(e->task.c, EVENT_CONTENT_READ, EV_SLICE("mts-id", e->mail.object.mts_id),
                      EV_STR("user", admin_reply_user(e->task.reply)), EV_STR("part", "content"),
                      EV_STR("where", e->place));
    admin_reply_resume(e->task.reply);
}

static bool send_more(void *ctx, struct buf *out)
{
    struct mail_export *e = ctx;
    const bool is_complete = !e->unsent.len && !e->ids.len;

    out->error = e->error;
    if (e->error || is_complete)
        return false;
    buf_slice(out, slice_sub(e->unsent, 0, LIMIT_CHUNK));
    e->unsent = slice_from(e->unsent, out->len);
    if (!out->len)
        task_try_read(e, read_next, resume);
    return true;
}

static void clear(void *ctx)
{
    struct mail_export *e = ctx;

    address_map_free(&e->map);
    mta_mail_clear(&e->mail);
    buf_free(&e->ids);
    buf_free(&e->eml);
    buf_free(&e->mbox);
}

/* Addresses are mapped as by the site's first gateway. Without a gateway, the local part of each
 * address is the whole O/R address. On failure, sends an error reply and returns NULL. */
static struct mail_export *export_new(struct control *c, const char *place,
                                      struct admin_reply *reply)
{
    static const struct address_options fallback_options = {NO_DOMAIN, "O=export; A=none; C=XX",
                                                            .long_local_parts = true};
    struct mail_export *e = task_new(c, reply, sizeof(*e), clear);
    struct directory *directory;
    const struct conf_object *gateway;

    if (!e)
        return NULL;
    directory = task_directory(e);
    gateway = directory_next(directory, CONF_GATEWAY, NULL);
    if (gateway) {
        e->settings.map = conf_gateway_map(directory, gateway);
    } else {
        if (address_map_new(&fallback_options, &e->map, NULL) || address_map_seal(e->map, NULL)) {
            task_finish(e, X4_ENOMEM);
            return NULL;
        }
        e->settings.map = e->map;
    }
    e->settings.domain = address_map_domain(e->settings.map);
    e->settings.all_x400_headers = true;
    snprintf(e->place, sizeof(e->place), "%s", place);
    buf_init(&e->ids, CONTROL_ARENA);
    buf_init(&e->eml, CONTROL_ARENA);
    buf_init(&e->mbox, 2 * (size_t)CONTROL_ARENA);
    return e;
}

/* ---- mbox ------------------------------------------------------------------------------------ */

bool export_found(struct search *s, void *row)
{
    buf_append(&s->text, row, sizeof(int64_t));
    return true;
}

static void send_mbox(void *ctx, int error)
{
    struct mail_export *e = ctx;

    buf_slice(&e->ids, buf_view(&e->search->text));
    if (error || e->ids.error)
        task_finish(e, error ? error : X4_ENOMEM);
    else if (selection_refuse(e->search, e->task.reply))
        task_free(e);
    else
        admin_reply_pieces(e->task.reply,
                           &(struct admin_pieces){"application/mbox", send_more, task_free, e});
}

void export_search(struct search *s, const char *place)
{
    struct mail_export *e = export_new(s->task.c, place, s->task.reply);

    if (!e) {
        task_free(s);
        return;
    }
    e->search = s;
    selection_begin(s);
    search_run(s, send_mbox, e);
}

/* ---- EML ------------------------------------------------------------------------------------- */

static void send_eml(void *ctx)
{
    struct mail_export *e = ctx;

    if (e->queued.object_id && e->fault == X4_EUNSUPP) {
        task_refuse(e, X4_ESTATE,
                    "item %lld cannot be converted to Internet mail in full; export it as BER, and "
                    "inspect it with x400dump",
                    (long long)e->queued.id);
        return;
    }
    if (e->fault) {
        task_refuse(e, e->fault == X4_ELIMIT ? X4_ELIMIT : X4_ESTATE,
                    "the message cannot be exported: %s", why_unconvertible(e));
        return;
    }
    admin_reply_pieces(e->task.reply,
                       &(struct admin_pieces){"message/rfc822", send_more, task_free, e});
    resume(e, X4_OK);
}

static void export_one(struct lookup *q)
{
    struct mail_export *e = export_new(q->c, lookup_place(q), q->reply);

    if (!e)
        return;
    if (!q->dn)
        e->queued = (struct store_delivery){q->id, q->object_id,
                                            .delivered_ms = mta_wall(control_mta(q->c))};
    e->must_be_complete = json_is_true(q->body);
    if (collect(&e->ids, slice_make(&q->id, sizeof(q->id))))
        task_finish(e, X4_ENOMEM);
    else
        task_read(e, read_next, send_eml);
}

void control_export_entry(struct control *c, const char *dn, int64_t id, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){c, reply, export_one, id, dn});
}

void control_entry_eml(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_export_entry(ctx, query->object->dn, query->id, reply);
}

void control_archive_eml(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_export_entry(ctx, MTA_ARCHIVE, query->id, reply);
}

void control_item_eml(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    json_t *must_be_complete = json_boolean(admin_query_flag(query, "complete"));

    control_look_up(&(struct lookup){ctx, reply, export_one, query->id, .body = must_be_complete});
}
