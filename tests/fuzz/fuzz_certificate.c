/* SPDX-License-Identifier: Apache-2.0 */
/* Certificates and their files. A stranger's names are read before any signature is checked, and
 * what is said about them goes into events: it must be printable. */
/* needs: dep_lib_tls */
/* slow: 8 */
#include "tls/certificate.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void must_be_printable(const char *text)
{
    for (; *text; text++) {
        if (*text < ' ' || *text > '~')
            abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct mts_gdi domain = mts_gdi_make("FR", " ", "BISTRO");
    char why[TLS_TEXT];
    const struct tls_files files = {.text = slice_make(data, size)};
    struct tls_bundle *shown = tls_bundle_parse(TLS_CERTIFICATES, &files, why);
    struct tls_expected expected = {.name = "PARIS", .domain = &domain};
    struct tls_summary summary;
    struct tls_verdict verdict;

    if (tls_check_peer(shown, &expected, &verdict)) /* nobody is trusted */
        abort();
    must_be_printable(verdict.text);
    expected.anchors = shown;
    if (tls_check_peer(shown, &expected, &verdict) != (verdict.failed == TLS_PASSED))
        abort();
    tls_bundle_summary(shown, &summary);
    must_be_printable(summary.subject);
    must_be_printable(summary.issuer);
    tls_bundle_free(&shown);
    return 0;
}
