/* SPDX-License-Identifier: Apache-2.0 */
/* A missing space or a wrong indentation in YAML makes a secret setting part of another value. */
#pragma once

#include <string.h>

/* Finds a setting such as "password:x", "password = x" or {"password":"x"} in a text, and returns
 * where its value begins, or NULL. */
static inline const char *conf_find_secret(const char *text)
{
    static const char *const key_endings[] = {"password", "secret", "notify-webhook",
                                              "notify-proxy"};

    for (; *text; text++) {
        for (size_t i = 0; i < sizeof(key_endings) / sizeof(*key_endings); i++) {
            const size_t length = strlen(key_endings[i]);
            const char *sign;

            if (strncasecmp(text, key_endings[i], length) != 0)
                continue;
            sign = text + length + strspn(text + length, "\" ");
            if (*sign == ':' || *sign == '=')
                return sign + 1;
        }
    }
    return NULL;
}
