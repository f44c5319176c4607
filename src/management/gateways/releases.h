/* SPDX-License-Identifier: Apache-2.0 */
/* Protects the gateways of an earlier release from settings that they cannot read. */
#pragma once

#include "management/common/new_attributes.h"

/* Returns X4_ESTATE, with the reason in `text`, if a running gateway of the attribute's class
 * lacks the attribute, which may be NULL. */
int gateways_check_releases(struct control *c, const struct new_attribute *added, char *text,
                            size_t size);
