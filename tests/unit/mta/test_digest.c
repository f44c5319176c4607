/* SPDX-License-Identifier: Apache-2.0 */
/* The digest of an APDU: what it depends on, and what not. */
#include "mta/core/digest.h"

#include "base/buf.h"
#include "base/error.h"
#include "p1/edit.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { LEN = 1000, HEAD = 100, STORED_TEXT = 2 * MTA_DIGEST };

struct apdu {
    const char *connector;
    uint8_t octets[LEN];
    size_t len;
    size_t head;
};

static struct apdu some_apdu(void)
{
    struct apdu a = {.connector = "cn=a", .len = LEN, .head = HEAD};

    for (size_t i = 0; i < LEN; i++)
        a.octets[i] = (uint8_t)(i * 7);
    return a;
}

static void digest(const struct apdu *a, size_t piece, uint8_t out[MTA_DIGEST])
{
    struct mta_digest *d = mta_digest_new();
    const struct slice all = slice_make(a->octets, a->len);

    assert_non_null(d);
    for (size_t at = 0; at < a->len; at += piece)
        mta_digest_put(d, slice_sub(all, at, piece));
    assert_int_equal(mta_digest_end(d, a->connector, slice_sub(all, 0, a->head), out), X4_OK);
    mta_digest_free(&d);
    assert_null(d);
}

static bool same(const struct apdu *a, const struct apdu *b)
{
    uint8_t of_a[MTA_DIGEST];
    uint8_t of_b[MTA_DIGEST];

    digest(a, LEN, of_a);
    digest(b, LEN, of_b);
    return memcmp(of_a, of_b, MTA_DIGEST) == 0;
}

static void pieces_make_no_difference(void **state)
{
    static const size_t pieces[] = {1, 2, 15, 16, 17, 100, 999, LEN};
    const struct apdu a = some_apdu();
    uint8_t whole[MTA_DIGEST];
    uint8_t out[MTA_DIGEST];

    (void)state;
    digest(&a, LEN, whole);
    for (size_t i = 0; i < sizeof(pieces) / sizeof(pieces[0]); i++) {
        digest(&a, pieces[i], out);
        assert_memory_equal(out, whole, MTA_DIGEST);
    }
}

static void every_octet_counts(void **state)
{
    const struct apdu a = some_apdu();

    (void)state;
    assert_true(same(&a, &a));
    for (size_t i = 0; i < LEN; i++) {
        struct apdu b = a;

        b.octets[i] ^= 0x80;
        assert_false(same(&a, &b));
    }
}

static void connector_and_length_count(void **state)
{
    const struct apdu a = some_apdu();
    struct apdu b = a;

    (void)state;
    b.connector = "cn=b";
    assert_false(same(&a, &b));
    b = a;
    b.octets[LEN - 1] = 0;
    assert_false(same(&a, &b));
    b.len = LEN - 1; /* a checksum alone could take what is missing for zeros */
    assert_false(same(&a, &b));
    b = a;
    b.len = b.head = 0;
    assert_false(same(&a, &b));
}

/* It is kept in the store, and has to mean the same to the next version. */
static void digest_is_what_it_was(void **state)
{
    const struct apdu a = some_apdu();
    uint8_t out[MTA_DIGEST];
    struct buf text;

    (void)state;
    digest(&a, LEN, out);
    buf_init(&text, STORED_TEXT + 1);
    buf_hex(&text, slice_make(out, MTA_DIGEST));
    assert_string_equal(buf_cstr(&text),
                        "1c0400bf780f1e452420af4d38d14b46d7a2b1a50706f880096dd9cac033eb71");
    buf_free(&text);
}

/* ---- content --------------------------------------------------------------------------------- */

static void content(struct slice octets, size_t piece, uint8_t out[MTA_CHECKSUM])
{
    struct mta_digest *d = mta_digest_new();

    assert_non_null(d);
    for (size_t at = 0; at < octets.len; at += piece)
        mta_digest_put_content(d, slice_sub(octets, at, piece));
    assert_int_equal(mta_digest_content(d, out), X4_OK);
    mta_digest_free(&d);
}

static void the_checksum_covers_both_sides_of_the_kept_beginning(void **state)
{
    static uint8_t octets[MTA_CONTENT_BEGINNING + 1];
    uint8_t wanted[MTA_CHECKSUM], out[MTA_CHECKSUM];

    (void)state;
    for (size_t len = sizeof(octets) - 2; len <= sizeof(octets); len++) {
        content(slice_make(octets, len), len, wanted);
        content(slice_make(octets, len), 1000, out);
        assert_memory_equal(out, wanted, MTA_CHECKSUM);
        octets[len - 1]++;
        content(slice_make(octets, len), 1000, out);
        assert_memory_not_equal(out, wanted, MTA_CHECKSUM);
    }
}

/* As 1984 P1 carries a content whose type is an object identifier. */
static void a_content_is_known_in_an_external(void **state)
{
    static const size_t pieces[] = {1, 13, 95, 96, 97, LEN * 2};
    static const size_t lengths[] = {1, 60, 90, 127, 128, LEN};
    const struct apdu a = some_apdu();

    (void)state;
    for (size_t i = 0; i < sizeof(lengths) / sizeof(lengths[0]); i++) {
        const struct slice bare = slice_make(a.octets, lengths[i]);
        uint8_t wanted[MTA_CHECKSUM];
        uint8_t out[MTA_CHECKSUM];
        struct buf wrapped;

        content(bare, LEN, wanted);
        buf_init(&wrapped, LEN * 2);
        p1_1984_put_external(SLICE_LIT("\x56\x01\x0a\x01"), bare.len, &wrapped);
        buf_slice(&wrapped, bare);
        for (size_t k = 0; k < sizeof(pieces) / sizeof(pieces[0]); k++) {
            content(buf_view(&wrapped), pieces[k], out);
            assert_memory_equal(out, wanted, MTA_CHECKSUM);
            content(bare, pieces[k], out);
            assert_memory_equal(out, wanted, MTA_CHECKSUM);
        }
        wrapped.p[wrapped.len - 1] ^= 1;
        content(buf_view(&wrapped), LEN, out);
        assert_memory_not_equal(out, wanted, MTA_CHECKSUM);
        buf_free(&wrapped);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pieces_make_no_difference),
        cmocka_unit_test(every_octet_counts),
        cmocka_unit_test(connector_and_length_count),
        cmocka_unit_test(digest_is_what_it_was),
        cmocka_unit_test(a_content_is_known_in_an_external),
        cmocka_unit_test(the_checksum_covers_both_sides_of_the_kept_beginning),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
