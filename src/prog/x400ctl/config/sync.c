/* SPDX-License-Identifier: Apache-2.0 */
/* The command "sync": reads an LDAP directory, imports the entries as CSV, and reports the outcome
 * to x400d. */
#include "prog/x400ctl/config/config.h"

#include "conf/document/document.h"
#include "ldap/people.h"
#include "oraddr/charset.h"

#include <signal.h>

#if WITH_LDAP
enum { DETAIL_MAX = 500 };

/* Reads all entries from a single server, because another replica may be out of date. */
static bool read_directory(const struct ldap_source *source, struct ldap_session *s,
                           struct buf *sheet)
{
    const struct conf_object *top = &source->top;
    const char *file = conf_str(top, "password-file");
    const char *problem = ldap_session_start();
    struct buf text = {.len = 0};
    json_t *skipped = json_array();
    char password[ANSWER_SIZE];
    int error = X4_ENET;

    if (file && !read_text_file(file, &text))
        problem = "cannot read password-file";
    snprintf(password, sizeof(password), "%.*s", SLICE_ARG(text_file_first_line(buf_view(&text))));
    buf_wipe(&text);
    snprintf(s->why, sizeof(s->why), "%s", problem ? problem : "");
    signal(SIGPIPE, SIG_IGN);
    for (size_t i = 0; !problem && error && i < conf_count(top, "servers"); i++) {
        if (i)
            complain(0, "%s; trying the next server", s->why);
        *s = (struct ldap_session){conf_item(top, "servers", i), conf_str(top, "trust-anchors"),
                                   (int)conf_int(top, "timeout")};
        error = ldap_session_open(s, conf_str(top, "bind-dn"), password);
        if (!error)
            error = ldap_source_read(source, s, sheet, skipped);
        ldap_session_close(s);
    }
    for (size_t i = 0; !error && i < json_array_size(skipped); i++)
        complain(0, "%s", json_string_value(json_array_get(skipped, i)));
    json_decref(skipped);
    return !error;
}

static const char *why_withheld(const json_t *answer)
{
    const json_t *worst = json_array_get(json_object_get(answer, "harms"), 0);

    if (x4_json_text_is(worst, "kind", "relinked"))
        return "the entries have new identifiers; to link them to their mailboxes, use --force";
    return "too many addresses or accounts would stop working; if this is intended, use --force";
}

/* Sends the CSV data to x400d. Returns NULL if it was applied, or the reason why not. */
static const char *post_sheet(struct request *r, const struct conf_object *top, struct slice sheet)
{
    const char *withheld;

    request_add(r, "source", conf_str(top, "source"));
    request_add(r, "site", conf_str(top, "site"));
    request_add(r, "comment", arena_printf(&r->ctl->names, "sync of %s", conf_str(top, "source")));
    request_add_option(r, "force");
    if (!send_sheet(r, sheet))
        return x4_json_text_or(r->json, "message", "x400d did not accept the directory data");
    if (!x4_json_flag(r->json, "withheld"))
        return NULL;
    withheld = why_withheld(r->json);
    r->status = complain(EXIT_REFUSED, "nothing was changed: %s", withheld);
    return withheld;
}

/* Adds the skipped and withheld entries to the outcome report, from which x400d raises an alert. */
static void add_findings(struct request *outcome, const json_t *answer)
{
    const json_t *sheet = json_object_get(answer, "sheet");
    const json_t *left_out = json_object_get(sheet, "left-out");
    const json_t *withheld = json_object_get(sheet, "withheld");
    const char *detail =
        json_string_value(json_array_get(json_array_size(withheld) ? withheld : left_out, 0));
    int64_t count = (int64_t)json_array_size(withheld);

    if (x4_json_flag(answer, "withheld")) {
        count = x4_json_int(sheet, "changes");
        detail = x4_json_text(json_array_get(json_object_get(answer, "harms"), 0), "text");
    }
    request_add_int(outcome, "left-out", (int64_t)json_array_size(left_out));
    if (count)
        request_add_int(outcome, "withheld", count);
    if (detail)
        request_add(outcome, "detail",
                    arena_str(&outcome->ctl->names, or_text_head(slice_str(detail), DETAIL_MAX)));
}

static int run(struct ctl *ctl, const struct ldap_source *source)
{
    struct request r = request_begin(ctl, "POST", "/v1/sheet");
    struct request outcome = request_begin(ctl, "POST", "/v1/sources");
    struct ldap_session session;
    const char *failure = session.why;
    struct buf sheet;

    buf_init(&sheet, CONF_FILE_MAX);
    if (read_directory(source, &session, &sheet))
        failure = post_sheet(&r, &source->top, buf_view(&sheet));
    else
        r.status = complain(EXIT_TEMPORARY, "nothing was changed: %s", failure);
    request_add(&outcome, "source", conf_str(&source->top, "source"));
    request_add(&outcome, "failure", failure);
    request_add_int(&outcome, "alarm", conf_int(&source->top, "alarm"));
    add_findings(&outcome, r.json);
    if (!args_option(&ctl->args, "dry-run")) {
        const bool is_reported = request_send(&outcome);

        if (!is_reported && r.status == EXIT_DONE)
            r.status = outcome.status;
    }
    request_end(&outcome);
    buf_free(&sheet);
    return request_end(&r);
}

int cmd_sync(struct ctl *ctl)
{
    struct ldap_source source = {.may_be_empty = args_option(&ctl->args, "force") != NULL};
    struct conf_errors errors;
    int status = EXIT_CONFIG;

    conf_errors_init(&errors, ctl->args.word[0]);
    if (!ldap_source_load(&source, &errors)) {
        conf_errors_print(&errors);
    } else if (args_option(&ctl->args, "forget") && !args_option(&ctl->args, "dry-run")) {
        struct request r = request_begin(ctl, "POST", "/v1/sources?alarm=0");

        request_add(&r, "source", conf_str(&source.top, "source"));
        status = request_show(&r, NULL);
    } else {
        status = run(ctl, &source);
    }
    conf_errors_free(&errors);
    ldap_source_free(&source);
    return status;
}
#else
int cmd_sync(struct ctl *ctl)
{
    return complain(EXIT_REFUSED, "%s: x400ctl was built without LDAP", ctl->args.word[0]);
}
#endif
