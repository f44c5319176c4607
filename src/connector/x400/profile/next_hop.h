/* SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct mta;

/* Lets the MTA ask about X.400 connectors. x400_new() does this itself; call it alone for an MTA
 * that routes and queues, but opens no connections. */
void x400_describe_next_hops(struct mta *mta);
