/* SPDX-License-Identifier: Apache-2.0 */
/* HTML and format=flowed as plain text. */
#include "base/error.h"
#include "ipm/filter.h"
#include "mime/flowed.h"
#include "mime/html.h"
#include "mime/html_token.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static struct arena arena;

static const char *of_html(const char *html)
{
    struct slice in = slice_str(html), text;
    const struct ipm_source source = ipm_source_of(&in);

    assert_int_equal(mime_html_to_text(&source, &arena, &text), X4_OK);
    return arena_str(&arena, text);
}

static const char *unflowed(const char *flowed, bool delsp)
{
    struct slice in = slice_str(flowed), text;
    struct ipm_source source = ipm_source_of(&in);

    assert_int_equal(mime_unflow(&source, delsp, &arena, &source), X4_OK);
    assert_int_equal(ipm_source_load(&source, SIZE_MAX, &arena, &text), X4_OK);
    return arena_str(&arena, text);
}

static const char *repeated(const char *text, size_t count, const char *end)
{
    struct buf all;

    buf_init(&all, arena.max);
    while (count--)
        buf_text(&all, text);
    buf_text(&all, end);
    text = arena_str(&arena, buf_view(&all));
    buf_free(&all);
    return text;
}

static void html_keeps_its_shape(void **state)
{
    static const char *const cases[][2] = {
        {" a \n <b>b</b>c ", "a bc"},
        {"<H1>a</H1><p>b<br/>c<p>d", "a\r\n\r\nb\r\nc\r\n\r\nd"},
        {"<div>a<br></div><div>b</div><div><br></div><div>c</div>", "a\r\nb\r\n\r\nc"},
        {"<p class=MsoNormal>a</p><p class=MsoNormal>b</p>"
         "<p class=MsoNormal><o:p>&nbsp;</o:p></p><p class=MsoNormal>c</p>",
         "a\r\nb\r\n\r\nc"},
        {"<ol start=9><li>a<ul><li>b<br>c</ul><li>d</ol>e",
         "9. a\r\n  * b\r\n    c\r\n10. d\r\n\r\ne"},
        {"a<blockquote>b<blockquote>c</blockquote></blockquote>d",
         "a\r\n\r\n> b\r\n>\r\n>> c\r\n\r\nd"},
        {"<table><tr><th><p>a</p><th><p>b<th>c<tr><td>1<td>&nbsp;<td>3</table>z",
         "a | b | c\r\n1 | | 3\r\nz"},
        {"<pre> a\tb \r\n\r\n\r\nc</pre>d  e", " a      b\r\n\r\n\r\nc\r\nd e"},
        {"a<hr>b", "a\r\n--------------------\r\nb"},
        {"<a href='https://a.example/?x=1&amp;y&copy=2'>it </a>is",
         "it <https://a.example/?x=1&y&copy=2> is"},
        {"<a href=http://a.example/>a.example</a> <a href=mailto:a@b>a@b</a>", "a.example a@b"},
        {"<a href=http://evil.example>http://bank.example",
         "http://bank.example <http://evil.example>"},
        {"<a href=#top>a</a><a href='javascript:x()'>b</a>", "ab"},
        {"<a href=' http://a/b c>\r\nd '><img src=x></a>", "<http://a/b%20c%3Ed>"},
        {"<img alt='a > b' alt=c>", "[a > b]"},
        {"&lt;&Auml;&euro;&#8364;&#x20AC;&#128;&amp;lt;&copy &zeta;", "<Ä€€€€&lt;© ζ"},
        {"AT&T &# &#x; &nothing; 1 < 2 <3 &", "AT&T &# &#x; &nothing; 1 < 2 <3 &"},
        {"&#0;&#xd800;&#4294967361;\xff&#27;", "\ufffd\ufffd\ufffd\ufffd"},
        {"<?xml?><!DOCTYPE x><title>t</title><style>p>b{}</STYLE >a<script>'<p>'</script>b", "ab"},
        {"<title/><!--[if mso]>a<![endif]--><!--[if !mso]><!-->b<!--<![endif]-->", "b"},
        {"<div style='color:red;display: none'><div>a</div>b</div>&zwnj; c", "c"},
        {"<span style=display:none>a<p>b", "b"},
        {"</ul></blockquote></pre></a>a<b c='", "a"},
    };

    (void)state;
    assert_string_equal(of_html(""), "");
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_string_equal(of_html(cases[i][0]), repeated(cases[i][1], 1, "\r\n"));
}

static void html_across_windows(void **state)
{
    (void)state;
    for (size_t n = HTML_WINDOW - 70; n <= HTML_WINDOW; n++)
        assert_string_equal(of_html(repeated(" ", n, "€&euro;<!-- --><a href=tel:1>b</a>")),
                            "€€b <tel:1>\r\n");
}

static void html_is_bounded(void **state)
{
    const char *text = of_html(repeated("<blockquote><ol><li>x", 30000, ""));

    (void)state;
    assert_in_range(strlen(text), MIME_HTML_TEXT_MAX * 9 / 10, MIME_HTML_TEXT_MAX);
    assert_string_equal(strchr(text, '['), "[...]\r\n");
    assert_string_equal(of_html(repeated("<a href=http://", 1000, ">b")), "b <http://%3Ca>\r\n");
    assert_string_equal(of_html(repeated("<a href=tel:", 1, repeated("1", 9000, ">b"))), "b\r\n");
}

static void flowed_paragraphs(void **state)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"a \r\nb \nc\nd ", "a b c\r\nd "},
        {"a \r\n\r\nb \r\n", "a \r\nb \r\n"},
        {" From \r\n >x\r\n  y\r\n", "From >x\r\n y\r\n"},
        {"> a \r\n>b \r\n>> c\r\n> \r\nd", "> a b \r\n>> c\r\n>\r\nd"},
        {"a \r\n-- \r\nAnn\r\n> -- \r\n> Bob", "a \r\n-- \r\nAnn\r\n> -- \r\n> Bob"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_string_equal(unflowed(cases[i][0], false), cases[i][1]);
    assert_string_equal(unflowed("漢 \r\n字  \r\nb\r\n-- \r\n", true), "漢字 b\r\n-- \r\n");
}

/* Q217193, Q187643: no character is lost and no blank moves, wherever a block ends. */
static void flowed_across_blocks(void **state)
{
    (void)state;
    for (size_t n = IPM_BLOCK - 20; n < IPM_BLOCK + 4; n++)
        assert_string_equal(unflowed(repeated("x", n, " \r\ny\r\n>> a \r\n>> b"), true),
                            repeated("x", n, "y\r\n>> ab"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(html_keeps_its_shape), cmocka_unit_test(html_across_windows),
        cmocka_unit_test(html_is_bounded),      cmocka_unit_test(flowed_paragraphs),
        cmocka_unit_test(flowed_across_blocks),
    };
    int failed;

    arena_init(&arena, 32 * 1024 * 1024);
    failed = cmocka_run_group_tests(tests, NULL, NULL);
    arena_free(&arena);
    return failed;
}
