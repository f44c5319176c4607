/* SPDX-License-Identifier: Apache-2.0 */
/* The cost of the server that tests/unit/store/with-postgresql provides. */
#pragma once

/* CPU time of the processes that it has at present; 0 if there is no such server. */
double server_seconds(void);
