/* SPDX-License-Identifier: Apache-2.0 */
/* Answers Postfix's policy requests (SMTPD_POLICY_README), with which Postfix checks a recipient
 * while the sender is still connected. A later rejection over LMTP would cause a bounce to a sender
 * address that may be forged. Postfix asks only about mail from unauthenticated clients.
 *
 * A request consists of name=value lines and an empty line. The reply is an action of access(5). */
#include "prog/x400gw/to_x400/to_x400.h"

#include "gateway/core/connection.h"
#include "internet/mixer/address/address.h"

#include <stdatomic.h>
#include <unistd.h>

enum { SILENCE_MS = 100 * SECOND_MS, TEST_MS = 5 * SECOND_MS, REQUEST_MAX = 100000 };

/* The clients that Postfix trusts, according to its last answer to test_policy_socket(). */
enum trust { TRUST_UNKNOWN, TRUST_MYNETWORKS, TRUST_LISTED };
static _Atomic enum trust trust;

/* Returns SLICE_NONE if the request has no such line. The name includes its "=". */
static struct slice value_of(struct slice request, const char *name)
{
    const size_t len = strlen(name);

    for (const uint8_t *end; (end = memchr(request.p, '\n', request.len)) != NULL;) {
        const size_t line = (size_t)(end - request.p);

        if (line >= len && memcmp(request.p, name, len) == 0)
            return slice_sub(request, len, line - len);
        request = slice_sub(request, line + 1, request.len - line - 1);
    }
    return SLICE_NONE;
}

/* Postfix passes an address as the client gave it, but without quotes. This function writes the
 * address as it will later arrive over LMTP. An address without a domain, which Postfix completes
 * only later, is treated as external. */
static bool write_path(struct slice address, struct buf *out)
{
    const uint8_t *at = address.len ? memrchr(address.p, '@', address.len) : NULL;
    const struct slice local = slice_sub(address, 0, at ? (size_t)(at - address.p) : address.len);
    const struct slice rest = at ? slice_sub(address, local.len, address.len - local.len)
                                 : SLICE_LIT("@unqualified.invalid");
    const bool is_quoted = !address_is_dot_atom(local);

    if (address.len == 0)
        return true;
    buf_text(out, is_quoted ? "\"" : "");
    buf_escaped(out, local, "\"\\");
    buf_text(out, is_quoted ? "\"" : "");
    buf_append(out, rest.p, rest.len - (rest.p[rest.len - 1] == '.'));
    return buf_cstr(out) != NULL;
}

/* Answers the policy request that test_policy_socket() triggers. x400gw-postfix adds a suffix to
 * the policy context, unless Postfix still trusts all of mynetworks, as configured by earlier
 * releases. */
static struct smtp_reply answer_test(const struct gateway *g, struct slice context)
{
    const enum trust now =
        slice_eq(context, SLICE_LIT("x400test")) ? TRUST_MYNETWORKS : TRUST_LISTED;

    if (atomic_exchange(&trust, now) != now && now == TRUST_MYNETWORKS)
        GATEWAY_EVENT(g, EVENT_GATEWAY_MYNETWORKS_TRUSTED,
                      EV_STR("lmtp", conf_str(&g->node, "lmtp")));
    return smtp_reply_make(250, "2.0.0", "ok");
}

static struct smtp_reply evaluate_request(const struct gateway *g, struct slice request)
{
    const struct slice sender = value_of(request, "sender=");
    const struct slice recipient = value_of(request, "recipient=");
    const struct slice context = value_of(request, "policy_context=");
    struct smtp_reply reply;
    struct buf from, to;

    if (slice_has_prefix(context, "x400test"))
        return answer_test(g, context);
    if (!slice_present(sender) || recipient.len == 0)
        return smtp_reply_make(451, "4.3.5",
                               "an x400gw policy request requires a sender and a recipient");
    /* Postfix itself handles addresses without a domain, such as <postmaster>. */
    if (!memchr(recipient.p, '@', recipient.len))
        return smtp_reply_make(250, "2.1.5", "ok");
    buf_init(&from, LIMIT_SMTP_LINE);
    buf_init(&to, LIMIT_SMTP_LINE);
    if (write_path(sender, &from) && write_path(recipient, &to)) {
        const struct smtp_envelope envelope = {.reverse_path = sender.len ? buf_cstr(&from) : ""};

        reply = to_x400_check_recipient(g, &envelope, buf_cstr(&to), MAIL_OFFERED).reply;
    } else if (from.error == X4_ENOMEM || to.error == X4_ENOMEM) {
        reply = smtp_reply_make(451, "4.3.0", "out of memory");
    } else {
        reply = smtp_reply_make(553, "5.1.3", "the address is too long");
    }
    buf_free(&from);
    buf_free(&to);
    return reply;
}

