/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the content, name and description of each file of a message. Nothing is discarded: a
 * content that cannot be split into body parts is written as one file. */
#include "prog/x400drop/incoming/unpack.h"

#include "ipm/open/interchange.h"
#include "ipm/show/extract.h"
#include "mts/content_type.h"
#include "prog/x400drop/core/interchanges.h"
#include "prog/x400drop/incoming/bounces.h"
#include "prog/x400drop/incoming/in_names.h"
#include "prog/x400drop/incoming/sender.h"
#include "prog/x400drop/records/history.h"
#include "prog/x400drop/records/records.h"
#include "prog/x400drop/settings/settings.h"
#include "ua/ats.h"
#include "ua/envelope_json.h"
#include "ua/json_text.h"
#include "ua/reading.h"

enum { FILES_MAX = 999, FORWARDED_MAX = 8 };

struct piece {
    struct ipm_source octets;
    const char *name, *type, *charset, *problem;
    struct slice given_name;
    bool is_placeholder, is_blank_text;
};

struct pieces {
    struct piece items[FILES_MAX];
    size_t count;
    struct mts_marking marking; /* all security labels in the content */
    struct partner *partner;
    const char *advice;            /* how to accept a message from an unknown sender, or NULL */
    struct partner *returned_from; /* set if the message encloses a file that we have sent */
    bool is_bounce;
    struct slice bounce_text;
};

struct path arrival_key_at(int64_t delivered_ms, long long number)
{
    const time_t seconds = delivered_ms / SECOND_MS;
    char text[sizeof("20301224T180000Z")] = "0";
    struct tm tm;

    if (gmtime_r(&seconds, &tm))
        strftime(text, sizeof(text), "%Y%m%dT%H%M%SZ", &tm);
    return path_of("%s-%019lld", text, number);
}

struct path arrival_key(const json_t *entry)
{
    return arrival_key_at(x4_json_int(entry, "delivered-ms"), x4_json_int(entry, "entry"));
}

static bool is_blank(const struct ipm_source *text)
{
    char octets[64] = "";

    if (text->len >= sizeof(octets))
        return false;
    if (text->len && ipm_source_read(text, 0, octets, (size_t)text->len))
        return false;
    return strspn(octets, " \t\r\n") == text->len;
}

/* Many user agents put an empty text before an attachment. An application would reject that file.
 */
static void omit_blank_notes(struct pieces *all)
{
    size_t kept = 0;

    for (size_t i = 0; i < all->count; i++) {
        if (!all->items[i].is_blank_text)
            all->items[kept++] = all->items[i];
    }
    if (kept)
        all->count = kept;
}

static int add_part(struct pieces *all, const struct ipm_opened_part *part, struct arena *arena)
{
    struct ipm_verbatim text = {.charset = NULL};
    const char *name = ipm_file_name(part, all->count, arena);
    int error;

    if (all->count == FILES_MAX || !name)
        return name ? X4_ELIMIT : arena_error(arena);
    error = ipm_extract_verbatim(part, arena, &text);
    all->items[all->count++] = (struct piece){
        text.octets,
        name,
        part->about.type,
        text.charset,
        part->about.problem,
        part->about.name,
        .is_blank_text = !error && part->about.kind == IPM_PART_TEXT && is_blank(&text.octets)};
    return error;
}

/* Returns true if the part is a forwarded message that can be split into body parts. */
static bool open_forwarded(const struct ipm_opened_part *part, struct arena *arena,
                           struct ipm_opened *inner)
{
    if (part->about.kind != IPM_PART_MESSAGE)
        return false;
    if (ipm_open(&part->data, arena, inner) != X4_OK || inner->part_count == 0)
        return false;
    return !inner->edi || !inner->edi->refusal;
}

/* Forwarded messages are split into their body parts too, because an application could not read
 * them otherwise. */
static int add_body(struct drop *d, struct pieces *all, const struct ipm_opened *message,
                    unsigned depth)
{
    struct arena *arena = &d->context->scratch;
    int error = X4_OK;

    for (size_t i = 0; !error && i < message->part_count; i++) {
        const struct ipm_opened_part *part = &message->parts[i];
        struct ipm_opened inner;

        if (depth >= FORWARDED_MAX || !open_forwarded(part, arena, &inner)) {
            error = add_part(all, part, arena);
            continue;
        }
        if (!all->returned_from)
            all->returned_from = bounce_enclosure_partner(d, &inner);
        error = add_body(d, all, &inner, depth + 1);
    }
    return error;
}

