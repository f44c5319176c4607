/* SPDX-License-Identifier: Apache-2.0 */
/* From the Internet to X.400: what to answer to MAIL, to RCPT, and after the data. */
#pragma once

#include "gateway/spool.h"
#include "smtp/envelope.h"

enum inbound_stage {
    INBOUND_OFFERED,    /* the mail is only being offered to the mail server */
    INBOUND_QUEUED,     /* it is in that server's queue */
    INBOUND_BACKLOGGED, /* and follows another one over the same connection */
};

struct smtp_reply inbound_check_sender(const struct gateway *g, const char *reverse_path);

struct inbound_answer {
    struct smtp_reply reply;
    /* It is a refusal, but a queued mail may be a repetition that the recipient got while that was
     * still possible. Only its data tell, so the reply is for inbound_pass(). */
    bool after_data;
};

/* It also refuses a sender whom inbound_check_sender() would. */
struct inbound_answer inbound_check_recipient(const struct gateway *g, const char *reverse_path,
                                              const char *recipient, enum inbound_stage stage);
/* Converts the message and gives it to the MTA. verdicts: one for each recipient, all zeros.
 * refusals: NULL, or as many; one with a code is the verdict unless the mail is a repetition. */
void inbound_pass(const struct gateway *g, const struct smtp_envelope *envelope, struct spool *data,
                  const struct smtp_reply *refusals, struct smtp_reply *verdicts);
