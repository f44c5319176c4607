/* SPDX-License-Identifier: Apache-2.0 */
/* send, probe. */
#include "prog/x400ctl/mail/mail.h"

#include "base/error.h"
#include "mts/identifier_text.h"
#include "ua/submission.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { CONTENT_MAX = 2040 * 1024 * 1024 };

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
                 args->command->run == cmd_probe ? "--to" : "--to, --cc or --bcc");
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
        json_object_set_new(envelope, name, json_integer(args_time(args, option)));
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
                 !from                             ? "--from"
                 : args->command->run == cmd_probe ? "at least one --to"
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

/* A script gets the identifier alone on standard output; those of blind copies are told
 * beside it. */
static void show_submitted(const json_t *json)
{
    const char *mts_id = x4_json_text_or(json, "mts-id", "?");
    size_t i;
    json_t *copy;

    if (output_is_for_people())
        print_line(stdout, "Submitted; x400ctl track %.*s shows its way",
                   SLICE_ARG(mts_identifier_local_text(slice_str(mts_id))));
    else
        print_line(stdout, "%s", mts_id);
    if (x4_json_text(json, "ipm"))
        fprintf(stderr, "notifications will be about %s\n", x4_json_text(json, "ipm"));
    json_array_foreach(json_object_get(json, "blind-copies"), i, copy)
        print_line(stderr, "blind copy for %s: %s", x4_json_text_or(copy, "address", ""),
                   x4_json_text_or(copy, "mts-id", ""));
}

/* The envelope as the first line, then the content. */
static void submit(struct request *r, json_t *envelope)
{
    const int64_t length = r->upload.file ? r->upload.file_len : (int64_t)r->upload.body.len;
    struct buf line;
    int error;

    buf_init(&line, CONTENT_MAX);
    error = ua_envelope_line(envelope, length, &line);
    r->upload.content_type = UA_SUBMISSION_TYPE;
    r->upload.head = buf_view(&line);
    if (error)
        r->status = complain(EXIT_TEMPORARY, "%s", x4_strerror(error));
    request_send(r);
    buf_free(&line);
}

static void submit_file(struct request *r, json_t *envelope, const char *path)
{
    FILE *file = fopen(path, "rbe");
    struct stat st;

    if (!file || fstat(fileno(file), &st) != 0 || !S_ISREG(st.st_mode)) {
        r->status = complain(EXIT_USAGE, "%s: %s", path,
                             file ? "not a file of known length" : strerror(errno));
    } else {
        r->upload = (struct upload){.file = file, .file_len = st.st_size};
        submit(r, envelope);
    }
    if (file)
        fclose(file);
}

static void submit_draft(struct request *r, json_t *envelope, struct draft *draft,
                         const char *blind)
{
    struct buf content;

    buf_init(&content, CONTENT_MAX);
    r->status = draft_write(draft, blind, envelope, &content);
    r->upload.body = buf_view(&content);
    if (r->status == EXIT_DONE)
        submit(r, envelope);
    buf_free(&content);
}

/* A message on its way to several submissions. */
struct sending {
    struct ctl *ctl;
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
    struct request r = request_begin(s->ctl, "POST", "/v1/messages");

    if (s->draft)
        submit_draft(&r, s->envelope, s->draft, blind);
    else
        submit_file(&r, s->envelope, args_option(&s->ctl->args, "content"));
    if (r.status == EXIT_DONE)
        note_sent(s, r.json, blind);
    return request_end(&r);
}

/* One submission for the open recipients, and one for each blind copy. */
static int send_all(struct sending *s)
{
    const struct args *args = &s->ctl->args;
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
    static const char *const composing[] = {"subject",   "text",    "text-file",     "attach",
                                            "bilateral", "forward", "forward-entry", "in-reply-to",
                                            "obsoletes", "related"};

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

int cmd_send(struct ctl *ctl)
{
    struct sending s = {.ctl = ctl};
    int status = EXIT_DONE;

    if (is_consistent(&ctl->args))
        s.envelope = make_envelope(&ctl->args, "non-delivery");
    if (!s.envelope)
        return EXIT_USAGE;
    if (!args_option(&ctl->args, "content"))
        s.draft = draft_new(ctl, &status);
    if (status == EXIT_DONE)
        status = send_all(&s);
    if (s.sent && s.draft)
        set_text(s.sent, "ipm", draft_notified_as(s.draft));
    if (s.sent)
        print_result(ctl, s.sent, show_submitted);
    json_decref(s.sent);
    draft_free(s.draft);
    json_decref(s.envelope);
    return status;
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

int cmd_probe(struct ctl *ctl)
{
    json_t *envelope = make_envelope(&ctl->args, "delivery");
    int64_t length = args_int(&ctl->args, "length", -1);
    struct request r;

    if (!envelope)
        return EXIT_USAGE;
    if (length >= 0)
        json_object_set_new(envelope, "content-length", json_integer(length));
    set_information_types(envelope, &ctl->args);
    r = request_begin(ctl, "POST", "/v1/probes");
    request_set_json(&r, envelope);
    return request_show(&r, show_submitted);
}
