/* SPDX-License-Identifier: Apache-2.0 */
/* An open that cannot be judged without the store is postponed: it is kept until the fetch has
 * ended, and then judged again from the start. So the judgement is always that of the configuration
 * and the certificates of the moment. */
#pragma once

#include "osi/stack/stack.h"
#include "tls/signature.h"

struct x400_assoc;
struct x400_postponed;

/* For x400_accept() and x400_opened(). True: the open is postponed, and they will be called again.
 * False: *result is that of x400_spend_token(), or of mta_in_refresh_partials(). */
bool x400_await_token(struct x400_assoc *a, const struct stack_open *open,
                      const uint8_t digest[TLS_DIGEST], int *result);
bool x400_await_survey(struct x400_assoc *a, const struct stack_open *open, int *result);
/* Postpones it until the association is polled next. False: out of memory. */
bool x400_postpone(struct x400_assoc *a, const struct stack_open *open);
/* Judges a postponed open again, unless its fetch is still in hand. */
void x400_postponed_poll(struct x400_assoc *a);
void x400_postponed_free(struct x400_assoc *a);
