/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a file with certificates for x400-admin or a gateway, notices when it is replaced, and
 * keeps what is in use if the new contents would work less well, such as a certificate that is not
 * valid yet (tls/renewal.h). */
#include "daemon/certificate_file.h"

#include "clock/clock.h"
#include "io/file.h"

#include <stdio.h>

enum { READ_AGAIN_MS = 10 * 1000 };

static const char *read_file(void *unused, const char *path, struct buf *out)
{
    (void)unused;
    return io_file_read(path, out);
}

static uint64_t stamp_of(const struct tls_source *s)
{
    return io_file_stamp(s->path) + io_file_stamp(s->key) + io_file_stamp(s->passphrase);
}

void certificate_file_init(struct certificate_file *f, enum tls_content content, const char *path,
                           const char *key, const char *passphrase)
{
    *f = (struct certificate_file){.source = {.content = content,
                                              .path = path,
                                              .key = key ? key : "",
                                              .passphrase = passphrase ? passphrase : "",
                                              .read = read_file},
                                   .blamed = path};
}

void certificate_file_free(struct certificate_file *f)
{
    tls_bundle_free(&f->in_use);
}

bool certificate_file_is_due(const struct certificate_file *f)
{
    return f->source.path && (stamp_of(&f->source) != f->read || clock_wall_ms() >= f->due_ms);
}

bool certificate_file_has_settled(struct certificate_file *f)
{
    const uint64_t before = f->seen;

    f->seen = f->source.path ? stamp_of(&f->source) : 0;
    return f->seen == before;
}

static struct tls_bundle *read_bundle(struct certificate_file *f)
{
    struct tls_texts texts;
    const char *why;

    f->seen = f->read = stamp_of(&f->source);
    f->blamed = f->source.path;
    f->due_ms = INT64_MAX;
    why = tls_texts_read(&f->source, &texts, &f->blamed);
    if (!why)
        return tls_texts_parse(&texts, f->problem);
    snprintf(f->problem, sizeof(f->problem), "%s", why);
    /* The file is tried again later, because the cause may go away without any change to the
     * file. */
    f->due_ms = clock_wall_ms() + READ_AGAIN_MS;
    return NULL;
}

struct tls_bundle *certificate_file_offer(struct certificate_file *f, struct tls_trial trial)
{
    struct tls_bundle *offered = read_bundle(f), *preferred;
    struct tls_outcome outcome;

    if (!offered)
        return NULL;
    trial.now_ms = clock_wall_ms();
    preferred = tls_renew(offered, f->in_use, &trial, &outcome);
    tls_bundle_free(&preferred);
    if (outcome.finding >= TLS_UNFIT)
        snprintf(f->problem, sizeof(f->problem), "%s", outcome.text);
    /* An expired certificate is still better than none, because a browser lets its user decide. */
    if (outcome.finding != TLS_HELD_BACK || !f->in_use)
        return offered;
    f->due_ms = tls_bundle_next_date(offered, trial.now_ms);
    if (tls_bundle_next_date(f->in_use, trial.now_ms) < f->due_ms)
        f->due_ms = tls_bundle_next_date(f->in_use, trial.now_ms);
    tls_bundle_free(&offered);
    return NULL;
}

void certificate_file_use(struct certificate_file *f, struct tls_bundle **bundle)
{
    tls_bundle_free(&f->in_use);
    f->in_use = *bundle;
    *bundle = NULL;
}
