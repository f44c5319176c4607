/* SPDX-License-Identifier: Apache-2.0 */
/* Records whether a partner that keeps connecting has ever transferred anything. */
#pragma once

struct x400_assoc;

/* Call this for an inbound bind, before it is recorded in the inbound flow. */
void x400_first_transfer_note_bind(const struct x400_assoc *a);
void x400_first_transfer_note_mail(const struct x400_assoc *a);
/* Call this when the partner has released an association that it had opened. */
void x400_first_transfer_note_release(const struct x400_assoc *a);
