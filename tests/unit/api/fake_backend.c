/* SPDX-License-Identifier: Apache-2.0 */
#include "fake_backend.h"

#include "../conf/diff_json.h"
#include "api/spec/columns.h"
#include "base/error.h"
#include "conf/directory/edit/edit.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { PATIENCE_S = 20 };

#define SITE "/o=Acme/ou=London"
static const char site[] = "base: " SITE "\n"
                           "objects:\n"
                           "  /o=Acme: {}\n"
                           "  " SITE ": {gdi: {country: GB, prmd: ACME}}\n"
                           "  cn=Configuration/cn=Servers/cn=EX1:\n"
                           "    mta-name: EX1\n"
                           "    mta-password: sesame\n"
                           "  cn=Configuration/cn=Servers/cn=EX1/cn=TCP (EX1): {}\n"
                           "  cn=Configuration/cn=Connections/cn=to Paris:\n"
                           "    stack: cn=Configuration/cn=Servers/cn=EX1/cn=TCP (EX1)\n"
                           "    remote-mta-name: PARIS\n"
                           "    remote-hosts: 192.0.2.80\n"
                           "  cn=Recipients/cn=ann:\n"
                           "    addresses: C=GB; A= ; P=ACME; S=Smith; G=Ann\n";

void fake_init(struct fake *fake)
{
    struct directory *empty = directory_empty();
    struct conf_document document;
    struct conf_errors errors;

    *fake = (struct fake){.events = 3};
    sem_init(&fake->looking, 0, 0);
    sem_init(&fake->enough, 0, 0);
    buf_init(&fake->content, 1 << 28);
    for (size_t i = 0; i < sizeof(fake->mailbox_content); i++)
        fake->mailbox_content[i] = (char)(i * 7 + i / 251);
    conf_errors_init(&errors, "site");
    if (conf_document_parse(slice_str(site), &document, &errors) != X4_OK ||
        directory_apply(empty, &document, DIRECTORY_MERGE, &fake->directory, &errors) != X4_OK)
        abort();
    conf_document_free(&document);
    directory_unref(&empty);
}

void fake_free(struct fake *fake)
{
    directory_unref(&fake->directory);
    buf_free(&fake->content);
    sem_destroy(&fake->looking);
    sem_destroy(&fake->enough);
}

#define SAY(fake, ...) snprintf((fake)->last, sizeof((fake)->last), __VA_ARGS__)

bool fake_tick(struct fake *fake)
{
    struct admin_reply *pending = fake->pending, *stalled = fake->stalled;

    fake->pending = NULL;
    fake->stalled = NULL;
    if (stalled)
        admin_reply_resume(stalled);
    if (pending && fake->next) {
        directory_unref(&fake->directory);
        fake->directory = fake->next;
        fake->next = NULL;
    }
    if (pending)
        admin_reply_json(pending, fake->answer);
    return stalled || pending;
}

/* Answers now, or with the next tick. */
static void answer(struct fake *fake, struct admin_reply *reply, json_t *json)
{
    fake->pending = reply;
    fake->answer = json;
    if (!fake->slow)
        fake_tick(fake);
}

static void fake_status(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct fake *fake = ctx;
    json_t *problems = json_array();

    (void)query;
    SAY((struct fake *)ctx, "status by %s", admin_reply_user(reply));
    if (fake->in_trouble)
        json_array_append_new(problems,
                              json_pack("{s:s, s:s, s:s}", "kind", "listener", "object",
                                        SITE "/cn=Configuration/cn=Servers/cn=EX1/cn=TCP", "text",
                                        "does not listen on 192.0.2.1:102: address not available"));
    admin_reply_json(reply, json_pack("{s:s, s:s, s:s, s:i, s:i, s:i, s:i, s:i, s:[s], s:o}",
                                      "mta-name", "EX1", "version", "9.9", "node", "a", "uptime-s",
                                      93784, "associations", 2, "queued", 5, "held", 1, "deferred",
                                      0, "listeners", "0.0.0.0:102", "problems", problems));
}

static struct directory *fake_directory(void *ctx)
{
    return ((struct fake *)ctx)->directory;
}

