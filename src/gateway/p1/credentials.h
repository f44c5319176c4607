/* SPDX-License-Identifier: Apache-2.0 */
/* What a gateway needs for TLS with its MTA: its own certificate and key, and the certificates by
 * which it knows the MTA. They come from the files that the node file names, and are replaced while
 * the gateway runs. The functions load and renew them, begin TLS on a connection, and check the
 * MTA's certificate and the expiry of our own. Any thread may call them. */
#pragma once

#include "gateway/core/core.h"
#include "link/link.h"

/* Sets g->credentials, if the node file requires TLS. A file that cannot be read is X4_ECONFIG. A
 * file with a fault that may be temporary, such as a certificate that is not valid now, is used,
 * and the fault is logged. With is_test there is no log, so such a fault is an error too. */
int credentials_open(struct gateway *g, bool is_test, struct why *why);
void credentials_close(struct credentials **credentials);
/* Reads the files that have changed, or with reload all of them, and puts them into use unless they
 * would work less well than the present ones (tls/renewal.h). Only one thread may call it. */
void credentials_renew(const struct gateway *g, bool reload);
/* This number changes whenever a file is taken into use. */
unsigned credentials_generation(const struct gateway *g);

/* Begins TLS on the link, with the gateway's certificate. */
int credentials_secure(const struct gateway *g, struct link *link, enum tls_role own_role);
/* Says whether the certificates that a peer has shown are those of the MTA. */
bool credentials_check(const struct gateway *g, const struct tls_bundle *shown,
                       enum tls_role peer_role, struct tls_verdict *verdict);
/* Returns false, with the reason, if the gateway's own certificate has expired. */
bool credentials_check_own(const struct gateway *g, struct tls_verdict *verdict);
/* Returns false, with the reason, if it is not for this name. */
bool credentials_check_own_name(const struct gateway *g, const char *name,
                                struct tls_verdict *verdict);
/* When it ends, by the wall clock. */
int64_t credentials_own_end(const struct gateway *g);
