/* SPDX-License-Identifier: Apache-2.0 */
/* The part of x400d -t that checks the password and certificate files which libpq would read. A
 * successful connection does not prove them: libpq passes over a missing file, goes on without TLS
 * unless sslmode forbids that, and today's server may not ask for what its standby will. */
#include "prog/x400d/preflight.h"

#include "io/file.h"
#include "os/clock/clock.h"
#include "tls/renewal.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { FILE_MAX = 64 * 1024 * 1024 };

/* Finds a parameter of the connection to the database. Returns false if it has no value. */
static bool look_up(const struct daemon *d, const char *keyword, char value[PATH_MAX])
{
    char why[DAEMON_TEXT];
    const struct database_module *module = database_load(why, sizeof(why));

    *value = '\0';
    if (module)
        module->parameter(conf_str(&d->node, "store"), keyword, value, PATH_MAX);
    return *value;
}

/* Prints the verdict on a file. why is NULL if it is in order. */
static void tell(struct daemon *d, const char *keyword, const char *path, const char *why)
{
    fprintf(why ? stderr : stdout, "%s: %s of the store: %s\n", path, keyword,
            why ? why : "in order");
    d->impaired = d->impaired || why;
}

/* ---- each of these returns why libpq could not use the file, or NULL ------------------------- */

static const char *why_not_secret(const char *path, bool root_may_share)
{
    struct stat st;

    if (stat(path, &st) || access(path, R_OK))
        return strerror(errno);
    if (!S_ISREG(st.st_mode))
        return "not a regular file";
    if (st.st_mode &
        (root_may_share && st.st_uid == 0 ? S_IWGRP | S_IXGRP | S_IRWXO : S_IRWXG | S_IRWXO))
        return "libpq will not use a file that other users can access; set its mode to 600";
    return NULL;
}

/* Of the forms that we read, libpq knows only PEM. */
static const char *why_not_pem(const struct buf *text, enum tls_content content)
{
    const char *label = content == TLS_REVOCATIONS ? "X509 CRL-----" : "CERTIFICATE-----";

    return memmem(text->p, text->len, label, strlen(label)) ? NULL
                                                            : "libpq supports only the PEM format";
}

/* The result may point into outcome. */
static const char *why_unfit(enum tls_content content, const struct tls_files *files,
                             struct tls_outcome *outcome)
{
    const struct tls_trial trial = {.now_ms = clock_wall_ms()};
    struct tls_bundle *offered = tls_bundle_parse(content, files, outcome->text), *taken;

    if (!offered)
        return outcome->text;
    taken = tls_renew(offered, NULL, &trial, outcome);
    tls_bundle_free(&taken);
    tls_bundle_free(&offered);
    return outcome->finding >= TLS_UNFIT ? outcome->text : NULL;
}

/* ---- the test -------------------------------------------------------------------------------- */

/* If the file is our own certificate, files has its key and passphrase. */
static void test_file(struct daemon *d, const char *keyword, enum tls_content content,
                      struct tls_files files)
{
    struct tls_outcome outcome;
    char path[PATH_MAX];
    const char *why;
    struct buf text;

    /* From libpq 16 on, "system" stands for the machine's authorities. */
    if (!look_up(d, keyword, path) || strcmp(path, "system") == 0)
        return;
    buf_init(&text, FILE_MAX);
    why = io_file_read(path, &text);
    files.if_encrypted = "the private key is encrypted and requires sslpassword";
    files.text = buf_view(&text);
    if (!why)
        why = why_unfit(content, &files, &outcome);
    tell(d, keyword, path, why ? why : why_not_pem(&text, content));
    buf_wipe(&text);
}

/* Checks our own certificate with its key. If we cannot read the key, for example because it is in
 * an OpenSSL engine (NAME:KEY), the certificate is checked by itself. */
static void test_identity(struct daemon *d)
{
    char path[PATH_MAX], passphrase[PATH_MAX];
    struct tls_files files = {.passphrase =
                                  look_up(d, "sslpassword", passphrase) ? passphrase : NULL};
    struct buf key;

    buf_init(&key, FILE_MAX);
    if (look_up(d, "sslkey", path) && !strchr(path, ':')) {
        const char *why = why_not_secret(path, true);

        if (!why)
            why = io_file_read(path, &key);
        if (why)
            tell(d, "sslkey", path, why);
        else
            files.key = buf_view(&key);
    }
    test_file(d, "sslcert", files.key.len ? TLS_IDENTITY : TLS_CERTIFICATES, files);
    buf_wipe(&key);
    explicit_bzero(passphrase, sizeof(passphrase));
}

void preflight_database_files(struct daemon *d)
{
    const struct tls_files no_key = {.passphrase = NULL};
    char value[PATH_MAX];

    if (look_up(d, "passfile", value))
        tell(d, "passfile", value, why_not_secret(value, false));
    if (look_up(d, "sslmode", value) && strcmp(value, "disable") == 0)
        return;
    test_file(d, "sslrootcert", TLS_CERTIFICATES, no_key);
    test_file(d, "sslcrl", TLS_REVOCATIONS, no_key);
    test_identity(d);
}
