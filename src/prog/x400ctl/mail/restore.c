/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl mailbox restore" copies the entries that a mailbox has lost from a second x400d, which
 * runs on a backup. That daemon can open the stores of all releases, in SQLite or PostgreSQL. */
#include "prog/x400ctl/mail/mail.h"

#include "conf/schema/dn.h"
#include "prog/x400ctl/request/bulk.h"
#include "ua/submission.h"

enum { NAMES_MAX = 1024 * 1024 };

struct restore {
    struct ctl backup;
    const char *from, *to; /* the DN of the mailbox in the backup, and in the live MTA */
};

static struct request upload(const struct bulk *b, json_t *record, struct slice content)
{
    const struct restore *restore = b->ctx;
    struct request r = request_begin(b->ctl, "POST", "/v1/mailboxes/entries");

    json_object_set_new(record, "mailbox", json_string(restore->to));
    x4_json_print_new(json_incref(record), &r.json_body);
    buf_u8(&r.json_body, '\n');
    r.upload = (struct upload){UA_SUBMISSION_TYPE, buf_view(&r.json_body), ipm_source_of(&content)};
    bulk_send(&r);
    r.upload = (struct upload){NULL};
    return r;
}

static struct request download(struct restore *restore, const json_t *item, const char *part)
{
    struct request r = mailbox_request(&restore->backup, "GET", restore->from, NULL);

    buf_printf(&r.target, "/%s/%s", x4_json_text_or(item, "id", ""), part);
    bulk_send(&r);
    return r;
}

static struct request restore_item(const struct bulk *b, const json_t *item)
{
    struct request record = download(b->ctx, item, "record");
    struct request content, result;

    if (record.status != EXIT_DONE)
        return record;
    result = content = download(b->ctx, item, "content");
    if (content.status == EXIT_DONE) {
        result = upload(b, record.json, buf_view(&content.content));
        request_end(&content);
    }
    request_end(&record);
    return result;
}

static void select_missing(struct bulk *b, struct restore *restore)
{
    const json_t *live = find_entries(b, b->ctl, restore->to);
    const json_t *saved = find_entries(b, &restore->backup, restore->from);
    json_t *present = keep(b->ctl, json_object());

    JSON_FOR(row, live)
        json_object_set(present, x4_json_text(row, "id"), json_object_get(row, "delivered-ms"));
    JSON_FOR(row, saved) {
        const char *id = x4_json_text_or(row, "id", "");

        if (x4_json_int(present, id) == x4_json_int(row, "delivered-ms")) {
            bulk_skip(b, "still in the mailbox");
            continue;
        }
        bulk_add(b, id, x4_json_int(row, "delivered-ms"), NULL);
        affected_add_entry(&b->affected, row);
    }
}

/* Returns the site of a mailbox, as the API type DirectoryObject, or NULL after a failure. */
static const json_t *fetch_site(struct bulk *b, struct ctl *source, const char *mailbox)
{
    const char *end = mailbox;
    char site[CONF_DN_MAX + 1];

    conf_dn_step(&end); /* the organization */
    conf_dn_step(&end);
    snprintf(site, sizeof(site), "%.*s", (int)(end - mailbox), mailbox);
    return fetch(source, "/v1/objects", site, &b->status);
}

static const json_t *domain_of(const json_t *site)
{
    return json_object_get(json_object_get(site, "object"), "gdi");
}

/* A store has no identifier, but a site cannot be renamed. Two sites may have the same name, for
 * example in two countries. Their domains then differ. */
static bool is_same_site(const json_t *saved, const json_t *live)
{
    if (!conf_dn_equal(x4_json_text_or(saved, "dn", ""), x4_json_text_or(live, "dn", "")))
        return false;
    return !domain_of(saved) || json_equal(domain_of(saved), domain_of(live));
}

static void refuse_other_site(struct bulk *b, struct restore *restore)
{
    const json_t *saved, *live;

    if (b->status != EXIT_DONE || args_option(&b->ctl->args, "force"))
        return;
    saved = fetch_site(b, &restore->backup, restore->from);
    live = fetch_site(b, b->ctl, restore->to);
    if (b->status != EXIT_DONE || is_same_site(saved, live))
        return;
    b->status = complain(EXIT_REFUSED,
                         "the backup is of another site: the name or the domain of its site %s "
                         "differs from that of %s; nothing was restored. Use a backup of this "
                         "site, or --force to copy the other site's mail or if you have changed "
                         "the domain",
                         x4_json_text(saved, "dn"), x4_json_text(live, "dn"));
}

int cmd_mailbox_restore(struct ctl *ctl)
{
    static struct restore restore; /* A struct ctl is large. */
    const struct args *args = &ctl->args;
    const char *target = args_option(args, "to") ? args_option(args, "to") : args->word[0];
    const struct phrase place = phrase_of(" to %s", target);
    struct bulk b = {ctl,        "entry",    "entries",    "Restore",
                     "restored", place.text, restore_item, &restore};
    int status;

    if (!args_option(args, "from-socket"))
        return complain(EXIT_USAGE, "--from-socket is required; to restore from a file, run "
                                    "x400-backup restore-mailbox FILE MAILBOX");
    bulk_begin(&b, "entries");
    restore.to = resolve(ctl, "mailbox", target, &b.status);
    if (b.status != EXIT_DONE)
        return b.status;
    restore.backup = *ctl;
    restore.backup.socket = args_option(args, "from-socket");
    restore.backup.connection = api_connection_new();
    arena_init(&restore.backup.names, NAMES_MAX);
    restore.from = resolve(&restore.backup, "mailbox", args->word[0], &b.status);
    if (b.status == EXIT_REFUSED)
        complain(
            0,
            "specify the name that the mailbox has in the backup, and its current name with --to");
    refuse_other_site(&b, &restore);
    select_missing(&b, &restore);
    x4_json_replace(&ctl->hints, restore.backup.hints); /* The backup is what is searched. */
    status = bulk_run(&b);
    arena_free(&restore.backup.names);
    api_connection_free(&restore.backup.connection);
    return status;
}
