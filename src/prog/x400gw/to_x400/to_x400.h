/* SPDX-License-Identifier: Apache-2.0 */
/* From the Internet to X.400: what to answer to MAIL, to RCPT, and after the data. */
#pragma once

#include "gateway/spool.h"
#include "smtp/envelope.h"

enum mail_stage {
    MAIL_OFFERED,    /* the mail is only being offered to the mail server */
    MAIL_QUEUED,     /* it is in that server's queue */
    MAIL_BACKLOGGED, /* and follows another one over the same connection */
};

struct smtp_reply to_x400_check_sender(const struct gateway *g, const char *reverse_path);

struct recipient_answer {
    struct smtp_reply reply;
    /* It is a refusal, but a queued mail may be a repetition that the recipient got while that was
     * still possible. Only its data tell, so the reply is for to_x400_pass(). */
    bool after_data;
};

/* It also refuses a sender whom to_x400_check_sender() would. */
struct recipient_answer to_x400_check_recipient(const struct gateway *g, const char *reverse_path,
                                                const char *recipient, enum mail_stage stage);
/* Converts the message and gives it to the MTA. verdicts: one for each recipient, all zeros.
 * refusals: NULL, or as many; one with a code is the verdict unless the mail is a repetition. */
void to_x400_pass(const struct gateway *g, const struct smtp_envelope *envelope, struct spool *data,
                  const struct smtp_reply *refusals, struct smtp_reply *verdicts);