static bool is_message(const struct arrival *a)
{
    return x4_json_text_is(a->entry, "kind", "message") && !a->opened.ipn;
}

bool arrival_is_edi(const struct arrival *a)
{
    return mts_content_type_number_of_text(x4_json_text_or(a->entry, "content-type", "")) ==
           MTS_CONTENT_EDI;
}

/* Returns why an EDI message must be reviewed by a person instead of being passed to the
 * application, or NULL. Some senders label a bare interchange as X.435; applications can read that,
 * so it is accepted. */
static const char *edi_rejection_reason(const struct arrival *a)
{
    struct ipm_interchange_head head;

    if (a->opened.heading || !arrival_is_edi(a))
        return a->opened.edi ? a->opened.edi->refusal : NULL;
    if (ipm_interchange_head(&a->content, &head) || !head.is_one)
        return "the content is not a valid EDI message";
    return NULL;
}

bool unpack_is_system_error(const struct drop *d, int error)
{
    if (error == X4_ENOMEM)
        return !d->context->scratch.full;
    return error == X4_EIO;
}

static int find_pieces(struct drop *d, const struct arrival *a, struct pieces *all)
{
    int error = add_body(d, all, &a->opened, 0);
    struct piece whole = {a->content, "content.bin", "content"};
    const bool starts_with_text =
        !error && all->count && a->opened.parts->about.kind == IPM_PART_TEXT;

    if (a->ats.priority && starts_with_text) {
        all->items->name = ats_priorities[a->ats.priority].indicator;
        error = ats_file_frame(d, a, &all->items->octets);
    }
    if (unpack_is_system_error(d, error))
        return drop_fail(d, error, "%s", x4_strerror(error));
    if (!a->ats.priority)
        omit_blank_notes(all);
    if (!error && all->count && !edi_rejection_reason(a))
        return X4_OK;
    if (!is_message(a))
        whole.problem = "the report or notification does not match any sent file";
    else if (edi_rejection_reason(a))
        whole.problem = edi_rejection_reason(a);
    else if (!a->opened.heading)
        whole.problem = "the content is not a valid interpersonal message";
    else if (error)
        whole.problem = "the message has too many body parts, or they cannot be read";
    else
        whole =
            (struct piece){.name = "empty", .type = "none", .problem = "the message has no body"};
    whole.is_placeholder = true;
    all->items[0] = whole;
    all->count = 1;
    return X4_OK;
}

/* The returned content may be the only copy of the file. */
static int describe_bounce(struct drop *d, const struct arrival *a, struct pieces *all)
{
    static const char problem[] = "the non-delivery report does not match any sent file";

    all->bounce_text = bounce_report_text(d, a);
    if (!slice_present(all->bounce_text))
        return drop_fail(d, X4_ENOMEM, "out of memory");
    all->is_bounce = true;
    all->items[all->count++] = (struct piece){ipm_source_of(&all->bounce_text), "bounce.txt",
                                              "report", .problem = problem, .is_placeholder = true};
    if (a->content.len)
        all->items[all->count++] = (struct piece){a->content, "content.bin", "content",
                                                  .problem = problem, .is_placeholder = true};
    return X4_OK;
}

