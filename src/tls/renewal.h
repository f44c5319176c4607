/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether certificates or revocation lists that were read from a file replace those in use.
 * They do, unless a trial shows that they would work less well. Revocation lists in use that are
 * newer than the file's stay in use beside them. The outcome names the most serious fault that was
 * found. */
#pragma once

#include "tls/certificate.h"

/* What new certificates or lists are tested against. Each of the bundles may be NULL. */
struct tls_trial {
    int64_t now_ms;
    /* For our own certificate: the anchors and lists by which a peer with our settings would judge
     * it, and what it is used for. If it neither calls nor answers with TLS, it is only used to
     * sign binds. */
    const struct tls_bundle *anchors, *revocations;
    bool calls, answers, only_1_3;
    /* The operator has just configured this file, so it may be from any authority. */
    bool is_named_anew;
    /* For revocation lists: certificates among which their issuers may be. */
    const struct tls_bundle *issuers;
    /* Lists that an earlier run or another node has had in use (saved_revocations.h). */
    const struct tls_bundle *recalled;
};

enum tls_finding {
    TLS_SOUND,
    TLS_REMARKABLE, /* it is taken and works, but the operator should know something */
    TLS_UNFIT,      /* it is taken only because there is nothing better */
    TLS_HELD_BACK,  /* what was in use stays: all of it, or some of its lists */
};

struct tls_outcome {
    enum tls_finding finding;
    /* The file is older than a list that was in use, but that list was too large to save. So what
     * only that list revokes is no longer known. */
    bool lacks_newer;
    char text[TLS_TEXT]; /* "" if it is sound */
};

/* Returns a new reference to what is to be used from now on; NULL: nothing. in_use may be NULL, or
 * the same as offered. With the same trial the outcome holds until tls_bundle_next_date(). */
struct tls_bundle *tls_renew(struct tls_bundle *offered, struct tls_bundle *in_use,
                             const struct tls_trial *trial, struct tls_outcome *outcome);
