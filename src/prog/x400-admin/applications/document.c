/* SPDX-License-Identifier: Apache-2.0 */
/* Serves the OpenAPI document of the mail API. Client generators download it without credentials,
 * so a request must be cheap: the document is built only once, and without asking x400d. */
#include "prog/x400-admin/applications/applications.h"

#include "api/spec/openapi.h"

#include <microhttpd.h>
#include <pthread.h>

/* Returns NULL without memory. The text is valid until the program exits. */
static const char *document_text(void)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static char *cached;
    const char *text;

    pthread_mutex_lock(&lock);
    if (!cached) {
        json_t *document = api_openapi_mail();

        cached = json_dumps(document, JSON_INDENT(2));
        json_decref(document);
    }
    text = cached;
    pthread_mutex_unlock(&lock);
    return text;
}

void mail_api_describe(struct request *r)
{
    const char *text = document_text();

    if (text)
        reply_octets(r, MHD_HTTP_OK, "application/json", slice_str(text));
    else
        reply_busy(r, "requests");
}
