/* SPDX-License-Identifier: Apache-2.0 */
/* This module converts an X.400 message into Internet mail (RFC 2156 5.3, RFC 2157). mixer.c calls
 * it, and notice/ uses some of its steps for reports, receipts and probes. Nothing reaches the sink
 * before the whole message is known to be convertible. Read message.c and draft.h first. */
#pragma once

#include "internet/mixer/mixer.h"
#include "ipm/types/types.h"

enum envelope_content { CONTENT_OTHER, CONTENT_IPM, CONTENT_MIME, CONTENT_CMS };
enum envelope_content envelope_content(const struct mts_envelope *envelope);

/* Implements mixer_to_internet() for messages other than notifications. */
int mixer_message_to_internet(const struct mixer *m, const struct mixer_object *object,
                              const struct mixer_mail_sink *sink, struct mixer_outcome *outcomes);

/* Performs the checks that need only the envelope. The outcome of each recipient that we are
 * responsible for is set to MIXER_FAILED, MIXER_DROPPED or MIXER_PASSED. For MIXER_PASSED, the
 * Internet address is stored in addresses. */
int mixer_check_envelope(const struct mixer *m, const struct mts_envelope *envelope,
                         uint64_t content_len, struct mixer_outcome *outcomes,
                         const char **addresses);

/* Appends X400-Received fields, the newest first. The internal trace is taken from extensions. */
int mixer_put_trace(const struct mixer *m, const struct ber_list *trace,
                    const struct ber_list *extensions, struct buf *header);
/* Returns the number of times that a message has been converted to X.400. */
unsigned trace_count_conversions(const struct ber_list *trace);

/* Sets *is_foreign if the site cannot sign a message from this name (forwarder.c). */
int mixer_check_foreign(const struct mixer *m, const struct mts_envelope *envelope,
                        const struct or_name *name, bool *is_foreign);

/* Appends From and Reply-To for a receipt that the forwarder sends in place of its author, who must
 * have an O/R name. The gateway keeps no record of receipts, so the author is always unverified. */
int mixer_put_forwarder(const struct mixer *m, const struct mts_envelope *envelope,
                        const struct ipm_or_descriptor *author, struct buf *header);

/* Appends a sender's mailbox, and sets *address to the Internet address. If the sender has no
 * Internet address, *address is NULL, and any display name is appended as an empty group. */
int mixer_add_descriptor(const struct mixer *m, const struct ipm_or_descriptor *descriptor,
                         struct buf *value, const char **address);

/* Writes the returned content of a report as a message/rfc822 body, avoiding any line that could be
 * mistaken for the report's boundary. Only the sink's write() callback is used. If sink is NULL,
 * the conversion is a dry run. Returns X4_ESYNTAX if the content cannot be converted. */
int mixer_write_returned(const struct mixer *m, const struct ipm_source *content,
                         const struct mixer_mail_sink *sink);
