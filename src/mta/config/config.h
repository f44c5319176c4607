/* SPDX-License-Identifier: Apache-2.0 */
/* What the MTA reads from the directory, which is its configuration: its identity and limits, the
 * next hop behind each connector, distribution lists and delivery restrictions.
 *
 * All of it is replaced at once, as one struct mta_settings, so that no decision sees half of a
 * change. New settings may be prepared on another thread; all else is for the event loop. This room
 * also finds the node's server object, and makes MTS identifiers. Nothing here changes a queue or
 * decides upon a message. Read settings.h first. */
#pragma once

#include "conf/directory/directory.h"
#include "mta/core/core.h"
#include "mts/submit.h"

struct mta_settings;

/* Makes the settings for a directory, which mta_adopt() then puts in force. This step may fail, and
 * takes time in proportion to the changes. It may run on another thread, if no other settings are
 * prepared or adopted meanwhile. */
int mta_prepare(struct mta *mta, struct directory *directory, struct mta_settings **out, char *text,
                size_t size);
const struct conf_object *mta_settings_server(const struct mta_settings *settings);
void mta_settings_free(struct mta_settings **settings);
/* Returns the server object of this node: the one with this DN, or the only one if dn is NULL. If
 * there is none, or there are several, it returns NULL and writes the reason to text. */
const struct conf_object *mta_pick_server(const struct directory *directory, const char *dn,
                                          char *text, size_t size);

/* ---- the settings in force ------------------------------------------------------------------- */

struct directory *mta_directory(const struct mta *mta);
/* Our server object in the directory in force. */
const struct conf_object *mta_server(const struct mta *mta);
const struct mts_identity *mta_identity(const struct mta *mta);
/* Are events about single messages stored (keep-message-events)? */
bool mta_keeps_message_events(const struct mta *mta);
/* The octets that a content may have; 0: no limit. */
uint64_t mta_size_limit(const struct mta *mta);
/* A new MTS-identifier; its texts are in the arena. */
int mta_new_identifier(struct mta *mta, struct arena *arena, struct mts_identifier *out);
