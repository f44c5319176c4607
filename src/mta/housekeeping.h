/* SPDX-License-Identifier: Apache-2.0 */
/* The periodic work of the MTA. */
#pragma once

struct mta;

/* The function of the timer that mta_housekeeping_by() sets. */
void mta_housekeeping(void *mta);
