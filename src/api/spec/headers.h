/* SPDX-License-Identifier: Apache-2.0 */
/* The headers with which x400d describes the result of a submission that has an Idempotency-Key.
 * Each is either absent or "true". */
#pragma once

#define API_HEADER_REPLAYED "Idempotent-Replayed" /* The key was known, so nothing was sent. */
#define API_HEADER_IN_DOUBT "X400-In-Doubt" /* Despite the error, the message may be stored. */
