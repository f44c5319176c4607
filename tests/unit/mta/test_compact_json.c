/* SPDX-License-Identifier: Apache-2.0 */
/* Tracking records are stored, so their text must be that of the library, octet for octet. */
#include "conf/document/compact_json.h"

#include "base/error.h"
#include "base/json.h"
#include "conf/document/document.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* Takes ownership of the value. */
static void assert_printed_like_jansson(json_t *value)
{
    char *expected = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
    struct buf text;

    assert_non_null(expected);
    buf_init(&text, SIZE_MAX);
    compact_json_print(value, &text);
    assert_string_equal(buf_cstr(&text), expected);
    buf_free(&text);
    conf_json_text_free(expected);
    json_decref(value);
}

static void values_of_every_kind(void **state)
{
    (void)state;
    assert_printed_like_jansson(x4_json_parse(SLICE_LIT(
        "{\"z\": [], \"a\": {}, \"\": \"\", \"name\": \"/S=M\\u00fcller\\ud83d\\ude00/\","
        " \"all\": [0, -9223372036854775808, 1.5, true, false, null, {\"in\": [[1], 2]}]}")));
}

static void every_ascii_character_in_values_and_names(void **state)
{
    (void)state;
    for (int c = 0; c < 128; c++) {
        const char text[] = {'a', (char)c, 'b', 0};

        assert_printed_like_jansson(json_pack("{s:s#}", text, text, 3));
    }
}

static void failures_are_in_the_buffer(void **state)
{
    json_t *value = json_pack("[s]", "needs\nan escape");
    struct buf text;

    (void)state;
    buf_init(&text, 8);
    compact_json_print(value, &text);
    assert_int_equal(text.error, X4_ELIMIT);
    buf_reset(&text);
    compact_json_print(NULL, &text); /* what json_pack() gives without memory */
    assert_int_equal(text.error, X4_ENOMEM);
    buf_free(&text);
    json_decref(value);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(values_of_every_kind),
        cmocka_unit_test(every_ascii_character_in_values_and_names),
        cmocka_unit_test(failures_are_in_the_buffer),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
