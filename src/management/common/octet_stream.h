/* SPDX-License-Identifier: Apache-2.0 */
/* An answer that is not JSON but stored octets, such as a content or a backup. It may be far larger
 * than memory, so a reading thread fetches each portion when the client has taken the last. */
#pragma once

#include "management/common/task.h"

struct control_octets {
    const char *content_type;
    uint64_t length;
    bool ranges; /* as in struct admin_stream */
    /* On a reading thread: reads exactly len octets from offset on. */
    int (*read)(struct store *reader, void *task, uint64_t offset, uint8_t *to, size_t len);
    task_fn *damaged; /* is called at the end if read() has returned X4_EDAMAGED; may be NULL */
    /* Is called when the answer ends; may be NULL. If the MTA stops, a read may still run then. */
    void (*ended)(void *task, bool is_whole);
};
/* The struct of a task that sends octets begins with this. */
struct sending {
    struct task task;
    /* The rest is for octet_stream.c only. */
    struct control_octets how;
    uint64_t end; /* of what the client has asked for */
    int error;
    bool is_whole;   /* the last octet has been given */
    uint64_t offset; /* of the portion in octets */
    size_t len;
    uint8_t *octets;
};

/* Replies with the octets, and then frees the task. */
void task_send(struct sending *s, const struct control_octets *how);
