/* SPDX-License-Identifier: Apache-2.0 */
/* A connection over which Postfix asks about addresses while their sender is still waiting for its
 * reply: socketmap_table(5), with the results of access(5). Whom LMTP refuses later, Postfix can
 * only tell by a bounce, and that goes to an address which anybody may have claimed.
 *
 * Requests and replies are netstrings: "24:sender carol@example.org,". */
#include "prog/x400gw/serve.h"

#include "base/ascii.h"
#include "base/cursor.h"
#include "prog/x400gw/inbound.h"
#include "prog/x400gw/wire.h"

#include <stdio.h>
#include <unistd.h>

enum { SILENCE_MS = 100 * SECOND_MS, REQUEST_MAX = 100000 }; /* as Postfix has them */

/* Takes one off the front. X4_ETRUNC: it is not all there yet. X4_ESYNTAX. */
static struct slice take_netstring(struct cursor *in)
{
    struct slice text;
    size_t len = 0;
    unsigned c;

    while (ascii_is_digit((uint8_t)(c = cursor_u8(in))) && len <= REQUEST_MAX)
        len = len * 10 + (c - '0');
    if (c != ':' || len > REQUEST_MAX)
        cursor_fail(in, X4_ESYNTAX);
    text = cursor_take(in, len);
    if (cursor_u8(in) != ',')
        cursor_fail(in, X4_ESYNTAX);
    return text;
}

/* A table knows one address at a time, so there is one for mail with a sender and one for mail
 * without. code 0: there is no such table. */
static struct smtp_reply look_up(const struct gateway *g, const char *table, const char *address)
{
    if (strcmp(table, "sender") == 0)
        return inbound_check_sender(g, address);
    if (strcmp(table, "recipient") == 0)
        return inbound_check_recipient(g, NULL, address);
    if (strcmp(table, "notice") == 0)
        return inbound_check_recipient(g, "", address);
    return (struct smtp_reply){.code = 0};
}

/* After NOTFOUND, Postfix would ask again with the address in another spelling. */
static void answer(const struct gateway *g, struct slice request, struct buf *out)
{
    char table[LIMIT_SMTP_LINE], *address;
    struct smtp_reply reply = smtp_reply_make(553, "5.1.3", "the address is too long");
    struct buf text;

    snprintf(table, sizeof(table), "%.*s", SLICE_ARG(request));
    address = strchr(table, ' ');
    if (address)
        *address++ = '\0';
    if (request.len < sizeof(table))
        reply = look_up(g, table, address ? address : "");
    buf_init(&text, LIMIT_SMTP_LINE);
    if (!reply.code)
        buf_text(&text, "PERM the tables are sender, recipient and notice");
    else if (smtp_reply_positive(&reply))
        buf_text(&text, "OK DUNNO");
    else
        buf_printf(&text, "OK %u %u.%u.%u %s", reply.code, reply.status.class, reply.status.subject,
                   reply.status.detail, reply.text);
    buf_printf(out, "%zu:%.*s,", text.len, SLICE_ARG(buf_view(&text)));
    buf_free(&text);
}

/* False: the connection is over. */
static bool step(const struct gateway *g, int fd, struct buf *input, struct buf *output)
{
    struct cursor in = cursor_make(buf_view(input));
    const struct slice request = take_netstring(&in);
    uint8_t room[PIECE];
    int got;

    if (!in.error) {
        answer(g, request, output);
        buf_consume(input, in.pos);
        return wire_flush(fd, output, monotonic_ms() + SILENCE_MS) == X4_OK;
    }
    got = in.error == X4_ETRUNC ? wire_read(fd, g->stop, room, monotonic_ms() + SILENCE_MS) : 0;
    if (got > 0)
        buf_append(input, room, (size_t)got);
    return got > 0 && !input->error;
}

void serve_map(const struct gateway *g, int fd)
{
    struct buf input, output;

    buf_init(&input, 2 * REQUEST_MAX);
    buf_init(&output, 2 * LIMIT_SMTP_LINE);
    while (step(g, fd, &input, &output))
        continue;
    buf_free(&input);
    buf_free(&output);
    close(fd);
}
