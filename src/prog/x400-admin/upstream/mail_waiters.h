/* SPDX-License-Identifier: Apache-2.0 */
/* Lets requests wait for new mail without a connection to x400d. One thread follows x400d's stream
 * of delivery notifications, and wakes the requests that wait for the mailbox concerned. A wake-up
 * may be spurious. To miss no entry, begin to wait before listing the mailbox. */
#pragma once

#include "prog/x400-admin/common/common.h"

struct mail_waiter {
    struct list link;
    struct mail_waiters *all;
    uint64_t mailbox_hash;
    pthread_cond_t woken;
    bool is_woken;
};

struct mail_waiters *mail_waiters_new(void);
void mail_waiters_free(struct mail_waiters **all);
/* The thread's function, whose argument is the console. It connects to x400d only when there is a
 * waiter. */
void *follow_deliveries(void *ctx);

void mail_waiter_begin(struct mail_waiter *waiter, struct mail_waiters *all, const char *mailbox);
/* Returns true as soon as the mailbox may have received an entry since mail_waiter_begin(), or
 * false when clock_ms() has reached until_ms. */
bool mail_waiter_wait(struct mail_waiter *waiter, int64_t until_ms);
void mail_waiter_end(struct mail_waiter *waiter);
