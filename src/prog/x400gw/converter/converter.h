/* SPDX-License-Identifier: Apache-2.0 */
/* Converts messages in sandboxed processes (converters), so that the parsers of untrusted input
 * cannot access the gateway's passwords, keys or database.
 *
 * This header is the interface for the main process. A thread passes a spooled message to a
 * converter, waits, and collects the resulting APDUs or Internet messages (the products). Every
 * response from a converter is validated. New settings are also passed to the converters through
 * this interface. pool.h manages the processes, frame.h defines the protocol, process.c runs inside
 * the converters, and mapping.h provides the settings to both sides. gateway->context must point to
 * the pool. */
#pragma once

#include "base/list.h"
#include "confine/sandbox.h"
#include "prog/x400gw/converter/mapping.h"

/* An APDU or an SMTP transaction produced by a converter. */
struct product {
    struct list link;
    const char *id; /* MTS identifier or Message-ID */
    size_t *covers; /* the product's recipients, as indices into the verdicts or outcomes */
    size_t cover_count;
    struct smtp_envelope envelope; /* for SMTP only; recipients are in the same order as covers */
    const char *left_out;          /* for APDUs only: the omitted items, or NULL */
    struct run octets;
};

struct conversion {
    const struct gateway *gateway;
    struct spool *input;
    struct digest digest;   /* digest of the input; set by the caller */
    bool is_sender_trusted; /* the SMTP sender is authenticated; set by the caller */
    struct arena arena;
    struct list products;
    struct arena product_memory;
    struct spool output;      /* the octets of all products */
    struct ipm_source source; /* reads from output */
    size_t count;             /* number of verdicts or outcomes */
    struct why why;
};

/* Counts converter failures per message, keyed by the message digest. */
extern const struct state_table failures_table;

/* The entry points and limits of the converter processes (process.c). */
extern const struct sandbox_params converter_sandbox;

void conversion_init(struct conversion *c, const struct gateway *g, struct spool *input);
void conversion_free(struct conversion *c);

/* Sets the settings that the converters use for all later conversions. */
int convert_configure(const struct gateway *g, const struct settings *settings, struct why *why);
/* Both functions return X4_EUNSUPP if converters have failed repeatedly on this message. After any
 * other error, the message should be retried. version selects the settings, and is a key in
 * versions_table. */
int convert_mail(struct conversion *c, struct slice version, const struct smtp_envelope *envelope,
                 struct smtp_reply *verdicts);
int convert_object(struct conversion *c, const struct mixer_object *object,
                   struct mixer_outcome *outcomes);
/* Checks that the converters work, by converting a trivial test message. */
int convert_test(const struct gateway *g, struct why *why);