static int fake_prepare(void *ctx, struct admin_change *change, char *text, size_t size)
{
    struct fake *fake = ctx;
    struct timespec until;

    (void)change;
    (void)text;
    (void)size;
    if (!fake->long_change)
        return X4_OK;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += PATIENCE_S;
    sem_post(&fake->looking);
    fake->overdue = sem_timedwait(&fake->enough, &until) != 0;
    return X4_OK;
}

static void fake_change(void *ctx, const struct admin_change *change, struct admin_reply *reply)
{
    struct fake *fake = ctx;

    SAY(fake, "change%s", change->dry_run ? " dry-run" : "");
    if (fake->refuse_changes) {
        admin_reply_error(reply, X4_EBUSY, "another change came first");
        return;
    }
    fake->changes++;
    if (!change->dry_run)
        fake->next = directory_ref(change->after);
    answer(fake, reply,
           json_pack("{s:o, s:[s]}", "changes", directory_diff_json(change->before, change->after),
                     "warnings", "2 queued messages will be rerouted"));
}

/* The object with exactly the columns that the API promises: what is missing gets "". */
static json_t *with_columns(json_t *object, const char *const *names)
{
    size_t count = 0;

    for (; names[count]; count++) {
        if (!json_object_get(object, names[count]))
            json_object_set_new(object, names[count], json_string(""));
    }
    if (json_object_size(object) != count)
        abort();
    return object;
}

#define NAME(name, value, title, cell) name,

static json_t *connector_state(void)
{
    static const char *const names[] = {CONNECTOR_COLUMNS(NAME) NULL};

    return with_columns(json_pack("{s:s, s:s, s:s, s:s, s:b, s:i, s:i, s:i, s:s}", "connector",
                                  SITE "/cn=Configuration/cn=Connections/cn=to Paris", "name",
                                  "to Paris", "state", "retrying", "schedule", "always", "enabled",
                                  1, "associations", 0, "queued", 5, "open-attempts", 3,
                                  "last-error", "connection refused"),
                        names);
}

static bool more_of_list(void *ctx, struct buf *out)
{
    struct fake *fake = ctx;

    fake->asked_late += fake->stopping;
    usleep(1000);
    buf_u8(out, ' ');
    return true;
}

static void list_ended(void *ctx)
{
    ((struct fake *)ctx)->lists_ended++;
}

static void fake_connectors(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    if (((struct fake *)ctx)->endless) {
        admin_reply_pieces(
            reply, &(struct admin_pieces){"application/json", more_of_list, list_ended, ctx});
        return;
    }
    SAY((struct fake *)ctx, "connectors all");
    admin_reply_json(reply, json_pack("[o]", connector_state()));
}

static void fake_connector(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    SAY((struct fake *)ctx, "connectors %s", query->object->dn);
    admin_reply_json(reply, connector_state());
}

static void fake_open_connector(void *ctx, const struct admin_query *query,
                                struct admin_reply *reply)
{
    SAY((struct fake *)ctx, "connector_do %s 0", query->object->dn);
    admin_reply_json(reply, json_pack("{s:s}", "connector", query->object->dn));
}

static void fake_close_connector(void *ctx, const struct admin_query *query,
                                 struct admin_reply *reply)
{
    SAY((struct fake *)ctx, "connector_do %s 1", query->object->dn);
    admin_reply_json(reply, json_pack("{s:s}", "connector", query->object->dn));
}

static void fake_associations(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    SAY((struct fake *)ctx, "associations");
    admin_reply_json(
        reply, json_pack("[{s:i, s:s, s:s, s:s, s:s, s:s, s:s, s:s}]", "association", 7,
                         "connector", SITE "/cn=Configuration/cn=Connections/cn=to Paris",
                         "direction", "out", "peer", "192.0.2.80:102", "local", "192.0.2.10:4711",
                         "mode", "1988-normal", "dialogue", "monologue", "state", "transferring"));
}

