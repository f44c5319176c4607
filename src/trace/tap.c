/* SPDX-License-Identifier: Apache-2.0 */
/* Observes one link, and converts its traffic into packets for trace files. Information that the
 * plain text does not show, such as the real port and the outcome of the TLS handshake, goes into
 * packet comments. */
#include "trace/trace.h"

#include "base/units.h"
#include "trace/mask.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    /* If a client sends more than this before it is identified, no more files can be added. */
    BACKLOG_MAX = 64 * KIB,
    PACKETS_MAX = MIB,
    COMMENT_SIZE = TLS_TEXT + 200,
};

struct tap {
    struct link_observer observer; /* must be first, for the cast in tap_of() */
    struct link *link;
    enum trace_side own_side;
    struct mask *mask;
    struct pcapng_connection connection;
    struct trace_file *files[TRACE_FILES_MAX];
    size_t file_count;
    /* All packets so far, for files that are added later. It is freed when the tap is settled. */
    struct buf backlog;
    bool is_settled;
    bool has_described_tls;
};

static struct tap *tap_of(const struct link *link)
{
    return (struct tap *)link->observer;
}

static void settle(struct tap *tap)
{
    tap->is_settled = true;
    buf_free(&tap->backlog);
}

static void remove_if_unused(struct tap *tap)
{
    if (!tap->is_settled || tap->file_count)
        return;
    tap->link->observer = NULL;
    mask_free(&tap->mask);
    free(tap);
}

/* ---- packets --------------------------------------------------------------------------------- */

static void remove_file(struct tap *tap, size_t index)
{
    trace_file_release(&tap->files[index]);
    tap->files[index] = tap->files[--tap->file_count];
}

static void record(struct tap *tap, struct pcapng_segment segment)
{
    struct buf packets;

    buf_init(&packets, PACKETS_MAX);
    segment.time_ms = tap->link->io->ops->wall(tap->link->io);
    pcapng_put_segment(&tap->connection, &segment, &packets);
    for (size_t i = tap->file_count; i-- > 0;) {
        if (packets.error || !trace_file_append(tap->files[i], buf_view(&packets)))
            remove_file(tap, i);
    }
    if (!tap->is_settled) {
        buf_slice(&tap->backlog, buf_view(&packets));
        if (packets.error || tap->backlog.error)
            settle(tap);
    }
    buf_free(&packets);
}

static void record_data(void *ctx, enum trace_side from, struct slice octets, const char *note)
{
    record(ctx, (struct pcapng_segment){from, PCAPNG_ACK, .payload = octets, .comment = note});
}

static void record_control(struct tap *tap, enum trace_side from, unsigned flags,
                           const char *comment)
{
    record(tap, (struct pcapng_segment){from, flags, .payload = SLICE_LIT(""), .comment = comment});
}

static void record_handshake(struct tap *tap)
{
    char from[IO_ADDR_TEXT], to[IO_ADDR_TEXT], comment[COMMENT_SIZE];

    io_addr_print(&tap->connection.address[TRACE_INITIATOR], true, from);
    io_addr_print(&tap->connection.address[TRACE_RESPONDER], true, to);
    snprintf(comment, sizeof(comment), "%s connection from %s to %s.",
             tap->own_side == TRACE_INITIATOR ? "Outbound" : "Inbound", from, to);
    record_control(tap, TRACE_INITIATOR, PCAPNG_SYN, comment);
    record_control(tap, TRACE_RESPONDER, PCAPNG_SYN | PCAPNG_ACK, NULL);
    record_control(tap, TRACE_INITIATOR, PCAPNG_ACK, NULL);
}

static void describe_tls(struct tap *tap)
{
    const struct tls_session *tls = tap->link->tls;
    char comment[COMMENT_SIZE];

    if (tap->has_described_tls || !tls || !tls_handshake_succeeded(tls))
        return;
    tap->has_described_tls = true;
    snprintf(comment, sizeof(comment), "The connection uses TLS %s with %s.",
             tls_is_1_3(tls) ? "1.3" : "1.2", tls_cipher(tls));
    record_control(tap, TRACE_RESPONDER, PCAPNG_ACK, comment);
}

