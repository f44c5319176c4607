/* SPDX-License-Identifier: Apache-2.0 */
/* The function that does the periodic work of the MTA, for the timer that mta.c makes. */
#pragma once

struct mta;

/* The function of the timer that mta_housekeeping_by() sets. */
void mta_housekeeping(void *mta);