static json_t *queue_item(void)
{
    static const char *const names[] = {QUEUE_COLUMNS(NAME) NULL};

    return with_columns(json_pack("{s:i, s:s, s:s, s:s, s:s, s:s, s:i, s:i, s:s, s:i, s:s}", "item",
                                  42, "mts-id", "[/PRMD=ACME/ADMD= /C=GB/;EX1-1]", "kind",
                                  "message", "priority", "normal", "state", "ready", "connector",
                                  SITE "/cn=Configuration/cn=Connections/cn=to Paris", "attempts",
                                  3, "content-length", 2048, "originator",
                                  "G=Ann; S=Smith; P=ACME; A= ; C=GB", "recipients", 1, "reason",
                                  "connection refused"),
                        names);
}

/* Adds " state=held" for each filter that is given. */
static void say_filters(struct fake *fake, const struct admin_query *query)
{
#define FILTER(name, placeholder, words, doc, fits) name,
    static const char *const names[] = {QUEUE_FILTERS(FILTER)};
#undef FILTER

    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++) {
        const size_t len = strlen(fake->last);

        if (admin_query_text(query, names[i]))
            snprintf(fake->last + len, sizeof(fake->last) - len, " %s=%s", names[i],
                     admin_query_text(query, names[i]));
    }
}

static void fake_queue(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    SAY((struct fake *)ctx, "queue %" PRId64 " %" PRId64,
        admin_query_int(query, "limit", ADMIN_PAGE_ROWS), admin_query_int(query, "after", 0));
    say_filters(ctx, query);
    admin_reply_json(reply, json_pack("{s:[o], s:i}", "items", queue_item(), "total", 1));
}

static void fake_queue_show(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const int64_t item = query->id;

    SAY((struct fake *)ctx, "queue_show %" PRId64, item);
    if (item == 42)
        admin_reply_json(reply, queue_item());
    else
        admin_reply_error(reply, X4_ENOTFOUND, "there is no item %" PRId64, item);
}

/* action: 0 hold, 1 release, 2 delete, 3 return. */
static void command_item(struct fake *fake, const struct admin_query *query, int action,
                         struct admin_reply *reply)
{
    SAY(fake, "queue_do %" PRId64 " %d %" PRId64 " %" PRId64 "%s", query->id, action,
        admin_query_int(query, "reason", 1), admin_query_int(query, "diagnostic", -1),
        admin_query_flag(query, "now") ? " now" : "");
    if (query->id == 42)
        answer(fake, reply, json_pack("{s:I}", "item", (json_int_t)query->id));
    else
        admin_reply_error(reply, X4_ENOTFOUND, "there is no item %" PRId64, query->id);
}

static void fake_hold_item(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    command_item(ctx, query, 0, reply);
}

static void fake_release_item(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    command_item(ctx, query, 1, reply);
}

static void fake_delete_item(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    command_item(ctx, query, 2, reply);
}

static void fake_return_item(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    command_item(ctx, query, 3, reply);
}

static void fake_command_items(void *ctx, const struct admin_query *query,
                               struct admin_reply *reply)
{
    SAY((struct fake *)ctx, "for");
    say_filters(ctx, query);
    answer(ctx, reply, json_pack("{s:i, s:i}", "done", 3, "refused", 1));
}

static void fake_route(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *address = admin_query_text(query, "address");

    SAY((struct fake *)ctx, "route %s", address);
    if (strchr(address, '?'))
        admin_reply_error(reply, X4_ESYNTAX, "address: '?' is not a label");
    else
        admin_reply_json(
            reply,
            json_pack("{s:s, s:s, s:[{s:s, s:s, s:i, s:b, s:s}, {s:s, s:s, s:i, s:b, s:s}], s:s}",
                      "address", address, "normal-form", "C=FR; A= ; P=ACME; S=Dupont",
                      "candidates", "connector",
                      SITE "/cn=Configuration/cn=Connections/cn=to Paris", "space", "C=FR", "cost",
                      1, "usable", 1, "why", "2 attributes match", "connector",
                      SITE "/cn=Configuration/cn=Connections/cn=to Rome", "space", "*", "cost", 50,
                      "usable", 0, "why", "disabled", "chosen",
                      SITE "/cn=Configuration/cn=Connections/cn=to Paris"));
}

