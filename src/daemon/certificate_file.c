/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a file with certificates for x400-admin or a gateway, notices when it is replaced, and
 * keeps what is in use if the new contents would work less well, such as a certificate that is not
 * valid yet (tls/renewal.h). */
#include "daemon/certificate_file.h"

#include "io/file.h"
#include "os/clock/clock.h"

#include <assert.h>
#include <stdio.h>

enum { READ_AGAIN_MS = 10 * 1000 };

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
                                              .read = io_file_reader},
                                   .blamed = path};
}

static struct tls_bundle *read_bundle(struct certificate_file *f)
{
    struct tls_texts texts;
    const char *why;

    assert(f->source.path);
    f->seen = f->read = stamp_of(&f->source);
    f->blamed = f->source.path;
    f->tried_ms = clock_wall_ms();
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

/* Reads and validates the file. Returns the new bundle, or NULL if the current bundle should be
 * kept. */
static struct tls_bundle *load_candidate(const struct certificate_keeper *keeper,
                                         struct certificate_file *f)
{
    struct tls_trial trial = keeper->trial;
    struct tls_bundle *offered = read_bundle(f);
    struct tls_bundle *preferred;
    struct tls_outcome outcome;

    if (!offered)
        return NULL;
    trial.anchors = keeper->anchors ? keeper->anchors->in_use : NULL;
    trial.now_ms = clock_wall_ms();
    preferred = tls_renew(offered, f->in_use, &trial, &outcome);
    tls_bundle_free(&preferred);
    if (outcome.finding >= TLS_UNFIT)
        snprintf(f->problem, sizeof(f->problem), "%s", outcome.text);
    /* An expired certificate is better than none, because browser users can choose to accept it. */
    if (outcome.finding != TLS_HELD_BACK || !f->in_use)
        return offered;
    f->due_ms = tls_bundle_next_date(offered, trial.now_ms);
    if (tls_bundle_next_date(f->in_use, trial.now_ms) < f->due_ms)
        f->due_ms = tls_bundle_next_date(f->in_use, trial.now_ms);
    tls_bundle_free(&offered);
    return NULL;
}

bool certificate_file_load(struct certificate_keeper *keeper, struct certificate_file *f)
{
    struct tls_bundle *offered = load_candidate(keeper, f);
    const char *why = NULL;

    if (offered && keeper->adopt)
        why = keeper->adopt(keeper->ctx, f, offered);
    if (why) {
        snprintf(f->problem, sizeof(f->problem), "%s", why);
        /* Retry later, because the failure may be temporary, such as a lack of file descriptors. */
        f->due_ms = clock_wall_ms() + READ_AGAIN_MS;
        tls_bundle_free(&offered);
    } else if (offered) {
        tls_bundle_free(&f->in_use);
        f->in_use = offered;
        keeper->generation++;
    }
    f->is_held_back = !offered;
    return offered != NULL;
}

/* An unreadable file is retried repeatedly, but the same error is logged only once. */
void certificate_file_renew(struct certificate_keeper *keeper, struct certificate_file *f,
                            enum certificate_renewal when)
{
    const uint64_t stamp = f->source.path ? stamp_of(&f->source) : 0;
    struct certificate_file before;
    bool is_new, is_due, is_settled;

    pthread_mutex_lock(&keeper->lock);
    before = *f;
    f->seen = stamp;
    is_new = when == RENEW_ALWAYS || stamp != f->read;
    /* If the clock has gone back, the file was judged by the wrong date. */
    is_due = is_new || clock_wall_ms() >= f->due_ms || clock_wall_ms() < f->tried_ms;
    is_settled = when != RENEW_IF_SETTLED || stamp == before.seen;
    if (f->source.path && is_due && is_settled) {
        const bool is_loaded = certificate_file_load(keeper, f);

        if (is_loaded || is_new || strcmp(f->problem, before.problem) != 0)
            keeper->log(keeper->ctx, f);
    }
    pthread_mutex_unlock(&keeper->lock);
}
