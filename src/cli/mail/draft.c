/* SPDX-License-Identifier: Apache-2.0 */
/* The interpersonal message that the options of send describe. */
#include "cli/mail/draft.h"

#include "base/error.h"
#include "clock/clock.h"
#include "ipm/open/interchange.h"
#include "ipm/write/verbatim_text.h"
#include "mts/time.h"
#include "oraddr/oraddr.h"
#include "text/iso2022.h"
#include "text/text_file.h"
#include "text/utf8.h"
#include "ua/ats.h"
#include "ua/submission.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { IDS_MAX = 64, ID_TEXT = 4096, LARGE_FILE = 1024 * 1024 };

/* An IPM identifier as "mailbox read" shows it. */
struct id_text {
    char text[ID_TEXT];
    struct ipm_id id; /* points into text */
};

struct draft {
    const struct args *args;
    struct ipm_message message;
    struct ats ats;
    struct ipm_person originator;
    struct ipm_person *people[2];
    struct ipm_new_part part[UA_PARTS_MAX];
    struct buf data[UA_PARTS_MAX];
    FILE *file[UA_PARTS_MAX]; /* in place of data, for a large one */
    struct ipm_source source[UA_PARTS_MAX];
    struct arena written;
    struct arena verbatim; /* the body parts of set_verbatim() */
    bool has_verbatim;
    char delivered[UA_PARTS_MAX][MTS_UTCTIME_LEN + 1];
    struct id_text reply, ids[IDS_MAX];
    struct ipm_id obsoletes[IDS_MAX], related[IDS_MAX];
    size_t id_count;
    char identifier[UA_IDENTIFIER_MAX + 1];
};

/* ---- heading --------------------------------------------------------------------------------- */

static unsigned requests_of(const struct draft *draft)
{
    const struct args *args = draft->args;
    unsigned requests = 0;

    if (args_option(args, "receipt") || ats_is_distress(&draft->ats))
        requests |= IPM_REQUEST_RN | IPM_REQUEST_NRN;
    if (args_option(args, "non-receipt"))
        requests |= IPM_REQUEST_NRN;
    return requests;
}

static struct ipm_person person_of(const struct draft *draft, const char *address)
{
    return (struct ipm_person){.address = address,
                               .requests = requests_of(draft),
                               .reply_requested = args_option(draft->args, "reply-requested")};
}

static struct ipm_people people_of(const struct draft *draft, const char *option,
                                   struct ipm_person **items)
{
    const struct args *args = draft->args;
    size_t count = 0;

    while (args_each(args, option, count))
        count++;
    *items = calloc(count + 1, sizeof(**items));
    for (size_t i = 0; *items && i < count; i++)
        (*items)[i] = person_of(draft, args_each(args, option, i));
    return (struct ipm_people){.items = *items, .count = *items ? count : 0};
}

static bool is_address(const char *text)
{
    struct or_name name;
    struct arena arena;
    bool is_one;

    arena_init(&arena, ID_TEXT * 16);
    is_one = or_name_parse(slice_str(text), &arena, &name, NULL) == X4_OK;
    arena_free(&arena);
    return is_one;
}

/* The " of " that an address follows: LOCAL may have its own ("page 1 of 3"), and so may the
 * address (O=Bank of Scotland). */
static char *find_address(char *text)
{
    char *of = strstr(text, " of ");

    while (of && !is_address(of + 4))
        of = strstr(of + 1, " of ");
    return of;
}

/* "LOCAL", or "LOCAL of ADDRESS". */
static bool parse_id(const char *option, const char *value, struct id_text *out)
{
    char what[64];
    char *of;

    snprintf(what, sizeof(what), "--%s", option);
    snprintf(out->text, sizeof(out->text), "%s", value);
    of = find_address(out->text);
    if (of)
        *of = '\0';
    out->id = (struct ipm_id){.local = out->text, .address = of ? of + 4 : NULL};
    if (!*out->text || !ua_is_identifier(out->text)) {
        complain(
            0,
            "%s: '%s' is not an identifier: 1 to %d letters, digits, blanks and '()+,-./:=?, as "
            "mailbox read shows it",
            what, out->text, UA_IDENTIFIER_MAX);
        return false;
    }
    return !of || value_check(what, "SHOWN ADDRESS", out->id.address);
}

static bool add_ids(struct draft *draft, const struct args *args, const char *option,
                    struct ipm_id *items, struct ipm_ids *out)
{
    const char *value;
    size_t n = 0;

