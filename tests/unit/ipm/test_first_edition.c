/* SPDX-License-Identifier: Apache-2.0 */
/* Contents of type 22 that are downgraded differently today, each with the copy that the code of
 * release 0.2 has made of it. These octets never change. */
#include "sources.h"

#include "ipm/convert/convert.h"
#include "whole_conversion.h"

static struct slice downgraded(struct slice content, bool first_edition)
{
    const struct ipm_target target = {
        .basic_only = true, .to_1984 = true, .first_edition = first_edition};
    const struct ipm_source source = ipm_source_of(&content);
    struct ipm_converted made;
    struct ipm_source copy;

    assert_int_equal(ipm_convert(&source, &target, &arena, &made), X4_OK);
    assert_int_equal(ipm_pieces_source(&made.content, &copy), X4_OK);
    return all_of(&copy);
}

static void only_old_terms_give_the_old_copy(void **state)
{
    const struct {
        struct slice content, copy;
    } examples[] = {
        /* Korean */
        {S("\240-1\005k\003\023\001i0$\257\042\240\016\006\004V\001\013\013\240\0061\004\002"
           "\002\000\225(\020\006\004V\001\004\013\240\010\033\006\033$)C\307\321"),
         S("\240\201\2161\005k\003\023\001i0\201\204\240\201\2011\000\026}MIME-version: 1.0"
           "\r\nContent-type: text/plain; charset=UTF-8\r\nContent-transfer-encoding: quote"
           "d-printable\r\n\r\n=EF=BF=BD=EF=BF=BD")},
        /* a national variant of ISO 646 */
        {S("\240-1\005k\003\023\001i0$\257\042\240\r\006\004V\001\013\013\240\0051\003\002\001"
           "\025(\021\006\004V\001\004\013\240\011\033\007\033(KK|ln"),
         S("\240\0231\005k\003\023\001i0\n\240\0101\000\026\004K|ln")},
        /* a shift to G2 */
        {S("\240/1\005k\003\023\001i0&\257$\240\020\006\004V\001\013\013\240\0101\006\002\001"
           "\006\002\001d(\020\006\004V\001\004\013\240\010\033\006\033.A\033N|"),
         S("\240\0201\005k\003\023\001i0\007\240\0051\000\026\001|")},
        /* a NUL */
        {S("\240)1\005k\003\023\001i0 \257\036\240\r\006\004V\001\013\013\240\0051\003\002\001"
           "\006(\r\006\004V\001\004\013\240\005\033\003a\000b"),
         S("\240\0221\005k\003\023\001i0\011\240\0071\000\026\003a\000b")},
        /* a byte order mark */
        {S("\240*1\005k\003\023\001i0!\257\037\240\r\006\004V\001\013\013\240\0051\003\002\001"
           "d(\016\006\004V\001\004\013\240\006\033\004\357\273\277a"),
         S("\240\201\2121\005k\003\023\001i0\201\200\240~1\000\026zMIME-version: 1.0\r\nCon"
           "tent-type: text/plain; charset=ISO-8859-1\r\nContent-transfer-encoding: quoted-"
           "printable\r\n\r\n=EF=BB=BFa")},
        /* the euro of Windows */
        {S("\240(1\005k\003\023\001i0\037\257\035\240\r\006\004V\001\013\013\240\0051\003\002"
           "\001d(\014\006\004V\001\004\013\240\004\033\0025\200"),
         S("\240\201\2041\005k\003\023\001i0{\240y1\000\026uMIME-version: 1.0\r\nContent-ty"
           "pe: text/plain; charset=UTF-8\r\nContent-transfer-encoding: quoted-printable\r\n"
           "\r\n5=EF=BF=BD")},
        /* UTF-8 under another name */
        {S("\240-1\005k\003\023\001i0$\257\042\240\r\006\004V\001\013\013\240\0051\003\002\001"
           "d(\021\006\004V\001\004\013\240\011\033\007Gr\303\274\303\237e"),
         S("\240\201\2331\005k\003\023\001i0\201\221\240\201\2161\000\026\201\211MIME-versi"
           "on: 1.0\r\nContent-type: text/plain; charset=UTF-8\r\nContent-transfer-encoding"
           ": quoted-printable\r\n\r\nGr=C3=83=C2=BC=C3=83=EF=BF=BDe")},
        /* a control sequence */
        {S("\240+1\005k\003\023\001i0\042\257 \240\r\006\004V\001\013\013\240\0051\003\002\001"
           "g(\017\006\004V\001\004\013\240\007\033\005\033[4ma"),
         S("\240\0221\005k\003\023\001i0\011\240\0071\000\026\0034ma")},
        /* an interchange */
        {S("\24021\005k\003\023\001i0)\257'\240\r\006\004V\001\013\013\240\0051\003\002\001"
           "d(\026\006\004V\001\004\013\240\016\033\014UNB+UNOC:3\374\n"),
         S("\240\201\2201\005k\003\023\001i0\201\206\240\201\2031\000\026\177MIME-version: "
           "1.0\r\nContent-type: text/plain; charset=ISO-8859-1\r\nContent-transfer-encodin"
           "g: quoted-printable\r\n\r\nUNB+UNOC:3=FC\r\n")},
        /* a file name in UTF-8 */
        {S("\24051\005k\003\023\001i0,\257*\240\027\006\004V\001\013\014\240\0170\r\244\013"
           "\240\011\031\007Gr\303\274\303\237e(\017\006\004V\001\004\014\240\0070\005(\003"
           "\201\001x"),
         S("\240\201\2451\005k\003\023\001i0\201\233\240\201\2301\000\026\201\223MIME-versi"
           "on: 1.0\r\nContent-type: application/octet-stream; name*=UTF-8''Gr%C3%83%C2%BC%"
           "C3%83%EF%BF%BDe\r\nContent-transfer-encoding: base64\r\n\r\neA==\r\n")},
        /* an extended subject */
        {S("\240\0311\025k\003\023\001i\257\0160\014\006\004V\001\005\0101\004\036\002\004\026"
           "0\000"),
         S("\240\0111\005k\003\023\001i0\000")},
        /* a forwarded envelope with an empty set of extended types */
        {S("\240X1\005k\003\023\001i0O\251M1@\241>\200\001\002`\0200\016a\004\023\002DEb\003"
           "\023\001 \203\001o\241\006\200\002\005 \244\000\244\0200\016a\004\023\002DEb\003"
           "\023\001 \203\001o\207\r260101120000Z0\0111\005k\003\023\001i0\000"),
         S("\240X1\005k\003\023\001i0O\251M1@\241>F\001\002`\0200\016a\004\023\002DEb\003\023"
           "\001 \203\001o\241\006\200\002\005 \244\000\244\0200\016a\004\023\002DEb\003\023"
           "\001 \203\001o\207\r260101120000Z0\0111\005k\003\023\001i0\000")},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(examples); i++) {
        assert_same(downgraded(examples[i].content, true), examples[i].copy);
        if (slice_eq(downgraded(examples[i].content, false), examples[i].copy))
            fail_msg("example %zu is the same in both editions", i);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {TEST(only_old_terms_give_the_old_copy)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
