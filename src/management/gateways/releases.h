/* SPDX-License-Identifier: Apache-2.0 */
/* Protects the gateways of an earlier release from settings that they cannot read. */
#pragma once

#include "management/common/new_attributes.h"

/* Returns X4_ESTATE, with the reason in `text`, if a running gateway of the attribute's class
 * lacks the attribute, which may be NULL. */
int gateways_check_releases(struct control *c, const struct new_attribute *added, char *text,
                            size_t size);
/* The test for one row of gateways_list(), whose object is of this class. */
bool gateway_cannot_read(const json_t *gateway, const char *class_name,
                         const struct new_attribute *added);
