/* SPDX-License-Identifier: Apache-2.0 */
/* The names and contents of files that nobody meant to send. */
#include "prog/x400drop/outgoing/leftovers.h"

#include "prog/x400drop/records/repeats.h"

#include <fnmatch.h>

enum { HEAD_LEN = 64 * KIB, TAIL_LEN = 512 };

static bool matches(const char *const *patterns, const char *name)
{
    for (; *patterns; patterns++) {
        if (fnmatch(*patterns, name, FNM_CASEFOLD) == 0)
            return true;
    }
    return false;
}

bool leftover_is_metadata(const char *name)
{
    static const char *const patterns[] = {"desktop.ini",      "Thumbs.db", "ehthumbs.db",
                                           "*Zone.Identifier", "~$*",       ".~lock.*",
                                           ".DS_Store",        "._*",       NULL};

    return matches(patterns, name);
}

bool leftover_is_backup_or_shortcut(const char *name)
{
    static const char *const patterns[] = {"*.bak", "*.old", "*.orig", "*.swp", "*.wbk",
                                           "*.xlk", "*.asd", "*.lnk",  "*.url", NULL};

    return matches(patterns, name);
}

static bool is_all_zeros(const uint8_t *octets, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (octets[i])
            return false;
    }
    return true;
}

/* Windows sets the size of a copy before it writes the data. Binary formats such as tar also end in
 * zeros, but they have zeros between their data too. */
int leftover_check_content(struct drop *d, const struct ipm_source *file)
{
    const size_t head_len = file->len < HEAD_LEN ? (size_t)file->len : HEAD_LEN;
    const size_t tail_len = file->len < TAIL_LEN ? (size_t)file->len : TAIL_LEN;
    uint8_t block[HEAD_LEN];
    size_t text_len;
    int error;

    if (file->len == 0)
        return X4_OK;
    error = ipm_source_read(file, file->len - tail_len, block, tail_len);
    if (error || !is_all_zeros(block, tail_len))
        return error;
    error = ipm_source_read(file, 0, block, head_len);
    if (error)
        return error;
    text_len = strnlen((const char *)block, head_len);
    if (!is_all_zeros(block + text_len, head_len - text_len))
        return X4_OK;
    return drop_fail(d, X4_EINVAL,
                     "the file ends in zero bytes, as after an interrupted copy; copy it again, or "
                     "add " RESEND_SUFFIX " to the file name to send it as it is");
}
