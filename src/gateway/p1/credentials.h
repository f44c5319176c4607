/* SPDX-License-Identifier: Apache-2.0 */
/* A gateway's credentials for TLS with its MTA: its own certificate and key, and the certificates
 * that authenticate the MTA. The node configuration file specifies their files, which may be
 * replaced while the gateway runs. These functions load and renew the credentials, start TLS on a
 * connection, and check the MTA's certificate and the expiry of our own. Any thread may call
 * them. */
#pragma once

#include "gateway/core/core.h"
#include "link/link.h"

/* Sets g->credentials if the configuration requires TLS. Returns X4_ECONFIG if a file cannot be
 * read. A problem that may be temporary, such as a certificate outside its validity period, is only
 * logged. With is_test there is no log, so such a problem is an error too. */
int credentials_open(struct gateway *g, bool is_test, struct why *why);
void credentials_close(struct credentials **credentials);
/* Reloads the files that have changed, or all files if `reload` is set. A new version is only used
 * if it works at least as well as the current one (tls/renewal.h). Only one thread may call
 * this. */
void credentials_renew(const struct gateway *g, bool reload);
/* Returns a counter that changes whenever a new version of a file takes effect. */
unsigned credentials_generation(const struct gateway *g);
struct certificate_file;
/* Logs the result of reading the file that this key of the node configuration file specifies. */
void credentials_log_file(const struct gateway *g, const char *key,
                          const struct certificate_file *f);

/* Begins TLS on the link, with the gateway's certificate. */
int credentials_secure(const struct gateway *g, struct link *link, enum tls_role own_role);
/* Returns true if the certificates that a peer has presented identify it as the MTA. */
bool credentials_check(const struct gateway *g, const struct tls_bundle *shown,
                       enum tls_role peer_role, struct tls_verdict *verdict);
/* Returns false, with the reason, if the gateway's own certificate has expired. */
bool credentials_check_own(const struct gateway *g, struct tls_verdict *verdict);
/* Returns false, with the reason, if the gateway's own certificate does not match this name. */
bool credentials_check_own_name(const struct gateway *g, const char *name,
                                struct tls_verdict *verdict);
/* Returns the validity of the gateway's own certificate. */
struct lifetime credentials_own_lifetime(const struct gateway *g);
