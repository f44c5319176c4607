/* SPDX-License-Identifier: Apache-2.0 */
/* A SWIM gateway with the address tables of fixture.h. Whatever it converts is checked: there is no
 * error within mtcu_swim_memory(), a second conversion gives the same octets, and all that comes
 * out can be read. A fault ends the process. */
#pragma once

#include "aviation/mtcu/swim/swim.h"
#include "fixture.h"

#define CONTROL_POSITION "CN=Control; O=Centre; P=IUTLAND; A=ICAO; C=XX"

/* Addresses that begin with IUTA have the target /queues/a, and those with IUTB /queues/b. Those
 * that begin with AAAAE support the extended service. The gateway remembers two messages from SWIM,
 * with the local identifiers SS1 and DD1, and those priorities. */
struct mtcu_swim swim_gateway(void);

/* A result is valid until the next conversion. */
struct mtcu_swim_result amhs_to_swim(const struct mtcu_swim *gateway, struct slice apdu,
                                     const enum mtcu_swim_outcome *outcomes);
struct mtcu_swim_result swim_to_amhs(const struct mtcu_swim *gateway, struct mtcu_swim_input input);
/* Returns the octets of the arena that the last conversion has used. */
size_t swim_memory_used(void);
/* Unless it is 0, this replaces mtcu_swim_memory(), so that conversions fail permanently. */
extern size_t swim_memory_limit;
