/* SPDX-License-Identifier: Apache-2.0 */
/* Gives a new object what follows from its name and its site: its DN and, for a mailbox or list,
 * its O/R address. "Ann Smith" in the site London becomes .../ou=London/cn=Recipients/cn=Ann Smith
 * with the address G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB. Everything that makes recipients
 * calls these functions, so that a name means the same in a command, a form and a spreadsheet. They
 * only read a snapshot, on any thread. */
#pragma once

#include "conf/directory/directory.h"
#include "conf/directory/index/aftn.h"

enum { CONF_NAMING_SPACE_MAX = 1024 };

/* What the new objects of one site have in common. It is worked out once, for any number of them,
 * and is valid as long as the snapshot. */
struct conf_naming {
    const struct conf_object *site;
    const struct amhs_tables *aftn; /* in force; may be NULL */
    /* The attributes that follow the personal name: "O=London; P=ACME; A= ; C=GB". They are those
     * that most of the site's mailboxes have in its own domain. Without such mailboxes they are the
     * domain, and the site's name as O unless that repeats the domain's. "": it has no domain. */
    char space[CONF_NAMING_SPACE_MAX];
};

/* site is the name or DN of a site, or of an object in one. NULL stands for the only site, or else
 * for the only one with a server. False after an error was added at the spot. */
bool conf_naming_init(struct conf_naming *naming, const struct directory *directory,
                      const char *site, const struct conf_spot *spot);

/* For addresses that end like the main address of this mailbox or list, or as in this site. */
void conf_naming_init_like(struct conf_naming *naming, const struct directory *directory,
                           const struct conf_object *model);

/* The stack that a new connector of the site takes; NULL if it has none, or several. */
const struct conf_object *conf_only_stack(const struct directory *directory,
                                          const struct conf_object *site);

/* The DN for a new object of a class that has one place in a site, such as a mailbox, list or
 * connector. The caller free()s it. NULL after an error was added. */
char *conf_naming_dn(const struct conf_naming *naming, const struct conf_class *class_,
                     const char *name, const struct conf_spot *spot);

/* Who a recipient is. Without a surname, the name of a mailbox is taken apart, in the forms "Ann M.
 * Smith", "Smith, Ann" and "Jan van der Berg"; that of a list is the surname as a whole. */
struct conf_person {
    const char *name;
    const char *given, *initials, *surname; /* NULL or "": not known */
};
/* The O/R addresses for a new mailbox or list, as an array of texts. In the first, letters with
 * accents are spelt without, so that every MTA can carry it and everybody can type it. A name that
 * has such letters gets a second address with them, for those who write the name as it is. A name
 * that is an AFTN address of our own domain gets the address of the tables. NULL after an error was
 * added, or without memory. */
json_t *conf_naming_addresses(const struct conf_naming *naming, const struct conf_class *class_,
                              const struct conf_person *person, const struct conf_spot *spot);
