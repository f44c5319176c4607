/* SPDX-License-Identifier: Apache-2.0 */
/* The files with certificates, keys and revocation lists that stacks and connectors name. Each is
 * read once, however many name it, and again when it has changed. What is new replaces what is
 * in use only after a trial (tls/renewal.h). Bundles are borrowed until the event loop goes on. */
#pragma once

#include "connector/x400/profile/profile.h"
#include "tls/certificate.h"

struct x400;

int x400_trust_init(struct x400 *x); /* X4_ENOMEM */
void x400_trust_free(struct x400 *x);
/* After a change of stacks or connectors. */
void x400_trust_configure(struct x400 *x);
/* Our certificate and key on a stack. NULL: there is none that can be used. */
const struct tls_bundle *x400_identity(struct x400 *x, const struct conf_object *stack);
/* What we show when we call with TLS: the stack's client-certificate, else the above. */
const struct tls_bundle *x400_client_identity(struct x400 *x, const struct conf_object *stack);
/* The connector's remote-certificates, or NULL. */
const struct tls_bundle *x400_pinned(struct x400 *x, const struct x400_profile *p);
/* Is it the certificate of the connector's peer? A file that is named but has never been usable
 * lets nobody pass. */
bool x400_check_certificate(struct x400 *x, const struct x400_profile *p,
                            const struct tls_bundle *shown, enum tls_role role,
                            struct tls_verdict *verdict);
