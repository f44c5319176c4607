/* SPDX-License-Identifier: Apache-2.0 */
/* Sends a configuration change for any command, and shows the result.
 *
 * On a terminal, a change that has an impact needs confirmation. The request asks x400d to withhold
 * such a change and to respond as for a dry run. After confirmation, the change is sent again on
 * condition that the revision is still the same. If another user has changed the configuration in
 * the meantime, x400d withholds the change again, and the user is asked to confirm its new
 * impact. */
#include "prog/x400ctl/config/config.h"

#include <assert.h>

/* Limits the objects listed before the confirmation prompt, so that they fit on the screen. */
enum { REVIEWED_OBJECTS = 20 };

/* ---- what a removal leaves behind ------------------------------------------------------------ */

static bool leaves_mail_behind(const json_t *answer)
{
    const size_t all_warnings = json_array_size(json_object_get(answer, "warnings"));
    const size_t impact_warnings = json_array_size(json_object_get(answer, "harms"));

    if (!find_item(json_object_get(answer, "changes"), "change", "removed"))
        return false;
    return all_warnings > impact_warnings;
}

/* Uses a dry run to reject a change that would leave queued messages or mailbox entries behind.
 * Impact warnings are ignored here, because they must never stop a script. */
static void refuse_if_mail_is_left(struct request *r)
{
    const size_t len = r->target.len;

    request_add(r, "dry-run", "1");
    if (request_send(r) && leaves_mail_behind(r->json)) {
        JSON_FOR(warning, json_object_get(r->json, "warnings"))
            complain(0, "%s", json_string_value(warning));
        r->status = complain(EXIT_REFUSED, "nothing was changed; use --force to do it anyway");
    }
    r->target.len = len;
}

/* In a site file only the word null removes an object, and in a sheet only Delete. Most have none,
 * and a large one need not be judged twice. UTF-16 has zeros between its letters. */
static bool has_word(struct slice text, struct slice word)
{
    for (size_t i = 0; i < text.len; i++) {
        if (!text.p[i] || slice_starts_with_nocase(slice_from(text, i), word))
            return true;
    }
    return false;
}

/* May the change take objects away, and has nobody said that this is meant? */
static bool is_careless(const struct args *args, const struct upload *upload)
{
    bool may_remove =
        args->command->run == cmd_delete || args->command->run == cmd_revision_revert ||
        args_option(args, "replace") ||
        (args->command->run == cmd_apply && has_word(upload->body, SLICE_LIT("null"))) ||
        (args->command->run == cmd_import && has_word(upload->body, SLICE_LIT("delete")));

    return may_remove && !args_option(args, "force") && !args_option(args, "dry-run");
}

/* ---- asking ---------------------------------------------------------------------------------- */

/* Shows a withheld change and asks whether to apply it. Returns the exit status. */
static int confirm_withheld(const struct ctl *ctl, const json_t *withheld)
{
    show_sheet_report(withheld);
    show_difference(withheld, REVIEWED_OBJECTS);
    show_consequences(withheld);
    return confirm(&ctl->args, "Apply it anyway?");
}

/* Avoids a second evaluation of changes that cannot affect a retention period. */
static bool may_change_retention(const struct request *r)
{
    const struct args *args = &r->ctl->args;

    return args->command->run == cmd_revision_revert || args->command->run == cmd_apply ||
           has_word(r->upload.body, SLICE_LIT("retention"));
}

/* Removes the warnings that the user has just confirmed from a response. */
static void drop_accepted(json_t *answer, const json_t *withheld)
{
    json_t *accepted = json_object();
    json_t *rest = json_array();

    JSON_FOR(warning, json_object_get(withheld, "warnings"))
        json_object_set(accepted, json_string_value(warning), json_true());
    JSON_FOR(warning, json_object_get(answer, "warnings")) {
        if (!json_object_get(accepted, json_string_value(warning)))
            json_array_append(rest, warning);
    }
    json_object_set_new(answer, "warnings", rest);
    json_object_del(answer, "harms");
    json_object_del(answer, "rule-previews");
    json_object_del(answer, "not-reverted");
    json_decref(accepted);
}

/* With --delete-mail, drops x400d's warning about entries that are left behind, because they are
 * about to be deleted. */
static bool send_once(struct request *r)
{
    const bool is_sent = request_send(r);
    json_t *warnings =
        args_option(&r->ctl->args, "delete-mail") ? json_object_get(r->json, "warnings") : NULL;

    for (size_t i = json_array_size(warnings); i-- > 0;)
        if (find_item(json_object_get(r->json, "left-behind"), NULL,
                      json_string_value(json_array_get(warnings, i))))
            json_array_remove(warnings, i);
    if (warnings)
        json_object_del(r->json, "left-behind");
    return is_sent;
}

/* Resends the change until it is applied or cancelled. Returns true if the user was prompted. */
static bool send_and_ask(struct request *r)
{
    const size_t len = r->target.len;
    json_t *withheld = NULL;

    if (may_change_retention(r))
        show_retention_losses(r);
    request_add(r, "if-no-impact", "1");
    while (send_once(r) && x4_json_flag(r->json, "withheld")) {
        if (withheld)
            printf("The configuration has changed in the meantime. Your change would now be:\n");
        withheld = keep(r->ctl, json_incref(r->json));
        r->status = confirm_withheld(r->ctl, withheld);
        r->target.len = len;
        request_add_int(r, "if-revision", x4_json_int(withheld, "revision"));
    }
    if (withheld && r->status == EXIT_DONE)
        drop_accepted(r->json, withheld);
    return withheld != NULL;
}

/* Implements --if-no-impact. A dry run with an impact fails too, as the real run would. */
static void send_unless_risky(struct request *r)
{
    request_add(r, "if-no-impact", "1");
    if (!send_once(r) || !json_object_get(r->json, "harms"))
        return;
    JSON_FOR(warning, json_object_get(r->json, "harms"))
        complain(0, "%s", x4_json_text_or(warning, "text", ""));
    r->status = complain(EXIT_REFUSED, "nothing was changed, because of --if-no-impact");
}

/* After a question the difference is still on the screen. */
static void show_applied(const json_t *json)
{
    if (json_array_size(json_object_get(json, "changes")) == 0)
        print_no_change("");
    else
        print_change_verdict(json, "Applied", "apply", "as revision %lld",
                             x4_json_int(json, "revision"));
    show_consequences(json);
    suggest_revert(json);
}

bool request_change(struct request *r, show_fn *show)
{
    const struct ctl *ctl = r->ctl;

    assert(!r->upload.rest.len);
    r->too_long = "the name is too long";
    if (is_careless(&ctl->args, &r->upload))
        refuse_if_mail_is_left(r);
    request_add_option(r, "dry-run");
    request_add_option(r, "comment");
    if (args_option(&ctl->args, "if-no-impact")) {
        send_unless_risky(r);
    } else if (!may_ask(&ctl->args) || ctl->args.command->run == cmd_sync ||
               args_option(&ctl->args, "dry-run")) {
        send_once(r);
    } else if (send_and_ask(r)) {
        /* The prompt has already shown the diff. */
        if (show == show_changes || json_object_get(r->json, "sheet"))
            show = show_applied;
    }
    if (r->status != EXIT_DONE)
        return false;
    if (!ctl->json && args_option(&ctl->args, "dry-run"))
        json_object_set_new(r->json, "dry-run", json_true());
    print_result(ctl, r->json, show);
    if (x4_json_flag(r->json, "dry-run"))
        printf("(dry run: nothing was changed)\n");
    return true;
}

int send_change(struct request *r)
{
    request_change(r, show_changes);
    return request_end(r);
}
