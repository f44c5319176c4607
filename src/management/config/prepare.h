/* SPDX-License-Identifier: Apache-2.0 */
/* What the API's thread prepares for a change of the configuration, and hands to change.c. */
#pragma once

#include "management/common/new_attributes.h"
#include "management/config/config.h"
#include "management/impact/impact.h"

struct prepared {
    const struct mta *mta;
    const struct admin_change *request; /* valid only during the preparation */
    struct mta_settings *settings;
    struct store_txn *txn; /* NULL: a dry run */
    int error;             /* of the transaction */
    struct buf answer;     /* its beginning, with the changes */
    int64_t revision_part; /* the new value of control.revision_part, after the commit */
    bool needs_preview;    /* It may end as a dry run, and may alter routes. */
    struct impact *impact;
    const struct new_attribute *new_attribute; /* or NULL */
    json_t *files; /* the certificate files that the change names newly */
    struct trust_read_ahead *large_files;
};

/* The argument is a struct prepared. */
void control_prepared_free(void *ctx);
