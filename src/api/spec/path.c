/* SPDX-License-Identifier: Apache-2.0 */
/* Matches the path of a request against the pattern of a route, and takes the DN and the id out of
 * it. A DN keeps its slashes, so it is recognised by the '=' in each of its steps. */
#include "api/spec/path.h"

#include "base/ascii.h"

#include <string.h>

/* Takes the steps with '=' off the path: the DN, with its leading '/'. */
static bool take_dn(const char **path, struct route_match *match)
{
    const char *p = *path;
    size_t len;

    while (*p == '/') {
        size_t step = strcspn(p + 1, "/");

        if (!memchr(p + 1, '=', step))
            break;
        p += step + 1;
    }
    len = (size_t)(p - *path);
    if (len == 0 || len > ROUTE_DN_MAX)
        return false;
    memcpy(match->dn, *path, len);
    match->dn[len] = '\0';
    *path = p;
    return true;
}

static bool take_id(const char **path, struct route_match *match)
{
    const char *p = *path;

    match->id = 0;
    while (ascii_is_digit((uint8_t)*p) && match->id <= (INT64_MAX - (*p - '0')) / 10)
        match->id = match->id * 10 + (*p++ - '0');
    if (p == *path || ascii_is_digit((uint8_t)*p))
        return false;
    *path = p;
    return true;
}

bool api_path_fits(const char *pattern, const char *path, struct route_match *match)
{
    while (*pattern) {
        if (*pattern == '{' && strncmp(pattern, "{dn}", 4) == 0) {
            if (!take_dn(&path, match))
                return false;
            pattern += 4;
        } else if (*pattern == '{' && strncmp(pattern, "{id}", 4) == 0) {
            if (!take_id(&path, match))
                return false;
            pattern += 4;
        } else if (*pattern++ != *path++) {
            return false;
        }
    }
    return *path == '\0';
}
