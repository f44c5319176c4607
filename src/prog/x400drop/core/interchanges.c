/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the results of the EDI and VDA scanners as JSON. */
#include "prog/x400drop/core/interchanges.h"

#include "ipm/open/vda.h"
#include "prog/x400drop/core/files.h"
#include "text/utf8.h"
#include "ua/json_text.h"

#include <fcntl.h>
#include <unistd.h>

/* A value that is not UTF-8 is read as ISO 8859-1, the usual character set of EDIFACT (UNOC). */
static json_t *field_json(const char *value)
{
    struct buf text;

    if (!*value)
        return NULL;
    if (utf8_valid(slice_str(value)))
        return ua_text(slice_str(value));
    buf_init(&text, (size_t)EDI_TYPES_SIZE * UTF8_MAX);
    for (; *value; value++)
        utf8_put((uint8_t)*value, &text);
    return ua_text_from_buf(&text);
}

static void add_document(void *ctx, const char *number)
{
    struct file_scan *scan = ctx;

    scan->document_count++;
    if (scan->document_count > DOCUMENTS_MAX)
        return;
    if (!scan->documents)
        scan->documents = json_array();
    json_array_append_new(scan->documents, field_json(number));
}

static void add_interchange(void *ctx, const struct edi_interchange *found)
{
    static const char *const standards[] = {[EDI_EDIFACT] = "EDIFACT",
                                            [EDI_X12] = "X12",
                                            [EDI_TRADACOMS] = "TRADACOMS",
                                            [EDI_VDA] = "VDA"};
    static const char *const keys[EDI_FIELD_COUNT] = {[EDI_SENDER] = "sender",
                                                      [EDI_SENDER_QUALIFIER] = "sender-qualifier",
                                                      [EDI_RECIPIENT] = "recipient",
                                                      [EDI_RECIPIENT_QUALIFIER] =
                                                          "recipient-qualifier",
                                                      [EDI_REFERENCE] = "reference"};
    struct file_scan *scan = ctx;
    json_t *item;

    scan->count++;
    if (scan->count > INTERCHANGES_MAX)
        return;
    if (scan->count == 1) {
        scan->interchanges = json_array();
        scan->digests = json_array();
    }
    item = json_pack("{s:s, s:o*}", "standard", standards[found->header.standard], "type",
                     field_json(found->types));
    for (size_t i = 0; i < EDI_FIELD_COUNT; i++) {
        if (keys[i])
            json_object_set_new(item, keys[i], field_json(found->header.field[i]));
    }
    json_object_set_new(item, "documents", scan->documents);
    scan->documents = NULL;
    json_array_append_new(scan->interchanges, item);
    json_array_append_new(scan->digests,
                          json_sprintf("%016llx", (unsigned long long)found->digest));
}

int file_scan_continue(struct file_scan *scan, const struct ipm_source *file, uint64_t max_octets)
{
    int error;

    if (scan->is_finished)
        return X4_OK;
    scan->edi.visit = add_interchange;
    scan->edi.visit_document = add_document;
    scan->edi.ctx = scan;
    error = edi_scan_source(&scan->edi, file, max_octets);
    if (error == X4_EAGAIN)
        return error;
    edi_scan_finish(&scan->edi);
    if (!error && scan->count == 0)
        error = vda_check(file, &scan->vda);
    if (!error && scan->vda != EDI_OTHER)
        error = vda_list(file, add_interchange, scan);
    if (error)
        file_scan_clear(scan);
    scan->is_finished = !error;
    return error;
}

bool file_scan_path(struct drop *d, struct path path, const struct stat *about,
                    struct file_scan *scan)
{
    struct ipm_source file;
    int fd, error;

    if (about->st_size > conf_int(&d->settings, "size-limit") * MIB)
        return true;
    fd = file_open(d->context, path, O_RDONLY);
    if (fd < 0)
        return false;
    file = descriptor_source(&fd, (uint64_t)about->st_size);
    error = file_scan_continue(scan, &file, file.len);
    close(fd);
    return !error;
}

void file_scan_describe(const struct file_scan *scan, json_t *record)
{
    const size_t omitted = scan->count - json_array_size(scan->interchanges);

    json_object_set(record, "interchanges", scan->interchanges);
    if (omitted)
        json_object_set_new(record, "interchanges-omitted", json_integer((json_int_t)omitted));
    if (scan->document_count > DOCUMENTS_MAX)
        json_object_set_new(record, "documents-omitted",
                            json_integer((json_int_t)scan->document_count - DOCUMENTS_MAX));
}

void file_scan_clear(struct file_scan *scan)
{
    json_decref(scan->interchanges);
    json_decref(scan->digests);
    json_decref(scan->documents);
    *scan = (struct file_scan){.count = 0};
}

static const char *text_or_dash(const json_t *object, const char *name)
{
    return x4_json_text_or(object, name, "-");
}

void interchanges_log(struct drop *d, const json_t *record)
{
    JSON_FOR(item, json_object_get(record, "interchanges")) {
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_INTERCHANGE,
                  EV_STR("reference", text_or_dash(item, "reference")),
                  EV_STR("type", text_or_dash(item, "type")),
                  EV_STR("sender", text_or_dash(item, "sender")),
                  EV_STR("recipient", text_or_dash(item, "recipient")),
                  EV_STR("state", text_or_dash(record, "state")),
                  EV_STR("partner", text_or_dash(record, "partner")),
                  EV_STR("file", text_or_dash(record, "file")),
                  EV_STR("id", text_or_dash(record, "id")));
    }
}
