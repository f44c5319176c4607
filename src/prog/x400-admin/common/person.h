/* SPDX-License-Identifier: Apache-2.0 */
/* The person on whose behalf a request is made: an account with its role and rights, or an
 * application, whose only right is API_TOKEN. */
#pragma once

#include "api/spec/path.h"
#include "api/spec/rights.h"

enum { PERSON_NAME_MAX = 256, DIGEST_TEXT = 65 };

struct person {
    char account[ROUTE_DN_MAX + 1];
    char name[PERSON_NAME_MAX + 1];
    char role[16];
    unsigned rights; /* enum api_right; 0: not signed in */
    bool confirmed;  /* The user has re-entered the password recently, or has no password. */
    char mailbox[ROUTE_DN_MAX + 1]; /* the mailbox that a request of the mail API uses */
};
