/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the fingerprints of messages that have arrived. */
#include "prog/x400drop/incoming/duplicates.h"

#include "base/hash.h"
#include "prog/x400drop/core/expiry_clock.h"

static unsigned long long hash_member(const json_t *entry, const char *name)
{
    return hash_octets(HASH_START, slice_str(x4_json_text_or(entry, name, "")));
}

int duplicate_check(struct drop *d, struct arrival *a, bool *is_duplicate)
{
    uint64_t content;
    struct stat about;
    int error = file_hash(&a->content, &content);

    if (error)
        return drop_fail(d, error, "%s", x4_strerror(error));
    a->fingerprint =
        path_of("%lld-%llx-%llx-%llx-%llx", (long long)x4_json_int(a->entry, "submitted-ms"),
                hash_member(a->entry, "mts-id"), hash_member(a->entry, "originator"),
                hash_member(json_object_get(a->entry, "this-recipient"), "address"),
                (unsigned long long)content);
    error = file_stat(d->context, path_of(SEEN "/%s", a->fingerprint.text), &about);
    *is_duplicate = !error;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int duplicate_remember(struct drop *d, const char *fingerprint)
{
    const struct ipm_source nothing = {.len = 0};

    return *fingerprint ? file_save(d->context, path_of(SEEN "/%s", fingerprint), &nothing) : X4_OK;
}

static int expire(struct drop *d, int folder, const char *name, void *unused)
{
    struct stat about;

    (void)unused;
    if (fstatat(folder, name, &about, 0) || !expiry_clock_is_too_old(d, about.st_mtime))
        return X4_OK;
    return file_remove(d->context, path_of(SEEN "/%s", name));
}

int duplicates_expire(struct drop *d)
{
    return folder_each(d, path_of(SEEN), expire, NULL);
}
