/* SPDX-License-Identifier: Apache-2.0 */
/* What operators can do with APDUs in quarantine. */
#pragma once

#include "mta/work/work.h"

/* Release: processes the APDU as if it had just arrived; X4_ESYNTAX: it still cannot be decoded.
 * Return: reports its recipients as failed; X4_ESYNTAX: originator or recipients cannot be read. */
int mta_quarantine_release(struct mta *mta, struct mta_item *item, struct mta_done done);
int mta_quarantine_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                          struct mta_done done);
