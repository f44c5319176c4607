/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the configuration into struct drop (settings.c), and looks up partners (partners.c). */
#pragma once

#include "prog/x400drop/core/core.h"

/* Prints any errors in the file. Call settings_free() afterwards, also after an error. */
int settings_read(struct drop *d, const char *file);
/* Like settings_read(), but parses this text instead of the file's contents. */
int settings_read_text(struct drop *d, const char *file, struct slice text);
/* Returns true if the settings in the file differ from those in use, ignoring comments and
 * layout. */
bool settings_file_has_changed(struct drop *d);
void settings_free(struct drop *d);
/* Parses the YAML without validating it. On a syntax error, prints the error and returns NULL. */
json_t *settings_parse(const char *file, struct slice text);

/* These return the pseudo partner "unknown" if no partner matches, or if the text is NULL. Of
 * several partners with one address, partner_with_address() returns the first. */
struct partner *partner_named(struct drop *d, const char *name);
struct partner *partner_with_address(struct drop *d, const char *address);
/* Returns NULL if no partner's edi-ids match. */
struct partner *partner_with_edi_id(const struct drop *d, const char *id, const char *qualifier);
bool partner_has_address(const struct partner *partner, const struct or_address *address);
bool partner_has_edi_ids(const struct partner *partner);
/* False for a partner with "check: none". */
bool partner_expects_trailers(const struct partner *partner);
/* Sets the O/R address to which the partner's n-th address, an AFTN address, is now mapped. */
int partner_set_address(struct drop *d, struct partner *partner, size_t n, const char *text);
