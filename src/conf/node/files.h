/* SPDX-License-Identifier: Apache-2.0 */
/* Describes whole configuration files, including their nested sections. */
#pragma once

#include "conf/schema/schema.h"

/* The keys below a NESTED key. A table of sections ends with a NULL key. */
struct conf_section {
    const char *key;
    const struct conf_class *keys;
    bool is_repeated; /* The value is a list of such mappings, or maps names to them. */
};

/* All keys of a configuration file, for tools that read the files of other programs. */
struct conf_file {
    const struct conf_class *keys;
    const struct conf_section *sections; /* may be NULL */
};

/* Returns the keys of a companion service's file, or NULL if the program is unknown. */
const struct conf_file *conf_file_of(const char *program);
