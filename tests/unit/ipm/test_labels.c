/* SPDX-License-Identifier: Apache-2.0 */
/* The words and ranks of security labels, and the places in a content where they are found. */
#include "../mts/ber_text.h"

#include "ipm/convert/convert.h"
#include "ipm/open/open.h"
#include "whole_conversion.h"

#define IPM(extensions, body) "31{ 6b{ 13{'1'} } af{" extensions "} } 30{" body "}"
#define TEXT                  "a0{ 31{} 16{'x'} }"
#define P772(labels)          "30{ 06{2b1a00a236000211} 30{" labels "} }"

enum { TOP_SECRET = 6, NEVER };

static struct arena arena;

static void a_label_has_words_and_a_lowest_limit(void **state)
{
    static const struct {
        const char *label, *words;
        int limit;
    } cases[] = {
        {"31{ 02{00} }", "UNMARKED", 1},
        {"a0{ 13{'A' 0a} 06{883707} 02{05} }", "TOP SECRET, A? (policy 2.999.7)", TOP_SECRET},
        {"31{ 02{01} 31{ 30{} 30{} } }", "UNCLASSIFIED (2 categories)", NEVER},
        {"31{ 02{06} }", "classification 6", NEVER},
        {"31{ 13{'STAFF'} }", "no classification, STAFF", NEVER},
        {"31{ 02{01} 02{04} }", "an unreadable label", NEVER},
        {"02{01}", "an unreadable label", NEVER},
        {"31 05 02", "an unreadable label", NEVER},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct mts_marking m = {.rank = 0};

        mts_marking_add(&m, ber_text(&arena, cases[i].label), MTS_LABEL_PLAIN);
        for (int limit = 0; limit <= TOP_SECRET; limit++)
            assert_int_equal(mts_may_drop(&m, limit), limit >= cases[i].limit);
        mts_marking_add(&m, ber_text(&arena, cases[i].label), MTS_LABEL_CRITICAL);
        assert_false(mts_may_drop(&m, TOP_SECRET));
        assert_string_equal(m.words, cases[i].words);
    }
}

static void labels_beyond_the_room_for_words_are_not_dropped(void **state)
{
    struct mts_marking m = {.rank = 0};

    (void)state;
    for (int i = 0; i < 100; i++)
        mts_marking_add(&m, ber_text(&arena, arena_printf(&arena, "31{ 02{01} 13{'%d'} }", i)),
                        MTS_LABEL_PLAIN);
    mts_marking_add(&m, ber_text(&arena, "31{ 02{04} }"), MTS_LABEL_PLAIN);
    assert_false(mts_may_drop(&m, TOP_SECRET));
    assert_true(slice_has_prefix(slice_str(m.words), "SECRET; "));
}