static void *fake_submit_begin(void *ctx, const json_t *envelope, struct admin_reply *reply)
{
    struct fake *fake = ctx;
    char *text = json_dumps(envelope, JSON_COMPACT);

    SAY(fake, "submit %s", text);
    free(text);
    buf_reset(&fake->content);
    if (!json_object_get(envelope, "originator")) {
        admin_reply_error(reply, X4_EMISSING, "originator: missing");
        return NULL;
    }
    fake->submitting = reply;
    return fake;
}

static int fake_submit_data(void *ctx, struct slice octets)
{
    struct fake *fake = ctx;

    if (fake->submit_error)
        return fake->submit_error;
    if (fake->stall > 0) {
        fake->stall--;
        fake->stalled = fake->silent ? NULL : fake->submitting;
        return X4_EAGAIN;
    }
    buf_slice(&fake->content, octets);
    return X4_OK;
}

static void fake_submit_end(void *ctx)
{
    struct admin_reply *reply = ((struct fake *)ctx)->submitting;

    answer(ctx, reply, json_pack("{s:s}", "mts-id", "[/PRMD=ACME/ADMD= /C=GB/;EX1-2]"));
}

static void fake_submit_abandon(void *ctx)
{
    struct fake *fake = ctx;

    fake->stalled = NULL;
    fake->abandoned++;
}

static void fake_probe(void *ctx, const json_t *envelope, struct admin_reply *reply)
{
    char *text = json_dumps(envelope, JSON_COMPACT);

    SAY((struct fake *)ctx, "probe %s", text);
    free(text);
    answer(ctx, reply, json_pack("{s:s}", "mts-id", "[/PRMD=ACME/ADMD= /C=GB/;EX1-3]"));
}

static void fake_mailboxes(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    SAY((struct fake *)ctx, "mailboxes");
    admin_reply_json(reply,
                     json_pack("[{s:s, s:s, s:i, s:i}]", "mailbox", SITE "/cn=Recipients/cn=ann",
                               "name", "ann", "entries", 2, "unread", 1));
}

static json_t *mailbox_entry(void)
{
    return json_pack("{s:i, s:s, s:s, s:s, s:I, s:b, s:i, s:s}", "entry", 5, "kind", "message",
                     "mts-id", "[/PRMD=ACME/ADMD= /C=FR/;PARIS-1]", "originator",
                     "S=Dupont; P=ACME; A= ; C=FR", "delivered-ms", (json_int_t)1795348800104,
                     "read", 0, "content-length", 100000, "content-type", "p22");
}

static void fake_entries(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = query->object->dn;
    const int64_t after = admin_query_int(query, "after", 0),
                  limit = admin_query_int(query, "limit", 0);
    const bool last = admin_query_flag(query, "last");

    if (last || limit || after)
        SAY((struct fake *)ctx, "entries %s after %" PRId64 " limit %" PRId64 "%s", dn, after,
            limit, last ? " last" : "");
    else
        SAY((struct fake *)ctx, "entries %s", dn);
    admin_reply_json(reply, json_pack("[o]", mailbox_entry()));
}

static void fake_entry(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = query->object->dn;
    const int64_t entry = query->id;

    SAY((struct fake *)ctx, "entry %s %" PRId64, dn, entry);
    if (entry == 5 || entry == 6)
        admin_reply_json(reply, mailbox_entry());
    else
        admin_reply_error(reply, X4_ENOTFOUND, "there is no entry %" PRId64, entry);
}

