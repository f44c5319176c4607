/* SPDX-License-Identifier: Apache-2.0 */
/* The data that the API thread prepares for a configuration change and passes to change.c. */
#pragma once

#include "management/common/new_attributes.h"
#include "management/config/config.h"
#include "management/impact/impact.h"

struct prepared {
    const struct mta *mta;
    const struct admin_change *request; /* valid only during the preparation */
    struct mta_settings *settings;
    struct store_txn *txn; /* NULL for a dry run */
    int error;             /* the first error in building the transaction */
    struct buf answer;     /* the start of the response, which lists the changes */
    int64_t revision_part; /* the new value of control.revision_part, after the commit */
    bool needs_preview;    /* The change may end as a dry run, and may affect routing. */
    struct impact *impact;
    const struct new_attribute *new_attribute; /* result of new_attribute_find(); may be NULL */
    const struct new_attribute *new_swim_attribute;    /* which every x400swim must support */
    const struct new_attribute *new_gateway_attribute; /* which every x400gw must support */
    json_t *files; /* the certificate files that the change adds */
    struct trust_read_ahead *large_files;
};

/* The argument is a struct prepared. */
void control_prepared_free(void *ctx);
