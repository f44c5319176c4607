/* SPDX-License-Identifier: Apache-2.0 */
/* Checks a file that was taken from "out", and transfers it to the server. */
#include "prog/x400drop/outgoing/submit.h"

#include "prog/x400drop/outgoing/compose.h"
#include "prog/x400drop/outgoing/pick.h"

#include <fcntl.h>
#include <unistd.h>

static int check_unchanged(struct client *client, const json_t *submission)
{
    struct stat about;
    const int error = file_stat(client->context, submission_path(submission, TAKEN), &about);

    if (error)
        return error;
    if (S_ISREG(about.st_mode) && about.st_nlink == 1 &&
        x4_json_text_is(json_object_get(submission, "own"), "version", file_version(&about).text))
        return X4_OK;
    return context_fail(client->context, X4_EINVAL, "the file was modified after it was picked up");
}

/* A program may have opened the file after pick.c checked it and before it was moved. Nobody else
 * can open a file in TAKEN, so this second check is final. */
static int check_closed(struct client *client, int fd)
{
    if (writers_of(fd) == SOME_WRITER)
        return context_fail(
            client->context, X4_EINVAL,
            "another program opened the file for writing while it was being picked up");
    return X4_OK;
}

int submit_check_size_limit(struct context *context, int64_t size)
{
    const long long limit = conf_int(context->settings, "size-limit");

    if (size > limit * MIB)
        return context_fail(context, X4_EINVAL,
                            "the file is larger than the size-limit of %lld MiB", limit);
    return X4_OK;
}

static int check_not_withdrawn(struct client *client, void *submission)
{
    if (file_exists(client->context, submission_give_up_path(submission)))
        return context_fail(client->context, X4_EBUSY, "the file is being withdrawn");
    return X4_OK;
}

int64_t submission_doubt_ms(const json_t *submission)
{
    return x4_json_int(json_object_get(submission, "own"), "doubt-ms");
}

/* The record is flushed before the request is complete, because we may crash before the answer
 * arrives. */
int submission_mark_in_doubt(struct client *client, json_t *submission)
{
    if (json_object_update_new(json_object_get(submission, "own"),
                               json_pack("{s:I, s:b}", "doubt-ms", (json_int_t)clock_wall_ms(),
                                         "keyless", !client->backend->is_idempotent)))
        return context_fail(client->context, X4_ENOMEM, "out of memory");
    return submission_save(client->context, submission);
}

static int before_end(struct client *client, void *submission)
{
    const int error = check_unchanged(client, submission);

    if (error || submission_doubt_ms(submission))
        return error;
    return submission_mark_in_doubt(client, submission);
}

/* A kept file still belongs to the user who wrote it, so "resend" must be able to detect an edit.
 */
static int add_checksum(struct context *context, json_t *submission, const struct ipm_source *file)
{
    uint64_t hash;

    if (!conf_int(context->settings, "keep-sent") || x4_json_text(submission, "checksum"))
        return X4_OK;
    if (file_hash(file, &hash))
        return context_fail(context, X4_EIO, "the file cannot be read");
    json_object_set_new(submission, "checksum", json_string(file_hash_text(hash).text));
    return X4_OK;
}

int submit_file(struct client *client, json_t *submission)
{
    const int64_t size = x4_json_int(submission, "size");
    struct outgoing_message message = {x4_json_text(submission, "id"),
                                       .before_block = check_not_withdrawn,
                                       .before_end = before_end, .ctx = submission};
    struct ipm_source file;
    int error = check_unchanged(client, submission);
    int fd;

    if (size == 0)
        return context_fail(client->context, X4_EINVAL, "the file is empty");
    if (error)
        return error;
    fd = file_open(client->context, submission_path(submission, TAKEN), O_RDONLY);
    if (fd < 0)
        return fd;
    arena_reset(&client->context->scratch);
    file = descriptor_source(&fd, (uint64_t)size);
    error = check_closed(client, fd);
    if (!error)
        error = add_checksum(client->context, submission, &file);
    if (!error)
        error = compose_submission(client->context, submission, &file, &message);
    if (!error)
        error = client_submit(client, &message);
    json_object_set_new(submission, "mts-id", message.mts_id);
    json_decref(message.envelope);
    close(fd);
    return error;
}