static json_t *describe(const struct arrival *a, const struct pieces *all, size_t i,
                        const char *name)
{
    static const char *const copied[] = {
        "mts-id",  "content-type",   "content-identifier",  "priority", "subject-mts-id",
        "results", "security-label", "originator-borrowed", "signature"};
    const struct piece *piece = &all->items[i];
    const struct ipm_heading *heading = a->opened.heading;
    json_t *about =
        json_pack("{s:s, s:o*, s:I, s:i, s:i, s:s, s:s*, s:s*, s:s, s:s*, s:s*, s:o*, s:o*, s:o*}",
                  "file", name, "name", ua_text(piece->given_name), "size",
                  (json_int_t)piece->octets.len, "part", (int)i + 1, "parts", (int)all->count,
                  "type", piece->type, "charset", piece->charset, "problem", piece->problem,
                  "partner", all->partner->name, "from", x4_json_text(a->entry, "originator"), "to",
                  x4_json_text(json_object_get(a->entry, "this-recipient"), "address"), "subject",
                  ua_text(slice_str(a->opened.subject)), "delivered",
                  time_json(x4_json_int(a->entry, "delivered-ms")), "ipm-id",
                  heading ? ua_text(heading->this_ipm.user_relative_identifier) : NULL);

    for (size_t k = 0; k < sizeof(copied) / sizeof(*copied); k++)
        json_object_set(about, copied[k], json_object_get(a->entry, copied[k]));
    json_object_set_new(about, "advice", ua_text(slice_str(all->advice)));
    json_object_set_new(about, "edi", ua_edi_json(a->opened.edi));
    json_object_set_new(about, "ats", ua_ats_json(&a->ats));
    json_object_set(json_object_get(about, "ats"), "originator",
                    json_object_get(a->entry, "originator-letters"));
    return about;
}

/* Finds the EDI sender that the files name. Without edi-ids, it has no influence on the partner. */
static int scan_pieces(struct drop *d, struct pieces *all, struct edi_sender *sender)
{
    for (struct piece *piece = all->items; piece < all->items + all->count; piece++) {
        struct edi_scan scan = {.offset = 0};
        /* The first header is enough for the advice about an unknown sender. */
        const int error = d->edi_ids ? edi_scan_source(&scan, &piece->octets, piece->octets.len)
                                     : edi_read_header(&piece->octets, &scan.first);

        if (error)
            return drop_fail(d, X4_EIO, "a body part cannot be read");
        edi_sender_add(d, sender, &scan);
    }
    return X4_OK;
}

/* Each file is scanned when it is written, so that only one list of interchanges is in memory. */
static int describe_interchanges(struct drop *d, const struct piece *piece, json_t *about,
                                 enum edi_verdict *verdict)
{
    struct file_scan scan = {.count = 0};

    if (file_scan_continue(&scan, &piece->octets, piece->octets.len))
        return drop_fail(d, X4_EIO, "a body part cannot be read");
    /* Without a header, a short text such as "UN" would count as a truncated interchange. */
    *verdict = scan.edi.first.standard == EDI_NONE ? scan.vda : edi_scan_verdict(&scan.edi);
    if (*verdict != EDI_OTHER)
        json_object_set_new(about, "interchange", json_string(interchange_word(*verdict)));
    file_scan_describe(&scan, about);
    file_scan_clear(&scan);
    return X4_OK;
}

/* Extends the description to the record for the folder "received". */
static int write_received_record(struct drop *d, const struct arrival *a, json_t *about)
{
    const json_t *origin = json_array_get(json_object_get(a->entry, "trace"), 0);
    const int64_t submitted_ms =
        origin ? x4_json_int(origin, "arrival-ms") : x4_json_int(a->entry, "submitted-ms");
    const struct path id = path_of("%s-%03d", a->key.text, (int)x4_json_int(about, "part"));
    json_t *more = json_pack("{s:s, s:s, s:o*, s:o*}", "id", id.text, "state",
                             a->was_fetched_before ? PREVIOUSLY_FETCHED : "received", "submitted",
                             time_json(submitted_ms), "fetched", time_json(clock_wall_ms()));

    if (json_object_update_new(about, more))
        return drop_fail(d, X4_ENOMEM, "out of memory");
    return file_save_json_as(d->context,
                             path_of(UNPACKING "/%s" RECEIVED_SUFFIX, x4_json_text(about, "file")),
                             about, SAVE_DATA);
}

static int choose_partner(struct drop *d, const struct arrival *a, struct pieces *all)
{
    const bool trusts_sender =
        is_message(a) && !edi_rejection_reason(a) && !x4_json_flag(a->entry, "originator-borrowed");
    struct edi_sender sender = {.is_ambiguous = false};
    int error;

    if (d->station) {
        all->partner = a->ats.priority ? d->station : partner_named(d, UNKNOWN_PARTNER);
        return X4_OK;
    }
    error = scan_pieces(d, all, &sender);
    all->partner = sender_find_partner(
        d, trusts_sender ? x4_json_text(a->entry, "originator") : NULL, &sender, &all->advice);
    return error;
}

