/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of /export/archive, which gives a browser the result of a search of the archive as
 * one tar file. Unpacked, that is what "x400ctl archive export --directory" writes: NUMBER.ber for
 * each entry, and index.jsonl with a line for each.
 *
 * The result may be far larger than memory, so it is made while the browser takes it: a page of the
 * search, then the entries of that page one by one. The index comes last, and waits in a file
 * without a name until then. If anything fails, the answer is broken off, so the browser marks the
 * download as failed and what it has got has no index. Only an entry that is damaged or has expired
 * meanwhile does not end the export, because no second attempt could bring it. Such entries are
 * named in missing.txt. */
#include "prog/x400-admin/mail/mail.h"

#include "base/tar.h"
#include "base/words.h"
#include "prog/x400-admin/proxy/proxy.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define FOLDER     "x400-archive"
#define PAGE_LIMIT "200"

enum { MISSING_MAX = 1024 * 1024, NAME_TEXT = 64 };

struct archive_export {
    struct console *console;
    struct person person;
    char *filter; /* NULL: everything */
    json_t *page;
    size_t next; /* in the items of the page */
    FILE *index;
    struct buf missing;
    enum { ENTRIES, MISSING, INDEX, TRAILER, DONE } part; /* that is being sent */

    /* What is still to be sent of the present file, in this order. */
    struct buf head; /* the tar header, and the text of a file that is in memory */
    size_t head_sent;
    struct api_call *call; /* from which the body comes; NULL: from the index */
    uint64_t body_left;
    size_t zeros_left;
};

static void end_export(void *ctx)
{
    struct archive_export *e = ctx;

    api_call_close(&e->call);
    if (e->index)
        fclose(e->index);
    json_decref(e->page);
    buf_free(&e->missing);
    buf_free(&e->head);
    free(e->filter);
    free(e);
}

/* ---- asking x400d ---------------------------------------------------------------------------- */

/* Returns the status of the answer, which is then in e->call; 0 if there is none. */
static unsigned ask(struct archive_export *e, struct api_request request)
{
    api_call_close(&e->call);
    e->call = call_open(e->console, &e->person, request);
    return api_call_status(e->call);
}

static bool read_page(struct archive_export *e)
{
    const struct api_request request = {
        "GET", "/v1/archive?limit=" PAGE_LIMIT,
        .parameters = {{"filter", e->filter}, {"cursor", x4_json_text(e->page, "next")}}};
    const unsigned status = ask(e, request);

    json_decref(e->page);
    e->page = status == 200 ? api_call_read_json(e->call) : NULL;
    e->next = 0;
    return e->page != NULL;
}

/* ---- the files of the tar archive ------------------------------------------------------------ */

static void begin_file(struct archive_export *e, const char *name, uint64_t size, int64_t time_ms)
{
    struct tar_header header;

    tar_make_header(&(struct tar_file){name, (int64_t)size, time_ms / 1000}, &header);
    buf_append(&e->head, &header, sizeof(header));
    e->zeros_left = (size_t)(tar_padded(size) - size);
}

/* Returns false unless x400d has refused for a reason that lies in this one entry. */
static bool note_missing(struct archive_export *e, const char *number)
{
    struct api_result refusal;

    json_decref(api_call_finish(&e->call, &refusal));
    buf_printf(&e->missing, "%s: %s\n", number, refusal.why);
    return words_index("not-found|damaged", refusal.error) >= 0 && !e->missing.error;
}

static bool begin_entry(struct archive_export *e, const json_t *entry)
{
    const char *number = x4_json_text_or(entry, "id", ""), *length;
    char text[NAME_TEXT];
    const unsigned status = ask(e, (struct api_request){"GET", "/v1/archive/", number});

    if (status != 200)
        return status && note_missing(e, number);
    length = api_call_header(e->call, "Content-Length");
    if (!length)
        return false;
    e->body_left = strtoull(length, NULL, 10);
    snprintf(text, sizeof(text), FOLDER "/%.20s.ber", number);
    begin_file(e, text, e->body_left, x4_json_int(entry, "time-ms"));
    return json_dumpf(entry, e->index, JSON_COMPACT) == 0 && fputc('\n', e->index) != EOF;
}

