/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API about people, which are the mailboxes, lists and contacts of the directory.
 * ../routes.inc explains the rows. */

CALL(GET, "/v1/people", VIEW, NONE, JSON, people, HERE(STORE),
     "Search mailboxes, lists and contacts, with list memberships and forwarding recipients",
     PARAMS({"filter", "string", "see /v1/people/fields"},
            {"sort", "string", "name (default), or -name"},
            {"limit", "integer", "maximum number to return; default 100", 1, 1000},
            {"cursor", "string", "the 'next' value from the previous page"}))
CALL(GET, "/v1/people/fields", VIEW, NONE, JSON, people_fields, HERE(ALWAYS),
     "List the filter fields for recipients")
CALL(GET, "/v1/people{dn}", VIEW, NONE, JSON, person, HERE(STORE),
     "Get a mailbox, list or contact, with its entries and all references to it")
ROUTE(POST, "/v1/people{dn}/leave", CONFIGURE, JSON, JSON, admin_leave, HERE(STORE),
      "Remove a mailbox, list or contact and all references to it, in one revision",
      PARAMS(CHANGE_PARAMS))
EDIT(POST, "/v1/people{dn}/password", CONFIGURE, JSON, JSON, admin_set_password, HERE(STORE),
     "Set a mailbox's password and access level for user agents",
     PARAMS(CHANGE_PARAMS))
CALL(POST, "/v1/people/erase", EVERYTHING, JSON, JSON, erase, HERE(STORE),
     "Erase the personal data of a removed mailbox from its mail, the archive and tracking",
     CONFIRM(PRUNING),
     PARAMS({"revision", "integer", "select the last mailbox of that name removed up to this "
                                    "revision", 1,
             INT32_MAX},
            DRY_RUN))
CALL(POST, "/v1/affected", OPERATE, JSON, JSON, affected, HERE(STORE),
     "Describe whose mail a bulk action affects, given the addresses of its selection", ONLY_READS)
CALL(GET, "/v1/users", VIEW, NONE, JSON, users, AT(AVAILABLE_NODES, lists, ALWAYS),
     "List the user agents that are connected over P3 or P7",
     PARAMS({"mailbox", "string", "only user agents of the mailbox with this DN"}))
