/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a request to send a message into the input for the sandbox that composes it. A sandbox
 * cannot ask x400d, so the sender, the recipients' names, and the entry to answer or forward are
 * looked up here. The functions send an error reply when they fail. */
#pragma once

#include "prog/x400-admin/mail/mail.h"
#include "prog/x400-admin/mail/sandbox_job.h"

struct draft {
    struct job job;
    json_t *form;                    /* see ua/form.h */
    json_t *blind_recipients;        /* as the request has them; may be NULL */
    size_t copies;                   /* the number of submissions */
    struct slice files;              /* the attachments' octets, in request->body */
    struct buf line;                 /* the completed form as text */
    char forwarded[ENTRY_PATH_TEXT]; /* the entry to forward; empty if there is none */
};

/* Parses the body, which it may replace, and selects the sender. draft_free() must follow in any
 * case. */
bool draft_read(struct request *request, struct draft *draft);
/* Computes a digest of the form and the files that ignores the order and spacing of the JSON. Call
 * it before draft_complete(). Returns false, without a reply, if there is no usable form. */
bool draft_digest(const struct draft *draft, char digest[DIGEST_TEXT]);
/* Looks up everything else, and sets draft->line. */
bool draft_complete(struct request *request, struct draft *draft);
void draft_free(struct draft *draft);
