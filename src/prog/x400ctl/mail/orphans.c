/* SPDX-License-Identifier: Apache-2.0 */
/* The commands for orphans, which are the entries that remain in the store after their mailbox is
 * removed. An operator can list and export them, move them to another mailbox, or delete them. */
#include "prog/x400ctl/mail/mail.h"

#include "prog/x400ctl/request/affected.h"

static void show_orphans(const json_t *json)
{
    static const struct column columns[] = {
        {"id", ">NUMBER", table_add_member},       {"revision", ">REVISION", table_add_member},
        {"entries", ">ENTRIES", table_add_member}, {"unread", ">UNREAD", table_add_member},
        {"mailbox", "MAILBOX", table_add_name},    {NULL}};

    show_list(json, columns, caption("no removed mailbox has left entries"));
}

int cmd_orphans_list(struct ctl *ctl)
{
    struct request r;

    if (ctl->args.word_count == 0)
        return get_and_show(ctl, "/v1/remains", show_orphans);
    r = numbered_request(ctl, "GET", "orphans", "");
    return request_show(&r, show_mailbox_entries);
}

int cmd_orphans_export(struct ctl *ctl)
{
    struct request r = numbered_request(ctl, "GET", "orphans", "");
    const char *format = args_option(&ctl->args, "format");

    if (format && strcmp(format, "ber") != 0)
        return export_as_mail(&r, strcmp(format, "eml") == 0);
    buf_text(&r.target, "/content");
    return with_output(&r, request_download);
}

static void show_given(const json_t *json)
{
    struct buf space;

    print_line(stdout, "given to %s",
               text_with_names(x4_json_text_or(json, "mailbox", ""), &space));
    buf_free(&space);
}

int cmd_orphans_give(struct ctl *ctl)
{
    struct request r = numbered_request(ctl, "POST", "orphans", "/give");

    r.too_long = "the name is too long";
    request_add(&r, "to", resolve(ctl, "mailbox", ctl->args.word[1], &r.status));
    return request_show(&r, show_given);
}

/* The MTA deletes only some of the entries for each request. A request names the orphans by the
 * number of one entry, which it may itself delete, so each answer gives the number for the next
 * request. */
static int delete_all(struct request *r, long long *deleted)
{
    while (request_send(r)) {
        *deleted += x4_json_int(r->json, "removed");
        if (!x4_json_text(r->json, "next"))
            break;
        buf_reset(&r->target);
        buf_printf(&r->target, "/v1/remains/%s", x4_json_text_or(r->json, "next", ""));
    }
    return request_end(r);
}

int delete_orphans(struct ctl *ctl, const char *number, long long *deleted)
{
    struct request r = request_begin(ctl, "DELETE", "/v1/remains/%s", number);

    return delete_all(&r, deleted);
}

static int confirm_orphans(struct ctl *ctl)
{
    struct request r = numbered_request(ctl, "GET", "orphans", "");
    struct affected affected = affected_begin(ctl, "entries");

    if (!request_send(&r))
        return request_end(&r);
    JSON_FOR(entry, r.json)
        affected_add_entry(&affected, entry);
    affected_show(affected_describe(&affected));
    r.status =
        confirm_deletion(&ctl->args, (long long)json_array_size(r.json), "the removed mailbox");
    return request_end(&r);
}

int cmd_orphans_delete(struct ctl *ctl)
{
    struct request r = numbered_request(ctl, "DELETE", "orphans", "");
    long long deleted = 0;
    int status;

    if (r.status == EXIT_DONE && may_ask(&ctl->args))
        r.status = confirm_orphans(ctl);
    status = delete_all(&r, &deleted);
    if (status == EXIT_DONE && ctl->json)
        printf("{\"removed\": %lld}\n", deleted);
    else if (status == EXIT_DONE)
        printf("%lld %s deleted\n", deleted, deleted == 1 ? "entry" : "entries");
    return status;
}
