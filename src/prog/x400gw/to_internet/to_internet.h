/* SPDX-License-Identifier: Apache-2.0 */
/* From X.400 to the Internet. */
#pragma once

#include "p1/p1_in.h"
#include "prog/x400gw/to_internet/smtp_connection.h"

/* Converts an APDU that has been received, gives it to the mail server, and reports to the MTA what
 * is refused. X4_OK: it may be acknowledged. Else the MTA is to repeat it later. */
int to_internet_pass(const struct gateway *g, struct p1_in *apdu, struct spool *content,
                     struct smtp_connection *smtp_connection);
