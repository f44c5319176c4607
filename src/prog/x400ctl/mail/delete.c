/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl mailbox delete": by entry number, or by filter from one mailbox or from all. */
#include "prog/x400ctl/mail/mail.h"

#include "conf/schema/dn.h"
#include "prog/x400ctl/request/bulk.h"
#include "prog/x400ctl/request/paging.h"

/* An entry that does not exist is reported, but does not prevent the deletion of the others. */
static int confirm_named(struct ctl *ctl)
{
    struct affected affected = affected_begin(ctl, "entries");
    int status = EXIT_DONE;
    const char *mailbox = resolve(ctl, "mailbox", ctl->args.word[0], &status);

    if (status != EXIT_DONE)
        return status;
    for (size_t i = 1; i < ctl->args.word_count; i++) {
        struct request r = mailbox_request(ctl, "GET", mailbox, ctl->args.word[i]);

        if (request_send(&r))
            affected_add_entry(&affected, r.json);
        request_end(&r);
    }
    affected_show(affected_describe(&affected));
    return confirm_deletion(&ctl->args, (long long)ctl->args.word_count - 1, ctl->args.word[0]);
}

static int delete_named(struct ctl *ctl)
{
    const bool has_several_entries = ctl->args.word_count > 2;
    int worst = has_several_entries && may_ask(&ctl->args) ? confirm_named(ctl) : EXIT_DONE;

    if (worst != EXIT_DONE)
        return worst;
    for (size_t i = 1; i < ctl->args.word_count; i++) {
        struct request r = mailbox_request(ctl, "DELETE", ctl->args.word[0], ctl->args.word[i]);

        if (request_print(&r, NULL) && !ctl->json) /* the path has the number of "last", too */
            printf("%s deleted\n", strrchr(request_target(&r), '/') + 1);
        worst = r.status > worst ? r.status : worst;
        request_end(&r);
    }
    return worst;
}

static struct request delete_batch(const struct bulk *b, size_t first, size_t count)
{
    struct request r = request_begin(b->ctl, "POST", "/v1/mailboxes/orders");
    json_t *entries = json_array();

    for (size_t i = first; i < first + count; i++) {
        const json_t *item = json_array_get(b->items, i);

        json_array_append_new(entries,
                              json_pack("{s:s, s:s}", "mailbox", x4_json_text(item, "mailbox"),
                                        "id", x4_json_text(item, "id")));
    }
    request_set_json(&r, json_pack("{s:s, s:o}", "action", "delete", "entries", entries));
    bulk_send(&r);
    return r;
}

json_t *find_entries(struct bulk *b, struct ctl *source, const char *dn)
{
    struct request r;
    json_t *rows = NULL;

    if (b->status != EXIT_DONE)
        return NULL;
    r = mailbox_request(source, "GET", dn, NULL);
    buf_text(&r.target, "/entries");
    if (b->apply_batch == delete_batch)
        request_add(&r, "for-deletion", "1");
    if (request_target(&r))
        rows = bulk_find(b, source, request_target(&r));
    else
        b->status = r.status;
    request_end(&r);
    return rows;
}

/* Filters match parts of names and subjects, so the preview shows what has matched. */
static struct phrase describe_entry(const json_t *row)
{
    const char *sender = x4_json_text_or(row, "originator", "an unknown sender");
    const char *subject = x4_json_text(row, "subject");

    if (x4_json_text_is(row, "kind", "report"))
        return phrase_of("from an MTA: delivery or non-delivery report");
    if (!subject)
        return phrase_of("from %s", sender);
    return phrase_of("from %s: %s", sender, subject);
}

/* place is NULL if there is only one mailbox. */
static void select_in(struct bulk *b, const char *dn, const char *place)
{
    json_t *rows = find_entries(b, b->ctl, dn);

    JSON_FOR(row, rows) {
        const struct phrase group = describe_entry(row);
        json_t *item = bulk_add(b, x4_json_text(row, "id"), x4_json_int(row, "delivered-ms"),
                                place ? group.text : NULL);

        affected_add_entry(&b->affected, row);
        if (place)
            bulk_count_place(b, place);
        json_object_set_new(item, "mailbox", json_string(dn));
    }
    json_array_clear(rows);
}

static int select_in_listed(struct ctl *ctl, json_t *mailbox, void *bulk)
{
    const char *dn = x4_json_text_or(mailbox, "mailbox", "");

    (void)ctl;
    select_in(bulk, dn, phrase_of("in %s", conf_dn_leaf(dn)).text);
    return ((struct bulk *)bulk)->status;
}

/* mailbox is NULL for all mailboxes. */
static int delete_matching(struct ctl *ctl, const char *mailbox)
{
    const struct phrase place = phrase_of(" from %s", mailbox ? mailbox : "these mailboxes");
    struct search in_use = {"/v1/mailboxes/search", "entries>0", .limit = SEARCH_ALL};
    struct bulk b = {ctl,
                     "entry",
                     "entries",
                     "Permanently delete",
                     "deleted",
                     place.text,
                     .apply_batch = delete_batch,
                     .count_name = "removed"};

    bulk_begin(&b, "entries");
    if (mailbox)
        select_in(&b, resolve(ctl, "mailbox", mailbox, &b.status), NULL);
    else if (b.status == EXIT_DONE)
        b.status = search_each(ctl, &in_use, select_in_listed, &b);
    return bulk_run(&b);
}

int cmd_mailbox_delete(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const bool is_for_all = args_option(args, "all-mailboxes") != NULL;
    const bool has_numbers = args->word_count > 1;

    if (is_for_all == (args->word_count > 0))
        return complain(EXIT_USAGE, "specify either a mailbox or --all-mailboxes");
    if (has_numbers && !args_any(args, "filter|dry-run"))
        return delete_named(ctl);
    if (is_for_all && !args_option(args, "filter"))
        return complain(EXIT_USAGE, "--all-mailboxes requires --filter, --subject or --message-id");
    if (has_numbers || !args_option(args, "filter"))
        return complain(EXIT_USAGE, "specify either entry numbers or --filter FILTER [--dry-run]");
    return delete_matching(ctl, is_for_all ? NULL : args->word[0]);
}
