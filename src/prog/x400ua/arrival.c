/* SPDX-License-Identifier: Apache-2.0 */
/* Spools, shows and keeps what arrives. x400ua(1) describes the files. */
#include "prog/x400ua/x400ua.h"

#include "agent/client/describe.h"
#include "ipm/show/extract.h"
#include "ipm/show/internet_mail.h"
#include "ipm/show/show.h"
#include "mts/identifier_text.h"
#include "os/clock/clock.h"
#include "os/file/durable.h"
#include "os/file/temporary.h"
#include "ua/ats.h"
#include "ua/envelope_json.h"
#include "ua/json_text.h"
#include "ua/reading.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    TEXT_MAX = 1024 * 1024, /* that is shown of one message */
    HEADING_MAX = 256 * 1024,
    FILES_MAX = 1000, /* Further body parts are only in the content, for each file costs a flush. */
    STEM_MAX = 64,
    BLOCK = 16 * 1024,
};

static bool fail(struct arrival *a)
{
    if (!a->has_failed)
        complain(0, "cannot write to %s: %s", a->folder ? a->folder : "a temporary file",
                 strerror(errno));
    a->has_failed = true;
    return false;
}

/* Without memory this is a path that cannot be opened. */
static const char *path_in(struct arrival *a, const char *folder, const char *name)
{
    const char *path = name ? arena_printf(&a->arena, "%s/%s", folder, name) : NULL;

    return path ? path : "";
}

/* ---- while it comes -------------------------------------------------------------------------- */

/* All messages of a command are assembled below one temporary folder, because each temporary folder
 * costs a process. */
static struct {
    char path[PATH_MAX];
    struct temporary temporary;
} staging;

static void remove_staging(void)
{
    temporary_end(&staging.temporary);
}

static bool make_staging(const char *folder)
{
    if (access(staging.path, F_OK) ==
        0) /* A user may remove it while the command waits for mail. */
        return true;
    if (!*staging.path)
        atexit(remove_staging);
    remove_staging();
    snprintf(staging.path, sizeof(staging.path), "%s/.arriving-XXXXXX", folder);
    return mkdtemp(staging.path) && temporary_begin(&staging.temporary, staging.path);
}

static bool make_hidden(struct arrival *a)
{
    const mode_t mask = umask(0);
    char *pattern;

    umask(mask);
    if (!make_staging(a->folder))
        return false;
    pattern = arena_printf(&a->arena, "%s/XXXXXX", staging.path);
    a->hidden = pattern ? mkdtemp(pattern) : NULL;
    return a->hidden && chmod(a->hidden, 0777 & ~mask) == 0;
}

static bool begin(struct arrival *a)
{
    if (a->content || a->has_failed)
        return !a->has_failed;
    if (!a->folder)
        a->content = tmpfile();
    else if (make_hidden(a))
        a->content = fopen(path_in(a, a->hidden, ARRIVAL_CONTENT), "w+xe");
    return a->content || fail(a);
}

bool arrival_prepare(struct arrival *a)
{
    bool is_usable;

    arena_init(&a->arena, LIMIT_ENVELOPE_ARENA);
    is_usable = (!a->folder || durable_make_folder(a->folder, 0777) || fail(a)) && begin(a);
    arrival_clear(a);
    return is_usable;
}

bool arrival_put(void *unused, void *arrival, struct slice content)
{
    struct arrival *a = arrival;

    (void)unused;
    if (!begin(a))
        return false;
    if (fwrite(content.p, 1, content.len, a->content) != content.len)
        return fail(a);
    return true;
}

void arrival_set_envelope(struct arrival *a, const struct agent_object *object)
{
    a->envelope = arena_dup(&a->arena, object->envelope);
    a->entry = describe_object(object);
    if (!slice_present(a->envelope) || !a->entry)
        fail(a);
}

void arrival_on_fetched(void *arrival, const struct agent_answer *outcome)
{
    const struct ms_fetch_result *result = outcome->result;
    struct arrival *a = arrival;

    if (!outcome->object)
        return;
    arrival_set_envelope(a, outcome->object);
    if (outcome->object->report && !outcome->object->content_len)
        agent_attribute(result->entry, MS_ATTR_CHILD_SEQUENCE_NUMBERS, &a->arena, &a->returned);
}

void arrival_on_prefetched(void *unused, void *arrival, const struct agent_answer *outcome)
{
    (void)unused;
    ((struct arrival *)arrival)->is_awaited = false;
    arrival_on_fetched(arrival, outcome);
}

void arrival_clear(struct arrival *a)
{
    if (a->content)
        fclose(a->content);
    if (a->hidden)
        temporary_remove(a->hidden);
    json_decref(a->entry);
    arena_free(&a->arena);
    *a = (struct arrival){a->folder, a->json, a->shows_envelope, .shows_saved = a->shows_saved};
    arena_init(&a->arena, LIMIT_ENVELOPE_ARENA);
}

/* ---- showing --------------------------------------------------------------------------------- */

