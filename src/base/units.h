/* SPDX-License-Identifier: Apache-2.0 */
/* Constants for units of size and time. They are of type int, so a product that exceeds 24 days in
 * milliseconds overflows unless the other factor has 64 bits. */
#pragma once

enum {
    KIB = 1024,
    MIB = 1024 * KIB,
    MINUTE_S = 60,
    HOUR_S = 60 * MINUTE_S,
    DAY_S = 24 * HOUR_S,
    SECOND_MS = 1000,
    MINUTE_MS = MINUTE_S * SECOND_MS,
    HOUR_MS = HOUR_S * SECOND_MS,
    DAY_MS = DAY_S * SECOND_MS,
};
