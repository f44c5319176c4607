/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the kinds of connector that x400d is built with. common/kind.h says what a kind is.
 */
#pragma once

#include "connector/common/common.h"

/* Ends with NULL. */
extern const struct connector_kind *const connector_kinds[];
