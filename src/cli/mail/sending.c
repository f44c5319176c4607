/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the envelopes that the options of "send" and "probe" describe, and has a message submitted
 * once for its open recipients and once for each blind copy. */
#include "cli/mail/draft.h"

#include "base/words.h"
#include "ipm/source/elements.h"
#include "ua/submission.h"

#include <string.h>

static bool is_probe(const struct args *args)
{
    return strcmp(args->command->name, "probe") == 0;
}

static bool is_option(const struct args *args, size_t i, const char *name)
{
    return i < args->option_count && strcmp(args->option[i].spec->name, name) == 0;
}

/* False after a message. */
static bool alternates_follow_recipients(const struct args *args)
{
    for (size_t i = 0; i < args->option_count; i++) {
        if (!is_option(args, i, "alternate") ||
            (i > 0 && (is_option(args, i - 1, "to") || is_option(args, i - 1, "cc") ||
                       is_option(args, i - 1, "bcc"))))
            continue;
        complain(0, "--alternate must directly follow the %s that it stands in for",
                 is_probe(args) ? "--to" : "--to, --cc or --bcc");
        return false;
    }
    return true;
}

/* address: the very value of an option. */
static json_t *make_recipient(const struct args *args, const char *address,
                              const char *default_report)
{
    const char *report = args_option(args, "report");
    json_t *recipient = ua_recipient(address, report ? report : default_report);

    for (size_t i = 0; i < args->option_count; i++)
        if (args->option[i].value == address && is_option(args, i + 1, "alternate"))
            json_object_set_new(recipient, "alternate", json_string(args->option[i + 1].value));
    return recipient;
}

static void add_recipients(json_t *list, const struct args *args, const char *option,
                           const char *default_report)
{
    const char *address;

    for (size_t n = 0; (address = args_each(args, option, n)); n++)
        json_array_append_new(list, make_recipient(args, address, default_report));
}

static void set_text(json_t *envelope, const char *name, const char *value)
{
    if (value)
        json_object_set_new(envelope, name, json_string(value));
}

static void set_time(json_t *envelope, const struct args *args, const char *option,
                     const char *name)
{
    if (args_option(args, option))
        json_object_set_new(envelope, name, json_integer(args_int(args, option, 0)));
}

static void set_options(json_t *envelope, const struct args *args)
{
    static const struct {
        const char *option, *name;
    } flags[] = {{"allow-default", "alternate-recipient-allowed"},
                 {"no-redirection", "redirection-prohibited"},
                 {"no-lists", "expansion-prohibited"},
                 {"disclose", "disclose-recipients"},
                 {"no-conversion", "conversion-prohibited"},
                 {"no-loss", "conversion-with-loss-prohibited"},
                 {"return-content", "return-content"}};

    for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++)
        if (args_option(args, flags[i].option))
            json_object_set_new(envelope, flags[i].name, json_true());
    set_time(envelope, args, "deferred", "deferred-until-ms");
    set_time(envelope, args, "latest", "latest-delivery-ms");
}

/* What message and probe share, without blind copy recipients, who get envelopes of their own; NULL
 * after a message. A probe is sent for its answer, so its default report is another one. */
static json_t *make_envelope(const struct args *args, const char *default_report)
{
    const char *from = args_option(args, "from");
    json_t *envelope, *recipients;
    bool someone;

    if (!alternates_follow_recipients(args))
        return NULL;
    recipients = json_array();
    add_recipients(recipients, args, "to", default_report);
    add_recipients(recipients, args, "cc", default_report);
    someone = json_array_size(recipients) > 0 || args_option(args, "bcc");
    if (!from || !someone) {
        complain(0, "%s is needed%s",
                 !from            ? "--from"
                 : is_probe(args) ? "at least one --to"
                                  : "at least one --to, --cc or --bcc",
                 from || someone ? "" : ", and at least one --to");
        json_decref(recipients);
        return NULL;
    }
    envelope = json_pack("{s:s, s:o}", "originator", from, "recipients", recipients);
    set_options(envelope, args);
    set_text(envelope, "priority", args_option(args, "priority"));
    set_text(envelope, "content-type", args_option(args, "content-type"));
    set_text(envelope, "content-identifier", args_option(args, "content-id"));
    return envelope;
}

/* A message on its way to several submissions. */
struct sending {
    const struct submitter *submitter;
    json_t *envelope;
    struct draft *draft; /* NULL: --content is sent as it is */
    json_t *sent;        /* the first answer, with the blind copies; NULL: none so far */
};

static void note_sent(struct sending *s, const json_t *answer, const char *blind)
{
    json_t *copies;

    if (!s->sent) {
        s->sent = json_deep_copy(answer);
        return;
    }
    copies = json_object_get(s->sent, "blind-copies");
    if (!copies) {
        copies = json_array();
        json_object_set_new(s->sent, "blind-copies", copies);
    }
    json_array_append_new(copies, json_pack("{s:s, s:s*}", "address", blind, "mts-id",
                                            x4_json_text(answer, "mts-id")));
}

/* One submission: for the recipients of the envelope, or for a blind copy recipient. */
static int send_one(struct sending *s, const char *blind)
{
    struct ipm_source content;
    json_t *answer = NULL;
    int status = s->draft ? draft_write(s->draft, blind, s->envelope, &content) : EXIT_DONE;

    if (status == EXIT_DONE)
        status = s->submitter->submit(s->submitter->ctl, s->envelope, s->draft ? &content : NULL,
                                      &answer);
    if (status == EXIT_DONE)
        note_sent(s, answer, blind);
    json_decref(answer);
    return status;
}

