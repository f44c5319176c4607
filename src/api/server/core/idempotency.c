/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a client repeat a submission or probe without sending it twice. If the request has the
 * header Idempotency-Key, this file checks the key and computes a digest of the request. The
 * backend stores the digest with the key, and so can tell a repeated request from a different
 * message that wrongly has the same key. */

#include "api/server/core/core.h"
#include "base/error.h"
#include "base/hash.h"

enum { MEMO_MAX = 256 };

const char *admin_reply_key(const struct admin_reply *reply)
{
    return MHD_lookup_connection_value(reply->connection, MHD_HEADER_KIND, "Idempotency-Key");
}

const char *admin_reply_memo(const struct admin_reply *reply)
{
    const char *memo =
        MHD_lookup_connection_value(reply->connection, MHD_HEADER_KIND, "X400-Request-Memo");

    return memo && strlen(memo) <= MEMO_MAX && slice_is_visible(slice_str(memo)) ? memo : NULL;
}

/* x400-admin supplies the digest of the request from which it has composed a message. The message
 * itself may differ in a retry, for example in its filing time. */
uint64_t admin_reply_digest(const struct admin_reply *reply)
{
    const char *supplied =
        MHD_lookup_connection_value(reply->connection, MHD_HEADER_KIND, "X400-Request-Digest");

    if (supplied)
        return hash_octets(HASH_START, slice_str(supplied));
    return ((const struct request *)(const void *)reply)->digest;
}

/* The hash need not be cryptographic, because it only has to notice a mistake of the client. */
static int add_to_digest(const char *text, size_t len, void *ctx)
{
    uint64_t *digest = ctx;

    *digest = hash_octets(*digest, slice_make(text, len));
    return 0;
}

bool admin_digest_envelope(struct request *request, const json_t *envelope)
{
    const char *key = admin_reply_key(&request->reply);

    if (!key)
        return true;
    /* The path is included, so that a probe differs from a message with the same envelope. */
    request->digest = HASH_START;
    add_to_digest(request->route->path, strlen(request->route->path), &request->digest);
    if (!*key || strlen(key) > ADMIN_KEY_MAX)
        admin_reply_error(&request->reply, X4_EINVAL, "Idempotency-Key: must be 1 to %d bytes long",
                          ADMIN_KEY_MAX);
    else if (json_dump_callback(envelope, add_to_digest, &request->digest, JSON_SORT_KEYS))
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
    return !request->reply.finished;
}

bool admin_reply_digest_json(struct admin_reply *reply, const json_t *subject)
{
    return admin_digest_envelope((struct request *)(void *)reply, subject);
}

void admin_digest_content(struct request *request, struct slice octets)
{
    if (admin_reply_key(&request->reply))
        add_to_digest((const char *)octets.p, octets.len, &request->digest);
}
