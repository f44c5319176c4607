/* SPDX-License-Identifier: Apache-2.0 */
/* Fills in the composer's form from the options of "send" and "probe", and submits each copy of the
 * message. */
#include "cli/mail/draft.h"

#include "base/limits.h"
#include "base/words.h"
#include "ipm/source/elements.h"
#include "mts/content_type.h"
#include "os/clock/clock.h"

#include <errno.h>
#include <string.h>

/* These options apply only if the program composes the content itself. */
#define HEADING_OPTIONS                                                                            \
    "subject|ats|filing-time|optional-data|extended|receipt|non-receipt|reply-requested|"          \
    "importance|sensitivity"
#define ID_OPTIONS   "in-reply-to|obsoletes|related"
#define BODY_OPTIONS "text|text-file|attach|bilateral|forward|forward-entry|bulletin"

static const char envelope_options[] =
    "allow-default=alternate-recipient-allowed|no-redirection=redirection-prohibited|"
    "no-lists=expansion-prohibited|disclose=disclose-recipients|return-content|content-type|"
    "no-conversion=conversion-prohibited|no-loss=conversion-with-loss-prohibited|"
    "deferred=deferred-until-ms|latest=latest-delivery-ms|content-id=content-identifier|"
    "length=content-length|[]information-type=encoded-information-types";

static bool is_encoded_id(const char *base64)
{
    struct arena arena;
    bool is_valid;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is_valid = slice_present(ua_encoded_identifier(base64, &arena));
    arena_free(&arena);
    return is_valid;
}

/* Parses "LOCAL", "LOCAL of ADDRESS" or "... #BASE64". On failure, prints an error and returns
 * NULL. Both LOCAL
 * ("page 1 of 3") and the address (O=Bank of Scotland) can themselves contain " of ". */
static json_t *read_id(const char *option, const char *text)
{
    const char *of = strstr(text, " of ");
    char local[4 * UA_IDENTIFIER_MAX];
    const char *mark = strrchr(text, '#');

    if (mark && is_encoded_id(mark + 1))
        return json_pack("{s:s, s:s}", "local", "", "encoded", mark + 1);
    while (of && !value_is_address(of + 4))
        of = strstr(of + 1, " of ");
    snprintf(local, sizeof(local), "%.*s", of ? (int)(of - text) : (int)strlen(text), text);
    if (*local && ua_is_identifier(local))
        return json_pack("{s:s, s:o*}", "local", local, "address",
                         json_string_nocheck(of ? of + 4 : NULL));
    complain(0,
             "--%s: invalid identifier '%s': expected 1 to %d letters, digits, spaces or "
             "'()+,-./:=?, as shown by mailbox read",
             option, local, UA_IDENTIFIER_MAX);
    return NULL;
}

/* Adds the recipients and message identifiers to the form. On failure, prints an error and returns
 * false. */
static bool put_lists(const struct args *args, json_t *form)
{
    json_t *recipient = NULL; /* set if the previous option was a recipient */

    for (const struct given_option *o = args->option; o < args->option + args->option_count; o++) {
        const char *name = o->spec->name;
        json_t *list = json_object_get(form, name);

        if (strcmp(name, "alternate") == 0 &&
            json_object_set_new(recipient, name, json_string(o->value)))
            return complain(false,
                            "--alternate must directly follow the %s option that it applies to",
                            x4_json_flag(form, "probe") ? "--to" : "--to, --cc or --bcc");
        if (recipient && strcmp(name, "display-name") == 0) { /* Only a reply adds this option. */
            json_object_update_missing_new(form, json_pack("{s:{}}", "names"));
            json_object_set_new(json_object_get(form, "names"), x4_json_text(recipient, "address"),
                                json_string(o->value));
        }
        recipient = NULL;
        if (words_index("to|cc|bcc", name) >= 0) {
            recipient = json_pack("{s:s}", "address", o->value);
            if (json_array_append_new(list, recipient))
                return complain(false, "--%s: not valid UTF-8", name);
        } else if (words_index(ID_OPTIONS, name) >= 0) {
            json_t *id = read_id(name, o->value);
            int error;

            if (json_is_array(list))
                error = json_array_append_new(list, id);
            else
                error = json_object_set_new(form, name, id);
            if (error)
                return false;
        }
    }
    return true;
}