static int read_content(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct fake *fake = ctx;
    struct slice part =
        slice_sub(slice_make(fake->mailbox_content, sizeof(fake->mailbox_content)), offset, len);

    if (offset >= 50000 && fake->submit_error)
        return fake->submit_error;
    memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

static void content_done(void *ctx)
{
    SAY((struct fake *)ctx, "content done");
}

static void fake_content(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = query->object->dn;
    const int64_t entry = query->id;
    struct fake *fake = ctx;
    struct admin_stream stream = {.content_type = "application/octet-stream",
                                  .length = entry == 6 ? 0 : sizeof(fake->mailbox_content),
                                  .read = read_content,
                                  .done = content_done,
                                  .ctx = ctx};

    SAY(fake, "content %s %" PRId64, dn, entry);
    if (entry == 5 || entry == 6)
        admin_reply_stream(reply, &stream);
    else
        admin_reply_error(reply, X4_ENOTFOUND, "there is no entry %" PRId64, entry);
}

static void fake_backup(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct admin_stream stream = {.content_type = "application/x-tar",
                                        .length = sizeof(((struct fake *)ctx)->mailbox_content),
                                        .read = read_content,
                                        .done = content_done,
                                        .ctx = ctx};

    (void)query;
    SAY((struct fake *)ctx, "backup");
    admin_reply_stream(reply, &stream);
}

static void fake_delete(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = query->object->dn;
    const int64_t entry = query->id;

    SAY((struct fake *)ctx, "delete %s %" PRId64, dn, entry);
    admin_reply_json(reply, json_pack("{s:I}", "entry", (json_int_t)entry));
}

static void fake_mark_read(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    SAY((struct fake *)ctx, "mark %s %" PRId64 " 1", query->object->dn, query->id);
    admin_reply_json(reply, json_pack("{s:I}", "entry", (json_int_t)query->id));
}

static void fake_mark_unread(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    SAY((struct fake *)ctx, "mark %s %" PRId64 " 0", query->object->dn, query->id);
    admin_reply_json(reply, json_pack("{s:I}", "entry", (json_int_t)query->id));
}

static void track_records(void *ctx, const char *mts_id, struct admin_reply *reply)
{
    SAY((struct fake *)ctx, "track %s", mts_id);
    admin_reply_json(reply, json_pack("[{s:I, s:s, s:{s:s}}]", "time-ms", (json_int_t)1795348800104,
                                      "action", "transfer-in", "detail", "connector", "to Paris"));
}

static void fake_track(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct fake *fake = ctx;
    const char *from = admin_query_text(query, "originator"),
               *to = admin_query_text(query, "recipient");
    const int64_t before = admin_query_int(query, "before", 0);

    if (admin_query_text(query, "mts-id")) {
        track_records(ctx, admin_query_text(query, "mts-id"), reply);
        return;
    }
    SAY(fake, "track search %s %s %" PRId64 " %" PRId64 " %" PRId64 " %" PRId64, from ? from : "-",
        to ? to : "-", admin_query_int(query, "since-ms", 0),
        admin_query_int(query, "until-ms", -1), before,
        admin_query_int(query, "limit", ADMIN_PAGE_ROWS));
    admin_reply_json(
        reply,
        json_pack("{s:[{s:s, s:I, s:s, s:s, s:s, s:[{s:s, s:s, s:I, s:s}, {s:s, s:s}]}], s:o}",
                  "messages", "mts-id", "[/ADMD= /C=GB/;EX1.1]", "time-ms",
                  (json_int_t)1795348800104, "kind", "message", "originator", "/S=Ann/ADMD= /C=GB/",
                  "outcome", "not-delivered", "recipients", "address", "/S=Bob/ADMD= /C=FR/",
                  "outcome", "not-delivered", "time-ms", (json_int_t)1795348800104, "detail",
                  "unable-to-transfer/unrecognised-OR-name", "address", "/S=Eva/ADMD= /C=DE/",
                  "outcome", "pending", "next", before ? json_null() : json_integer(7)));
}

struct event_range {
    int64_t after;
    unsigned limit;
    int least;
};

/* All of them are warnings. */
static int scan_events(void *ctx, const struct event_range *filter,
                       bool (*each)(void *each_ctx, const struct admin_event *event),
                       void *each_ctx)
{
    struct fake *fake = ctx;
    unsigned limit = filter->least > 2 ? 0 : filter->limit;
    int64_t first = filter->after ? filter->after + 1 : fake->events - (int64_t)limit + 1;
    char json[256];

    if (fake->submit_error)
        return fake->submit_error;
    for (int64_t seq = first > 1 ? first : 1; seq <= fake->events && limit > 0; seq++, limit--) {
        struct admin_event event = {.seq = seq};

        snprintf(json, sizeof(json),
                 "{\"time\":\"2026-11-22T12:00:00.104Z\",\"number\":9301,\"severity\":\"warning\","
                 "\"category\":\"Configuration\",\"fields\":{},\"text\":\"event number %" PRId64
                 "\"}",
                 seq);
        event.json = slice_str(json);
        if (!each(each_ctx, &event))
            break;
    }
    return X4_OK;
}

static bool list_event(void *list, const struct admin_event *event)
{
    json_t *row = json_loadb((const char *)event->json.p, event->json.len, 0, NULL);

    json_object_set_new(row, "seq", json_integer(event->seq));
    return json_array_append_new(list, row) == 0;
}

static void fake_events(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *severity = admin_query_text(query, "severity");
    const struct event_range range = {admin_query_int(query, "after", 0),
                                      (unsigned)admin_query_int(query, "limit", ADMIN_PAGE_ROWS),
                                      severity ? event_severity_parse(severity) : 0};
    json_t *list = json_array();
    const int error = scan_events(ctx, &range, list_event, list);

    if (error)
        admin_reply_error(reply, error, "the events cannot be read: %s", x4_strerror(error));
    else
        admin_reply_json(reply, json_incref(list));
    json_decref(list);
}

static void fake_next_events(void *ctx, int64_t after, const struct admin_event_reader *reader)
{
    const struct event_range filter = {after < 0 ? 0 : after, after < 0 ? 1 : 100};

    reader->done(reader->ctx, scan_events(ctx, &filter, reader->each, reader->ctx));
}

static void fake_ping(void *ctx, struct directory *draft, const json_t *params,
                      struct admin_reply *reply)
{
    char *text = json_dumps(params, JSON_COMPACT);
    bool refused = strstr(text, "refuse") != NULL;

    (void)draft;
    SAY((struct fake *)ctx, "ping %s", text);
    free(text);
    if (refused)
        answer(ctx, reply,
               json_pack("{s:b, s:[{s:s, s:{s:s}, s:{}, s:s}], s:{s:s, s:s, s:s}}", "ok", 0,
                         "steps", "layer", "P1", "offered", "mta-name", "EX1", "answered", "result",
                         "refused", "refused", "layer", "MTA", "field", "password", "text",
                         "authentication-error"));
    else
        answer(ctx, reply,
               json_pack("{s:b, s:[{s:s, s:{s:s}, s:{s:s}, s:s}]}", "ok", 1, "steps", "layer",
                         "transport", "offered", "called-tsel", "PARIS", "answered", "tpdu-size",
                         "65531", "result", "accepted"));
}

static void fake_metrics(void *ctx, struct admin_metrics *out)
{
    (void)ctx;
    admin_metric(out, ADMIN_GAUGE, "x400d_queue_length", "Items waiting");
    admin_metric_value(out, "connector", "to \"Paris\"\\\n", 5);
    admin_metric_value(out, "connector", "to Rome", 0.5);
    admin_metric(out, ADMIN_COUNTER, "x400d_messages_received_total", "Messages");
    admin_metric_value(out, NULL, NULL, 12345678901.0);
}

const struct admin_backend fake_backend = {
    .status = fake_status,
    .directory = fake_directory,
    .prepare = fake_prepare,
    .change = fake_change,
    .connectors = fake_connectors,
    .connector = fake_connector,
    .open_connector = fake_open_connector,
    .close_connector = fake_close_connector,
    .associations = fake_associations,
    .queue = fake_queue,
    .queue_show = fake_queue_show,
    .hold_item = fake_hold_item,
    .release_item = fake_release_item,
    .delete_item = fake_delete_item,
    .return_item = fake_return_item,
    .hold_items = fake_command_items,
    .release_items = fake_command_items,
    .delete_items = fake_command_items,
    .return_items = fake_command_items,
    .route = fake_route,
    .submit_begin = fake_submit_begin,
    .submit_data = fake_submit_data,
    .submit_end = fake_submit_end,
    .submit_abandon = fake_submit_abandon,
    .probe = fake_probe,
    .mailboxes = fake_mailboxes,
    .mailbox_entries = fake_entries,
    .mailbox_entry = fake_entry,
    .mailbox_content = fake_content,
    .backup = fake_backup,
    .mailbox_delete = fake_delete,
    .mark_read = fake_mark_read,
    .mark_unread = fake_mark_unread,
    .track = fake_track,
    .events = fake_events,
    .next_events = fake_next_events,
    .ping = fake_ping,
    .metrics = fake_metrics,
};