/* One submission for the open recipients, and one for each blind copy. */
static int send_all(struct sending *s)
{
    const struct args *args = s->submitter->args;
    const json_t *open = json_object_get(s->envelope, "recipients");
    int status = json_array_size(open) ? send_one(s, NULL) : EXIT_DONE;
    const char *blind;

    for (size_t n = 0; status == EXIT_DONE && (blind = args_each(args, "bcc", n)); n++) {
        json_object_set_new(s->envelope, "recipients",
                            json_pack("[o]", make_recipient(args, blind, "non-delivery")));
        status = send_one(s, blind);
        if (status != EXIT_DONE && s->sent)
            complain(0, "sent to the previous recipients, but not to %s", blind);
    }
    return status;
}

/* A content as it is has a type, and nothing is composed; else it is the other way round. */
static bool is_consistent(const struct args *args)
{
    static const char *const composing[] = {
        "subject", "text",          "text-file",       "attach",     "bilateral",
        "forward", "forward-entry", "in-reply-to",     "obsoletes",  "related",
        "ats",     "filing-time",   "optional-data",   "extended",   "bulletin",
        "receipt", "non-receipt",   "reply-requested", "importance", "sensitivity"};

    if (!args_option(args, "content")) {
        if (args_option(args, "content-type"))
            complain(0, "--content-type needs --content; a composed message has its own type");
        return !args_option(args, "content-type");
    }
    if (!args_option(args, "content-type")) {
        complain(0, "--content needs --content-type");
        return false;
    }
    for (size_t i = 0; i < sizeof(composing) / sizeof(composing[0]); i++) {
        if (!args_option(args, composing[i]))
            continue;
        complain(0, "--%s cannot be used with --content, which is the whole message", composing[i]);
        return false;
    }
    return true;
}

/* An MTS-APDU (X.411 12.2) begins like an IPM, but its SET is followed by a string or by a SET. */
static bool is_apdu(struct ipm_elements *e, const struct ipm_element *whole)
{
    struct ipm_element part = {0};

    return !ipm_element_next(e, whole, &part) && part.tag == BER_T_SET &&
           !ipm_element_next(e, whole, &part) &&
           (part.tag == BER_T_OCTET_STRING || part.tag == BER_T_SET);
}

/* MTAs pass any content, so only the recipient would find that it is not of its type. A damaged
 * one may be meant, as for a test. A file that cannot be opened is left to the submitter. */
static int check_content(const char *path, const char *type)
{
    FILE *file = words_index("p2|p22|edi|2|22|35", type) >= 0 ? fopen(path, "rbe") : NULL;
    struct ipm_source content;
    struct ipm_elements e = {.source = &content, .patient = true};
    struct ipm_element whole;
    int status = EXIT_DONE;

    if (!file)
        return EXIT_DONE;
    if (!file_source(file, &content))
        status = complain(EXIT_USAGE, "%s: not a file of known length", path);
    else if (ipm_element_only(&e, &whole) ||
             (whole.tag != BER_CONTEXT(0) && whole.tag != BER_CONTEXT(1)))
        complain(0, "warning: %s is no content of type %s, and is sent as it is", path, type);
    else if (is_apdu(&e, &whole))
        status = complain(EXIT_USAGE,
                          "%s has an envelope, as from archive export; --content "
                          "takes a content alone, as from mailbox export",
                          path);
    fclose(file);
    return status;
}

int send_message(const struct submitter *submitter, json_t **sent)
{
    const char *content = args_option(submitter->args, "content");
    struct sending s = {.submitter = submitter};
    int status = EXIT_DONE;

    *sent = NULL;
    if (is_consistent(submitter->args))
        s.envelope = make_envelope(submitter->args, "non-delivery");
    if (!s.envelope)
        return EXIT_USAGE;
    if (content)
        status = check_content(content, args_option(submitter->args, "content-type"));
    else
        s.draft = draft_new(submitter, &status);
    if (status == EXIT_DONE)
        status = send_all(&s);
    if (s.sent && s.draft)
        set_text(s.sent, "ipm", draft_notified_as(s.draft));
    *sent = s.sent;
    draft_free(s.draft);
    json_decref(s.envelope);
    return status;
}

void show_sent_besides(const json_t *sent)
{
    size_t i;
    json_t *copy;

    if (x4_json_text(sent, "ipm"))
        fprintf(stderr, "notifications will be about %s\n", x4_json_text(sent, "ipm"));
    json_array_foreach(json_object_get(sent, "blind-copies"), i, copy)
        print_line(stderr, "blind copy for %s: %s", x4_json_text_or(copy, "address", ""),
                   x4_json_text_or(copy, "mts-id", ""));
}

/* The probe stands for a message that would be composed here. */
static void set_information_types(json_t *envelope, const struct args *args)
{
    json_t *list = args_option(args, "information-type") ? json_array() : NULL;
    const char *type;

    if (!list)
        return;
    for (size_t n = 0; (type = args_each(args, "information-type", n)); n++)
        json_array_append_new(list, json_string(type));
    json_object_set_new(envelope, "encoded-information-types", list);
    json_object_set_new(envelope, "composed", json_true());
}

json_t *probe_envelope(const struct args *args)
{
    json_t *envelope = make_envelope(args, "delivery");
    const int64_t length = args_int(args, "length", -1);

    if (!envelope)
        return NULL;
    if (length >= 0)
        json_object_set_new(envelope, "content-length", json_integer(length));
    set_information_types(envelope, args);
    return envelope;
}
