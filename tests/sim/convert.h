/* SPDX-License-Identifier: Apache-2.0 */
/* Letters that are interpersonal messages with a teletex body, and neighbours that take IA5 only.
 *
 *     0 takes node=1 ia5=1                   at 0: in the site, for all links of the node
 *     900 takes node=1 peer=2                later: a change of one connector
 *     500 send node=1 size=90 text=1 to=200  text: 1 composed there, 2 submitted as finished octets
 */
#pragma once

#include "world.h"

void sim_convert_generate(struct sim_plan *plan);
/* Attributes of the node's connectors to other nodes. */
void sim_convert_site(const struct sim_plan *plan, int node, struct buf *out);
void sim_convert_change(struct sim_world *world, const struct sim_entry *entry);

/* Other letters are random octets. A connector that converts would bounce them as malformed, so in
 * plans with such connectors they have a content type that is not interpersonal. */
enum { SIM_OPAQUE_CONTENT = 35 };
bool sim_has_converters(const struct sim_plan *plan);

bool sim_is_text(const struct sim_letter *letter);
/* For such a letter: members of its submission, and its octets. */
void sim_text_envelope(const struct sim_letter *letter, json_t *envelope);
void sim_text_fill(const struct sim_letter *letter, uint64_t offset, uint8_t *to, size_t len);
/* For the copy of a mail rule, pass SIM_RULE_COPY as the node. That copy has its own path, so it
 * may have either form. */
enum { SIM_RULE_COPY = -1 };
/* Invariant as-taken. node: where it was delivered; 0: a robot has it. */
void sim_text_check(struct sim_world *world, const struct sim_letter *letter, struct slice content,
                    int node);
void sim_text_check_stream(struct sim_world *world, const struct sim_letter *letter,
                           const struct admin_stream *stream, int node);
