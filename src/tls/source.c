/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a file of certificates or revocation lists, and the key and passphrase files that go with
 * it, through the caller's function and within size limits. It has them parsed, and wipes them from
 * memory once they are parsed. */
#include "tls/source.h"

#include "text/text_file.h"

enum {
    FILE_MAX = 8 * 1024 * 1024,
    LISTS_MAX = 64 * 1024 * 1024, /* more than a million entries */
    PASSPHRASE_MAX = BUF_MIN,
};

static void wipe(struct tls_texts *texts)
{
    buf_wipe(&texts->text);
    buf_wipe(&texts->key);
    buf_wipe(&texts->passphrase);
}

const char *tls_texts_read(const struct tls_source *s, struct tls_texts *out, const char **failed)
{
    const char *const paths[] = {s->path, s->key, s->passphrase};
    struct buf *const texts[] = {&out->text, &out->key, &out->passphrase};

    out->content = s->content;
    buf_init(&out->text, s->content == TLS_REVOCATIONS ? LISTS_MAX : FILE_MAX);
    buf_init(&out->key, FILE_MAX);
    buf_init(&out->passphrase, PASSPHRASE_MAX);
    for (size_t i = 0; i < sizeof(paths) / sizeof(*paths); i++) {
        const char *why = *paths[i] ? s->read(s->ctx, paths[i], texts[i]) : NULL;

        if (why) {
            *failed = paths[i];
            wipe(out);
            return why;
        }
    }
    return NULL;
}

/* NULL: there is none. */
static const char *first_line(struct buf *text)
{
    if (!text->len || !buf_cstr(text))
        return NULL;
    text->len = text_file_first_line(buf_view(text)).len;
    return buf_cstr(text);
}

struct tls_bundle *tls_texts_parse(struct tls_texts *texts, char why[TLS_TEXT])
{
    struct tls_files files = {buf_view(&texts->text), buf_view(&texts->key), NULL};
    struct tls_bundle *bundle = NULL;
    struct buf clean;
    bool is_text;

    /* A key may have been encrypted with the passphrase as it was typed, or with the very octets of
     * the file, so both are tried. */
    buf_init(&clean, TEXT_FILE_ROOM(PASSPHRASE_MAX));
    buf_reserve(&clean, clean.max);
    is_text = !text_file_read(buf_view(&texts->passphrase), &clean).why;
    files.passphrase = first_line(&clean);
    if (is_text)
        bundle = tls_bundle_parse(texts->content, &files, why);
    files.passphrase = first_line(&texts->passphrase);
    if (!bundle && !(is_text && slice_eq(buf_view(&clean), buf_view(&texts->passphrase))))
        bundle = tls_bundle_parse(texts->content, &files, why);
    buf_wipe(&clean);
    wipe(texts);
    return bundle;
}
