/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl track --csv": the messages of a period for an audit, with a row for each recipient. */
#pragma once

#include "prog/x400ctl/request/paging.h"

/* Prints the messages that the search finds, newest first. Returns the exit status. */
int track_print_csv(struct ctl *ctl, struct search search);
