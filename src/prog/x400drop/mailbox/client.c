/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of a mailbox client that both back ends share. */
#include "prog/x400drop/mailbox/mailbox.h"

void client_init(struct client *client, struct context *context, const struct provider *provider)
{
    *client = (struct client){.backend = provider->settings.json ? &remote_backend : &local_backend,
                              .context = context,
                              .provider = provider};
}

void client_free(struct client *client)
{
    client->backend->disconnect(client);
    x4_json_replace(&client->mailbox, NULL);
    x4_json_replace(&client->remote.denial, NULL);
}

int mailbox_each_entry(struct drop *d, int64_t after, entry_visit_fn *visit, void *ctx)
{
    bool has_more = true;
    int error = X4_OK;

    while (!error && has_more) {
        json_t *page;

        error = d->client->backend->list(d->client, after, &page, &has_more);
        for (size_t i = 0; !error && i < json_array_size(page); i++) {
            after = x4_json_int(json_array_get(page, i), "entry");
            error = visit(d, json_array_get(page, i), ctx);
        }
        json_decref(page);
    }
    return error;
}

bool listed_is_unfetched(const json_t *listed)
{
    return x4_json_text_is(listed, "status", "new") || x4_json_text_is(listed, "status", "listed");
}

bool client_keeps_waiting(void *client)
{
    const struct client *c = client;

    return !c->on_progress || c->on_progress(c->owner);
}

static int report_progress(struct client *client)
{
    if (!client_keeps_waiting(client))
        return context_fail(client->context, X4_EBUSY, "x400drop was stopped");
    return X4_OK;
}

void fetch_set_error(struct context *context, struct fetch *f, int error)
{
    if (f->error || !error)
        return;
    f->error = error;
    f->failure = context->failure;
}

int fetch_append(struct client *client, struct fetch *f, struct slice octets)
{
    struct context *context = client->context;

    f->length += octets.len;
    fetch_set_error(context, f, report_progress(client));
    if (!f->error)
        fetch_set_error(context, f, file_append(context, f->fd, octets));
    return f->error;
}

struct upload {
    struct client *client;
    const struct outgoing_message *message;
    int error;
    struct failure failure;
};

static int read_for_upload(void *upload, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct upload *u = upload;
    const struct outgoing_message *message = u->message;

    *got = len;
    u->error = report_progress(u->client);
    if (!u->error && message->before_block)
        u->error = message->before_block(u->client, message->ctx);
    if (!u->error && ipm_source_read(&message->content, offset, to, len))
        u->error = context_fail(u->client->context, X4_EIO, "the file cannot be read");
    if (!u->error && offset + len == message->content.len)
        u->error = message->before_end(u->client, message->ctx);
    if (u->error)
        u->failure = u->client->context->failure;
    return u->error;
}

/* If we abort the upload ourselves, report our own error rather than the broken connection. */
int client_submit(struct client *client, struct outgoing_message *message)
{
    struct upload u = {client, message};
    const struct ipm_source content = {read_for_upload, &u, message->content.len};
    const int error = client->backend->submit(client, message, &content);

    if (u.error)
        return context_fail_with(client->context, u.error, u.failure);
    return error;
}
