/* SPDX-License-Identifier: Apache-2.0 */
/* An MTA logs what it has decided when the commit has succeeded. But a commit that is cut short by
 * a crash, or seems to fail, may be durable all the same, and the judge has to know what it has
 * done. So here the events of such commits are logged too; never those of one that has objected. */
#pragma once

#include "journal.h"

/* At the start of a run. */
void sim_watch_decisions(const struct sim_world *w);
/* When the decision whose events are being logged was made; NULL: the event is no decision's. */
const struct sim_moment *sim_decided(void);

/* The MTA is about to die. */
void sim_log_commits_in_doubt(const struct mta *mta);
