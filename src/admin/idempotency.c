/* SPDX-License-Identifier: Apache-2.0 */
/* The header Idempotency-Key: a submission that is repeated because its answer was lost gets that
 * answer, and sends nothing. Keys belong to a user. The newest are kept, in memory. */
#include "admin/admin_internal.h"
#include "base/error.h"

#include <stdio.h>

enum { KEYS_KEPT = 4096, KEY_MAX = 128, NAME_SIZE = ADMIN_USER_MAX + KEY_MAX + 2 };

static const char *key_of(const struct request *request)
{
    return MHD_lookup_connection_value(request->reply.connection, MHD_HEADER_KIND,
                                       "Idempotency-Key");
}

/* FNV-1a: it only has to notice a client's mistake. */
static int add_to_digest(const char *text, size_t len, void *ctx)
{
    uint64_t digest = *(uint64_t *)ctx;

    for (size_t i = 0; i < len; i++)
        digest = (digest ^ (uint8_t)text[i]) * UINT64_C(0x100000001b3);
    *(uint64_t *)ctx = digest;
    return 0;
}

void admin_key_note_envelope(struct request *request, const json_t *envelope)
{
    /* A probe is not its message. */
    request->digest = UINT64_C(0xcbf29ce484222325) + request->route->body;
    if (key_of(request))
        json_dump_callback(envelope, add_to_digest, &request->digest, JSON_SORT_KEYS);
}

void admin_key_note_content(struct request *request, struct slice octets)
{
    if (key_of(request))
        add_to_digest((const char *)octets.p, octets.len, &request->digest);
}

static void answer_again(struct request *request, const json_t *first)
{
    json_t *answer = json_object_get(first, "answer");

    if (json_integer_value(json_object_get(first, "digest")) != (json_int_t)request->digest)
        admin_reply_error(&request->reply, X4_EEXIST,
                          "this Idempotency-Key was used with another envelope or content");
    else if (!answer)
        admin_reply_error(&request->reply, X4_EBUSY,
                          "the first request with this Idempotency-Key has not ended yet");
    else
        admin_reply_json(&request->reply, json_incref(answer));
}

bool admin_key_claim(struct request *request)
{
    struct admin *admin = request->reply.admin;
    const char *key = key_of(request);
    char name[NAME_SIZE];

    if (!key)
        return true;
    snprintf(name, sizeof(name), "%s\n%s", request->reply.user, key);
    if (!*key || strlen(key) > KEY_MAX) {
        admin_reply_error(&request->reply, X4_EINVAL, "Idempotency-Key: must have 1 to %d octets",
                          KEY_MAX);
        return false;
    }
    if (json_object_size(json_object_get(admin->keys, name))) {
        answer_again(request, json_object_get(admin->keys, name));
        return false;
    }
    if (!admin->keys)
        admin->keys = json_object();
    if (json_object_size(admin->keys) == KEYS_KEPT)
        json_object_del(admin->keys, json_object_iter_key(json_object_iter(admin->keys)));
    request->claim = json_pack("{s:I}", "digest", (json_int_t)request->digest);
    if (json_object_set_nocheck(admin->keys, name, request->claim) == 0)
        return true;
    admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
    return false;
}

void admin_key_settle(struct request *request, json_t *answer)
{
    if (answer)
        json_object_set(request->claim, "answer", answer);
    else
        json_object_clear(request->claim); /* nothing was sent, so the key is free again */
    json_decref(request->claim);
    request->claim = NULL;
}
