/* SPDX-License-Identifier: Apache-2.0 */
/* From the Internet to X.400: what to answer to MAIL, to RCPT, and after the data. */
#pragma once

#include "prog/x400gw/spool.h"
#include "smtp/envelope.h"

struct smtp_reply inbound_check_sender(const struct gateway *g, const char *reverse_path);
/* reverse_path NULL: some sender who is allowed. */
struct smtp_reply inbound_check_recipient(const struct gateway *g, const char *reverse_path,
                                          const char *recipient);
/* Converts the message and gives it to the MTA. verdicts: one for each recipient, all zeros. */
void inbound_pass(const struct gateway *g, const struct smtp_envelope *envelope, struct spool *data,
                  struct smtp_reply *verdicts);
