/* SPDX-License-Identifier: Apache-2.0 */
/* The user agent's side of one association with an MTA (P3) or a message store (P7). The agent
 * connects, binds, invokes one operation or several fetches at a time, and receives deliveries and
 * alerts. Contents are streamed, so they can have any size. All I/O goes through io/io.h.
 *
 * Requests are asynchronous: they take effect only after the function has returned, and can be made
 * inside or outside the callbacks. A request that returns X4_OK is followed by exactly one call of
 * answered(), unless ended() is called first. A request that fails returns X4_ESTATE (not bound, or
 * another operation is outstanding), X4_EUNSUPP (the server has not accepted the operation's port)
 * or an error of ber_encode(). The arguments of a callback are valid only during the call.
 *
 * Start reading at association.c. requests.c encodes our operations, and answers.c decodes the
 * server's responses and operations. */
#pragma once

#include "ipm/source/source.h"
#include "link/link.h"
#include "ms/attribute.h"
#include "ms/operations.h"
#include "p3/delivery.h"
#include "p3/submission.h"

enum agent_protocol { AGENT_P3, AGENT_P7 };

struct trace_file;

/* All memory that these members point to must remain valid until the agent is freed. */
struct agent_params {
    enum agent_protocol protocol;
    struct io_connect_params connect;
    struct stack_selectors called;
    /* requirements for the server's certificate; NULL disables TLS */
    const struct tls_expected *tls;
    const struct tls_bundle *identity; /* our own certificate; may be NULL */
    const char *server_name;           /* sent in the TLS handshake (SNI); may be NULL */
    const struct or_name *user;
    struct slice password;
    /* How long to wait for a server that makes no progress; 0 disables the timeout. */
    uint32_t timeout_ms;
    struct trace_file *trace; /* records the connection; may be NULL */
};

/* A delivered or fetched message or report. Its content has already been passed to the content()
 * callback. */
struct agent_object {
    const struct p3_message_delivery *message; /* Exactly one of message and report is set. */
    const struct mts_report_content *report;
    struct slice envelope; /* the complete BER encoding of the envelope */
    uint64_t content_len;
};

struct agent_answer {
    const struct rose_operation *operation;
    const char *failure; /* an error message, or NULL if the operation succeeded */
    int64_t error_code;  /* 0 unless the server has answered with an error */
    bool is_temporary;   /* the same request may succeed later */
    /* The decoded result, such as a struct p3_submission_result. It is NULL after a failure, and
     * for operations whose result contains no data. */
    const void *result;
    /* The fetched message or report; NULL if the result has no entry with an envelope. */
    const struct agent_object *object;
    const char *why_no_object; /* the reason why a successful fetch returned no object */
};

enum agent_end {
    AGENT_RELEASED,
    AGENT_UNREACHABLE, /* the connection failed, or the server does not offer the service */
    AGENT_UNTRUSTED,   /* TLS has failed */
    AGENT_DENIED,      /* the bind was rejected permanently */
    AGENT_BUSY,        /* the bind was rejected temporarily */
    AGENT_LOST,        /* aborted after the bind, by either side */
};

struct agent_user {
    void (*bound)(void *ctx);
    void (*answered)(void *ctx, const struct agent_answer *answer);
    /* Receives the next part of a content that is being delivered or fetched. May be NULL. */
    void (*content)(void *ctx, struct slice octets);
    /* Must return true only when the object is safely stored, because the MTA then deletes its
     * copy. Returning false aborts the association, which is the only response that makes every MTA
     * keep the object. If this callback is NULL, the bind does not propose the delivery port. */
    bool (*delivered)(void *ctx, const struct agent_object *object);
    /* Called when a delivery could not be decoded and was rejected. The content that was received
     * for it must be discarded. May be NULL. */
    void (*discarded)(void *ctx, const char *why);
    void (*alerted)(void *ctx); /* may be NULL */
    /* The last callback, and the only one in which the agent may be freed. */
    void (*ended)(void *ctx, enum agent_end end, const char *text);
};

struct agent;

/* Starts to connect and bind. On error, no agent is created and no callback is called. */
int agent_open(struct io *io, const struct agent_params *params, const struct agent_user *user,
               void *ctx, struct agent **out);
/* Unbinds after the outstanding operation has completed, or abandons an association that is not
 * bound yet. */
void agent_release(struct agent *a);
void agent_abort(struct agent *a, const char *why);
/* Call this before running the event loop again after a pause, so that the pause does not count
 * towards the timeout of outstanding operations. */
void agent_resume(struct agent *a);
void agent_free(struct agent **a);
/* Returns the number of messages awaiting delivery according to the P3 bind result, or -1 if the
 * MTA did not report it. */
int64_t agent_messages_waiting(const struct agent *a);
uint64_t agent_octets_received(const struct agent *a);
bool agent_has_partial_input(const struct agent *a); /* ROSE times the rest of the PDU. */
/* Returns true if the outstanding operation has been sent completely. If the association ends in
 * that state, it is unknown whether the server has performed the operation. */
bool agent_is_in_doubt(const struct agent *a);
/* Returns true if the only reason for AGENT_UNTRUSTED is that the connection broke or stalled
 * during the TLS handshake. */
bool agent_is_handshake_interrupted(const struct agent *a);
/* Returns true if the reason for AGENT_UNREACHABLE is that the server has answered without
 * accepting the bind, and not that it could not be reached. */
bool agent_is_bind_rejected(const struct agent *a);
/* Returns true if the reason for AGENT_UNREACHABLE is that the host has not answered TCP. */
bool agent_has_connect_timed_out(const struct agent *a);

/* ---- operations ------------------------------------------------------------------------------ */

/* Invokes any operation whose argument is in memory. argument points to the struct for the
 * operation's argument type. */
int agent_invoke(struct agent *a, const struct rose_operation *operation, const void *argument);

/* Submits a message. The operation's argument consists of prefix (see p3_submission_prefix()),
 * which is copied, followed by rest, which is read once, sequentially. A read error aborts the
 * association. */
int agent_submit(struct agent *a, struct slice prefix, const struct ipm_source *rest);
int agent_probe(struct agent *a, const struct mts_envelope *envelope);
int agent_change_password(struct agent *a, struct slice new_password);

/* Selects entries of the message store. A zeroed struct selects all entries. */
struct agent_selection {
    enum agent_status {
        AGENT_ANY,
        AGENT_NEW,       /* neither listed nor fetched so far */
        AGENT_UNFETCHED, /* new or listed */
    } status;
    int64_t from;  /* the lowest sequence number */
    int64_t limit; /* The maximum number of entries. Set it, because a listing is held in memory. */
};
int agent_summarize(struct agent *a, const struct agent_selection *selection);
int agent_list(struct agent *a, const struct agent_selection *selection,
               const enum ms_attribute_id *attributes, size_t count);
/* Requests an entry's envelope, its content, and the numbers of its child entries. If tag is not
 * NULL, up to ROSE_INVOCATIONS fetches can be outstanding, and the answers can arrive in any
 * order. */
int agent_fetch(struct agent *a, int64_t number, void *tag);
/* Returns the tag of the current operation, or NULL. Valid only in content() and answered(). */
void *agent_tag(const struct agent *a);
int agent_delete(struct agent *a, int64_t number);
/* Registers or deregisters an auto-alert for all new entries under this identifier. */
int agent_register_alert(struct agent *a, int64_t identifier, bool is_wanted);

/* Decodes the first value of an entry's attribute. Returns false if it is missing or invalid. */
bool agent_attribute(const struct ms_entry_information *entry, enum ms_attribute_id id,
                     struct arena *arena, void *value);
