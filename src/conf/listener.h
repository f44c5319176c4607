/* SPDX-License-Identifier: Apache-2.0 */
/* Where a program listens. */
#pragma once

#include <stdint.h>

struct conf_listener {
    char address[108]; /* IP address, or path of a Unix socket */
    uint16_t port;
};
