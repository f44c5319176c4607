/* SPDX-License-Identifier: Apache-2.0 */
/* Wakes the requests that wait for new mail (mail_waiters.h). The format of the notifications is
 * described in management/mailbox/delivery_stream.c. */
#include "prog/x400-admin/upstream/mail_waiters.h"

#include "base/hash.h"
#include "prog/x400-admin/upstream/upstream.h"

#include <stdlib.h>

enum { ANY_MAILBOX = 0, RETRY_MS = 100, SILENCE_S = 60 };

struct mail_waiters {
    pthread_mutex_t lock;
    struct list waiting;
};

struct mail_waiters *mail_waiters_new(void)
{
    struct mail_waiters *all = malloc(sizeof(*all));

    if (!all)
        return NULL;
    pthread_mutex_init(&all->lock, NULL);
    list_init(&all->waiting);
    return all;
}

void mail_waiters_free(struct mail_waiters **all)
{
    free(*all);
    *all = NULL;
}

void mail_waiter_begin(struct mail_waiter *waiter, struct mail_waiters *all, const char *mailbox)
{
    *waiter = (struct mail_waiter){.all = all,
                                   .mailbox_hash = hash_caseless(HASH_START, slice_str(mailbox)),
                                   .woken = PTHREAD_COND_INITIALIZER};
    pthread_mutex_lock(&all->lock);
    list_push_back(&all->waiting, &waiter->link);
    pthread_mutex_unlock(&all->lock);
}

bool mail_waiter_wait(struct mail_waiter *waiter, int64_t until_ms)
{
    bool is_woken;

    pthread_mutex_lock(&waiter->all->lock);
    while (!waiter->is_woken && clock_wait(&waiter->woken, &waiter->all->lock, until_ms))
        continue;
    is_woken = waiter->is_woken;
    pthread_mutex_unlock(&waiter->all->lock);
    return is_woken;
}

void mail_waiter_end(struct mail_waiter *waiter)
{
    pthread_mutex_lock(&waiter->all->lock);
    list_remove(&waiter->link);
    pthread_mutex_unlock(&waiter->all->lock);
    pthread_cond_destroy(&waiter->woken);
}

static void wake(struct mail_waiters *all, uint64_t mailbox_hash)
{
    pthread_mutex_lock(&all->lock);
    LIST_FOR(struct mail_waiter, waiter, &all->waiting, link) {
        if (mailbox_hash != ANY_MAILBOX && mailbox_hash != waiter->mailbox_hash)
            continue;
        waiter->is_woken = true;
        pthread_cond_signal(&waiter->woken);
    }
    pthread_mutex_unlock(&all->lock);
}

static bool has_waiters(struct mail_waiters *all)
{
    bool is_empty;

    pthread_mutex_lock(&all->lock);
    is_empty = list_empty(&all->waiting);
    pthread_mutex_unlock(&all->lock);
    return !is_empty;
}

static void follow(struct console *console)
{
    const struct api_request request = {"GET", "/v1/mailboxes/stream", .patience_s = SILENCE_S};
    struct api_call *call = call_open(console, NULL, request);
    int64_t unused_id;

    while (api_call_status(call) == 200 && !console->stopping) {
        const char *data = api_call_read_event(call, &unused_id);

        if (!data)
            break;
        wake(console->waiters, strtoull(data, NULL, 16));
    }
    api_call_close(&call);
    /* If x400d has stopped, the clients get an error now, and can try another node. */
    wake(console->waiters, ANY_MAILBOX);
}

void *follow_deliveries(void *ctx)
{
    struct console *console = ctx;

    while (poller_sleep(console->poller, clock_ms() + RETRY_MS)) {
        if (has_waiters(console->waiters))
            follow(console);
    }
    return NULL;
}
