/* SPDX-License-Identifier: Apache-2.0 */
/* One version of the gateway's settings. As an extract of the directory, which is JSON without
 * secrets, they are compared, kept in the state, and passed to the converters. */
#pragma once

#include "gateway/digest.h"
#include "mixer/settings.h"

#include <stdatomic.h>

struct settings {
    atomic_uint refs;
    json_t *extract;
    struct mixer_settings *mixer;
    const char *connector;     /* x400d's, to the gateway; NULL: not known */
    char *text;                /* of the extract */
    struct digest version;     /* of that text */
    _Atomic int64_t stored_ms; /* when it was last put into STATE_VERSIONS */
};

/* From x400d, or from the file. */
int settings_fetch(const struct gateway *g, json_t **extract, struct why *why);
/* Puts what the node file says into an extract. */
int settings_add_node(const struct gateway *g, json_t *extract);
/* X4_ENOTFOUND: there is no gateway object; X4_ECONFIG. */
int settings_make(json_t *extract, struct settings **out, struct why *why);
void settings_unref(struct settings **settings);