static bool begin_index(struct archive_export *e)
{
    const off_t size = fflush(e->index) == 0 ? ftello(e->index) : -1;

    api_call_close(&e->call);
    if (size < 0 || fseeko(e->index, 0, SEEK_SET) != 0)
        return false;
    e->body_left = (uint64_t)size;
    begin_file(e, FOLDER "/index.jsonl", e->body_left, clock_wall_ms());
    return true;
}

/* Takes the next step when all that was begun has been sent. A step may yield nothing to send. */
static bool advance(struct archive_export *e)
{
    const json_t *entry = json_array_get(json_object_get(e->page, "items"), e->next++);

    buf_reset(&e->head);
    e->head_sent = 0;
    if (entry)
        return begin_entry(e, entry);
    if (x4_json_text(e->page, "next"))
        return read_page(e);
    switch (++e->part) {
    case MISSING:
        if (e->missing.len) {
            begin_file(e, FOLDER "/missing.txt", e->missing.len, clock_wall_ms());
            buf_slice(&e->head, buf_view(&e->missing));
        }
        return true;
    case INDEX: return begin_index(e);
    case TRAILER: e->zeros_left = TAR_END; return true;
    default: return true;
    }
}

static ssize_t read_body(struct archive_export *e, void *to, size_t max)
{
    const size_t len = e->body_left < max ? (size_t)e->body_left : max;
    const ssize_t got =
        e->call ? api_call_read(e->call, to, len) : (ssize_t)fread(to, 1, len, e->index);

    if (got <= 0)
        return -1;
    e->body_left -= (uint64_t)got;
    return got;
}

static ssize_t read_export(void *ctx, void *to, size_t max)
{
    struct archive_export *e = ctx;
    size_t len;

    while (e->head_sent == e->head.len && !e->body_left && !e->zeros_left) {
        if (e->part == DONE)
            return 0;
        if (!advance(e) || e->head.error)
            return -1;
    }
    if (e->head_sent < e->head.len) {
        len = e->head.len - e->head_sent < max ? e->head.len - e->head_sent : max;
        memcpy(to, e->head.p + e->head_sent, len);
        e->head_sent += len;
    } else if (e->body_left) {
        return read_body(e, to, max);
    } else {
        len = e->zeros_left < max ? e->zeros_left : max;
        memset(to, 0, len);
        e->zeros_left -= len;
    }
    return (ssize_t)len;
}

/* ---- the request ----------------------------------------------------------------------------- */

/* The file has no name once it is open, so it goes when the export or the process ends. */
static FILE *open_index(const struct console *console)
{
    char path[PATH_MAX];
    FILE *file;
    int fd;

    snprintf(path, sizeof(path), "%s/index-XXXXXX", console->state);
    fd = mkostemp(path, O_CLOEXEC);
    if (fd < 0)
        return NULL;
    unlink(path);
    file = fdopen(fd, "w+");
    if (!file)
        close(fd);
    return file;
}

/* Passes on x400d's refusal of the search, such as that of a wrong filter. */
static void refuse(struct request *request, struct archive_export *e)
{
    api_call_close(&request->call);
    request->call = e->call;
    e->call = NULL;
    if (!request->call)
        reply_busy(request, "requests");
    else if (api_call_status(request->call) == 200)
        reply_error(request, 502, "network", "x400d broke off the search");
    else
        proxy_answer(request);
}

void archive_export(struct request *request)
{
    const char *filter = request_parameter(request, "filter");
    struct archive_export *e = calloc(1, sizeof(*e));

    if (!e) {
        reply_busy(request, "exports");
        return;
    }
    e->console = request->console;
    e->person = request->person;
    e->filter = filter ? strdup(filter) : NULL;
    e->index = open_index(e->console);
    buf_init(&e->missing, MISSING_MAX);
    buf_init(&e->head, TAR_BLOCK + MISSING_MAX);
    if (!e->index || (filter && !e->filter)) {
        reply_error(request, 500, "internal", "x400-admin cannot write in %s", e->console->state);
    } else if (!read_page(e)) {
        refuse(request, e);
    } else {
        reply_stream(request, 200, "application/x-tar",
                     &(struct reply_stream){-1, read_export, end_export, e});
        reply_header(request, "Content-Disposition", "attachment");
        return;
    }
    end_export(e);
}
