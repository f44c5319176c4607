/* SPDX-License-Identifier: Apache-2.0 */
/* What x400aftn takes from the directory: its own object, and the tables of addresses. */
#pragma once

#include "gateway/settings/in_force.h"
#include "mts/common.h"

/* This is the member derived of struct settings. */
struct aftn_settings {
    struct directory *directory;
    const struct conf_object *object; /* of the class aftn-gateway */
    struct mts_identity own;
};

extern const struct settings_type aftn_settings_type;
