/* SPDX-License-Identifier: Apache-2.0 */
/* For the tests of what goes to the Internet: a message from Ann to Jo, to be changed and sent. */
#pragma once

#include "ipm/open/open.h"
#include "support.h"

#define WORKS               "O=works; P=Acme; A=NetOne; C=XA"
#define ANN                 "G=Ann; S=Smith; " WORKS
#define ANN_MAIL            "Ann.Smith@works.acme.example.com"
#define OUTSIDE(who)        "DDA:RFC-822=" who "(a)example.org; " RIG_GATEWAY
#define COUNT(array)        (sizeof(array) / sizeof((array)[0]))
#define PART(what, literal) ((struct ipm_new_part){.kind = (what), .data = SLICE_LIT(literal)})
#define TEXT(literal)       PART(IPM_PART_TEXT, literal)

struct outgoing {
    struct rig *rig;
    struct mts_apdu *apdu;
    struct mts_envelope *envelope;
    struct ipm_message ipm;
};

/* Without a body. apdu NULL: from Ann to Jo. */
struct outgoing outgoing_new(struct rig *rig, struct mts_apdu *apdu);
void outgoing_add(struct outgoing *o, struct ipm_new_part part);
/* An ia5-text of just these octets. */
void outgoing_add_ia5(struct outgoing *o, struct slice octets);
/* With the criticality that X.411 recommends. */
void outgoing_extend(struct outgoing *o, struct ber_list *extensions, int number,
                     const void *value);
struct slice outgoing_content(struct outgoing *o);
/* The first mail, as GMime reads it. */
const struct mime_entity *outgoing_send(struct outgoing *o);
void outgoing_fails(struct outgoing *o, int reason, int diagnostic);

struct slice repeated(struct rig *rig, const char *piece, size_t times); /* a NUL follows */
/* It is there once; NULL: it is not there. */
void expect_field(const struct mime_entity *entity, const char *name, const char *text);
void expect_octets(struct slice got, struct slice expected);
void expect_part(struct rig *rig, const struct mime_entity *part, const char *type,
                 const char *file_name, struct slice body);
