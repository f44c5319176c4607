/* SPDX-License-Identifier: Apache-2.0 */
#include "control/revision.h"

#include "base/error.h"

#include <stdio.h>

enum {
    REVISIONS_KEPT = 1000,
    PART_SIZE = 32 * 1024, /* a part with one larger object uses up several numbers */
    PARTS_KEPT = 2048,
    PARTS_OF_ONE =
        PARTS_KEPT / 2, /* a larger difference is not kept: it would push out all others */
    KEY_SIZE = 24,
};
#define KEPT_MS (INT64_C(400) * 24 * 3600 * 1000)

static const char HEAD[] = "revision-head", RECORDS[] = "revision", PARTS[] = "revision-part";

static struct slice key_of(int64_t number, char key[KEY_SIZE])
{
    snprintf(key, KEY_SIZE, "%019lld", (long long)number);
    return slice_str(key);
}

static int64_t numbers_used(size_t octets)
{
    return (int64_t)(octets / PART_SIZE) + 1;
}

static int64_t number_in(const json_t *json, const char *name)
{
    return json_integer_value(json_object_get(json, name));
}

/* ---- writing --------------------------------------------------------------------------------- */

struct writer {
    struct store_txn *txn;
    int64_t until_ms;
};

static void put_text(const struct writer *w, const char *topic, int64_t number, struct slice text)
{
    char key[KEY_SIZE];

    store_put_note(w->txn, &(struct store_note){.topic = slice_str(topic),
                                                .key = key_of(number, key),
                                                .until_ms = w->until_ms,
                                                .json = text});
}

/* Takes the reference. */
static int put_json(const struct writer *w, const char *topic, int64_t number, json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT);

    json_decref(json);
    if (!text)
        return X4_ENOMEM;
    put_text(w, topic, number, slice_str(text));
    conf_json_text_free(text);
    return X4_OK;
}

static void forget(const struct writer *w, const char *topic, int64_t number)
{
    char key[KEY_SIZE];

    if (number > 0)
        store_delete_note(w->txn, slice_str(topic), key_of(number, key));
}

/* Prints a difference as arrays, one a line. Returns how many numbers they use up. */
static int64_t print_parts(const json_t *diff, struct buf *out)
{
    int64_t numbers = 0;
    size_t start = 0;

    for (size_t i = 0; i < json_array_size(diff) && !out->error; i++) {
        char *text = json_dumps(json_array_get(diff, i), JSON_COMPACT);

        if (!text) {
            out->error = X4_ENOMEM;
            break;
        }
        if (out->len > start && out->len - start + strlen(text) + strlen(",]") >= PART_SIZE) {
            numbers += numbers_used(out->len - start + 1);
            buf_text(out, "]\n");
            start = out->len;
        }
        buf_u8(out, out->len > start ? ',' : '[');
        buf_text(out, text);
        conf_json_text_free(text);
    }
    numbers += numbers_used(out->len - start + 1);
    buf_text(out, out->len ? "]\n" : "[]\n");
    return numbers;
}

static int put_parts(const struct writer *w, const json_t *diff, int64_t *part)
{
    const char *line = NULL;
    struct buf lines;
    int error;

    buf_init(&lines, (size_t)PARTS_OF_ONE * PART_SIZE);
    if (print_parts(diff, &lines) <= PARTS_OF_ONE && !lines.error)
        line = buf_cstr(&lines);
    while (line && *line) {
        const size_t len = strcspn(line, "\n");

        put_text(w, PARTS, *part, slice_make(line, len));
        for (int64_t n = numbers_used(len); n > 0; n--)
            forget(w, PARTS, (*part)++ - PARTS_KEPT);
        line += len + 1;
    }
    error = lines.error == X4_ENOMEM ? X4_ENOMEM : X4_OK;
    buf_free(&lines);
    return error;
}

static json_t *record_of(const struct admin_change *change, const unsigned *count, json_int_t first,
                         json_int_t end)
{
    struct buf summary;
    json_t *record;

    buf_init(&summary, PART_SIZE);
    directory_diff_text(change->diff, &summary);
    record = json_pack(
        "{s:I, s:I, s:o, s:s?, s:o, s:i, s:i, s:i, s:s, s:I, s:I}", "revision",
        (json_int_t)directory_revision(change->after), "time-ms", (json_int_t)change->time_ms,
        "user", control_text(slice_str(change->user)), "comment", change->comment, "reverts",
        change->reverts ? json_integer(change->reverts) : json_null(), "added",
        (int)count[DIRECTORY_ADDED], "changed", (int)count[DIRECTORY_CHANGED], "removed",
        (int)count[DIRECTORY_REMOVED], "summary", buf_cstr(&summary), "first", first, "end", end);
    buf_free(&summary);
    return record;
}