static void put_text(struct arrival *a, const struct ipm_source *content, unsigned form)
{
    const unsigned what = (entry_is_report(a->entry) ? IPM_SHOW_HEADINGS : IPM_SHOW_ALL) | form;
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    if (ipm_show_source(content, what, TEXT_MAX, clock_wall_ms(), &text)) {
        buf_reset(&text);
        buf_printf(&text, "(%s, %llu bytes)\n",
                   x4_json_text_or(a->entry, "content-type-text", "unreadable content"),
                   (unsigned long long)content->len);
    }
    json_object_set_new(a->entry, "text", x4_json_take_text(&text));
}

static void show(struct arrival *a, struct ipm_source content, bool is_content_signed)
{
    struct slice beginning;

    /* The text of a signed content already has a line about the signature. */
    if (is_content_signed && !a->shows_envelope)
        json_object_del(a->entry, "signature");
    if (content.len)
        put_text(a, &content, IPM_SHOW_AS_MAIL | IPM_SHOW_BELOW_MARKING);
    if (ipm_source_run(&content, 0, content.len < HEADING_MAX ? content.len : HEADING_MAX,
                       &a->arena, &content) ||
        ipm_source_load(&content, HEADING_MAX, &a->arena, &beginning))
        beginning = SLICE_LIT("");
    if (!a->folder)
        printf("%-*s%lld\n", ENTRY_LABEL_WIDTH, "Entry:", x4_json_int(a->entry, "number"));
    show_entry(a->entry, beginning, a->shows_envelope);
}

static const char *notification_name(const struct ipm_ipn *ipn)
{
    switch (ipn->choice.which) {
    case IPM_NOTIFY_RECEIPT: return "receipt";
    case IPM_NOTIFY_NON_RECEIPT: return "non-receipt";
    default: return "notification";
    }
}

static void print_saved(const json_t *entry, const char *kind)
{
    const char *folder = x4_json_text_or(entry, "folder", "?");
    const char *subject = x4_json_text(entry, "subject");
    const char *verb = x4_json_flag(entry, "repeated") ? "was already saved" : "was saved";
    const json_t *ats = json_object_get(entry, "ats");
    const struct phrase person = person_text(x4_json_text(entry, "originator"));
    bool has_failure = false;

    JSON_FOR(result, json_object_get(entry, "results")) {
        if (!x4_json_flag(result, "delivered"))
            has_failure = true;
    }
    if (x4_json_text(entry, "security-label"))
        printf("[%s] ", x4_json_text(entry, "security-label"));
    if (x4_json_text(entry, "content-security-label"))
        print_line(stdout, "Label within: %s", x4_json_text(entry, "content-security-label"));
    if (entry_is_report(entry))
        print_line(stdout, "A %sdelivery report %s in %s", has_failure ? "non-" : "", verb, folder);
    else if (ats)
        print_line(stdout, "%s%s %s from %s %s in %s",
                   x4_json_flag(ats, "distress") ? "DISTRESS: " : "",
                   x4_json_text_or(ats, "priority", ""), x4_json_text_or(ats, "filing-time", ""),
                   person.text, verb, folder);
    else if (subject)
        print_line(stdout, "\"%s\" from %s %s in %s", subject, person.text, verb, folder);
    else
        print_line(stdout, "A %s from %s %s in %s", kind, person.text, verb, folder);
    if (x4_json_text(entry, "signature"))
        print_line(stdout, "Signature: %s", x4_json_text(entry, "signature"));
}

/* ---- keeping --------------------------------------------------------------------------------- */

static bool write_octets(struct arrival *a, const char *name, struct slice octets)
{
    const struct ipm_source source = ipm_source_of(&octets);

    return durable_write(path_in(a, a->hidden, name), &source, 0666);
}

/* The number in front keeps a sender's names apart from each other and from ours. */
static bool write_part(struct arrival *a, const struct ipm_opened_part *part, size_t i,
                       struct arena *arena)
{
    const char *own = ipm_file_name(part, i, arena);
    const char *name = own ? arena_printf(&a->arena, "%zu-%s", i + 1, own) : NULL;
    struct ipm_verbatim saved;

    if (!name || ipm_extract_verbatim(part, arena, &saved))
        return true; /* It is in the content, and must not hold up the mail behind it. */
    if (!durable_write(path_in(a, a->hidden, name), &saved.octets, 0666)) {
        if (errno != ENAMETOOLONG && errno != EINVAL && errno != EILSEQ)
            return false;
        name = arena_printf(&a->arena, "%zu-part", i + 1);
        if (!durable_write(path_in(a, a->hidden, name), &saved.octets, 0666))
            return false;
    }
    json_array_append_new(json_object_get(a->entry, "files"), json_string(name));
    json_object_set_new(json_object_get(a->entry, "charsets"), name, json_string(saved.charset));
    return true;
}

