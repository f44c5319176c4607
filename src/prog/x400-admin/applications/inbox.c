/* SPDX-License-Identifier: Apache-2.0 */
/* The handlers with which an application receives mail. Only a deletion removes an entry, so a
 * client that crashes earlier finds the entry again. */
#include "prog/x400-admin/applications/applications.h"

#include "base/scan.h"
#include "base/units.h"
#include "prog/x400-admin/http/bearer.h"
#include "prog/x400-admin/http/http.h"
#include "prog/x400-admin/mail/mail.h"
#include "prog/x400-admin/mail/sandbox_job.h"
#include "prog/x400-admin/proxy/proxy.h"
#include "prog/x400-admin/upstream/mail_waiters.h"

#include <stdlib.h>

enum { ABANDON_CHECK_MS = 500 };

/* Returns true if there may be new mail, and false if the request should wait no longer. */
static bool wait_for_mail(struct request *r, struct mail_waiter *waiter, int64_t until_ms)
{
    while (clock_ms() < until_ms && !request_is_abandoned(r)) {
        const int64_t next_check_ms = clock_ms() + ABANDON_CHECK_MS;

        if (mail_waiter_wait(waiter, next_check_ms < until_ms ? next_check_ms : until_ms))
            return true;
    }
    return false;
}

/* Replies with the list, unless it is empty and new mail may have arrived before until_ms. */
static void list_or_wait(struct request *r, int64_t until_ms)
{
    const struct api_request listing = {"GET", "/v1/mailboxes", r->person.mailbox, "/new",
                                        .parameters = {{"after", request_parameter(r, "after")},
                                                       {"limit", request_parameter(r, "limit")}}};
    struct mail_waiter waiter;
    json_t *page;
    bool is_empty;

    mail_waiter_begin(&waiter, r->console->waiters, r->person.mailbox);
    page = job_fetch_json(r, listing);
    is_empty = json_array_size(json_object_get(page, "items")) == 0;
    if (page && !(is_empty && wait_for_mail(r, &waiter, until_ms)))
        reply_json(r, 200, json_incref(page));
    mail_waiter_end(&waiter);
    json_decref(page);
}

/* During a wait, the token may have been revoked, or the mailbox renamed or replaced. */
static bool is_still_allowed(struct request *r)
{
    if (!(r->token ? bearer_authenticate(r) : validate_session(r)))
        return false;
    return select_mailbox(r, "mailbox", request_parameter(r, "mailbox"), NULL);
}

void mail_list(struct request *r, const char *entry)
{
    const char *wait_s = request_parameter(r, "wait");
    const int64_t until_ms = clock_ms() + (wait_s ? strtoll(wait_s, NULL, 10) : 0) * SECOND_MS;

    (void)entry;
    /* The waits of applications are limited by the number of their connections. */
    if (wait_s && !r->token) {
        r->slot = limiter_acquire(&r->console->streams, r->person.account);
        if (!r->slot) {
            reply_busy(r, "waiting requests");
            return;
        }
    }
    do
        list_or_wait(r, until_ms);
    while (!r->status && is_still_allowed(r));
}

void mail_get(struct request *r, const char *entry)
{
    json_t *decoded = decode_entry(r, entry);

    if (decoded)
        reply_json(r, 200, decoded);
}

void mail_get_part(struct request *r, const char *entry)
{
    decode_entry_part(r, entry, request_parameter(r, "path"));
}

static void relay(struct request *r, const char *method, const char *entry, const char *suffix)
{
    if (proxy_open(r, (struct api_request){method, "", entry, suffix}))
        proxy_answer(r);
}

/* A slow download keeps its connection to x400d, so only a few may run at once. */
void mail_get_content(struct request *r, const char *entry)
{
    if (request_reserve_download(r))
        relay(r, "GET", entry, "/content");
    else
        reply_busy(r, "downloads");
}

void mail_send_receipt(struct request *r, const char *entry)
{
    relay(r, "POST", entry, "/receipt");
}

/* Deleting an unread entry could tell its sender that the message was discarded. */
void mail_delete(struct request *r, const char *entry)
{
    if (job_fetch(r, (struct api_request){"POST", "", entry, "/read"}))
        relay(r, "DELETE", entry, NULL);
}
