/* SPDX-License-Identifier: Apache-2.0 */
/* Records of MTS-APDUs and of contents, from captures and from files alike. */
#pragma once

#include "base/arena.h"
#include "ber/walk.h"
#include "mts/envelope.h"
#include "prog/x400dump/out.h"

/* A capture is read with the calendar of its own day. */
struct ber_calendar calendar_at(const struct out_where *where);
/* The message, report or probe, then its content as a record of its own. */
void apdu_record(struct out *o, const struct out_where *where, const struct mts_apdu *apdu,
                 struct slice octets);
/* A content: interpersonal ones field by field, others as a TLV tree or octets. content_type: a
 * value of MTS_CONTENT_*, or -1 when it is not known. */
void content_record(struct out *o, const struct out_where *where,
                    const struct mts_content_type *type, struct slice content);
/* A block with the octets as a tree. type may be NULL. */
void tree_block(struct out *o, const struct out_where *where, const char *name,
                const struct ber_type *type, struct slice octets);