/* Fills in everything except the body. On failure, prints an error and returns false. */
static bool fill_form(const struct args *args, bool is_probe, struct ua_form *form)
{
    const bool is_bulletin = args_option(args, "bulletin") != NULL;

    form->originator = args_option(args, "from");
    form->json = json_pack("{s:[], s:[], s:[], s:[], s:[], s:{}, s:b, s:s*, s:b}", "to", "cc",
                           "bcc", "obsoletes", "related", "envelope", "probe", is_probe, "ats",
                           is_bulletin ? "GG" : NULL, "extended", is_bulletin);
    if (!put_lists(args, form->json) ||
        !args_put(args, "priority|report|" HEADING_OPTIONS, form->json) ||
        !args_put(args, envelope_options, json_object_get(form->json, "envelope")))
        return false;
    if (!form->originator)
        return complain(false, "--from is required%s",
                        ua_form_copies(form) ? "" : ", as is at least one --to");
    if (!ua_form_copies(form))
        return complain(false, "at least one --to%s is required",
                        is_probe ? "" : ", --cc or --bcc");
    return true;
}

static int compose(const struct submitter *submitter, struct draft *draft)
{
    const struct ipm_message *m = &draft->form.message;
    const int status = draft_read_body(submitter, draft);

    if (status != EXIT_DONE)
        return status;
    if (args_option(submitter->args, "bulletin") && m->part_count > 1)
        return complain(EXIT_USAGE, "--bulletin: the file must be the message's only body part");
    draft->form.now_ms = clock_wall_ms();
    if (!ua_form_prepare(&draft->form))
        return complain(EXIT_USAGE, "--%s: %s%s", draft->form.field, draft->form.why,
                        draft->form.needs_extended ? " (add --extended)" : "");
    if (!ua_subject_fits(m->subject))
        complain(0, "--subject: truncated to %d characters", UA_SUBJECT_MAX);
    if (!slice_present(m->quoted_subject) && !ua_subject_is_teletex(m->subject))
        complain(0, "--subject: older user agents will show characters outside T.61 as substitutes "
                    "such as '?'");
    return EXIT_DONE;
}

/* Submits one copy, and adds its answer to *sent. */
static int send_copy(const struct submitter *submitter, const struct draft *draft, size_t copy,
                     json_t **sent)
{
    const char *blind = ua_form_bcc_recipient(&draft->form, copy);
    json_t *envelope = ua_form_envelope(&draft->form, copy);
    json_t *answer = NULL;
    struct ipm_source content = draft->source[0];
    struct arena arena;
    int error = X4_OK;
    int status;

    arena_init(&arena, UA_ARENA_MAX);
    if (!args_option(submitter->args, "content"))
        error = ua_form_content(&draft->form, copy, envelope, &arena, &content);
    if (error)
        status = complain(EXIT_USAGE, "cannot compose the message: %s%s", x4_strerror(error),
                          error == X4_EINVAL
                              ? " (identifiers must be PrintableString, at most 64 characters)"
                              : "");
    else
        status = submitter->submit(submitter->ctl, envelope, &content, &answer);
    if (!*sent) {
        *sent = status == EXIT_DONE ? json_incref(answer) : NULL;
    } else if (status == EXIT_DONE) {
        json_object_update_missing_new(*sent, json_pack("{s:[]}", "blind-copies"));
        json_array_append_new(
            json_object_get(*sent, "blind-copies"),
            json_pack("{s:s, s:s*}", "address", blind, "mts-id", x4_json_text(answer, "mts-id")));
    } else {
        complain(0, "the message was sent to the preceding recipients, but %s to %s",
                 status == EXIT_IN_DOUBT ? "possibly not" : "not", blind);
        if (status == EXIT_NO_DAEMON || status == EXIT_TEMPORARY) /* Scripts would try again. */
            status = EXIT_IN_DOUBT;
    }
    arena_free(&arena);
    json_decref(envelope);
    json_decref(answer);
    return status;
}

/* Checks that --content and --content-type are used together, and without any option that composes
 * a message. */
