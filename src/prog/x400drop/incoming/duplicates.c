/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the fingerprints of messages that have arrived. */
#include "prog/x400drop/incoming/duplicates.h"

#include "base/hash.h"
#include "prog/x400drop/core/expiry_clock.h"

static unsigned long long hash_member(const json_t *entry, const char *name)
{
    return hash_octets(HASH_START, slice_str(x4_json_text_or(entry, name, "")));
}

static int look_up(struct drop *d, struct path fingerprint, bool *is_known)
{
    struct stat about;
    const int error = file_stat(d->context, path_of(SEEN "/%s", fingerprint.text), &about);

    *is_known = !error;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int duplicate_check(struct drop *d, struct arrival *a, bool *is_duplicate)
{
    const struct path origin =
        path_of("%lld-%llx-%llx", (long long)x4_json_int(a->entry, "submitted-ms"),
                hash_member(a->entry, "mts-id"), hash_member(a->entry, "originator"));
    const unsigned long long recipient =
        hash_member(json_object_get(a->entry, "this-recipient"), "address");
    uint64_t content;
    int error = file_hash(&a->content, &content);

    if (error)
        return drop_fail(d, error, "%s", x4_strerror(error));
    a->fingerprint = path_of("%s-%llx-%llx", origin.text, recipient, (unsigned long long)content);
    a->message_fingerprint = path_of("%s-%llx", origin.text, (unsigned long long)content);
    error = look_up(d, a->fingerprint, is_duplicate);
    return error ? error : look_up(d, a->message_fingerprint, &a->is_further_copy);
}

static int remember(struct drop *d, const json_t *manifest, const char *key, enum save how)
{
    const char *fingerprint = x4_json_text_or(manifest, key, "");
    const struct ipm_source nothing = {.len = 0};

    if (!*fingerprint)
        return X4_OK;
    return file_save_as(d->context, path_of(SEEN "/%s", fingerprint), &nothing, how);
}

/* Only the names matter, so one flush of the folder is enough for both. */
int duplicate_remember(struct drop *d, const json_t *manifest)
{
    const int error = remember(d, manifest, "message-fingerprint", SAVE_CACHED);

    return error ? error : remember(d, manifest, "fingerprint", SAVE_DURABLE);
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