    for (; (value = args_each(args, option, n)) != NULL; n++) {
        if (draft->id_count == IDS_MAX) {
            complain(0, "more than %d identifiers", IDS_MAX);
            return false;
        }
        if (!parse_id(option, value, &draft->ids[draft->id_count]))
            return false;
        items[n] = draft->ids[draft->id_count++].id;
    }
    *out = (struct ipm_ids){.items = items, .count = n};
    return true;
}

static bool set_ids(struct draft *draft, const struct args *args)
{
    const char *reply = args_option(args, "in-reply-to");

    if (reply && !parse_id("in-reply-to", reply, &draft->reply))
        return false;
    draft->message.in_reply_to = draft->reply.id;
    return add_ids(draft, args, "obsoletes", draft->obsoletes, &draft->message.obsoletes) &&
           add_ids(draft, args, "related", draft->related, &draft->message.related);
}

static bool set_heading(struct draft *draft, const struct args *args)
{
    struct ipm_message *m = &draft->message;

    ua_new_identifier(draft->identifier);
    draft->originator.address = args_option(args, "from");
    m->originator = &draft->originator;
    m->this_ipm = (struct ipm_id){.address = draft->originator.address, .local = draft->identifier};
    m->to = people_of(draft, "to", &draft->people[0]);
    m->cc = people_of(draft, "cc", &draft->people[1]);
    m->subject = args_option(args, "subject");
    m->importance = (enum ipm_importance)args_word(args, "importance", IPM_IMPORTANCE_NORMAL);
    /* the first word, personal, is 1 */
    m->sensitivity = (enum ipm_sensitivity)(1 + args_word(args, "sensitivity", -1));
    if (m->subject && !utf8_valid(slice_str(m->subject))) {
        complain(0, "--subject: not valid UTF-8");
        return false;
    }
    if (!ua_subject_fits(m->subject))
        complain(0, "--subject: only its first %d characters are sent", UA_SUBJECT_MAX);
    if (!slice_present(m->quoted_subject) && !ua_subject_is_teletex(m->subject))
        complain(0, "--subject: older user agents will show substitutes such as '?' for its "
                    "characters beyond T.61");
    return set_ids(draft, args);
}

/* ---- body ------------------------------------------------------------------------------------ */

static struct ipm_new_part *new_part(struct draft *draft, struct buf **data)
{
    size_t n = draft->message.part_count;

    if (n == UA_PARTS_MAX) {
        complain(0, "more than %d body parts", UA_PARTS_MAX);
        return NULL;
    }
    draft->message.parts = draft->part;
    draft->message.part_count++;
    *data = &draft->data[n];
    return &draft->part[n];
}

static bool check_text(const char *what, struct slice text)
{
    if (utf8_valid(text))
        return true;
    complain(0, "%s: not UTF-8 text; use --attach for any other file", what);
    return false;
}

static int add_text(struct draft *draft, const char *text)
{
    struct buf *data;
    struct ipm_new_part *part = new_part(draft, &data);

    if (!part)
        return EXIT_USAGE;
    *part = ua_text_part(slice_str(text), UA_TYPED);
    return check_text("--text", part->data) ? EXIT_DONE : EXIT_USAGE;
}

/* A message or a notification, whichever the content is. */
static int check_forwarded(const char *what, struct ipm_new_part *part)
{
    const int error = ua_set_forwarded_kind(part);

    if (!error)
        return EXIT_DONE;
    return complain(EXIT_USAGE, "%s: not the content of an interpersonal message: %s", what,
                    x4_strerror(error));
}

/* Replaces a saved text by clean UTF-8. An interchange is data, so it keeps its line ends. False:
 * the user has been told why it is no text. */
static bool make_text(const char *path, struct buf *data)
{
    struct text_file_fault fault;
    struct buf text;

    if (ipm_begins_interchange(buf_view(data)))
        return check_text(path, buf_view(data));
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
    return ipm_begins_interchange(octets) && !utf8_valid(octets) &&
           !memchr(octets.p, ESC, octets.len) && !memchr(octets.p, SHIFT_OUT, octets.len) &&
           !memchr(octets.p, SHIFT_IN, octets.len);
}

