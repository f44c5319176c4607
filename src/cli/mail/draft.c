/* SPDX-License-Identifier: Apache-2.0 */
/* The body parts that the options of send describe. */
#include "cli/mail/draft.h"

#include "base/error.h"
#include "ipm/open/interchange.h"
#include "ipm/open/vda.h"
#include "text/text_file.h"
#include "text/utf8.h"
#include "ua/encoding_check.h"
#include "ua/file_part.h"

#include <assert.h>
#include <string.h>
#include <sys/stat.h>

enum { LARGE_FILE = 1024 * 1024 };

static struct ipm_new_part *new_part(struct draft *draft, struct buf **data)
{
    size_t n = draft->form.message.part_count;

    if (n == UA_PARTS_MAX) {
        complain(0, "too many body parts (maximum %d)", UA_PARTS_MAX);
        return NULL;
    }
    draft->form.message.part_count++;
    *data = &draft->data[n];
    return &draft->form.parts[n];
}

static bool check_text(const char *what, struct slice text)
{
    if (utf8_valid(text))
        return true;
    complain(0, "%s: not UTF-8 text; use --attach for any other file", what);
    return false;
}

static int check_encoding(const char *what, struct ua_encoding_check check, const char *alternative)
{
    if (*check.problem)
        return complain(EXIT_USAGE, "%s %s%s", what, check.problem, alternative);
    return EXIT_DONE;
}

static int add_text(struct draft *draft, const char *text)
{
    struct buf *data;
    struct ipm_new_part *part = new_part(draft, &data);

    if (!part)
        return EXIT_USAGE;
    *part = ua_text_part(slice_str(text), UA_TYPED);
    if (!check_text("--text", part->data))
        return EXIT_USAGE;
    return check_encoding("the text", ua_check_text_encoding(part->data), "");
}

/* A message or a notification, whichever the content is. */
static int check_forwarded(const char *what, struct ipm_new_part *part)
{
    const int error = ua_set_forwarded_kind(part);

    if (!error)
        return EXIT_DONE;
    return complain(EXIT_USAGE, "%s: invalid interpersonal message content: %s", what,
                    x4_strerror(error));
}

/* Replaces a saved text by clean UTF-8. Interchanges and VDA records keep their line ends. False:
 * the user has been told why it is no text. */
static bool make_text(const char *path, struct buf *data)
{
    struct text_file_fault fault;
    struct slice saved = buf_view(data);
    const struct ipm_source source = ipm_source_of(&saved);
    struct buf text;

    if (ipm_begins_interchange(saved) || vda_is_file(&source))
        return check_text(path, saved);
    buf_init(&text, TEXT_FILE_ROOM(data->len));
    fault = text_file_decode(buf_view(data), &text);
    if (!fault.why && !ipm_begins_interchange(buf_view(&text))) {
        buf_reset(&text);
        fault = text_file_read(buf_view(data), &text);
    }
    buf_free(data);
    *data = text;
    if (fault.why)
        complain_of_text(path, fault, "; use --attach for any other file");
    return !fault.why;
}

/* Tells whether this is an interchange in a set such as ISO 8859-1 that a general text can carry,
 * where ESC, SO and SI would switch the set. */
static bool is_eight_bit_interchange(struct slice octets)
{
    return ipm_begins_interchange(octets) && !utf8_valid(octets) && !ua_has_set_switch(octets);
}

/* Makes the part a general text with the same octets, as x400drop would. */
static int set_verbatim(struct draft *draft, struct ipm_new_part *part, const char *path)
{
    struct ipm_source *octets = &draft->source[part - draft->form.parts];
    int error = ipm_source_borrow(part->data, draft->form.arena, octets);

    if (!error)
        error = ua_pack_file((struct ua_file){"text", NULL, octets, CHARSET_NONE},
                             draft->form.arena, part);
    return error ? complain(EXIT_USAGE, "%s: %s", path, x4_strerror(error)) : EXIT_DONE;
}