static void labels_are_found_wherever_they_are(void **state)
{
    static const struct {
        const char *content, *all, *of_last_part, *lost_in_p2;
    } cases[] = {
        {"a0{" IPM(P772("a0{02{01}} a2{ 31{ a0{02{03}} 81{02} } }"), TEXT TEXT) "}",
         "CONFIDENTIAL; UNCLASSIFIED", "CONFIDENTIAL", "CONFIDENTIAL; UNCLASSIFIED"},
        {"a0{" IPM("30{ 06{56010504} }", TEXT) "}", "an unreadable label", "",
         "an unreadable label"},
        {"a0{" IPM(
             "", "a9{ 31{ a1{ a9{ 30{ 80{14} a2{ 31{02{04}} } } } } } 30{" IPM("", TEXT) "} }") "}",
         "SECRET", "SECRET", "SECRET"},
        {"a0{" IPM("", "af{ 28{ 06{2b1a00a236000709} a0{ 30{" IPM(P772("a0{02{04}}"),
                                                                  TEXT) "} } } }") "}",
         "SECRET", "SECRET", ""},
        {"30{ 06{2a864886f70d010702} a0{ 30{ 02{03} 31{} 30{} 31{ 30{ 02{01} a0{ 30{} "
         "30{ 06{2a864886f70d0109100202} 31{ 31{ 02{02} 0c{c384} } } } } } } } } }",
         "RESTRICTED, Ä (signature not checked)", NULL, NULL},
        /* An empty extension makes these headings undecodable. */
        {"a0{" IPM("30{}", TEXT) "}", "", NULL, NULL},
        {"a0{" IPM("30{}" P772("a0{02{04}}"), TEXT) "}", "SECRET", NULL, NULL},
        {"a0{" IPM("", "a9{ 31{} 30{" IPM("30{}" P772("a0{02{04}}"), TEXT) "} }") "}", "SECRET",
         NULL, NULL},
        {"a0{" IPM("30{}", "a9{ 31{} 30{" IPM(P772("a0{02{04}}"), TEXT) "} }") "}", "SECRET", NULL,
         NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct slice content = ber_text(&arena, cases[i].content);
        const struct ipm_source source = ipm_source_of(&content);
        struct mts_marking m = ipm_content_marking(&source);
        struct ipm_converted made;
        struct ipm_opened opened;

        assert_string_equal(m.words, cases[i].all);
        if (!cases[i].of_last_part)
            continue;
        assert_int_equal(ipm_open_interpersonal(&source, &arena, &opened), X4_OK);
        m = ipm_part_marking(&opened.parts[opened.part_count - 1]);
        assert_string_equal(m.words, cases[i].of_last_part);
        assert_int_equal(ipm_convert(&source, &(struct ipm_target){.to_1984 = true}, &arena, &made),
                         X4_OK);
        assert_string_equal(made.dropped.words, cases[i].lost_in_p2);
    }
}

/* Converts a message whose heading has these extensions, and whose body is one IA5 text. */
static int convert_with(const char *extensions, const struct ipm_target *target,
                        struct ipm_converted *made, struct slice *octets)
{
    struct slice content =
        ber_text(&arena, arena_printf(&arena, "a0{" IPM("%s", TEXT) "}", extensions));
    struct ipm_source source = ipm_source_of(&content);
    const int error = ipm_convert(&source, target, &arena, made);

    if (error)
        return error;
    assert_int_equal(ipm_pieces_source(&made->content, &source), X4_OK);
    return ipm_source_load(&source, 1000, &arena, octets);
}

static void an_empty_extension_hides_no_signature(void **state)
{
    const struct ipm_target target = {.refused_forms = IPM_AS_IA5};
    struct ipm_converted made;
    struct slice octets;

    (void)state;
    assert_int_equal(convert_with("30{}", &target, &made, &octets), X4_OK);
    assert_int_equal(convert_with("30{} 30{ 06{56010503} 31{} }", &target, &made, &octets),
                     X4_EUNSUPP);
    assert_int_equal(made.obstacle, IPM_SIGNED);
}

/* Labels refer to body parts by position, so the marking must follow a labelled text. */
static void an_empty_extension_moves_no_labelled_part(void **state)
{
    const struct slice text = ber_text(&arena, TEXT);
    struct ipm_target target = {.to_1984 = false};
    struct ipm_converted made;
    struct slice octets = SLICE_NONE;

    (void)state;
    mts_marking_add(&target.dropped, ber_text(&arena, "31{ 02{04} }"), MTS_LABEL_PLAIN);
    assert_int_equal(convert_with("30{}", &target, &made, &octets), X4_OK);
    assert_true(slice_find(octets, text) > slice_find(octets, SLICE_LIT("SECRET")));
    assert_int_equal(convert_with("30{}" P772("a0{02{01}}"), &target, &made, &octets), X4_OK);
    assert_true(slice_find(octets, text) < slice_find(octets, SLICE_LIT("SECRET")));
}

static int fail_to_read(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    (void)ctx, (void)offset, (void)to, (void)len;
    *got = 0;
    return X4_EIO;
}

static void what_cannot_be_examined_is_not_unlabelled(void **state)
{
    struct slice content = ber_text(&arena, "30{" IPM(P772("a0{ 02{04} }"), TEXT) "}");
    struct ipm_source source = {fail_to_read, NULL, 9};
    struct mts_marking m = {.rank = 0};
    struct buf text;

    (void)state;
    assert_int_equal(ipm_add_all_labels(&source, &m), X4_EIO);
    assert_false(mts_may_drop(&m, TOP_SECRET));
    for (int depth = 1; depth <= 65; depth++) {
        buf_init(&text, 1 << 16);
        buf_hex(&text, content);
        content = ber_text(
            &arena, arena_printf(&arena, "30{" IPM("", "a9{ 31{} %s }") "}", buf_cstr(&text)));
        buf_free(&text);
        source = ipm_source_of(&content);
        m = ipm_content_marking(&source);
        assert_string_equal(m.words, depth < 65 ? "SECRET" : "an unreadable label");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_label_has_words_and_a_lowest_limit),
        cmocka_unit_test(labels_beyond_the_room_for_words_are_not_dropped),
        cmocka_unit_test(labels_are_found_wherever_they_are),
        cmocka_unit_test(an_empty_extension_hides_no_signature),
        cmocka_unit_test(an_empty_extension_moves_no_labelled_part),
        cmocka_unit_test(what_cannot_be_examined_is_not_unlabelled),
    };
    int failed;

    arena_init(&arena, 1 << 20);
    failed = cmocka_run_group_tests(tests, NULL, NULL);
    arena_free(&arena);
    return failed;
}
