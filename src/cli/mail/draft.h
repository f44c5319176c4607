/* SPDX-License-Identifier: Apache-2.0 */
/* A draft is the form that the options of "send" fill in, with the files of its body. Private to
 * cli/mail. */
#pragma once

#include "cli/mail/mail.h"
#include "ua/form.h"

struct draft {
    struct ua_form form;
    struct buf data[UA_PARTS_MAX];
    FILE *file[UA_PARTS_MAX]; /* in place of data, for a large one */
    struct ipm_source source[UA_PARTS_MAX];
    char delivered[UA_PARTS_MAX][MTS_UTCTIME_LEN + 1];
};

/* Adds the body parts in the order of the command line, and returns the exit status. */
int draft_read_body(const struct submitter *submitter, struct draft *draft);
void draft_free(struct draft *draft);