/* A large file is only read while it is sent. Any other is read to its end beforehand, because
 * pipes and the files of /proc do not know their length. Returns NULL for those. */
static const struct ipm_source *open_if_large(struct draft *draft, const char *path)
{
    const size_t n = draft->form.message.part_count - 1;
    struct stat st;

    if (strcmp(path, "-") == 0 || stat(path, &st) != 0 || st.st_size < LARGE_FILE)
        return NULL;
    draft->file[n] = fopen(path, "rbe");
    return draft->file[n] && file_source(draft->file[n], &draft->source[n]) ? &draft->source[n]
                                                                            : NULL;
}

static int add_file(struct draft *draft, enum ipm_part_kind kind, const char *path)
{
    const char *slash = strrchr(path, '/');
    struct buf *data;
    struct ipm_new_part *part = new_part(draft, &data);
    const bool is_opaque = kind == IPM_PART_FILE || kind == IPM_PART_BILATERAL;
    const struct ipm_source *source = part && is_opaque ? open_if_large(draft, path) : NULL;

    if (!part || (!source && !read_file(path, data)))
        return EXIT_USAGE;
    *part = (struct ipm_new_part){.kind = kind, .data = buf_view(data), .source = source};
    if (kind == IPM_PART_FILE) {
        part->name = slash ? slash + 1 : path;
        if (!utf8_valid(slice_str(part->name)))
            complain(0,
                     "--attach: the file's name is not UTF-8; invalid characters are sent as '?'");
    }
    if (kind == IPM_PART_TEXT && is_eight_bit_interchange(part->data))
        return set_verbatim(draft, part, path);
    if (kind == IPM_PART_TEXT && !make_text(path, data))
        return EXIT_USAGE;
    if (kind == IPM_PART_TEXT) {
        *part = ua_text_part(buf_view(data), UA_FROM_FILE);
        return check_encoding(path, ua_check_file_encoding(part->data),
                              "; to send the file as it is, use --attach");
    }
    return kind == IPM_PART_MESSAGE ? check_forwarded(path, part) : EXIT_DONE;
}

static int add_entry(const struct submitter *submitter, struct draft *draft, const char *value)
{
    struct buf *data;
    struct ipm_new_part *part = new_part(draft, &data);
    char *delivered;
    int status;

    if (!part)
        return EXIT_USAGE;
    delivered = draft->delivered[draft->form.message.part_count - 1];
    assert(submitter->get_entry);
    status = submitter->get_entry(submitter->ctl, value, data, delivered);
    *part = (struct ipm_new_part){.data = buf_view(data), .delivered = delivered};
    return status == EXIT_DONE ? check_forwarded(value, part) : status;
}

int draft_read_body(const struct submitter *submitter, struct draft *draft)
{
    static const struct {
        const char *option;
        enum ipm_part_kind kind;
    } files[] = {{"text-file", IPM_PART_TEXT},
                 {"attach", IPM_PART_FILE},
                 {"bulletin", IPM_PART_FILE},
                 {"bilateral", IPM_PART_BILATERAL},
                 {"forward", IPM_PART_MESSAGE}};
    const struct args *args = submitter->args;
    int status = EXIT_DONE;

    for (size_t i = 0; i < args->option_count && status == EXIT_DONE; i++) {
        const char *name = args->option[i].spec->name, *value = args->option[i].value;

        if (strcmp(name, "text") == 0)
            status = add_text(draft, value);
        else if (strcmp(name, "forward-entry") == 0)
            status = add_entry(submitter, draft, value);
        for (size_t f = 0; f < sizeof(files) / sizeof(files[0]); f++)
            if (strcmp(name, files[f].option) == 0)
                status = add_file(draft, files[f].kind, value);
    }
    return status;
}

void draft_free(struct draft *draft)
{
    for (size_t i = 0; i < UA_PARTS_MAX; i++) {
        buf_free(&draft->data[i]);
        if (draft->file[i])
            fclose(draft->file[i]);
    }
    json_decref(draft->form.json);
}