/* A request that has to wait is not logged: Postfix logs it, and the sender comes again. */
static void log_refusal(const struct gateway *g, struct slice request, struct slice reply)
{
    GATEWAY_EVENT(g, EVENT_GATEWAY_MAIL_REFUSED, EV_SLICE("sender", value_of(request, "sender=")),
                  EV_SLICE("recipient", value_of(request, "recipient=")), EV_SLICE("reply", reply),
                  EV_STR("stage", "in the SMTP dialogue"),
                  EV_SLICE("client", value_of(request, "client_address=")));
}

/* After DUNNO, Postfix goes on with its other restrictions. */
static void answer(const struct gateway *g, struct slice request, struct buf *out)
{
    const struct smtp_reply reply = evaluate_request(g, request);
    size_t at;

    buf_text(out, "action=");
    at = out->len;
    if (smtp_reply_positive(&reply))
        buf_text(out, "DUNNO");
    else
        smtp_reply_write(&reply, out);
    if (smtp_reply_permanent(&reply))
        log_refusal(g, request, slice_from(buf_view(out), at));
    buf_text(out, "\n\n");
}

/* Returns false when the connection is over. */
static bool step(const struct gateway *g, int fd, struct buf *input, struct buf *output)
{
    const uint8_t *end = input->len ? memmem(input->p, input->len, "\n\n", 2) : NULL;
    uint8_t buffer[PIECE];
    int got;

    if (end) {
        const size_t len = (size_t)(end - input->p) + 2;

        answer(g, slice_make(input->p, len), output);
        buf_consume(input, len);
        return connection_flush(fd, output, clock_ms() + SILENCE_MS) == X4_OK;
    }
    got = connection_read(fd, g->stop, buffer, clock_ms() + SILENCE_MS);
    if (got > 0)
        buf_append(input, buffer, (size_t)got);
    return got > 0 && !input->error;
}

void serve_policy(const struct gateway *g, int fd)
{
    struct buf input, output;

    buf_init(&input, REQUEST_MAX);
    buf_init(&output, 2 * LIMIT_SMTP_LINE);
    while (step(g, fd, &input, &output))
        continue;
    buf_free(&input);
    buf_free(&output);
    close(fd);
}

static bool fits(int len)
{
    return len > 0 && (size_t)len < sizeof((struct conf_listener){.port = 0}.address);
}

/* An smtpd in a chroot sees only Postfix's queue directory. So x400gw-postfix makes a directory
 * x400gw there, beside the directory "public" in which our smtp socket lies. */
bool find_policy_socket(const struct gateway *g, struct conf_listener *out)
{
    const char *given = conf_str(&g->node, "policy"), *smtp = conf_str(&g->node, "smtp");
    const char *name = strrchr(smtp, '/');
    const int queue = name ? (int)(name - smtp) - (int)strlen("/public") : 0;
    char directory[sizeof(out->address)];

    out->port = 0;
    if (given)
        return fits(snprintf(out->address, sizeof(out->address), "%s", given));
    return queue > 0 && strncmp(smtp + queue, "/public/", strlen("/public/")) == 0 &&
           fits(snprintf(directory, sizeof(directory), "%.*s/x400gw", queue, smtp)) &&
           access(directory, F_OK) == 0 &&
           fits(snprintf(out->address, sizeof(out->address), "%s/policy", directory));
}

/* x400gw-postfix configures a test smtpd next to the smtp socket, which queries our policy socket
 * before sending its greeting. The LMTP socket has the same owner and mode as the policy socket, so
 * the result applies to both. */
int test_policy_socket(const struct gateway *g, struct why *why)
{
    const int64_t deadline = clock_ms() + TEST_MS;
    struct conf_listener at = {.port = 0};
    uint8_t greeting[PIECE];
    const int len = snprintf(at.address, sizeof(at.address), "%s-test", conf_str(&g->node, "smtp"));
    int fd, got;

    if (!fits(len) || *at.address != '/')
        return X4_OK;
    fd = connection_open(at, NULL, g->stop, deadline, why);
    if (fd < 0)
        return X4_OK;
    got = connection_read(fd, g->stop, greeting, deadline);
    close(fd);
    if (got <= 0 || !slice_find(slice_make(greeting, (size_t)got), SLICE_LIT("x400gw is away")))
        return X4_OK;
    why_set(why, X4_ENET,
            "Postfix cannot open the gateway's sockets. Add the postfix user to the sockets' group "
            "(usermod -aG x400gw postfix), and restart Postfix");
    return why_blame(why, X4_ENET, FAULT_SOCKETS);
}

/* Postfix may have started after the gateway, or x400gw-postfix may have been run meanwhile. */
bool postfix_trusts_mynetworks(const struct gateway *g)
{
    struct why why;

    if (trust != TRUST_LISTED)
        (void)test_policy_socket(g, &why);
    return trust == TRUST_MYNETWORKS;
}
