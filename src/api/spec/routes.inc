/* SPDX-License-Identifier: Apache-2.0 */
/* The API as a table. x400d answers by it and makes the OpenAPI document from it; x400-admin checks
 * rights by it. The includer defines both kinds of row, with the same arguments:
 *
 * ROUTE(method, path, right, body, answer, handler, summary, parameters...)
 *     handled by a function of admin/, which sees the HTTP request
 * CALL(method, path, right, body, answer, name, summary, parameters...)
 *     answered by control_NAME(), which gets parameters and body as JSON (api/server/backend.h)
 *
 * The shapes of bodies and answers are in api/spec/types. */

/* clang-format off */
#define NO_PARAMS {0}
#define DRY_RUN {"dry-run", "boolean", "only return what would change"}

#include "api/spec/routes/status.inc"
#include "api/spec/routes/directory.inc"
#include "api/spec/routes/accounts.inc"
#include "api/spec/routes/connectors.inc"
#include "api/spec/routes/queue.inc"
#include "api/spec/routes/mail.inc"
#include "api/spec/routes/events.inc"

#undef ROUTE
#undef CALL
