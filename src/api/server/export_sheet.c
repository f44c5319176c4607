/* SPDX-License-Identifier: Apache-2.0 */
/* GET /v1/sheet: the recipients of a site as a spreadsheet. Its columns and its encoding depend on
 * all rows, so it is made as a whole, on the API's thread. */
#include "api/server/admin_internal.h"
#include "base/error.h"
#include "conf/sheet/sheet.h"

#include <stdlib.h>

enum { SHEET_MAX = 4 * CONF_FILE_MAX };

struct sheet_download {
    struct request *request; /* until it is answered */
    struct directory *directory;
    const char *site;
    enum sheet_form form;
    struct buf file;
    struct conf_errors errors;
    int result;
};

static void make_sheet(void *ctx)
{
    struct sheet_download *d = ctx;

    d->result = sheet_export(d->directory, d->site, d->form, &d->file, &d->errors);
    directory_unref(&d->directory);
}

static int read_sheet(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct sheet_download *d = ctx;
    const struct slice part = slice_sub(buf_view(&d->file), (size_t)offset, len);

    memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

static void download_free(void *ctx)
{
    struct sheet_download *d = ctx;

    conf_errors_free(&d->errors);
    buf_free(&d->file);
    free(d);
}

static void answer(void *ctx)
{
    struct sheet_download *d = ctx;
    struct admin_reply *reply = &d->request->reply;

    if (d->result == X4_OK) {
        admin_reply_stream(
            reply, &(struct admin_stream){"text/csv", d->file.len, read_sheet, download_free, d});
        return;
    }
    if (d->errors.count)
        admin_reply_errors(reply, &d->errors);
    else
        admin_reply_error(reply, d->result, "%s", x4_strerror(d->result));
    download_free(d);
}

void admin_export_sheet(struct request *request)
{
    const char *form = request_param(request, "form");
    const bool is_exchange = form && strcmp(form, "exchange") == 0;
    struct sheet_download *d;

    if (form && !is_exchange && strcmp(form, "plain") != 0) {
        admin_reply_error(&request->reply, X4_EINVAL,
                          "form: '%.64s' is not allowed: must be plain or exchange", form);
        return;
    }
    d = malloc(sizeof(*d));
    if (!d) {
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
        return;
    }
    *d = (struct sheet_download){.request = request,
                                 .directory = directory_ref(request_directory(request)),
                                 .site = request_param(request, "site"),
                                 .form = is_exchange ? SHEET_EXCHANGE : SHEET_PLAIN};
    buf_init(&d->file, SHEET_MAX);
    background_run(request->reply.admin->background, make_sheet, answer, d);
}
