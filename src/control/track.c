/* SPDX-License-Identifier: Apache-2.0 */
/* Message tracking for the API: the history of one message, or a search for messages by originator,
 * recipient and time, with their outcome. */
#include "control/internal.h"

#include "base/error.h"
#include "base/limits.h"
#include "control/track_message.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum {
    RECORDS_MOST = 5000, /* read for one reply; the client asks for the rest */
    RECORDS_AT_ONCE = 100,
    PARTS_MOST = 32, /* of a wanted address */
};

/* ---- one message ----------------------------------------------------------------------------- */

struct story {
    struct control *c;
    struct admin_reply *reply;
    struct arena arena;
    struct mts_identifier wanted;
    struct buf key;
    int64_t after;
    int work;
    bool any, fetching;
    struct buf *out;
};

static bool list_record(void *ctx, const struct store_track *t)
{
    struct story *s = ctx;

    if (track_is_of(&s->wanted, t->mts_id)) {
        json_t *detail = track_detail(t, &s->work);

        control_print(json_pack("{s:I, s:o, s:o, s:o}", "time-ms", (json_int_t)t->time_ms, "action",
                                control_text(t->action), "detail", detail ? detail : json_object(),
                                "mts-id", control_text(t->mts_id)),
                      &s->any, s->out);
    }
    s->after = t->number;
    return ++s->work < TRACK_PORTION;
}

static void read_story_ahead(struct store *store, void *ctx)
{
    const struct story *s = ctx;

    (void)store_scan_track_after(store, buf_view(&s->key), s->after, track_pass,
                                 &(int){TRACK_PORTION});
}

static bool list_records(void *ctx, struct buf *out)
{
    struct story *s = ctx;
    int error;

    s->fetching = !s->fetching && control_scan_ahead(s->c, read_story_ahead, s, s->reply);
    if (s->fetching)
        return true;
    buf_text(out, s->after ? " " : "[");
    s->out = out;
    s->work = 0;
    error =
        store_scan_track_after(control_store(s->c), buf_view(&s->key), s->after, list_record, s);
    if (error)
        out->error = error;
    if (s->work >= TRACK_PORTION)
        return true;
    buf_u8(out, ']');
    return false;
}

static void end_story(void *ctx)
{
    struct story *s = ctx;

    buf_free(&s->key);
    arena_free(&s->arena);
    free(s);
}

void control_track(void *ctx, const char *mts_id, struct admin_reply *reply)
{
    struct story *s = calloc(1, sizeof(*s));

    if (!s) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    s->c = ctx;
    s->reply = reply;
    arena_init(&s->arena, CONTROL_ARENA);
    buf_init(&s->key, LIMIT_ORADDR_TEXT);
    if (!track_read_id(mts_id, &s->arena, &s->wanted, reply)) {
        end_story(s);
        return;
    }
    mts_identifier_print(&s->wanted, &s->key);
    admin_reply_pieces(reply,
                       &(struct admin_pieces){"application/json", list_records, end_story, s});
}

/* ---- whose messages -------------------------------------------------------------------------- */

/* What an address must contain: "/S=Smith/" and "/C=GB/", or any text. */
struct pattern {
    const char *part[PARTS_MOST];
    size_t count;
};

static void add_part(struct pattern *p, const char *text)
{
    static const char no_admd[] = "/ADMD= /"; /* the parser adds it if there is none */

    if (text && *text && strcmp(text, no_admd) != 0 && p->count < PARTS_MOST)
        p->part[p->count++] = text;
}

/* Adds each attribute of a printed address. */
static void add_attributes(struct pattern *p, struct slice text, struct arena *arena)
{
    size_t from = 0;

    for (size_t i = 1; i < text.len; i++) {
        if (text.p[i] != '/' || text.p[i - 1] == '$')
            continue;
        add_part(p, arena_str(arena, slice_sub(text, from, i + 1 - from)));
        from = i;
    }
}

static int read_pattern(const char *wanted, struct arena *arena, struct pattern *out,
                        struct buf *why)
{
    struct or_address address;
    struct buf text;
    int error;

    *out = (struct pattern){.count = 0};
    if (!wanted || !strchr(wanted, '=')) {
        const char *copy = arena_str(arena, slice_str(wanted ? wanted : ""));

        add_part(out, copy);
        return copy ? X4_OK : X4_ENOMEM;
    }
    error = or_address_parse(slice_str(wanted), arena, &address, why);
    if (error)
        return error;
    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_address_print(&address, OR_TEXT_B, &text);
    add_attributes(out, buf_view(&text), arena);
    buf_free(&text);
    return X4_OK;
}

static bool has_parts(const struct pattern *p, const char *address)
{
    for (size_t i = 0; i < p->count; i++) {
        if (!address || !strcasestr(address, p->part[i]))
            return false;
    }
    return true;
}

/* ---- the search ------------------------------------------------------------------------------ */

struct search {
    struct control *c;
    struct store *store;
    struct admin_reply *reply;
    struct arena arena;
    struct pattern originator, recipient;
    int64_t since_ms, until_ms;
    int64_t before;   /* the last record looked at; 0: none */
    json_t *messages; /* NULL: this is a copy that reads ahead */
    unsigned looked_at, room;
    bool fetching;
    bool interrupted; /* at the end of a portion */
    int64_t next;     /* 0: there are no more */
};