static bool check_content_options(const struct args *args)
{
    const char *composing = args_any(args, HEADING_OPTIONS "|" ID_OPTIONS "|" BODY_OPTIONS);
    const bool has_content = args_option(args, "content") != NULL;
    const bool has_type = args_option(args, "content-type") != NULL;

    if (!has_content && has_type)
        return complain(false, "--content-type requires --content; the type of a composed message "
                               "is set automatically");
    if (has_content && !has_type)
        return complain(false, "--content requires --content-type");
    if (has_content && composing)
        return complain(false,
                        "--%s cannot be used with --content, which supplies the whole message",
                        composing);
    return true;
}

/* An MTS-APDU (X.411 12.2) begins like an IPM, but its SET is followed by a string or by a SET. */
static bool is_apdu(struct ipm_elements *e, const struct ipm_element *whole)
{
    struct ipm_element part = {0};

    if (ipm_element_next(e, whole, &part) || part.tag != BER_T_SET)
        return false;
    if (ipm_element_next(e, whole, &part))
        return false;
    return part.tag == BER_T_OCTET_STRING || part.tag == BER_T_SET;
}

static bool has_content_tag(const struct ipm_element *element)
{
    return element->tag == BER_CONTEXT(0) || element->tag == BER_CONTEXT(1);
}

/* Opens the --content file as the draft's only source. MTAs relay any content, so without a check
 * here only the recipient would notice a wrong type. Invalid content causes only a warning, because
 * it may be a deliberate test. */
static int open_content(const struct args *args, struct draft *draft)
{
    const char *path = args_option(args, "content");
    const char *type = args_option(args, "content-type");
    const int64_t number = mts_content_type_number_of_text(type ? type : "");
    struct ipm_elements e = {.source = draft->source, .patient = true};
    struct ipm_element whole;

    draft->file[0] = fopen(path, "rbe");
    if (!draft->file[0])
        return complain(EXIT_USAGE, "%s: %s", path, strerror(errno));
    if (!file_source(draft->file[0], draft->source))
        return complain(EXIT_USAGE, "%s: cannot determine the file size", path);
    if (number != MTS_CONTENT_P2 && number != MTS_CONTENT_P22 && number != MTS_CONTENT_EDI)
        return EXIT_DONE;
    if (ipm_element_only(&e, &whole) || !has_content_tag(&whole))
        complain(0, "warning: %s is not valid content of type %s; sending it unchanged", path,
                 type);
    else if (is_apdu(&e, &whole))
        return complain(EXIT_USAGE,
                        "%s includes an envelope (as written by archive export); --content accepts "
                        "only the content (as written by mailbox export)",
                        path);
    return EXIT_DONE;
}

int send_message(const struct submitter *submitter, json_t **sent)
{
    const struct args *args = submitter->args;
    char identifier[UA_IDENTIFIER_MAX + 1];
    struct arena arena;
    struct draft draft = {.form = {.identifier = identifier,
                                   .arena = &arena,
                                   .answered = submitter->answered,
                                   .message.quoted_subject = submitter->quoted_subject}};
    int status = EXIT_USAGE;

    *sent = NULL;
    arena_init(&arena, UA_ARENA_MAX);
    ua_new_identifier(identifier);
    if (check_content_options(args) && fill_form(args, false, &draft.form))
        status =
            args_option(args, "content") ? open_content(args, &draft) : compose(submitter, &draft);
    for (size_t copy = 0; status == EXIT_DONE && copy < ua_form_copies(&draft.form); copy++)
        status = send_copy(submitter, &draft, copy, sent);
    if (ua_form_requests(&draft.form)) /* Notifications will refer to this identifier. */
        json_object_set_new(*sent, "ipm", json_string(identifier));
    draft_free(&draft);
    arena_free(&arena);
    return status;
}

void show_sent_besides(const json_t *sent)
{
    if (x4_json_text(sent, "ipm"))
        fprintf(stderr, "notifications will refer to %s\n", x4_json_text(sent, "ipm"));
    JSON_FOR(copy, json_object_get(sent, "blind-copies"))
        print_line(stderr, "blind copy for %s: %s", x4_json_text_or(copy, "address", ""),
                   x4_json_text_or(copy, "mts-id", ""));
}

json_t *probe_envelope(const struct args *args)
{
    struct ua_form form = {NULL};
    json_t *envelope = fill_form(args, true, &form) ? ua_form_envelope(&form, 0) : NULL;

    json_decref(form.json);
    return envelope;
}
