/* SPDX-License-Identifier: Apache-2.0 */
/* The three control characters by which a text of ISO 2022 changes its character set. Code that
 * puts foreign octets into such a text has to look out for them. */
#pragma once

enum { SHIFT_OUT = 0x0e, SHIFT_IN = 0x0f, ESC = 0x1b };
