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

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define FOLDER     "x400-archive"
#define PAGE_LIMIT "200"

enum { MISSING_MAX = 1024 * 1024, NAME_TEXT = 64 };

struct archive_export {
    struct request *request; /* Its API call, if any, fetches the body of an entry. */
    json_t *page;
    size_t next; /* in the items of the page */
    FILE *index;
    struct buf missing;
    uint64_t file_size; /* of the file that is being sent */
    bool is_at_index;
};

static void end_export(struct request *request)
{
    struct archive_export *e = request->state;

    if (e->index)
        fclose(e->index);
    json_decref(e->page);
    buf_free(&e->missing);
}

/* ---- asking x400d ---------------------------------------------------------------------------- */

/* Sends a request to x400d, and leaves the response in e->request->call. Returns the HTTP status,
 * or 0 if there is no response. */
static unsigned call_mta(struct archive_export *e, struct api_request request)
{
    api_call_close(&e->request->call);
    e->request->call = call_open(e->request->console, &e->request->person, request);
    return api_call_status(e->request->call);
}

static bool read_page(struct archive_export *e)
{
    const char *selector = request_parameter(e->request, "ids") ? "ids" : "except";
    const struct api_request request = {
        "GET", "/v1/archive?for-action&limit=" PAGE_LIMIT,
        .parameters = {{"filter", request_parameter(e->request, "filter")},
                       {selector, request_parameter(e->request, selector)},
                       {"cursor", x4_json_text(e->page, "next")}}};
    const unsigned status = call_mta(e, request);

    json_decref(e->page);
    e->page = status == 200 ? api_call_read_json(e->request->call) : NULL;
    e->next = 0;
    if (e->page)
        api_call_close(&e->request->call);
    return e->page != NULL;
}

/* ---- the files of the tar archive ------------------------------------------------------------ */

/* Pads the current file to a whole number of blocks, and appends "more" further zero bytes. */
static void end_file(struct archive_export *e, size_t more)
{
    static const uint8_t zeros[TAR_BLOCK + TAR_END];

    buf_append(&e->request->unsent, zeros,
               (size_t)(tar_padded(e->file_size) - e->file_size) + more);
}

static void begin_file(struct archive_export *e, const char *name, uint64_t size, int64_t time_ms)
{
    struct tar_header header;

    end_file(e, 0);
    tar_make_header(&(struct tar_file){name, (int64_t)size, time_ms / 1000}, &header);
    buf_append(&e->request->unsent, &header, sizeof(header));
    e->file_size = size;
}

/* Records an entry that x400d could not return. Returns true if the error affects only this entry,
 * so that the export can continue. */
static bool note_missing(struct archive_export *e, const char *number)
{
    struct api_result refusal;

    json_decref(api_call_finish(&e->request->call, &refusal));
    buf_printf(&e->missing, "%s: %s\n", number, refusal.why);
    return words_index("not-found|damaged", refusal.error) >= 0 && !e->missing.error;
}

static bool begin_entry(struct archive_export *e, const json_t *entry)
{
    const char *number = x4_json_text_or(entry, "id", "");
    const char *length;
    char text[NAME_TEXT];
    const unsigned status = call_mta(e, (struct api_request){"GET", "/v1/archive/", number});

    if (status != 200)
        return status && note_missing(e, number);
    length = api_call_header(e->request->call, "Content-Length");
    if (!length)
        return false;
    snprintf(text, sizeof(text), FOLDER "/%.20s.ber", number);
    begin_file(e, text, strtoull(length, NULL, 10), x4_json_int(entry, "time-ms"));
    return json_dumpf(entry, e->index, JSON_COMPACT) == 0 && fputc('\n', e->index) != EOF;
}

static bool begin_index(struct archive_export *e)
{
    const off_t size = fflush(e->index) == 0 ? ftello(e->index) : -1;

    if (size < 0 || fseeko(e->index, 0, SEEK_SET) != 0)
        return false;
    if (e->missing.len) {
        begin_file(e, FOLDER "/missing.txt", e->missing.len, clock_wall_ms());
        buf_slice(&e->request->unsent, buf_view(&e->missing));
    }
    e->is_at_index = true;
    begin_file(e, FOLDER "/index.jsonl", (uint64_t)size, clock_wall_ms());
    return true;
}

static bool pass_index(struct archive_export *e)
{
    uint8_t block[STREAM_BLOCK];

    buf_append(&e->request->unsent, block, fread(block, 1, sizeof(block), e->index));
    if (feof(e->index))
        end_file(e, TAR_END);
    return !ferror(e->index);
}

/* Performs the next step of the export, which may produce no output. Returns false on failure. */
static bool advance(struct archive_export *e)
{
    const json_t *entry = json_array_get(json_object_get(e->page, "items"), e->next++);

    if (entry)
        return begin_entry(e, entry);
    if (x4_json_text(e->page, "next"))
        return read_page(e);
    return e->is_at_index ? pass_index(e) : begin_index(e);
}

static bool export_more(struct request *request)
{
    struct archive_export *e = request->state;

    if (request->call) {
        if (!proxy_pass_block(request))
            api_call_close(&request->call);
    } else if (!advance(e)) {
        buf_fail(&request->unsent, X4_EIO);
    }
    return !feof(e->index);
}

/* ---- the request ----------------------------------------------------------------------------- */

static FILE *open_index(const struct console *console)
{
    const int fd = console_open_nameless_file(console);
    FILE *file = fd < 0 ? NULL : fdopen(fd, "w+");

    if (fd >= 0 && !file)
        close(fd);
    return file;
}

/* Passes on x400d's refusal of the search, such as that of a wrong filter. */
static void refuse(struct request *request)
{
    if (!request->call)
        reply_busy(request, "requests");
    else if (api_call_status(request->call) == 200)
        reply_error(request, 502, "network", "x400d aborted the search");
    else
        proxy_answer(request);
}

void archive_export(struct request *request)
{
    struct archive_export *e = malloc(sizeof(*e));

    request->state = e;
    if (!e) {
        reply_busy(request, "exports");
        return;
    }
    *e = (struct archive_export){request, .index = open_index(request->console)};
    buf_init(&e->missing, MISSING_MAX);
    request->end = end_export;
    if (!e->index) {
        reply_error(request, 500, "internal", "x400-admin cannot write to %s",
                    request->console->state);
    } else if (!read_page(e)) {
        refuse(request);
    } else {
        reply_stream(request, 200, "application/x-tar", -1, export_more);
        reply_header(request, "Content-Disposition", "attachment");
    }
}
