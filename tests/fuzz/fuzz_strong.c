/* SPDX-License-Identifier: Apache-2.0 */
/* StrongCredentials: the DER that is verified says what the received token says, and is its own
 * DER. Certificates and signature go to the code that judges them. */
/* needs: dep_lib_p1 dep_lib_tls dep_mutate */
#include "base/error.h"
#include "mutate.h"
#include "p1/p1_strong.h"
#include "tls/signature.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

static bool say_the_same(const struct p1_token *a, const struct p1_token *b)
{
    return slice_eq(a->algorithm, b->algorithm) && slice_eq(a->recipient, b->recipient) &&
           slice_eq(a->time, b->time) && a->random.len == b->random.len &&
           !a->domain == !b->domain && (!a->domain || mts_gdi_equal(a->domain, b->domain));
}

static void make_again(const struct p1_strong *got, struct arena *arena)
{
    struct p1_strong again;
    struct buf out;

    buf_init(&out, 1 << 16);
    if (p1_strong_build(got, &out) == X4_OK &&
        (p1_strong_parse(buf_view(&out), arena, &again) || !slice_eq(again.der, got->der) ||
         !say_the_same(&again.token, &got->token) ||
         again.certificate_count != got->certificate_count))
        abort();
    buf_free(&out);
}

static void verify(const struct p1_strong *got)
{
    struct tls_bundle *signer = NULL;

    if (got->certificate_count && tls_bundle_add(&signer, got->certificate[0]) == X4_OK)
        tls_verify(signer, &(struct tls_signed){got->token.algorithm, got->der, got->signature});
    tls_bundle_free(&signer);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct p1_strong got;
    struct arena arena;

    arena_init(&arena, 1 << 26);
    if (!p1_strong_parse(slice_make(data, size), &arena, &got)) {
        make_again(&got, &arena);
        verify(&got);
    }
    arena_free(&arena);
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    return mutate_ber(&ber_type_strong_credentials, data, size, max, seed);
}
