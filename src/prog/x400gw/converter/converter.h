/* SPDX-License-Identifier: Apache-2.0 */
/* Converts messages in confined processes (converters), because the parsers of foreign formats must
 * not be able to reach the gateway's passwords, keys or database.
 *
 * This file is the side of the main process. A thread hands a spooled message to a converter,
 * waits, and collects the APDUs or mails that it makes (the products). Every answer of a converter
 * is checked for being well-formed. New settings are passed to the converters here too. pool.h
 * keeps the processes, frame.h is the protocol, process.c runs in them, and mapping.h gives both
 * sides the settings. The member context of the struct gateway must point to the pool. */
#pragma once

#include "base/list.h"
#include "confine/sandbox.h"
#include "prog/x400gw/converter/mapping.h"

/* An APDU or an SMTP transaction that a converter has made. */
struct product {
    struct list link;
    const char *id; /* its MTS identifier or Message-ID */
    size_t *covers; /* the recipients that it is for, as indices of verdicts or outcomes */
    size_t cover_count;
    struct smtp_envelope envelope; /* of a transaction, with those recipients in the same order */
    struct run octets;
};

struct conversion {
    const struct gateway *gateway;
    struct spool *input;
    struct digest digest; /* The caller sets it. */
    bool is_vouched;      /* The caller sets it for a mail; see struct mixer. */
    struct arena arena;
    struct list products;
    struct arena product_memory;
    struct spool output;      /* the octets of all products */
    struct ipm_source source; /* of output */
    size_t count;             /* of verdicts or outcomes */
    struct why why;
};

/* Counts how often converters have failed on a message, by its digest. */
extern const struct state_table failures_table;

/* The entry points and limits of the converter processes (process.c). */
extern const struct sandbox_params converter_sandbox;

void conversion_init(struct conversion *c, const struct gateway *g, struct spool *input);
void conversion_free(struct conversion *c);

/* Gives the converters the settings for all later conversions. */
int convert_configure(const struct gateway *g, const struct settings *settings, struct why *why);
/* These two return X4_EUNSUPP if a converter has failed on this message, and not for the first
 * time. After other errors the message is to be tried again. version names the settings to use, as
 * a key of versions_table. */
int convert_mail(struct conversion *c, struct slice version, const struct smtp_envelope *envelope,
                 struct smtp_reply *verdicts);
int convert_object(struct conversion *c, const struct mixer_object *object,
                   struct mixer_outcome *outcomes);
/* Finds out whether a converter can work on a harmless mail. */
int convert_test(const struct gateway *g, struct why *why);
