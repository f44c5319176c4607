/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the SHA-256 digests that identify a message when its sender repeats it, and that
 * identify a version of the gateway's settings. */
#include "gateway/state/digest.h"

#include <openssl/evp.h>

static bool sum_up(EVP_MD_CTX *sum, struct slice envelope, struct run run, struct digest *out)
{
    uint8_t buffer[PIECE];

    if (!EVP_DigestInit_ex(sum, EVP_sha256(), NULL) ||
        !EVP_DigestUpdate(sum, envelope.p, envelope.len))
        return false;
    while (run.len > 0) {
        const struct slice piece = run_take(&run, buffer, sizeof(buffer));

        if (!piece.p || !EVP_DigestUpdate(sum, piece.p, piece.len))
            return false;
    }
    return EVP_DigestFinal_ex(sum, out->octets, NULL);
}

int digest_of(struct slice octets, struct digest *out)
{
    return EVP_Digest(octets.p, octets.len, out->octets, NULL, EVP_sha256(), NULL) ? X4_OK
                                                                                   : X4_ENOMEM;
}

int digest_of_source(struct slice prefix, const struct ipm_source *source, struct digest *out)
{
    EVP_MD_CTX *sum = EVP_MD_CTX_new();
    int error = sum ? X4_OK : X4_ENOMEM;

    if (!error && !sum_up(sum, prefix, (struct run){source, 0, source->len}, out))
        error = X4_EIO;
    EVP_MD_CTX_free(sum);
    return error;
}

int digest_make(struct slice envelope, struct spool *spool, struct digest *out, struct why *why)
{
    const struct ipm_source source = spool_source(spool);
    int error = spool_end(spool, why);

    if (error)
        return error;
    error = digest_of_source(envelope, &source, out);
    if (error == X4_ENOMEM)
        return why_no_memory(why);
    return error ? why_set(why, error, "the gateway's spool cannot be read") : X4_OK;
}
