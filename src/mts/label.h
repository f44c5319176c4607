/* SPDX-License-Identifier: Apache-2.0 */
/* Security labels (X.411 8.5.9): the words in which all programs show them, and the one rule by
 * which a way out may drop them. A message can have many labels, in its envelope, its heading and
 * what it forwards. They are added up to one marking. No security policy is evaluated. */
#pragma once

#include "mts/envelope.h"

enum { MTS_MARKING_MAX = 512, MTS_LABEL_MAX = 256 };

/* A zeroed marking stands for no label. */
struct mts_marking {
    /* The highest classification, as a value of drop-labels-up-to. Those count from 0, which is
     * "none". An unknown classification ranks above all of them. */
    int rank;
    bool must_stay;              /* No limit covers one of the labels. */
    char words[MTS_MARKING_MAX]; /* of each different label, the highest first */
    uint8_t
        highest[MTS_LABEL_MAX]; /* the contents octets of that one, if it is readable and fits */
    size_t highest_len;
};

enum mts_label_kind { MTS_LABEL_PLAIN, MTS_LABEL_CRITICAL, MTS_LABEL_SIGNED };

/* Adds a label, given as a TLV with any tag. What cannot be decoded is "an unreadable label". The
 * words are ASCII, except that the mark of a signed label (RFC 2634) is unchecked UTF-8. */
void mts_marking_add(struct mts_marking *marking, struct slice tlv, enum mts_label_kind kind);
/* Adds the labels among the extensions of an envelope or a recipient, with or without the critical
 * ones. That includes a label in the signed data of a message token. */
void mts_marking_add_envelope(struct mts_marking *marking, const struct ber_list *extensions,
                              bool with_critical);
/* Adds those of the recipients that we are responsible for. The envelope may be NULL. */
void mts_marking_add_recipients(struct mts_marking *marking, const struct mts_envelope *envelope);
struct mts_marking mts_marking_of(const struct ber_list *extensions);
struct mts_marking mts_marking_of_apdu(const struct mts_apdu *apdu); /* with its recipients */
/* The ExtensionField by which a new message repeats a marking: the one among these extensions if
 * it is the highest, or else one made of that. It is absent if there is no label, or no memory. */
struct slice mts_marking_field(const struct mts_marking *marking, const struct ber_list *extensions,
                               struct arena *arena);

/* May a way out whose drop-labels-up-to has this value lose these labels? */
bool mts_may_drop(const struct mts_marking *lost, int limit);
/* Says why not, for a report. The text lives as long as the arena, and is never NULL. */
const char *mts_marking_refusal(const struct mts_marking *lost, struct arena *arena);
