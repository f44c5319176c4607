/* SPDX-License-Identifier: Apache-2.0 */
/* Turns opened contents into what people see and keep: a printed message (show.c), every field by
 * its name (dump.c), the text or file of a body part (extract.h, fax.h), and the original text and
 * fields that a mail gateway has packed into a message (internet_mail.h).
 *
 * Nothing here changes a content or does I/O. What is malformed is reported in the output, and
 * never hides the rest of the message. */
#pragma once

#include "ipm/ipm.h"

enum { IPM_SHOW_HEADINGS = 1, IPM_SHOW_TEXT = 2, IPM_SHOW_ALL = 3 };
enum { IPM_SHOW_BELOW_MARKING = 16 }; /* The caller has shown the marking of the whole content. */
/* Appends the content in a form for people: headings, texts, a line per attachment; forwarded
 * messages indented. now_ms decides the century of its times. Errors: those of ipm_open(),
 * X4_ENOMEM. */
int ipm_show(struct slice content, unsigned what, int64_t now_ms, struct buf *out);
/* The same for a content of any size. A text that would make out longer than text_max is only
 * named. */
int ipm_show_source(const struct ipm_source *content, unsigned what, size_t text_max,
                    int64_t now_ms, struct buf *out);

/* Appends every field with its ASN.1 name, extended body parts and extensions resolved, for
 * x400dump. Never fails on bad input: says what is wrong and where. now_ms as above. */
void ipm_dump(struct slice content, unsigned indent, int64_t now_ms, struct buf *out);
