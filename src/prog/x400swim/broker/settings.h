/* SPDX-License-Identifier: Apache-2.0 */
/* The settings that all connections to the broker share. Only the files of broker/ include this. */
#pragma once

#include "conf/node/swim.h"
#include "daemon/certificate_file.h"
#include "prog/x400swim/broker/broker.h"
#include "tls/session.h"

#include <stdatomic.h>

/* One URL of the key "broker": the primary or a standby. */
struct broker_server {
    struct broker *broker;
    struct conf_broker_url url;
    char name[128]; /* "HOST:PORT", for error messages */
    /* for failover.c */
    _Atomic int64_t avoided_until;
    _Atomic uint64_t failed_address; /* the address_id of the endpoint that failed last */
    atomic_bool is_failure_logged;
};

/* The keeper's lock protects the certificate files. The settings never change. */
struct broker {
    const struct gateway *g;
    struct broker_server servers[CONF_BROKERS_MAX];
    size_t server_count;
    atomic_size_t last_chosen; /* the index of the server that got the latest link */
    bool has_tls;              /* for any server */
    const char *mechanism;     /* of SASL */
    int64_t timeout_ms;
    struct certificate_keeper keeper;
    struct certificate_file anchors, own;
};

/* Begins a TLS session with the current contents of the certificate files. */
int broker_start_tls(struct broker_server *server, struct tls_session **out, struct why *why);
