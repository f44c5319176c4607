/* SPDX-License-Identifier: Apache-2.0 */
/* Recovers the header fields, exact names and exact text of an Internet mail from the X.400 message
 * that a gateway made of it. What a heading cannot hold, the gateway puts into the extension
 * rfc-822-field-list (RFC 2156 5.1.2). The gateway's rules for fitting names and texts into X.400's
 * character sets are declared here too. So is the choice that lets a view show a text only once if
 * the gateway has sent it twice. */
#pragma once

#include "ipm/open/open.h"
#include "text/spelling.h"

/* A forwarded message has no file name in X.400. If it had one in the mail, this field in its own
 * field list keeps it. */
#define IPM_FORWARDED_AS_FIELD "Content-Forwarded-As"

/* A flag for ipm_show(). For a message that was Internet mail, it shows the authors as "From:" and
 * the originator as "Sender:", as a mail program would, and the parts as ipm_view_part() gives
 * them. */
enum { IPM_SHOW_AS_MAIL = 4 };
/* Another flag. An O/R address that only carries an Internet address is shown as the latter. */
enum { IPM_SHOW_INTERNET = 8 };

/* Tells whether the message was Internet mail, which shows in a field list or in an identifier that
 * was made of a Message-ID (RFC 2156 4.7.3.3). */
bool ipm_was_mail(const struct ipm_opened *message);
/* The value of the first field of that name; NULL: there is none. */
const char *ipm_mail_field(const struct ipm_opened *message, const char *name);
/* Like ipm_mail_field(), but in UTF-8 with encoded words decoded. The slice is absent if there is
 * no such field or memory is short. */
struct slice ipm_mail_text(const struct ipm_opened *message, const char *name, struct arena *arena);
/* The marking in SIO-Label (RFC 7444), or the whole field if it has no plain one, or absent. It is
 * only what the sender says, and never counts as a label. */
struct slice ipm_mail_marking(const struct ipm_opened *message);

struct ipm_mailbox {
    struct slice name;    /* UTF-8; empty: none */
    struct slice address; /* empty for a group, or an address beyond ASCII written as one */
};

struct ipm_mailboxes {
    const struct ipm_mailbox *items;
    size_t count;
};

/* Parses the value of an address field such as From, which may be NULL. The list is empty if memory
 * is short. */
struct ipm_mailboxes ipm_mailboxes(const char *value, struct arena *arena);
/* Tells whether this is an address that only SMTPUTF8 could reach, and that was therefore written
 * as the name of a group (RFC 6857 3.1.8). */
bool ipm_mailbox_is_downgraded(const struct ipm_mailbox *mailbox);

/* Reduces a display name to the characters that T.61 has, and appends it in UTF-8. Single
 * characters get substitutes, and a word in another script is left out. Nothing is appended if no
 * name would be left. */
void ipm_spell_name(struct slice utf8, struct buf *out);
/* Returns the best name of a person in UTF-8, or absent if there is none. If one of the next
 * mailboxes in *rest is that person's, its exact name is returned and *rest moves behind it.
 * Otherwise the free-form name is used. */
struct slice ipm_exact_name(const struct ipm_or_descriptor *person, struct ipm_mailboxes *rest,
                            struct arena *arena);

/* The gateway ends a text with this line if characters were lost and the exact text follows as a
 * file. Stored messages hold such lines and are recognised by them, so the wording must not
 * change. */
#define IPM_REPLACED_REMARK                                                                        \
    "[Some characters have been replaced. The exact text is in the attachment %s.]"

/* Like ipm_choose_set(), but invisible characters that the set lacks are removed from *utf8 and
 * count as substituted rather than lost. *utf8 then depends on the arena. In Arabic and Hebrew such
 * characters have a meaning, and stay. */
int ipm_fit_letter(struct ipm_source *utf8, unsigned sets, struct arena *arena, enum charset *set,
                   struct spelling_cost *cost);

/* A gateway may send the text of a mail twice: as a text with substitutes, and exactly as a file
 * behind it. A view shows it only once. The text is hidden only if it is exactly what
 * ipm_fit_letter() makes of the file, so that nobody can hide another text in this way. */
struct ipm_view {
    struct ipm_opened_part part; /* for ipm_readable_text(); it needs the arena */
    bool has_text;
    const char *note; /* what the part is, where its text is left out; or NULL */
};
struct ipm_view ipm_view_part(const struct ipm_opened *message, size_t i, struct arena *arena);
