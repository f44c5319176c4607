/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that create, list and revoke the tokens with which applications use the mail API. */
#include "prog/x400ctl/mail/mail.h"

#include "base/limits.h"

/* A script gets only the token, so that it can redirect the output to a file. */
static void show_created(const json_t *token)
{
    const char *secret = x4_json_text_or(token, "token", "");

    if (!output_is_for_people()) {
        puts(secret);
        return;
    }
    printf("Token %s created. Copy it now, because it cannot be shown again:\n\n%s\n\n",
           x4_json_text_or(token, "name", ""), secret);
    puts("To test it, use the web console's host and port:\n"
         "  curl -H \"Authorization: Bearer $TOKEN\" https://HOST:8443/api/v1/mail/inbox\n"
         "If the console has a self-signed certificate, add --cacert with its certificate.pem.");
    puts("\nTo get an alert if the application stops collecting its mail, run:\n"
         "  x400ctl set MAILBOX collect-alarm=24h");
}

int cmd_token_create(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    struct request r = request_begin(ctl, "POST", "/v1/tokens");
    json_t *mailboxes = json_array();
    json_t *body = json_pack("{s:o}", "mailboxes", mailboxes);

    json_object_set_new(body, "name", json_string(args->word[0]));
    for (size_t i = 1; body && i < args->word_count; i++)
        json_array_append_new(mailboxes,
                              json_string(resolve(ctl, "mailbox", args->word[i], &r.status)));
    if (!args_put(args, "expires=expires-ms", body))
        r.status = EXIT_USAGE;
    request_set_json(&r, body);
    return request_show(&r, show_created);
}

static void add_mailboxes(struct table *table, const json_t *token, const char *member)
{
    struct buf names;

    buf_init(&names, LIMIT_ENVELOPE);
    JSON_FOR_AT(i, mailbox, json_object_get(token, member))
        buf_printf(&names, "%s%s", i ? ", " : "", x4_json_text_or(mailbox, "name", ""));
    table_add(table, buf_cstr(&names));
    buf_free(&names);
}

static void show_tokens(const json_t *tokens)
{
    static const struct column columns[] = {
        {"name", "=TOKEN", table_add_member},       {"id", "=ID", table_add_member},
        {"state", "=STATE", table_add_member},      {"expires-ms", "=EXPIRES", table_add_time},
        {"used-ms", "=USED", table_add_time},       {"used-from", "FROM", table_add_member},
        {"mailboxes", "~MAILBOXES", add_mailboxes}, {NULL}};

    show_list(tokens, columns, "no tokens");
}

int cmd_token_list(struct ctl *ctl)
{
    return get_and_show(ctl, "/v1/tokens", show_tokens);
}

static void show_revoked(const json_t *token)
{
    print_line(stdout, "token %s revoked", x4_json_text_or(token, "name", ""));
}

/* Two tokens can get the same name if they are created at the same moment. */
static bool is_ambiguous(const json_t *tokens, const char *name)
{
    size_t count = 0;

    JSON_FOR(token, tokens)
        count += x4_json_text_is(token, "name", name);
    return count > 1;
}

int cmd_token_revoke(struct ctl *ctl)
{
    const char *name = ctl->args.word[0];
    int status = EXIT_DONE;
    const json_t *tokens = fetch(ctl, "/v1/tokens", NULL, &status);
    const json_t *token = find_item(tokens, "id", name);
    struct request r;

    if (status != EXIT_DONE)
        return status;
    if (!token && is_ambiguous(tokens, name))
        return complain(EXIT_REFUSED,
                        "several tokens have this name; specify an ID from x400ctl token list");
    if (!token)
        token = find_item(tokens, "name", name);
    if (!token)
        return complain(EXIT_REFUSED,
                        "unknown token; specify a name or ID from x400ctl token list");
    r = request_begin(ctl, "DELETE", "/v1/tokens/%s", x4_json_text_or(token, "id", ""));
    r.status = confirm(&ctl->args, "Revoke the token %s? Its application will lose access.", name);
    return request_show(&r, show_revoked);
}
