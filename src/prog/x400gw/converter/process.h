/* SPDX-License-Identifier: Apache-2.0 */
/* The processes that convert; convert.h is the front's side. */
#pragma once

#include "confine/sandbox.h"

extern const struct sandbox_params converter_sandbox;