int revision_put(struct store_txn *txn, const struct admin_change *change, const unsigned *count,
                 int64_t *part)
{
    const struct writer w = {txn, change->time_ms + KEPT_MS}, for_ever = {txn, INT64_MAX};
    const json_int_t revision = directory_revision(change->after), first = *part;
    int error = put_parts(&w, change->diff, part);

    if (!error)
        error = put_json(&w, RECORDS, revision, record_of(change, count, first, *part));
    if (error)
        return error;
    forget(&w, RECORDS, revision - REVISIONS_KEPT);
    return put_json(&for_ever, HEAD, 0,
                    json_pack("{s:I, s:I}", "revision", revision, "part", (json_int_t)*part));
}

/* ---- reading --------------------------------------------------------------------------------- */

struct found {
    json_t *json;
    size_t octets;
    int error;
};

static bool take_note(void *ctx, const struct store_note *note)
{
    struct found *f = ctx;

    f->json = json_loadb((const char *)note->json.p, note->json.len, 0, NULL);
    f->octets = note->json.len;
    f->error = f->json ? X4_OK : X4_EIO;
    return false;
}

static struct found newest_note(struct store *store, const char *topic, int64_t least, int64_t most)
{
    char first[KEY_SIZE], last[KEY_SIZE];
    const struct store_note_range range = {.topic = slice_str(topic),
                                           .first = key_of(least, first),
                                           .last = key_of(most, last),
                                           .backward = true};
    struct found f = {.error = X4_ENOTFOUND};
    const int error = store_scan_notes(store, &range, take_note, &f);

    if (error && !f.json)
        f.error = error;
    return f;
}

int revision_read_head(struct store *store, struct revision_head *head)
{
    const struct found f = newest_note(store, HEAD, 0, 0);

    head->revision = f.json ? number_in(f.json, "revision") : 1;
    head->part = f.json ? number_in(f.json, "part") : 1;
    json_decref(f.json);
    return f.error == X4_ENOTFOUND ? X4_OK : f.error;
}

int revision_find(struct control *c, int64_t newest, json_t **record,
                  struct admin_difference *difference)
{
    const struct found f = newest_note(control_store(c), RECORDS, 0, newest);
    const int64_t first = number_in(f.json, "first"), end = number_in(f.json, "end");
    const bool kept = first < end && first >= c->revision_part - PARTS_KEPT;

    *record = f.json;
    json_decref(difference->changes);
    *difference = (struct admin_difference){
        .revision = number_in(f.json, "revision"), .next = kept ? first : end, .end = end};
    json_object_del(f.json, "first");
    json_object_del(f.json, "end");
    json_object_set_new(f.json, "kept", json_boolean(kept));
    return f.error;
}

int revision_read_part(struct control *c, struct admin_difference *d)
{
    struct found f = {.json = NULL};

    if (d->next < d->end) {
        f = newest_note(control_store(c), PARTS, d->next, d->next);
        d->next += numbers_used(f.octets);
    }
    json_decref(d->changes);
    d->changes = f.json;
    return f.error;
}

void revision_explain(struct control *c, int64_t revision, int error, char *text, size_t size)
{
    const long long n = revision;

    if (error != X4_ENOTFOUND)
        snprintf(text, size, "revision %lld cannot be read: %s", n, x4_strerror(error));
    else if (n < 1 || n > directory_revision(mta_directory(control_mta(c))))
        snprintf(text, size, "there is no revision %lld", n);
    else if (n == 1)
        snprintf(text, size, "revision 1 is the first configuration, not a change");
    else
        snprintf(text, size, "the difference of revision %lld is not kept: too old or too large",
                 n);
}

int control_difference(void *ctx, struct admin_difference *d, char *text, size_t size)
{
    const int64_t revision = d->revision;
    int error = X4_OK;

    if (!d->end) {
        json_t *record;

        error = revision_find(ctx, revision, &record, d);
        json_decref(record);
        if (!error && (d->revision != revision || d->next == d->end))
            error = X4_ENOTFOUND;
    }
    if (!error)
        error = revision_read_part(ctx, d);
    if (error)
        revision_explain(ctx, revision, error, text, size);
    return error;
}