static bool write_files(struct arrival *a, const struct ipm_opened *opened, struct arena *arena)
{
    bool is_written =
        write_octets(a, ARRIVAL_ENVELOPE, a->envelope) && durable_flush(fileno(a->content));
    struct buf text;

    json_object_set_new(a->entry, "files", json_array());
    json_object_set_new(a->entry, "charsets", json_object());
    for (size_t i = 0; is_written && i < opened->part_count && i < FILES_MAX; i++)
        is_written = write_part(a, &opened->parts[i], i, arena);
    buf_init(&text, LIMIT_ENVELOPE_ARENA);
    json_dump_callback(a->entry, x4_json_append, &text, JSON_INDENT(2));
    buf_u8(&text, '\n');
    is_written = is_written && !text.error && write_octets(a, "message.json", buf_view(&text));
    buf_free(&text);
    return is_written && durable_flush_folder(a->hidden);
}

static bool has_same_file(struct arrival *a, const char *folder, const char *name)
{
    FILE *ours = fopen(path_in(a, a->hidden, name), "rbe"),
         *theirs = fopen(path_in(a, folder, name), "rbe");
    uint8_t our_block[BLOCK], their_block[BLOCK];
    bool is_same = ours && theirs;

    for (size_t len = BLOCK; is_same && len == BLOCK;) {
        len = fread(our_block, 1, BLOCK, ours);
        is_same = fread(their_block, 1, BLOCK, theirs) == len && !ferror(ours) &&
                  memcmp(our_block, their_block, len) == 0;
    }
    if (ours)
        fclose(ours);
    if (theirs)
        fclose(theirs);
    return is_same;
}

/* The identifier comes from a stranger, so only harmless characters of it are used. */
static void make_stem(const json_t *entry, char stem[STEM_MAX])
{
    const bool is_report = entry_is_report(entry);
    const char *id = x4_json_text_or(entry, is_report ? "subject-mts-id" : "mts-id", "");

    snprintf(stem, STEM_MAX, "%s-%.*s", is_report ? "report" : "message",
             SLICE_ARG(mts_identifier_local_text(slice_str(id))));
    for (; *stem; stem++) {
        if (!isalnum((unsigned char)*stem) && !strchr(".-", *stem))
            *stem = '_';
    }
}

/* A server repeats a delivery whose answer it has not got. That is recognised by all its octets,
 * because different messages may have the same identifier. */
static bool rename_folder(struct arrival *a)
{
    char stem[STEM_MAX];

    assert(a->folder && a->hidden);
    make_stem(a->entry, stem);
    for (unsigned n = 1;; n++) {
        const char *path =
            path_in(a, a->folder, n == 1 ? stem : arena_printf(&a->arena, "%s+%u", stem, n));

        if (rename(a->hidden, path) == 0)
            a->hidden = NULL;
        else if (errno != ENOTEMPTY && errno != EEXIST && errno != ENOTDIR)
            return false;
        else if (!has_same_file(a, path, ARRIVAL_ENVELOPE) ||
                 !has_same_file(a, path, ARRIVAL_CONTENT))
            continue;
        json_object_set_new(a->entry, "folder", ua_text(slice_str(path)));
        json_object_set_new(a->entry, "repeated", json_boolean(a->hidden));
        return durable_flush_folder(a->folder);
    }
}

bool arrival_finish(struct arrival *a)
{
    struct ipm_source content;
    struct ipm_opened opened;
    /* A separate arena, because a content must still be saved if parsing it exhausts the arena. */
    struct arena parts;
    struct ats ats;
    const char *kind;
    const bool needs_text = a->json || a->folder;
    bool is_saved = true;

    if (!begin(a) || fflush(a->content) != 0 || !file_source(a->content, &content))
        return fail(a);
    arena_init(&parts, LIMIT_ENVELOPE_ARENA);
    if (ipm_open_for_reader(&content, &parts, &opened))
        opened = (struct ipm_opened){.heading = NULL};
    json_object_set_new(a->entry, "content-length", json_integer((json_int_t)content.len));
    json_object_set_new(a->entry, "content-security-label",
                        ua_marking(ipm_content_marking(&content)));
    json_object_set_new(a->entry, "subject", ua_text(slice_str(opened.subject)));
    json_object_set_new(a->entry, "edi", ua_edi_json(opened.edi));
    ua_put_military(a->entry, &opened, clock_wall_ms(), &parts);
    if (ats_read(&opened, &parts, &ats) == X4_OK)
        json_object_set_new(a->entry, "ats", ua_ats_json(&ats));
    if (content.len && needs_text)
        put_text(a, &content, 0);
    kind = opened.ipn ? notification_name(opened.ipn) : "message";
    if (a->folder)
        is_saved = write_files(a, &opened, &parts) && rename_folder(a);
    if (!is_saved)
        fail(a);
    arena_free(&parts);
    if (!is_saved)
        return false;
    if (a->json)
        print_json_line(a->entry);
    else if (a->folder && !a->shows_saved)
        print_saved(a->entry, kind);
    else
        show(a, content, opened.is_signed);
    fflush(stdout);
    return true;
}
