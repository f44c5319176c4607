/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl leave": removes a mailbox, list or contact and all references to it in one revision, and
 * handles its mail. A mailbox that has entries is not removed until the operator has specified what
 * to do with them. "x400ctl erase" may be run afterwards. */
#include "prog/x400ctl/config/config.h"

#include "cli/output/answer.h"
#include "conf/directory/index/typed_address.h"
#include "conf/schema/dn.h"
#include "prog/x400ctl/mail/mail.h"

static int count_mail_options(const struct args *args)
{
    return (args_option(args, "give-mail-to") != NULL) + (args_option(args, "keep-mail") != NULL) +
           (args_option(args, "delete-mail") != NULL);
}

/* What hangs on the person helps to choose. */
static int ask_for_mail_option(const struct ctl *ctl, const json_t *person)
{
    if (!ctl->json) {
        show_person(person);
        printf("\n");
    }
    return complain(EXIT_REFUSED,
                    "nothing was changed, because %s has mail; add --give-mail-to MAILBOX, "
                    "--keep-mail or --delete-mail",
                    x4_json_text_or(person, "name", ""));
}

/* Deletes the entries that this revision has orphaned. Until they are deleted, reverting the
 * revision would restore them. */
static int delete_mail(struct ctl *ctl, const char *dn, long long revision)
{
    struct request r = request_begin(ctl, "GET", "/v1/remains");
    long long deleted = 0;

    request_send(&r);
    JSON_FOR(orphans, r.json) {
        if (x4_json_int(orphans, "revision") == revision && x4_json_text_is(orphans, "mailbox", dn))
            r.status = delete_orphans(ctl, x4_json_text_or(orphans, "id", ""), &deleted);
    }
    if (r.status != EXIT_DONE)
        complain(
            0, "the mailbox was removed, but some of its entries remain; see x400ctl orphans list");
    else if (!ctl->json)
        print_fact("Old mail", "%lld %s permanently deleted", deleted,
                   deleted == 1 ? "entry was" : "entries were");
    return request_end(&r);
}

static void show_removal(const json_t *json)
{
    const json_t *leaver = json_array_get(json_object_get(json, "changes"), 0);

    print_change_verdict(json, "Removed", "remove", "the %s %s",
                         x4_json_text_or(leaver, "class", "object"), changed_name(leaver));
    show_difference(json, SIZE_MAX);
    show_consequences(json);
}

/* Names the person whom --forward-to has meant. An address speaks for itself. */
static void show_forwarding(struct ctl *ctl, const char *typed, const char *leaver)
{
    int status = EXIT_DONE;
    const char *dn =
        conf_typed_kind(typed) == CONF_TYPED_NAME ? resolve_person(ctl, typed, &status) : NULL;

    print_fact("New mail", "is forwarded to %s until you delete the contact %s",
               dn ? conf_dn_leaf(dn) : typed, leaver);
}

static void show_outcome(struct ctl *ctl, const json_t *person, const char *target)
{
    const long long entries = x4_json_int(person, "entries");
    const char *forward_to = args_option(&ctl->args, "forward-to");

    if (target && entries)
        print_fact("Old mail", "%lld %s now in the mailbox %s", entries,
                   entries == 1 ? "entry is" : "entries are", conf_dn_leaf(target));
    if (forward_to)
        show_forwarding(ctl, forward_to, x4_json_text_or(person, "name", ""));
}

static int send_leave(struct ctl *ctl, const json_t *person)
{
    const struct args *args = &ctl->args;
    const char *dn = x4_json_text_or(person, "dn", "");
    struct request r = request_begin(ctl, "POST", "/v1/people");
    const char *target = resolve(ctl, "mailbox", args_option(args, "give-mail-to"), &r.status);
    json_t *body = json_pack("{s:s*, s:s*}", "give-mail-to", target, "forward-to",
                             args_option(args, "forward-to"));

    if (!body && r.status == EXIT_DONE)
        r.status = complain(EXIT_USAGE, "--forward-to is not UTF-8 text");
    request_append_dn(&r, NULL, dn);
    buf_text(&r.target, "/leave");
    request_set_json(&r, body);
    if (!request_change(&r, show_removal))
        return request_end(&r);
    if (args_option(args, "dry-run") && args_option(args, "delete-mail") && !ctl->json)
        print_fact("Old mail", "would be permanently deleted");
    if (args_option(args, "dry-run"))
        return request_end(&r);
    if (!ctl->json)
        show_outcome(ctl, person, target);
    if (args_option(args, "delete-mail"))
        r.status = delete_mail(ctl, dn, x4_json_int(r.json, "revision"));
    else if (!ctl->json && !target)
        suggest_revert(r.json);
    return request_end(&r);
}

int cmd_leave(struct ctl *ctl)
{
    const int mail_options = count_mail_options(&ctl->args);
    int status = EXIT_DONE;
    const json_t *person;

    if (mail_options > 1)
        return complain(EXIT_USAGE,
                        "--give-mail-to, --keep-mail and --delete-mail are mutually exclusive");
    person = fetch(ctl, "/v1/people", resolve_person(ctl, ctl->args.word[0], &status), &status);
    if (mail_options == 0 && x4_json_int(person, "entries") && !args_option(&ctl->args, "dry-run"))
        return ask_for_mail_option(ctl, person);
    if (person && args_option(&ctl->args, "delete-mail") && !args_option(&ctl->args, "dry-run"))
        status = confirm_deletion(&ctl->args, x4_json_int(person, "entries"),
                                  x4_json_text_or(person, "name", ""));
    return status == EXIT_DONE ? send_leave(ctl, person) : status;
}

static int send_erase(struct ctl *ctl, bool dry_run)
{
    struct request r =
        request_begin(ctl, "POST", "/v1/people/erase%s", dry_run ? "?dry-run=1" : "");

    r.patience_s = 0;
    if (dry_run) /* Only a search can be cancelled without consequences. */
        progress_begin(&r.progress);
    request_add_option(&r, "revision");
    request_set_json(&r, json_pack("{s:s}", "name", ctl->args.word[0]));
    if (request_print(&r, NULL) && !ctl->json) {
        const json_t *stays = json_object_get(r.json, "stays");

        print_line(stdout, "%s %s, who was removed in revision %lld.",
                   dry_run ? "Would erase" : "Erased", x4_json_text_or(r.json, "mailbox", ""),
                   x4_json_int(r.json, "revision"));
        print_fact("Entries", "%lld in the mailbox, %lld in the archive",
                   x4_json_int(r.json, "entries"), x4_json_int(r.json, "archived"));
        print_fact("Tracking", "name, addresses and subjects in %lld records",
                   x4_json_int(r.json, "tracked"));
        JSON_FOR(item, stays)
            print_fact("Stays", "%s", json_string_value(item));
    }
    return request_end(&r);
}

int cmd_erase(struct ctl *ctl)
{
    const bool dry_run = args_option(&ctl->args, "dry-run") != NULL;
    const int status = send_erase(ctl, dry_run || may_ask(&ctl->args));

    if (status != EXIT_DONE || dry_run || !may_ask(&ctl->args))
        return status;
    if (confirm(&ctl->args, "Erase permanently?") != EXIT_DONE)
        return EXIT_REFUSED;
    return send_erase(ctl, false);
}
