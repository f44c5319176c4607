/* SPDX-License-Identifier: Apache-2.0 */
/* The hosts whose failure has cost the MTA its redundancy, although mail may still be flowing.
 * There are two lists, both only in memory:
 *  - hosts on which x400d has recently crashed or lost power
 *  - hosts that the resource agent of an active/passive cluster reports as missing
 *
 * Each list is a JSON object that maps a host's name to {since-ms, until}, and also `serial` for a
 * crash, or `planned` for a missing host. `until` is the monotonic time at which the entry expires.
 */
#pragma once

#include "management/common/common.h"

struct failures {
    json_t *crashed, *missing; /* may be NULL */
};

/* Records that x400d on this host has ended without an orderly stop. serial is higher for each
 * later crash, and the same on all nodes of a cluster. */
void failures_add_crash(struct control *c, const char *host, int64_t serial);
void failures_forget_crash(struct control *c, const char *host);
/* Replaces the missing hosts. Both arguments are arrays of names. `planned` has the hosts that the
 * operator has taken out of service, and may be NULL. */
void failures_set_missing(struct control *c, const json_t *hosts, const json_t *planned);
/* Removes the entries that have expired. */
void failures_expire(struct control *c);
void failures_free(struct failures *failures);
