/* SPDX-License-Identifier: Apache-2.0 */
/* The API as a table. x400d answers by it and makes the OpenAPI document from it; x400-admin checks
 * rights by it. The includer defines both kinds of row, with the same arguments:
 *
 * ROUTE(method, path, right, body, answer, handler, summary, parameters...)
 *     handled by a function of admin/, which sees the HTTP request
 * CALL(method, path, right, body, answer, name, summary, parameters...)
 *     answered by control_NAME(), which gets parameters and body as JSON (admin/backend.h)
 *
 * The shapes of bodies and answers are in api/types. */

/* clang-format off */
#define NO_PARAMS {0}
#define DRY_RUN {"dry-run", "boolean", "only return what would change"}

#include "api/routes/status.inc"
#include "api/routes/directory.inc"
#include "api/routes/accounts.inc"
#include "api/routes/connectors.inc"
#include "api/routes/queue.inc"
#include "api/routes/mail.inc"
#include "api/routes/events.inc"

#undef ROUTE
#undef CALL