/* error_text is NULL if the connection was closed normally. */
static void record_end(struct tap *tap, enum trace_side from, const char *error_text)
{
    struct tls_verdict verdict;
    char comment[COMMENT_SIZE] = "";

    describe_tls(tap);
    mask_end(tap->mask);
    if (link_tls_failed(tap->link, &verdict))
        snprintf(comment, sizeof(comment), "TLS failed: %s.", verdict.text);
    else if (error_text)
        snprintf(comment, sizeof(comment), "The connection failed: %s.", error_text);
    record_control(tap, from, PCAPNG_ACK | (error_text ? PCAPNG_RST : PCAPNG_FIN),
                   *comment ? comment : NULL);
}

/* ---- callbacks of the link ------------------------------------------------------------------- */

static enum trace_side side_of(const struct tap *tap, bool is_ours)
{
    return is_ours ? tap->own_side : trace_other_side(tap->own_side);
}

static void on_data(struct link *link, bool is_sent, struct slice octets)
{
    struct tap *tap = tap_of(link);

    describe_tls(tap);
    mask_input(tap->mask, side_of(tap, is_sent), octets);
    remove_if_unused(tap);
}

static void on_closed(struct link *link, bool is_by_us, const char *error_text)
{
    struct tap *tap = tap_of(link);

    record_end(tap, side_of(tap, is_by_us), error_text);
}

/* The mask hides all free text in refusals and aborts, because it might quote a password. The OSI
 * stack has a version that is safe, but may not have read it when the connection closes. */
static void record_remark(struct tap *tap)
{
    const struct link *link = tap->link;
    const char *remark = "";
    char comment[COMMENT_SIZE];

    if (link->rose)
        remark = rose_remark(link->rose);
    else if (link->stack)
        remark = stack_remark(link->stack);
    if (!*remark)
        return;
    snprintf(comment, sizeof(comment), "The connection has ended%s.", remark);
    record_control(tap, side_of(tap, false), PCAPNG_ACK, comment);
}

static void on_freed(struct link *link)
{
    struct tap *tap = tap_of(link);

    record_remark(tap);
    while (tap->file_count)
        remove_file(tap, 0);
    settle(tap);
    remove_if_unused(tap);
}

/* ---- the interface --------------------------------------------------------------------------- */

void trace_tap_begin(struct link *link, bool is_initiator)
{
    struct tap *tap;
    struct pcapng_connection *connection;

    if (!link->conn || link->observer)
        return;
    tap = calloc(1, sizeof(*tap));
    if (!tap)
        return;
    tap->mask = mask_new(link->rose ? MASK_REMOTE_OPERATIONS : MASK_P1, record_data, tap);
    if (!tap->mask) {
        free(tap);
        return;
    }
    tap->observer = (struct link_observer){on_data, on_closed, on_freed};
    tap->link = link;
    tap->own_side = is_initiator ? TRACE_INITIATOR : TRACE_RESPONDER;
    buf_init(&tap->backlog, BACKLOG_MAX);
    connection = &tap->connection;
    link->io->ops->conn_addrs(link->conn, &connection->address[side_of(tap, true)],
                              &connection->address[side_of(tap, false)]);
    /* Readers recognize a new connection between the same ports by its sequence numbers. */
    connection->sequence[TRACE_INITIATOR] = (uint32_t)link->io->ops->wall(link->io) << 10;
    connection->sequence[TRACE_RESPONDER] = ~connection->sequence[TRACE_INITIATOR];
    link->observer = &tap->observer;
    record_handshake(tap);
}

void trace_tap_add(struct link *link, struct trace_file *file)
{
    struct tap *tap = tap_of(link);

    if (!tap || tap->is_settled || tap->file_count == TRACE_FILES_MAX)
        return;
    for (size_t i = 0; i < tap->file_count; i++) {
        if (tap->files[i] == file)
            return;
    }
    if (!trace_file_append(file, buf_view(&tap->backlog)))
        return;
    trace_file_count_connection(file);
    tap->files[tap->file_count++] = trace_file_ref(file);
}

void trace_tap_settle(struct link *link)
{
    struct tap *tap = tap_of(link);

    if (!tap)
        return;
    settle(tap);
    remove_if_unused(tap);
}
