/* SPDX-License-Identifier: Apache-2.0 */
/* Messages that were Internet mail. What a heading cannot hold, a gateway puts into its
 * rfc-822-field-list (RFC 2156 5.1.2), and readers take it from there. */
#pragma once

#include "ipm/open/open.h"
#include "text/spelling.h"

/* The file name that a forwarded mail had, in that mail's field list: a message part has none. */
#define IPM_FORWARDED_AS_FIELD "Content-Forwarded-As"

/* For ipm_show(): of such a message, the authors are "From:" and the originator is "Sender:", as a
 * mail program has it, and its parts are as ipm_view_part() has them. */
enum { IPM_SHOW_AS_MAIL = 4 };

/* Has it a field list, or an identifier that was made of a Message-ID (RFC 2156 4.7.3.3)? */
bool ipm_was_mail(const struct ipm_opened *message);
/* The value of the first field of that name; NULL: there is none. */
const char *ipm_mail_field(const struct ipm_opened *message, const char *name);
/* The same in UTF-8, with encoded words decoded; absent also without memory. */
struct slice ipm_mail_text(const struct ipm_opened *message, const char *name, struct arena *arena);

struct ipm_mailbox {
    struct slice name;    /* UTF-8; empty: none */
    struct slice address; /* empty: a group, which also stands for an address beyond ASCII */
};

struct ipm_mailboxes {
    const struct ipm_mailbox *items;
    size_t count;
};

/* Parses the value of an address field such as From, which may be NULL. The list is empty if memory
 * is short. */
struct ipm_mailboxes ipm_mailboxes(const char *value, struct arena *arena);
/* Is it an address that only SMTPUTF8 could reach, as the name of a group (RFC 6857 3.1.8)? */
bool ipm_mailbox_is_downgraded(const struct ipm_mailbox *mailbox);

/* Appends what T.61 has for a display name, in UTF-8: substitutes for single characters, and
 * nothing for a word in another script. Nothing at all if no name would be left. */
void ipm_spell_name(struct slice utf8, struct buf *out);
/* Is this free-form name, in T.61, what a gateway has made of the mailbox? */
bool ipm_name_stands_for(struct slice free_form_name, const struct ipm_mailbox *mailbox);
/* Returns the best name of a person in UTF-8, or absent if there is none. If one of the next
 * mailboxes in *rest is that person's, its exact name is returned and *rest moves behind it.
 * Otherwise the free-form name is used. */
struct slice ipm_exact_name(const struct ipm_or_descriptor *person, struct ipm_mailboxes *rest,
                            struct arena *arena);

/* The last line of a text that says less than the file behind it. Mailboxes hold such lines, so the
 * wording is a stored format. */
#define IPM_REPLACED_REMARK                                                                        \
    "[Some characters have been replaced. The exact text is in the attachment %s.]"

/* As ipm_choose_set(), but invisible signs that the set lacks are taken out of the text, which then
 * needs the arena, and count as substituted. In Arabic and Hebrew they have a meaning, and stay. */
int ipm_fit_letter(struct ipm_source *utf8, unsigned sets, struct arena *arena, enum charset *set,
                   struct spelling_cost *cost);

/* A gateway may send a letter twice: as a text with substitutes, and exactly as a file behind it. A
 * view shows it only once. The text is hidden only if it is exactly what ipm_fit_letter() makes of
 * the file, so that nobody can hide another text in this way. */
struct ipm_view {
    struct ipm_opened_part part; /* for ipm_readable_text(); it needs the arena */
    bool has_text;
    const char *note; /* what the part is, where its text is left out; or NULL */
};
struct ipm_view ipm_view_part(const struct ipm_opened *message, size_t i, struct arena *arena);
