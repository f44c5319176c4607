/* SPDX-License-Identifier: Apache-2.0 */
/* The entry points and limits of x400gw's converter processes, for confine/sandbox.h. converter.h
 * is the side of the main process. */
#pragma once

#include "confine/sandbox.h"

extern const struct sandbox_params converter_sandbox;
