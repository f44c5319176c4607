/* SPDX-License-Identifier: Apache-2.0 */
/* This folder converts an X.400 message into Internet mail (RFC 2156 5.3, RFC 2157). mixer.c calls
 * it, and notice/ uses some of its steps for reports, receipts and probes. Nothing reaches the sink
 * before the whole message is known to be convertible. Read message.c and draft.h first. */
#pragma once

#include "ipm/types/types.h"
#include "mixer/mixer.h"

enum envelope_content { CONTENT_OTHER, CONTENT_IPM, CONTENT_MIME, CONTENT_CMS };
enum envelope_content envelope_content(const struct mts_envelope *envelope);

/* As mixer_to_internet(), for a message that is no notification. */
int mixer_message_to_internet(const struct mixer *m, const struct mixer_object *object,
                              const struct mixer_mail_sink *sink, struct mixer_outcome *outcomes);

/* What the envelope alone decides. Each recipient that we are responsible for becomes MIXER_FAILED,
 * MIXER_DROPPED, or MIXER_PASSED with its Internet address in addresses. */
int mixer_check_envelope(const struct mixer *m, const struct mts_envelope *envelope,
                         uint64_t content_len, struct mixer_outcome *outcomes,
                         const char **addresses);

/* Appends X400-Received fields, the newest first. extensions: those with the internal trace. */
int mixer_put_trace(const struct mixer *m, const struct ber_list *trace,
                    const struct ber_list *extensions, struct buf *header);

/* Appends a sender's mailbox, an empty group if it has no address, or nothing. *address: NULL or
 * that. */
int mixer_add_descriptor(const struct mixer *m, const struct ipm_or_descriptor *descriptor,
                         struct buf *value, const char **address);

/* A report's returned content as the body of a message/rfc822. Its lines avoid the report's
 * boundary. Only the sink's write is called; without a sink it is a trial.
 * X4_ESYNTAX: the content cannot be converted. */
int mixer_write_returned(const struct mixer *m, const struct ipm_source *content,
                         const struct mixer_mail_sink *sink);
