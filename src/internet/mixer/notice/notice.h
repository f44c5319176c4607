/* SPDX-License-Identifier: Apache-2.0 */
/* This module converts notices, which are messages about other messages: X.400 reports to and from
 * delivery status notifications (DSN), and X.400 receipts to and from message disposition
 * notifications (MDN). It also answers probes, and builds the X.400 reports that the gateway itself
 * originates. It is called from mixer.c.
 *
 * A notice never causes another notice. An Internet notice that X.400 cannot represent is passed on
 * as an ordinary message, and an X.400 notice that cannot be sent is dropped. Read sent.h first: it
 * describes how a notice is matched with the original message. */
#pragma once

#include "internet/mixer/mixer.h"

/* A DSN or MDN from the Internet that has exactly one recipient, whom the gateway accepts. */
struct mixer_notice {
    const struct mixer_mail *mail;
    const struct mime_entity *groups; /* field groups of the machine-readable part; at least one */
    size_t group_count;
    const struct mime_entity *original; /* header of the original message; may be empty */
    struct or_name recipient;
};

/* Convert a DSN or MDN. If *verdict is left unset, the content cannot be expressed as an X.400
 * report or notification, and the caller must convert it as an ordinary message. */
int mixer_dsn_to_x400(const struct mixer *m, const struct mixer_notice *notice,
                      const struct mixer_apdu_sink *sink, struct smtp_reply *verdict);
int mixer_mdn_to_x400(const struct mixer *m, const struct mixer_notice *notice,
                      const struct mixer_apdu_sink *sink, struct smtp_reply *verdict);
/* Returns the Message-ID of the original message, or an empty slice. group_count may be 0, as it is
 * for a bounce that is not a DSN. */
struct slice mixer_answered_id(const struct mixer_notice *notice);
/* Sets *known if the DSN refers to a message that the DSN's recipient has sent. */
int mixer_dsn_is_known(const struct mixer *m, const struct mixer_notice *notice, bool *known);
/* Finds the X.400 sender of the original message, for mixer_mail.addressee. *out is NULL if the
 * sender is unknown. group_count may be 0. */
int mixer_find_addressee(const struct mixer *m, const struct mixer_notice *notice,
                         const struct or_name **out);

/* These functions implement mixer_to_internet() for reports, notifications and probes. */
int mixer_report_to_internet(const struct mixer *m, const struct mixer_object *object,
                             const struct mixer_mail_sink *sink, struct mixer_outcome *outcome);
int mixer_ipn_to_internet(const struct mixer *m, const struct mixer_object *object,
                          const struct mixer_mail_sink *sink, struct mixer_outcome *outcomes);
int mixer_answer_probe(const struct mixer *m, const struct mts_envelope *probe,
                       struct mixer_outcome *outcomes);

/* The delivery results for some recipients of an X.400 message. */
struct mixer_findings {
    const struct mixer_apdu_sink *sink; /* receives the reports */
    struct mixer_object subject;
    struct mts_outcome *outcomes;
    size_t count;
    int64_t time_ms;
    bool of_dsn;    /* the results come from a DSN; the reports cover its single SMTP recipient */
    size_t reports; /* output: the number of reports that were required */
};
int mixer_report_findings(const struct mixer *m, struct mixer_findings *findings);

/* Reports and notifications have no place for this part of a DSN or MDN. */
#define NOTICE_LEFT_OUT "the human-readable part"
