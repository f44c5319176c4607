/* SPDX-License-Identifier: Apache-2.0 */
/* After a restore of x400d, lists the messages that it has taken from this gateway and no longer
 * has. They are not sent again unasked, because x400d may have passed them on before it lost them.
 * The list is the file lost.txt beside the state, and the alarm returns until a person removes it.
 */
#pragma once

#include "gateway/core/core.h"

/* Runs on a thread of its own until g->stop becomes readable. */
void lost_mail_keep_watching(const struct gateway *g);
