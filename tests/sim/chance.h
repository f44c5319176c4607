/* SPDX-License-Identifier: Apache-2.0 */
/* In place of the kernel's random numbers, which would make two runs of a seed differ. */
#pragma once

/* getrandom() begins its numbers anew. */
void sim_chance_begin(void);
