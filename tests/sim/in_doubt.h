/* SPDX-License-Identifier: Apache-2.0 */
/* An MTA logs what it has decided when the commit has succeeded. But a commit that is cut short by
 * a crash, or seems to fail, may be durable all the same, and the judge has to know what it has
 * done. So here the events of such commits are logged too; never those of one that has objected. */
#pragma once

#include <stdint.h>

struct mta;

/* A recipient is judged by what held when the MTA decided, which is some time before it logs. */
struct sim_decided {
    int64_t now_ms, wall_ms; /* by the clocks of that MTA */
    int64_t directory;       /* the version that it had, in a cluster */
};
/* Of the decision whose events are being logged; NULL: the event is no decision's. */
const struct sim_decided *sim_decided(void);

/* The MTA is about to die. */
void sim_log_commits_in_doubt(const struct mta *mta);
