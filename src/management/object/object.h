/* SPDX-License-Identifier: Apache-2.0 */
/* One stored message, probe or report as the API shows it, wherever it lies: in a queue, in a
 * mailbox or in the archive.
 *
 * lookup.h finds the item or entry that a request names and reads its object on a reading thread.
 * object.c describes an envelope as JSON, and download.c sends the stored octets. An object that is
 * damaged is reported to the MTA (mta/spool/damage.h), and never shown as if it were whole.
 *
 * The functions below may run on any thread. Read lookup.h first. */
#pragma once

#include "management/common/common.h"
#include "mts/label.h"

/* Describes as JSON the whole envelope of a message or probe, or a whole report. It fails with
 * X4_EDAMAGED or X4_ENOMEM. */
int control_object_describe(const struct store_object *object, int64_t now_ms, json_t **json);
/* Where a message is shown without its content, a higher label in there replaces that of the
 * envelope, which has this rank. X4_OK, X4_ENOMEM. */
int control_raise_label(json_t *shown, int64_t rank, struct mts_marking within);
/* The type in words; NULL for an interpersonal message. */
json_t *control_content_type_text(const struct mts_content_type *type);
/* Answers with the content of an entry. The mailbox may also be a system mailbox. */
void control_download_entry(struct control *c, const char *dn, int64_t id,
                            struct admin_reply *reply);
