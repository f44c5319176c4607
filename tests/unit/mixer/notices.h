/* SPDX-License-Identifier: Apache-2.0 */
/* What the tests of reports and of receipts share. */
#pragma once

#include "support.h"

#include "ipm/write/notification.h"

#define ANN       "G=Ann; S=Smith; O=works; P=Acme; A=NetOne; C=XA"
#define ANN_MAIL  "Ann.Smith@works.acme.example.com"
#define MAX_MAIL  "Max.Mueller@works.acme.example.com"
#define FOREIGN   "S=Far; O=Away; A=NetFive; C=XC"
#define JO        "DDA:RFC-822=jo.stone(a)example.org; " RIG_GATEWAY
#define JO_MAIL   "jo.stone@example.org"
#define KIM       "DDA:RFC-822=kim(u)hill(a)example.net; " RIG_GATEWAY
#define JO_ALIAS  "S=Stone; " RIG_GATEWAY
#define ANN_ALIAS "sales@example.com"
#define ENVID     "X400-MTS-Identifier: [/PRMD=Acme/ADMD=NetOne/C=XA/;mta1-261218-7]"

#define FIGURES                                                                                    \
    "From: " JO_MAIL "\r\nTo: " ANN_MAIL "\r\nDate: Fri, 18 Dec 2026 09:30:00 +0100\r\n"           \
    "Message-ID: <a1.20261218@mail.example.org>\r\nSubject: Figures\r\n\r\nwhat next?\r\n"
#define ASKING "Disposition-Notification-To: " JO_MAIL "\r\n" FIGURES

static inline struct slice replaced(struct rig *rig, struct slice text, const char *old,
                                    const char *new)
{
    const uint8_t *at = slice_find(text, slice_str(old));

    assert_non_null(at);
    return slice_str(
        arena_printf(&rig->arena, "%.*s%s%s", (int)(at - text.p), text.p, new, at + strlen(old)));
}

static inline struct ipm_opened content_of(struct rig *rig, const struct rig_apdu *apdu)
{
    struct ipm_opened content;

    assert_int_equal(ipm_open_slice(apdu->content, &rig->arena, &content), X4_OK);
    return content;
}

/* An IPM that asks for no report. */
static inline void expect_plain_message(struct rig *rig, const struct rig_apdu *got)
{
    const struct mts_recipient *r = got->apdu.message.envelope.recipients.items;

    assert_int_equal(mts_apdu_kind(&got->apdu), MTS_MESSAGE);
    assert_non_null(content_of(rig, got).heading);
    assert_false(mts_report_rule(&r->indicators)->user_failure);
}

static inline const struct rig_apdu *arrive(struct rig *rig, const char *from, const char *to,
                                            struct slice mail)
{
    assert_int_equal(rig_to_x400(rig, rig_envelope(rig, from, to, NULL), mail), X4_OK);
    assert_int_equal(rig->verdicts[0].code, 250);
    assert_true(rig->apdu_count > 0);
    return rig->apdus;
}

/* Absent: it is dropped. */
static inline struct slice leave(struct rig *rig, const struct mts_apdu *apdu, struct slice content)
{
    assert_int_equal(rig_to_internet(rig, apdu, content), X4_OK);
    assert_int_equal(rig->outcomes[0].fate, rig->mail_count ? MIXER_PASSED : MIXER_DROPPED);
    return rig->mail_count ? rig->mails[0].data : SLICE_NONE;
}

/* A report that the sender may be waiting for fails, so that the gateway warns of it. */
static inline void expect_refused(struct rig *rig, const struct mts_apdu *report,
                                  struct slice content)
{
    assert_int_equal(rig_to_internet(rig, report, content), X4_OK);
    assert_int_equal(rig->outcomes[0].fate, MIXER_FAILED);
    assert_int_equal(rig->mail_count, 0);
}