/* A partner may quote our file in an answer, so only other senders' messages count as bounces. */
static int split_message(struct drop *d, const struct arrival *a, struct pieces *all)
{
    int error = find_pieces(d, a, all);

    if (!error)
        error = choose_partner(d, a, all);
    if (error || !all->returned_from || all->partner->address_count)
        return error;
    all->is_bounce = true;
    all->partner = all->returned_from;
    all->advice = NULL;
    for (struct piece *piece = all->items; piece < all->items + all->count; piece++) {
        piece->is_placeholder = true;
        piece->problem = "the message returns a file that was sent to this partner";
    }
    return X4_OK;
}

/* Writes the i-th file and its description to UNPACKING, and adds the file to the manifest.
 * Saving the manifest flushes the folder for all files. */
static int write_piece(struct drop *d, const struct arrival *a, const struct pieces *all, size_t i,
                       json_t *manifest)
{
    const struct piece *piece = &all->items[i];
    const struct named_part part = {i + 1, piece->name, &piece->octets, piece->is_placeholder,
                                    all->is_bounce};
    enum edi_verdict verdict = EDI_OTHER;
    struct path name;
    json_t *about;
    int error = in_name_choose(d, all->partner, a, part, &name);

    if (error)
        return error;
    about = describe(a, all, i, name.text);
    if (all->marking.rank &&
        json_object_set_new(about, "content-security-label", ua_marking(all->marking)))
        error = drop_fail(d, X4_ENOMEM, "out of memory");
    if (!error && !d->station)
        error = describe_interchanges(d, piece, about, &verdict);
    if (!error)
        error = file_save_as(d->context, path_of(UNPACKING "/%s", name.text), &piece->octets,
                             SAVE_DATA);
    if (!error)
        error = file_save_json_as(d->context, path_of(UNPACKING "/%s.json", name.text), about,
                                  SAVE_DATA);
    if (!error && !d->station && !all->is_bounce)
        error = write_received_record(d, a, about);
    if (!error && json_array_append_new(json_object_get(manifest, "files"), json_string(name.text)))
        error = drop_fail(d, X4_ENOMEM, "out of memory");
    if (verdict == EDI_TRUNCATED && partner_expects_trailers(all->partner))
        json_object_set_new(json_object_get(manifest, "truncated"), name.text, json_true());
    json_decref(about);
    return error;
}

int unpack(struct drop *d, const struct arrival *arrival)
{
    const json_t *origin = json_array_get(json_object_get(arrival->entry, "trace"), 0);
    struct pieces all = {.count = 0};
    json_t *manifest;
    int error = ipm_add_all_labels(&arrival->content, &all.marking);

    if (error)
        return drop_fail(d, error, "the security labels cannot be read");
    all.partner = bounce_report_partner(d, arrival);
    error = all.partner ? describe_bounce(d, arrival, &all) : split_message(d, arrival, &all);
    if (error)
        return error;
    manifest = json_pack(
        "{s:s, s:s, s:s, s:s*, s:O*, s:b, s:b, s:[], s:{}}", "partner", all.partner->name,
        "fingerprint", arrival->fingerprint.text, "message-fingerprint",
        arrival->message_fingerprint.text, "mts-id", x4_json_text(arrival->entry, "mts-id"),
        "submitted-ms", json_object_get(origin, "arrival-ms"), PREVIOUSLY_FETCHED,
        arrival->was_fetched_before, "bounce", all.is_bounce, "files", "truncated");
    if (!drop_has_provider(d))
        json_object_set(manifest, "accepted-ms", json_object_get(arrival->entry, "arrival-ms"));
    if (arrival->was_unfetched)
        json_object_set_new(manifest, "unfetched-ms", json_integer(clock_wall_ms()));
    for (size_t i = 0; !error && !arrival->is_further_copy && i < all.count; i++)
        error = write_piece(d, arrival, &all, i, manifest);
    if (!error)
        error = file_save_json(d->context, path_of(UNPACKING "/" MANIFEST), manifest);
    json_decref(manifest);
    return error;
}
