/* SPDX-License-Identifier: Apache-2.0 */
/* Computes and verifies the checksums by which the store detects damaged envelopes and contents
 * (checksum.h), and tolerates data that was stored without them. All constants here are
 * part of the stored format. */
#include "store/checksum.h"

#include "base/buf.h"
#include "store/store.h"

#include <openssl/evp.h>
#include <stdlib.h>

static const uint64_t TRUE_SUM = UINT64_C(1) << 63;

/* The lowest bits of an envelope's sum record the envelope's length, and whether the object was in
 * quarantine, when the sum was made. See is_of_former_envelope(). */
enum { MARK_BITS = 16 };
static const uint64_t LENGTH_MARK = 0xfffe;
static const uint64_t QUARANTINE_MARK = 1;

/* The cipher takes 16 octets of the key and 12 of the nonce. */
static const uint8_t KEY[] = "x400d's contents";
static const uint8_t NONCE[] = "as was put. ";

struct checksummer {
    EVP_CIPHER_CTX *gcm;
};

struct checksummer *checksummer_new(void)
{
    struct checksummer *s = malloc(sizeof(*s));

    if (!s)
        return NULL;
    s->gcm = EVP_CIPHER_CTX_new();
    if (!s->gcm || EVP_EncryptInit_ex(s->gcm, EVP_aes_128_gcm(), NULL, KEY, NONCE) != 1)
        checksummer_free(&s);
    return s;
}

void checksummer_free(struct checksummer **checksummer)
{
    if (*checksummer)
        EVP_CIPHER_CTX_free((*checksummer)->gcm);
    free(*checksummer);
    *checksummer = NULL;
}

/* A cipher that has its key needs no memory, so the calls have no reason to fail. */
uint64_t checksum_of(struct checksummer *s, struct slice chunk)
{
    uint8_t tag[CHECKSUM_OCTETS];
    int none;

    if (EVP_EncryptInit_ex(s->gcm, NULL, NULL, NULL, NONCE) != 1 ||
        (chunk.len && EVP_EncryptUpdate(s->gcm, NULL, &none, chunk.p, (int)chunk.len) != 1) ||
        EVP_EncryptFinal_ex(s->gcm, tag, &none) != 1 ||
        EVP_CIPHER_CTX_ctrl(s->gcm, EVP_CTRL_AEAD_GET_TAG, sizeof(tag), tag) != 1)
        return CHECKSUM_UNKNOWN;
    return TRUE_SUM | checksum_at(slice_make(tag, sizeof(tag)), 0);
}

/* The part of a chunk that was cut off a truncated file reads as zeros once the file has grown
 * again. Any other value there means that the operator has restored the complete file. */
static bool has_come_back(struct slice lacked)
{
    for (size_t i = 0; i < lacked.len; i++) {
        if (lacked.p[i])
            return true;
    }
    return false;
}

bool checksum_matches(struct checksummer *s, struct slice chunk, uint64_t sum)
{
    if (sum & TRUE_SUM)
        return checksum_of(s, chunk) == sum;
    return sum == CHECKSUM_UNKNOWN ||
           has_come_back(slice_from(chunk, (size_t)(sum - CHECKSUM_TRUNCATED)));
}

static uint64_t marks_of(const struct store_object *object)
{
    return ((uint64_t)object->envelope.len << 1 & LENGTH_MARK) |
           (object->kind == STORE_QUARANTINE ? QUARANTINE_MARK : 0);
}

uint64_t checksum_of_envelope(struct checksummer *s, const struct store_object *object)
{
    const uint64_t sum = checksum_of(s, object->envelope) ^ object->content_len << MARK_BITS;

    return TRUE_SUM | (sum & ~(LENGTH_MARK | QUARANTINE_MARK)) | marks_of(object);
}

/* An envelope changes when it leaves the quarantine, or when results that are known already are
 * removed from a report. Stores may hold objects that were changed so without a new sum. The length
 * and the quarantine flag in the sum reveal such a change, and the sum is then ignored. */
static bool is_of_former_envelope(const struct store_object *object, uint64_t sum)
{
    const uint64_t changed = marks_of(object) ^ sum;

    return (sum & changed & QUARANTINE_MARK) ||
           (object->kind == STORE_REPORT && (changed & LENGTH_MARK));
}

bool checksum_matches_envelope(struct checksummer *s, const struct store_object *object,
                               uint64_t sum)
{
    return sum == CHECKSUM_UNKNOWN || is_of_former_envelope(object, sum) ||
           checksum_of_envelope(s, object) == sum;
}

void checksum_append(struct buf *sums, uint64_t sum)
{
    buf_be32(sums, (uint32_t)(sum >> 32));
    buf_be32(sums, (uint32_t)sum);
}

uint64_t checksum_at(struct slice sums, uint64_t i)
{
    if (i >= sums.len / CHECKSUM_OCTETS)
        return CHECKSUM_UNKNOWN;
    return slice_big_endian(slice_sub(sums, i * CHECKSUM_OCTETS, CHECKSUM_OCTETS));
}
