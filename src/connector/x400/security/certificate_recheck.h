/* SPDX-License-Identifier: Apache-2.0 */
/* Checks open associations again, after files or attributes have changed whom we trust. Those that
 * would be refused now are aborted. */
#pragma once

struct x400;

void x400_review_all(struct x400 *x);
/* One in each turn of the loop; x400_trust_holds() keeps a transfer from overtaking its review. */
void x400_review_gradually(struct x400 *x);
/* For x400.review_timer; ctx is the struct x400. */
void x400_review_next(void *ctx);
