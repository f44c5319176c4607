/* SPDX-License-Identifier: Apache-2.0 */
/* remains list, export, give, delete: the entries of mailboxes that were removed. */
#include "prog/x400ctl/mail/mail.h"

/* The path of the command's first word, between these two. False after a message. */
static bool path_of(const struct ctl *ctl, const char *before, const char *behind,
                    char out[PATH_MAX_LEN])
{
    const char *number = ctl->args.word[0];

    if (!value_is_id(number)) {
        complain(0, "'%s' is not a number of remains list", number);
        return false;
    }
    snprintf(out, PATH_MAX_LEN, "%s/v1/remains/%s%s", before, number, behind);
    return true;
}

static void show_remains(const json_t *json)
{
    struct table table;
    size_t i;
    json_t *r;

    table_begin(&table, ">NUMBER|>REVISION|>ENTRIES|>UNREAD|MAILBOX");
    json_array_foreach(json, i, r)
    {
        table_add(&table, text_member(r, "id"));
        table_add_member(&table, r, "revision");
        table_add_member(&table, r, "entries");
        table_add_member(&table, r, "unread");
        table_add_member(&table, r, "mailbox");
    }
    table_end(&table, "no removed mailbox has left entries");
}

int cmd_remains_list(struct ctl *ctl)
{
    char path[PATH_MAX_LEN];

    if (ctl->args.word_count == 0)
        return get_and_show(ctl, "/v1/remains", show_remains);
    return path_of(ctl, "", "", path) ? get_and_show(ctl, path, show_mailbox_entries) : EXIT_USAGE;
}

static int export_to(struct ctl *ctl, FILE *to)
{
    char path[PATH_MAX_LEN];

    return path_of(ctl, "", "/content", path) ? api_download(ctl, path, to) : EXIT_USAGE;
}

int cmd_remains_export(struct ctl *ctl)
{
    return with_output(ctl, export_to);
}

static void show_given(const json_t *json)
{
    printf("given to ");
    print_safe(stdout, text_member(json, "mailbox"));
    printf("\n");
}

int cmd_remains_give(struct ctl *ctl)
{
    struct answer answer = {.status = 0};
    struct buf dn, request;
    char path[PATH_MAX_LEN];
    int status = EXIT_USAGE;

    buf_init(&dn, PATH_MAX_LEN);
    buf_init(&request, PATH_MAX_LEN);
    if (path_of(ctl, "POST ", "/give", path) &&
        resolve_mailbox(ctl, ctl->args.word[1], &dn, &status)) {
        buf_text(&request, path);
        api_add_parameter(&request, "to", buf_cstr(&dn));
        status = buf_cstr(&request) ? api(ctl, buf_cstr(&request), NULL, &answer)
                                    : complain(EXIT_USAGE, "the name is too long");
    }
    if (status == EXIT_DONE)
        finish(ctl, answer.json, show_given);
    answer_free(&answer);
    buf_free(&request);
    buf_free(&dn);
    return status;
}

/* The entry that was named may go before the last one, and then stands for nothing any more. */
static int delete_all(struct ctl *ctl, char request[PATH_MAX_LEN], long long *deleted)
{
    struct answer page = {.status = 0};
    int status;

    do {
        answer_free(&page);
        status = api(ctl, request, NULL, &page);
        *deleted += int_member(page.json, "removed");
        if (text_member(page.json, "next"))
            snprintf(request, PATH_MAX_LEN, "DELETE /v1/remains/%s",
                     text_member(page.json, "next"));
    } while (status == EXIT_DONE && text_member(page.json, "next"));
    answer_free(&page);
    return status;
}

int cmd_remains_delete(struct ctl *ctl)
{
    char request[PATH_MAX_LEN];
    long long deleted = 0;
    const int status =
        path_of(ctl, "DELETE ", "", request) ? delete_all(ctl, request, &deleted) : EXIT_USAGE;

    if (status == EXIT_DONE && ctl->json)
        printf("{\"removed\": %lld}\n", deleted);
    else if (status == EXIT_DONE)
        printf("%lld %s deleted\n", deleted, deleted == 1 ? "entry" : "entries");
    return status;
}
