/* SPDX-License-Identifier: Apache-2.0 */
/* Matches the path of a request, such as /v1/mailboxes/o=Acme/cn=ann/7, against the pattern of a
 * route, such as /v1/mailboxes{dn}/{id}. */
#pragma once

#include <stdint.h>

enum { ROUTE_DN_MAX = 512 };
struct route_match {
    char dn[ROUTE_DN_MAX + 1];
    int64_t id;
};

/* In the pattern, {dn} matches path segments that contain '=', and {id} matches digits. */
bool api_path_fits(const char *pattern, const char *path, struct route_match *match);