/* Makes the part a general text with the same octets, as x400drop would. */
static int set_verbatim(struct draft *draft, struct ipm_new_part *part, const char *path)
{
    struct ipm_source *octets = arena_alloc(&draft->verbatim, sizeof(*octets));
    struct ipm_source *tlv = &draft->source[part - draft->part];
    enum charset set;
    int error = octets ? ipm_source_borrow(part->data, &draft->verbatim, octets) : X4_ENOMEM;

    if (!error)
        error = ipm_verbatim_set(octets, &set);
    if (!error)
        error = ipm_verbatim_text(octets, set, &draft->verbatim, tlv);
    *part = (struct ipm_new_part){.kind = IPM_PART_OTHER, .source = tlv};
    draft->has_verbatim = true;
    return error ? complain(EXIT_USAGE, "%s: %s", path, x4_strerror(error)) : EXIT_DONE;
}

/* A large file is only read while it is sent. Any other is read to its end beforehand, because
 * pipes and the files of /proc do not know their length. Returns NULL for those. */
static const struct ipm_source *open_if_large(struct draft *draft, const char *path)
{
    const size_t n = draft->message.part_count - 1;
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
    if (kind == IPM_PART_TEXT)
        *part = ua_text_part(buf_view(data), UA_FROM_FILE);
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
    delivered = draft->delivered[draft->message.part_count - 1];
    status = submitter->get_entry(submitter->ctl, value, data, delivered);
    *part = (struct ipm_new_part){.data = buf_view(data), .delivered = delivered};
    return status == EXIT_DONE ? check_forwarded(value, part) : status;
}

/* Body parts in the order of the command line. */
static int add_parts(const struct submitter *submitter, struct draft *draft)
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

/* ---- the message ----------------------------------------------------------------------------- */

static bool set_ats(struct draft *draft, const struct submitter *submitter)
{
    const struct args *args = submitter->args;
    const bool is_bulletin = args_option(args, "bulletin") != NULL;
    const char *priority = args_option(args, "ats");
    const struct ua_ats_request request = {.priority = !priority && is_bulletin ? "GG" : priority,
                                           .filing_time = args_option(args, "filing-time"),
                                           .optional_data = args_option(args, "optional-data"),
                                           .is_extended =
                                               is_bulletin || args_option(args, "extended"),
                                           .transfer_priority = args_option(args, "priority"),
                                           .answered = submitter->answered,
                                           .now_ms = clock_wall_ms()};
    struct ua_ats_fault fault = ua_make_ats(&request, &draft->message, &draft->ats);

    if (is_bulletin && draft->message.part_count > 1)
        fault = (struct ua_ats_fault){"bulletin", "the file must be the message's only body part"};
    if (fault.field)
        complain(0, "--%s: %s", fault.field, fault.why);
    return !fault.field;
}

void draft_free(struct draft *draft)
{
    if (!draft)
        return;
    for (size_t i = 0; i < sizeof(draft->people) / sizeof(draft->people[0]); i++)
        free(draft->people[i]);
    for (size_t i = 0; i < UA_PARTS_MAX; i++) {
        buf_free(&draft->data[i]);
        if (draft->file[i])
            fclose(draft->file[i]);
    }
    arena_free(&draft->written);
    arena_free(&draft->verbatim);
    free(draft);
}

struct draft *draft_new(const struct submitter *submitter, int *status)
{
    struct draft *draft = calloc(1, sizeof(*draft));

    if (!draft) {
        *status = complain(EXIT_TEMPORARY, "out of memory");
        return NULL;
    }
    arena_init(&draft->verbatim, UA_ARENA_MAX);
    arena_init(&draft->written, UA_ARENA_MAX);
    draft->args = submitter->args;
    draft->message.quoted_subject = submitter->quoted_subject;
    *status = add_parts(submitter, draft);
    if (*status == EXIT_DONE && !(set_ats(draft, submitter) && set_heading(draft, draft->args)))
        *status = EXIT_USAGE;
    if (*status == EXIT_DONE)
        return draft;
    draft_free(draft);
    return NULL;
}

const char *draft_notified_as(const struct draft *draft)
{
    return requests_of(draft) ? draft->identifier : NULL;
}

int draft_write(struct draft *draft, const char *blind, json_t *envelope, struct ipm_source *out)
{
    const struct ipm_person person = person_of(draft, blind);
    int error;

    arena_reset(&draft->written);
    error = ua_write(&draft->message, blind ? &person : NULL, envelope, &draft->written, out);
    if (draft->has_verbatim)
        json_object_set_new(envelope, "content-type", json_string("p22"));
    if (!error)
        return EXIT_DONE;
    return complain(EXIT_USAGE, "the message cannot be composed: %s%s", x4_strerror(error),
                    error == X4_EINVAL ? " (identifiers are PrintableString, at most 64 characters)"
                                       : "");
}