static bool names_recipient(const struct search *s, const json_t *detail)
{
    const json_t *names = json_object_get(detail, "recipients");
    size_t i;
    const json_t *r;

    json_array_foreach(names, i, r)
    {
        if (has_parts(&s->recipient, json_string_value(r)))
            return true;
    }
    return s->recipient.count == 0;
}

/* Does the record belong to a wanted message? Then the caller has to free *detail. */
static bool is_found(const struct search *s, const struct store_track *t, json_t **detail)
{
    const char *kind;

    if (!track_is_arrival(t) || t->time_ms < s->since_ms || t->time_ms >= s->until_ms)
        return false;
    *detail = json_loadb((const char *)t->detail.p, t->detail.len, 0, NULL);
    kind = json_string_value(json_object_get(*detail, "kind"));
    if (!(kind && strcmp(kind, "report") == 0) && names_recipient(s, *detail) &&
        has_parts(&s->originator, json_string_value(json_object_get(*detail, "originator"))))
        return true;
    json_decref(*detail);
    return false;
}

/* Looks for the first record of a message for which is_found() is true. */
struct first {
    const struct search *search;
    struct slice mts_id;
    int64_t number;
};

static bool find_first(void *ctx, const struct store_track *t)
{
    struct first *f = ctx;
    json_t *detail;

    if (!slice_eq(t->mts_id, f->mts_id) || !is_found(f->search, t, &detail))
        return true;
    json_decref(detail);
    f->number = t->number;
    return false;
}

/* Is this the first record found for its message? There may be more if the message arrived in
 * several copies, or has more recipients than fit into one record. */
static bool is_first(const struct search *s, const struct store_track *t)
{
    struct first first = {.search = s, .mts_id = t->mts_id};

    store_scan_track(s->store, t->mts_id, find_first, &first);
    return first.number == t->number;
}

static void list_message(struct search *s, const struct store_track *t)
{
    struct track_message m;

    s->room--;
    if (!s->messages) {
        (void)store_scan_track(s->store, t->mts_id, track_pass, &(int){INT_MAX});
        return;
    }
    track_message_begin(&m, s->c, t->mts_id);
    for (int work = 0; !track_message_read(&m, &work);)
        work = 0;
    json_array_append(s->messages, m.json);
    track_message_end(&m);
}

static bool look_at(void *ctx, const struct store_track *t)
{
    struct search *s = ctx;
    json_t *detail;

    if (t->time_ms < s->since_ms)
        return false;
    if (s->looked_at++ == RECORDS_MOST || s->room == 0) {
        s->next = t->number + 1;
        return false;
    }
    if (is_found(s, t, &detail)) {
        if (is_first(s, t))
            list_message(s, t);
        json_decref(detail);
    }
    s->before = t->number;
    s->interrupted = s->looked_at % RECORDS_AT_ONCE == 0;
    return !s->interrupted;
}

static int scan_portion(struct search *s)
{
    if (!s->before)
        s->before = store_first_track_since(s->store, s->until_ms);
    s->interrupted = false;
    return store_scan_track_before(s->store, s->before, look_at, s);
}

static void scan_ahead(struct store *store, void *ctx)
{
    struct search copy = *(const struct search *)ctx;

    copy.store = store;
    copy.messages = NULL;
    (void)scan_portion(&copy);
}

static void end_search(struct search *s)
{
    json_decref(s->messages);
    arena_free(&s->arena);
    free(s);
}

static void search_on(void *ctx)
{
    struct search *s = ctx;
    struct store_prefetch batch = {.scan = scan_ahead, .scan_ctx = s, .done = search_on, .ctx = s};
    int error;

    do {
        s->fetching = !s->fetching; /* before the other thread copies it */
        if (s->fetching && control_prefetch(s->c, &batch, NULL, 0))
            return;
        error = scan_portion(s);
    } while (!error && s->interrupted);
    if (error && error != X4_ENOTFOUND)
        admin_reply_error(s->reply, error, "the store cannot be read");
    else
        admin_reply_json(s->reply,
                         json_pack("{s:O, s:o}", "messages", s->messages, "next",
                                   s->next ? json_integer((json_int_t)s->next) : json_null()));
    end_search(s);
}

void control_track_search(void *ctx, const struct admin_track_filter *filter,
                          struct admin_reply *reply)
{
    struct search *s = malloc(sizeof(*s));
    struct buf why;
    int error;

    if (!s) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *s = (struct search){.c = ctx,
                         .store = control_store(ctx),
                         .reply = reply,
                         .since_ms = filter->since_ms,
                         .until_ms = filter->until_ms,
                         .before = filter->before,
                         .messages = json_array(),
                         .room = filter->limit};
    arena_init(&s->arena, CONTROL_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    error = read_pattern(filter->originator, &s->arena, &s->originator, &why);
    if (!error)
        error = read_pattern(filter->recipient, &s->arena, &s->recipient, &why);
    if (error) {
        admin_reply_error(reply, error, "%.*s", SLICE_ARG(buf_view(&why)));
        end_search(s);
    } else {
        search_on(s);
    }
    buf_free(&why);
}
