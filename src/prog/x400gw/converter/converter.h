/* SPDX-License-Identifier: Apache-2.0 */
/* Has a message converted in a confined process, and collects what that makes. */
#pragma once

#include "base/list.h"
#include "gateway/digest.h"

/* An APDU, or an SMTP transaction. */
struct product {
    struct list link;
    const char *id; /* MTS identifier, Message-ID */
    size_t *covers; /* indices of verdicts or outcomes */
    size_t cover_count;
    struct smtp_envelope envelope; /* of a transaction: a recipient for each that it covers */
    struct run octets;
};

struct conversion {
    const struct gateway *gateway;
    struct spool *input;
    struct digest digest; /* set by the caller */
    struct arena arena;
    struct list products;
    struct arena product_memory;
    struct spool output;      /* all of them */
    struct ipm_source source; /* of output */
    size_t count;             /* of verdicts or outcomes */
    struct why why;
};

void conversion_init(struct conversion *c, const struct gateway *g, struct spool *input);
void conversion_free(struct conversion *c);

/* For all later conversions. */
int convert_configure(const struct gateway *g, struct slice extract, struct why *why);
/* X4_EUNSUPP: the converter has failed on this message, and not for the first time. After other
 * errors it is to be tried again. version: of the settings, a key of STATE_VERSIONS. */
int convert_mail(struct conversion *c, struct slice version, const struct smtp_envelope *envelope,
                 struct smtp_reply *verdicts);
int convert_object(struct conversion *c, const struct mixer_object *object,
                   struct mixer_outcome *outcomes);
