/* SPDX-License-Identifier: Apache-2.0 */
/* How a request reads the store: fetch (store/fetch.h), then answer.
 *
 * The connection of a request that waits is suspended, so its reply stays valid even if the client
 * has gone. A read that fails, a store that does not answer and an MTA that stops all end the
 * request here, in the same words. So read() returns an error only if the request cannot go on,
 * and leaves a finding like "there is no such row" in its context. */
#pragma once

#include "base/error.h"
#include "management/common/common.h"
#include "store/fetch.h"

/* An answer that needs one read, or several in a row. */
struct control_read {
    int (*read)(struct store *reader, void *ctx); /* on a reading thread */
    /* Exactly one of these two follows on the loop, and takes ctx over. */
    void (*answer)(void *ctx); /* finishes the reply, now or later */
    void (*drop)(void *ctx);   /* the reply has been finished with an error */
    void *ctx;
};
void control_fetch(struct control *c, struct admin_reply *reply, const struct control_read *how);

/* A long answer in JSON: each portion is read when the client has taken the one before. */
struct control_portions {
    int (*read)(struct store *reader, void *ctx); /* on a reading thread */
    /* Appends what has been read, which may be nothing. True: a further portion follows. */
    bool (*print)(void *ctx, struct buf *out);
    void (*drop)(void *ctx); /* at the end, whatever happens */
    void *ctx;
};
/* The answer begins after the first read, so that its failure has a status. A later one breaks the
 * answer off, which the client cannot take for a complete one. */
void control_reply_in_portions(struct control *c, struct admin_reply *reply,
                               const struct control_portions *how);

/* An answer of octets. */
struct control_octets {
    const char *content_type;
    uint64_t length;
    bool ranges; /* as in struct admin_stream */
    /* On a reading thread: exactly len octets from offset on. */
    int (*read)(struct store *reader, void *ctx, uint64_t offset, uint8_t *to, size_t len);
    void (*end)(void *ctx, int error); /* whatever happens; error: of the read that has failed */
    void *ctx;
};
void control_reply_octets(struct control *c, struct admin_reply *reply,
                          const struct control_octets *how);

/* Finishes a reply with the error of a fetch. */
void control_reply_unread(struct admin_reply *reply, int error);
/* Errors that say nothing about what is stored, unlike X4_ENOTFOUND and those of damage. */
static inline bool control_is_unanswered(int error)
{
    return error == X4_EAGAIN || error == X4_ENOMEM;
}

/* An operation that waits for the disk: finishes reply with body, or an error. */
struct control_wait;
struct control_wait *control_wait_new(struct admin_reply *reply, json_t *body);
void control_wait_done(void *wait, int result);
void control_wait_cancel(struct control_wait *wait);
