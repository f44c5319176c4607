/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API about people, which are the mailboxes, lists and contacts of the directory.
 * ../routes.inc explains the rows. */

CALL(GET, "/v1/people", VIEW, NONE, JSON, people, HERE(STORE),
     "A page of mailboxes, lists and contacts, with their lists and deputies",
     PARAMS({"filter", "string", "see /v1/people/fields"},
            {"sort", "string", "name (default), or -name"},
            {"limit", "integer", "maximum number to return; default 100", 1, 1000},
            {"cursor", "string", "next of the previous page"}))
CALL(GET, "/v1/people/fields", VIEW, NONE, JSON, people_fields, HERE(ALWAYS),
     "The fields of a filter of people")
CALL(GET, "/v1/people{dn}", VIEW, NONE, JSON, person, HERE(STORE),
     "One of them, with its entries and all that names it")
ROUTE(POST, "/v1/people{dn}/leave", CONFIGURE, JSON, JSON, admin_leave, HERE(STORE),
      "Remove one of them and take it out of all that names it, in one revision",
      PARAMS(CHANGE_PARAMS))
EDIT(POST, "/v1/people{dn}/password", CONFIGURE, JSON, JSON, admin_set_password, HERE(STORE),
     "Set the password with which user agents bind to a mailbox, and their access",
     PARAMS(CHANGE_PARAMS))
CALL(POST, "/v1/people/erase", EVERYTHING, JSON, JSON, erase, HERE(STORE),
     "Erase the owner of a removed mailbox from its mail, the archive and tracking", CONFIRM(PRUNING),
     PARAMS({"revision", "integer", "the last mailbox of that name that was removed up to this one", 1,
             INT32_MAX},
            DRY_RUN))
CALL(GET, "/v1/users", VIEW, NONE, JSON, users, AT(AVAILABLE_NODES, lists, ALWAYS),
     "The user agents that are bound with P3 or P7",
     PARAMS({"mailbox", "string", "only those of the mailbox with this DN"}))
