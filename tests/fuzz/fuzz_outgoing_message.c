/* SPDX-License-Identifier: Apache-2.0 */
/* The input is the body of POST /v1/mail/send. A refusal must name a field. An accepted message
 * must be readable, contain its files unchanged, and allow a valid reply. The input is also tried
 * as a token and as a mailbox cursor. */
/* needs: dep_lib_control */
/* words: src/ua/form.c */
#include "api/spec/body.h"
#include "ipm/show/extract.h"
#include "management/mailbox/cursor.h"
#include "os/password/token.h"
#include "ua/form.h"
#include "ua/inbox.h"
#include "ua/reading.h"

#include <stdlib.h>

#define SENDER "/S=Ann/PRMD=ACME/ADMD= /C=GB/"
#define NOW_MS INT64_C(1800000000000)

enum { MEMORY_MAX = 64 << 20 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool holds)
{
    if (!holds)
        abort();
}

static void check_files(const struct ua_form *form, struct slice content)
{
    const size_t first = *x4_json_text_or(form->json, "text", "") ? 1 : 0;
    struct slice rest = form->octets;
    struct ipm_opened opened;

    require(ipm_open_slice(content, form->arena, &opened) == X4_OK);
    require(opened.part_count == form->message.part_count);
    JSON_FOR_AT(i, attachment, json_object_get(form->json, "attachments")) {
        const size_t length = (size_t)x4_json_int(attachment, "length");
        struct ipm_verbatim exact;
        struct slice file;

        require(ipm_extract_verbatim(&opened.parts[first + i], form->arena, &exact) == X4_OK);
        require(ipm_source_load(&exact.octets, SIZE_MAX, form->arena, &file) == X4_OK);
        require(slice_eq(file, slice_sub(rest, 0, length)));
        rest = slice_from(rest, length);
    }
}

static void check_reply(struct slice content)
{
    json_t *entry = json_object();
    struct ua_form reply = {.json = json_object()};

    require(ua_inbox_add_content(entry, ua_reading(content, NOW_MS)) == X4_OK);
    require(ua_complete_reply(reply.json, entry) == NULL);
    require(ua_form_check_members(&reply) && ua_form_copies(&reply) == 1);
    json_decref(reply.json);
    json_decref(entry);
}

static void compose(struct ua_form *form, struct buf *files)
{
    const bool has_files = ua_form_detach_files(form, files);
    struct slice content;
    struct buf submission;

    form->octets = buf_view(files);
    if (!has_files || !ua_form_read(form)) {
        require(form->field && *form->why);
        return;
    }
    buf_init(&submission, MEMORY_MAX);
    if (ua_form_write(form, 0, &submission) == X4_OK && !x4_json_flag(form->json, "probe")) {
        json_decref(ua_form_split(buf_view(&submission), &content));
        check_files(form, content);
        if (form->parts->kind != IPM_PART_INTERCHANGE)
            check_reply(content);
    }
    buf_free(&submission);
}

static void check_token_and_cursor(const char *text)
{
    struct mailbox_cursor cursor, again;
    json_t *printed;

    require(token_id(text) == 0 || strlen(text) < TOKEN_TEXT);
    if (!mailbox_cursor_parse(text, &cursor))
        return;
    printed = mailbox_cursor_json(cursor);
    require(mailbox_cursor_parse(json_string_value(printed), &again));
    require(cursor.after >= 0 && again.after == cursor.after &&
            again.generation == cursor.generation);
    json_decref(printed);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice input = slice_make(data, size);
    struct arena arena;
    struct ua_form form = {.json = api_body_parse(input, NULL),
                           .originator = SENDER,
                           .identifier = "1",
                           .now_ms = NOW_MS,
                           .arena = &arena};
    struct buf files;

    arena_init(&arena, MEMORY_MAX);
    buf_init(&files, MEMORY_MAX);
    check_token_and_cursor(arena_str(&arena, input));
    if (json_is_object(form.json))
        compose(&form, &files);
    json_decref(form.json);
    buf_free(&files);
    arena_free(&arena);
    return 0;
}
