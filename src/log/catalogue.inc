/* SPDX-License-Identifier: Apache-2.0 */
/* The event catalogue, ordered by number:
 * EVENT(name, number, severity, category, text with {field} placeholders, operator's action)
 *
 * Included several times with different definitions of EVENT; see log/event.h. */

/* clang-format off */

/* ---- numbers of the Exchange MTA --------------------------------------------------------------- */

EVENT(CONNECTOR_SUSPENDED, 37, WARNING, SECURITY,
      "{peer} tried to open an association with connector {connector}, which is suspended (schedule {schedule}, enabled {enabled})",
      "Enable the connector or change its schedule if this peer should be allowed to connect.")
EVENT(BAD_CREDENTIALS, 48, WARNING, SECURITY,
      "credentials of MTA {mta-name} at {peer} do not match connector {connector}: {detail}",
      "Compare names and passwords at both ends; passwords are case-sensitive.")
EVENT(UNKNOWN_MTA, 51, WARNING, SECURITY,
      "unknown MTA {mta-name} attempted to bind from {peer} to {local} (called T-selector {called-tsel}, calling T/S/P {calling-tsel}/{calling-ssel}/{calling-psel}); considered: {candidates}",
      "To allow this MTA to connect, set remote-mta-name on its connector to this name.")
EVENT(WRONG_DIALOGUE_MODE, 55, WARNING, SECURITY,
      "{peer} requested a {offered} association on connector {connector}, which allows only {allowed}",
      "Set two-way-alternate to the same value at both ends.")
EVENT(ASSOCIATION_LIMIT, 57, WARNING, X400,
      "limit of {limit} associations with {connector} reached ({direction})",
      "Raise max-associations if the peer and the link can handle more.")
EVENT(DELIVERY_FAILED, 62, WARNING, X400,
      "{mts-id}: delivery from {originator} to {to} failed: {reason}/{diagnostic}: {detail}",
      "Track the message; if the address is correct, check the mailboxes and address spaces.")
EVENT(REPORT_UNROUTABLE, 141, WARNING, X400,
      "{mts-id}: the report about {subject-mts-id} cannot be sent to {destination}: {detail}",
      "Check the address spaces with: x400ctl route ADDRESS")
EVENT(UNROUTABLE, 142, WARNING, X400,
      "{mts-id}: no route from {originator} to {to}: {detail}",
      "Check the address spaces with: x400ctl route ADDRESS")
EVENT(TRACE_TOO_LONG, 171, WARNING, X400,
      "{mts-id}: too many trace entries in an object from {connector}: {detail}",
      "Look for a loop between the domains named in the trace.")
EVENT(DOWNGRADE_FAILED, 175, WARNING, X400,
      "{mts-id}: cannot be downgraded to X.400 (1984) for {connector}: {detail}",
      "Use a 1988 connector for these recipients.")
EVENT(APDU_SYNTAX, 200, WARNING, X400,
      "{mts-id}: APDU received from {connector} cannot be decoded at byte {offset}: {detail}",
      "Examine it with x400dump and inform the peer's operator.")
EVENT(LOOP_DETECTED, 201, WARNING, X400,
      "{mts-id}: loop detected, received from {connector}: {detail}",
      "Follow the trace and correct the routing of the domain that sent it back.")
EVENT(MESSAGE_EXPIRED, 208, WARNING, X400,
      "{mts-id}: expired in queue {connector} (maximum age reached)",
      "See why messages are not being sent: x400ctl connector show")
EVENT(MESSAGE_SENT, 271, INFO, X400,
      "{mts-id}: {kind} from {originator} to {to} sent to {connector} (association {association}, priority {priority}, content {content-length} bytes)",
      "")
EVENT(MESSAGE_RECEIVED, 272, INFO, X400,
      "{mts-id}: {kind} from {originator} to {to} received from {connector} (association {association}, priority {priority}, content {content-length} bytes)",
      "")
EVENT(DEFERRED_EXPIRED, 273, INFO, X400,
      "{mts-id}: deferred delivery time reached", "")
EVENT(DEFERRED_STARTED, 275, INFO, X400,
      "{mts-id}: deferred until {until}", "")
EVENT(REROUTED, 287, INFO, X400,
      "{mts-id}: rerouted from {connector}: {detail}", "")
EVENT(OPEN_FAILED, 289, WARNING, X400,
      "cannot connect to {connector} (remote {peer}, local {local}, attempt {attempt}): {detail}",
      "Try: x400ctl ping CONNECTOR")
EVENT(NON_DELIVERY, 290, WARNING, X400,
      "{mts-id}: non-delivery report {report-mts-id} about {to} generated for {originator} (recipients: {recipients}): {reason}/{diagnostic}: {detail}",
      "Track the message; the preceding events show the cause.")
EVENT(OPEN_RETRY, 301, INFO, X400,
      "next attempt to connect to {connector} in {seconds} s (attempt {attempt})", "")
EVENT(QUEUE_BACKLOG, 659, WARNING, RESOURCE,
      "queue {connector} holds {count} messages",
      "See why messages are not being sent: x400ctl connector show")
EVENT(QUEUE_SUBSIDED, 660, INFO, RESOURCE,
      "queue {connector} is down to {count} messages", "")
EVENT(LOCAL_OPEN_REFUSED, 1290, WARNING, X400,
      "locally initiated association with {connector} refused by {layer} at {peer} (from {local}): {detail}",
      "Compare selectors, MTA names, passwords and modes at both ends.")
EVENT(REMOTE_OPEN_REFUSED, 1293, WARNING, X400,
      "association from {peer} to {local} refused by {layer}: {detail}",
      "The peer violated the protocol. Capture its traffic and decode it with x400dump.")
EVENT(ASSOCIATION_ABORTED, 1294, WARNING, X400,
      "association {association} with {connector} ({peer}) ended abnormally: {layer}: {detail}",
      "Incomplete transfers are retried. If this happens often, check the peer's log.")
EVENT(STORE_FATAL, 2143, ERROR, INTERNAL,
      "fatal store error, terminating: {detail}",
      "Check the disk; restore the store if it is damaged.")
EVENT(WRONG_TSELECTOR, 4293, WARNING, FIELD,
      "connection from {peer} to {local} rejected: called T-selector {called-tsel}, expected {expected}",
      "Set the peer's outgoing T-selector to that of this stack, or change the stack to match.")
EVENT(ACCEPT_FAILED, 9202, WARNING, SYSTEM,
      "accept on {local} failed: {detail}",
      "If too many files are open, see which hosts are connected (x400ctl status) or raise LimitNOFILE.")
EVENT(CONNECT_FAILED, 9215, WARNING, SYSTEM,
      "connect from {local} to {peer} for {connector} failed: {detail}",
      "Check network, port and firewall.")
EVENT(CONNECTION_LOST, 9221, WARNING, SYSTEM,
      "association {association} with {connector} lost its TCP connection: {detail}", "Check the network.")
EVENT(STARTED, 9298, INFO, X400,
      "MTA {mta-name} started, version {version}, node {node}, store {store}", "")
EVENT(STOPPED, 9299, INFO, X400,
      "MTA {mta-name} stopped: {detail}", "")
EVENT(NO_CONNECTOR, 9301, WARNING, CONFIG,
      "no connector on stack {stack} accepts the connection from {peer} to {local} (called T-selector {called-tsel}, calling T/S/P {calling-tsel}/{calling-ssel}/{calling-psel}, MTA name {mta-name}); considered: {candidates}",
      "Add the peer's address to remote-hosts of its connector, with /32 (IPv6: /128) so that x400d does not also connect to it. Or make the peer connect from an address listed there.")
EVENT(DISK_FULL, 9411, ERROR, FIELD,
      "only {free} MiB free in {store}, {limit} MiB required: refusing new messages",
      "Free disk space; queued messages are kept and still sent.")

/* ---- our own ------------------------------------------------------------------------------------ */

EVENT(CONFIG_APPLIED, 20000, INFO, CONFIG,
      "configuration applied by {user}: {added} added, {changed} changed, {removed} removed: {objects}", "")
EVENT(CONFIG_REJECTED, 20001, WARNING, CONFIG,
      "configuration rejected: {detail}", "Correct the named attribute; nothing was changed.")
EVENT(CONFIG_SEEDED, 20002, INFO, CONFIG,
      "initial configuration loaded from {file}: {added} objects", "")
EVENT(CONFIG_STRANDED, 20003, WARNING, CONFIG,
      "connector {connector} was removed with {count} messages in its queue: rerouting them",
      "Check that the messages were rerouted to another connector: x400ctl queue list")
EVENT(STACK_LISTENING, 20010, INFO, CONFIG,
      "stack {stack} is listening on {local}", "")
EVENT(STACK_LISTEN_FAILED, 20011, ERROR, SYSTEM,
      "stack {stack} cannot listen on {local}: {detail}",
      "x400d retries every second; check local-addresses, freebind and the permission to use the port.")
EVENT(STACK_CLOSED, 20012, INFO, CONFIG,
      "stack {stack} stopped listening on {local}", "")
EVENT(NAME_FAILED, 20013, WARNING, SYSTEM,
      "host name {host} of {connector} cannot be resolved: {detail}",
      "Check the name server, or put the IP address in remote-hosts.")
EVENT(CONNECTION_LIMIT, 20014, WARNING, RESOURCE,
      "closing connection from {peer} to {local}: limit of {limit} open connections reached (logged once)",
      "See which hosts are connected (x400ctl status), or raise max-connections.")
EVENT(UNBOUND_LIMIT, 20015, WARNING, SECURITY,
      "limit of {limit} unauthenticated connections from unknown addresses reached: closing the oldest to accept {peer} at {local} (logged once)",
      "See which hosts are connected (x400ctl status), and block unknown ones with a firewall.")
EVENT(SOURCE_LIMIT, 20016, WARNING, SECURITY,
      "closing connection from {peer} to {local}: limit of {limit} unauthenticated connections per source address reached (logged once)",
      "Check which systems use that address; raise max-unbound-per-source if many MTAs share the address.")
EVENT(SOURCE_BLOCKED, 20017, WARNING, SECURITY,
      "repeated bind failures from {source}: rejecting its connections for {seconds} s",
      "Earlier events show the reason for each failure. Any configuration change lifts the block.")
EVENT(SERVER_FULL, 20019, WARNING, X400,
      "server-wide limit of {limit} associations reached: cannot open another association with {connector} ({direction})",
      "Raise the server's max-associations if the host can handle more.")
EVENT(ASSOCIATION_OPENED, 20020, INFO, X400,
      "association {association} with {connector} opened ({direction}, {peer} - {local}, {mode}, {dialogue}, checkpoint {checkpoint} KiB, window {window})", "")
EVENT(ASSOCIATION_CLOSED, 20021, INFO, X400,
      "association {association} with {connector} closed after {sent} sent, {received} received: {detail}", "")
EVENT(CONNECTOR_RECOVERED, 20022, INFO, X400,
      "reconnected to {connector} after {attempts} failed attempts", "")
EVENT(TRANSFER_FAILED, 20023, WARNING, X400,
      "{mts-id}: transfer over association {association} with {connector} failed: {detail}",
      "If the same message fails repeatedly, hold it and contact the peer's operator.")
EVENT(TRANSFER_REFUSED, 20024, WARNING, X400,
      "{mts-id}: transfer from {connector} temporarily refused: {detail}",
      "The peer will retry. Fix the cause, such as a full disk.")
EVENT(TRANSFER_TIMEOUT, 20025, WARNING, X400,
      "{mts-id}: transfer over association {association} with {connector} took longer than {seconds} s",
      "If the link is slow, raise the connector's transfer timeouts.")
EVENT(CONNECTOR_STATE, 20026, INFO, ADMIN,
      "connector {connector} {action} by {user}", "")
EVENT(TURN_WITHHELD, 20029, WARNING, X400,
      "{peer} held the RTSE turn (the right to send) on association {association} with {connector} for {seconds} s without sending: aborting the association",
      "Set two-way-alternate to false at both ends if the peer does this often.")
EVENT(DUPLICATE_DROPPED, 20030, INFO, X400,
      "{mts-id}: received again from {connector}, dropped as a duplicate", "")
EVENT(MAILBOX_DELIVERED, 20031, INFO, X400,
      "{mts-id}: message from {originator} delivered to {mailbox}", "")
EVENT(DELIVERY_REPORTED, 20032, INFO, X400,
      "{mts-id}: report about {subject-mts-id} delivered to {mailbox}", "")
EVENT(REPORT_DROPPED, 20033, INFO, X400,
      "{mts-id}: report dropped: {detail}", "")
EVENT(QUARANTINED, 20034, WARNING, X400,
      "{mts-id}: APDU from {connector} quarantined as item {item}: {detail}",
      "Examine it with: x400ctl queue show, x400dump")
EVENT(SUBMITTED, 20035, INFO, X400,
      "{mts-id}: {kind} from {originator} to {to} submitted by {user}, priority {priority}, content {content-length} bytes", "")
EVENT(PROBE_ANSWERED, 20036, INFO, X400,
      "{mts-id}: probe for {to} answered: {mailbox} can receive the message", "")
EVENT(CRITICAL_UNSUPPORTED, 20037, WARNING, X400,
      "{mts-id}: unsupported extension {extension} is marked critical for {function}",
      "Ask the originator to resend the message without this extension.")
EVENT(CONTENT_TOO_LONG, 20038, WARNING, X400,
      "{mts-id}: content of {content-length} bytes exceeds the limit of {limit} bytes for {connector}",
      "Raise message-size-limit to allow messages of this size.")
EVENT(DEAD_LETTER, 20039, WARNING, X400,
      "{mts-id}: {kind} cannot be delivered or bounced; saved in dead-letter mailbox {mailbox}: {detail}", "Examine it: x400ctl mailbox list")
EVENT(QUEUE_HELD, 20040, INFO, ADMIN,
      "{mts-id}: from {originator} to {to}, held in queue {connector} by {user}", "")
EVENT(QUEUE_RELEASED, 20041, INFO, ADMIN,
      "{mts-id}: from {originator} to {to}, released in queue {connector} by {user}", "")
EVENT(QUEUE_DELETED, 20042, WARNING, ADMIN,
      "{mts-id}: from {originator} to {to}, deleted from queue {connector} by {user} without a report",
      "Inform the originator, because no non-delivery report was sent.")
EVENT(QUEUE_RETURNED, 20043, INFO, ADMIN,
      "{mts-id}: from {originator} to {to}, bounced from queue {connector} by {user}: {reason}/{diagnostic}", "")
EVENT(RECEIVE_TIMEOUT, 20044, WARNING, X400,
      "{peer} sent less than 1 KiB in {seconds} s of a transfer over association {association} with {connector}: aborting the association",
      "If the link is slow, raise transfer-timeout-normal, the time allowed for each KiB.")
EVENT(UNREAD, 20045, WARNING, X400,
      "{peer} has not read any data from association {association} with {connector} for {seconds} s: aborting the association",
      "Check whether the peer is hung; answer-timeout is the time allowed for each KiB.")
EVENT(TRACE_MISMATCH, 20046, INFO, X400,
      "{mts-id}: received from {connector}; the first trace entry does not match the domain in the MTS identifier", "")
EVENT(RECEIVE_MEMORY, 20047, WARNING, RESOURCE,
      "partially received messages use more than {limit} MiB: aborting association {association} with {connector} ({peer}) (logged once a minute)",
      "Raise receive-memory, or find out why peers leave so many transfers unfinished.")
EVENT(RECEIVE_RATE, 20048, WARNING, X400,
      "{peer} sent less than {rate} bytes/s over association {association} with {connector} in the last {seconds} s: aborting the association",
      "If the link is slow, lower minimum-rate.")
EVENT(STOP_OVERDUE, 20049, WARNING, X400,
      "shutting down: aborting {count} associations that are still open after {seconds} s; incomplete transfers will be retried",
      "Events 20044 and 20048 identify stalled peers. Raise stop-timeout to wait longer.")
EVENT(STORE_LOCKED, 20050, ERROR, RESOURCE,
      "store {store} is locked: {detail}",
      "Another x400d process is using the store. Stop it first, or let the cluster manager do so.")
EVENT(STORE_OPENED, 20051, INFO, INTERNAL,
      "store {store} opened by node {node}", "")
EVENT(STORE_FULL, 20052, ERROR, RESOURCE,
      "store {store} is full: {detail}", "Free disk space; peers will retry.")
EVENT(STORE_RECOVERED, 20053, INFO, RESOURCE,
      "store {store} is accepting messages again", "")
EVENT(STORE_WRITE_FAILED, 20054, ERROR, INTERNAL,
      "writing to store {store} failed: {detail}", "Check the disk.")
EVENT(PATH_DISPLACED, 20055, ERROR, SYSTEM,
      "{path} {detail}",
      "Check the mounts with findmnt, and restore the original directory. See docs/guide/troubleshooting.md.")
EVENT(PATH_IN_USE, 20056, INFO, SYSTEM,
      "{path} {detail}", "")
EVENT(WRONG_SELECTOR, 20058, WARNING, FIELD,
      "association from {peer} to {local} rejected: called {layer} selector {called}, expected {expected}",
      "Set the peer's outgoing selectors to those of this stack, or change the stack to match.")
EVENT(START_FAILED, 20059, ERROR, X400,
      "cannot start: {detail}", "Correct the problem; x400d -t checks the configuration.")
EVENT(ADMIN_LISTENING, 20060, INFO, INTERFACE,
      "control socket {socket} is open", "")
EVENT(ADMIN_DENIED, 20061, WARNING, SECURITY,
      "permission denied: {method} {path} by user {user}",
      "If this should be allowed, give the account another role, or add the user to the control group.")
EVENT(PING, 20062, INFO, ADMIN,
      "test bind to {connector} at {peer}: {detail}", "")
EVENT(LESS_PROTECTED, 20064, WARNING, SECURITY,
      "{measure}: {detail}", "See SECURITY in x400d(8).")
EVENT(SECRETS_SHOWN, 20065, WARNING, SECURITY,
      "configuration exported with passwords by {user}",
      "If this was not intended, change the passwords.")
EVENT(OWN_PASSWORD_SHOWN, 20066, INFO, SECURITY,
      "{user} viewed the password that this MTA sends to {partner}", "")
EVENT(SIGNED_IN, 20070, INFO, SECURITY,
      "{user} signed in from {from} as {role} using {method}", "")
EVENT(SIGN_IN_REFUSED, 20071, WARNING, SECURITY,
      "sign-in failed for {user} from {from}: {detail}",
      "If this recurs, find out who is using that address. To reset a forgotten password, run: x400-admin --password NAME")
EVENT(SIGNED_OUT, 20072, INFO, SECURITY,
      "session of {user} from {from} ended: {detail}", "")
EVENT(ACCOUNT_CHANGED, 20073, INFO, SECURITY,
      "{user} {detail}", "")
EVENT(CERTIFICATE_READ, 20074, INFO, SECURITY,
      "x400-admin now uses the certificate {file}, SHA-256 fingerprint {fingerprint}", "")
EVENT(CERTIFICATE_ENDS, 20075, WARNING, SECURITY,
      "x400-admin certificate {file} expires on {day}",
      "Replace the certificate and key; x400-admin reloads them without a restart.")
EVENT(CONSOLE_FILE, 20076, ERROR, SYSTEM,
      "x400-admin cannot use {file}: {detail}",
      "Check the file, its permissions and the free space. x400-admin continues with the data that it has in memory.")
EVENT(AUDIT_LOST, 20077, WARNING, SECURITY,
      "{count} events from x400-admin are missing from this log", "See the x400-admin log for the missing events.")
EVENT(INTERNAL_ERROR, 20090, ERROR, INTERNAL,
      "internal error in {where}: {detail}", "Report this as a bug, together with the preceding events.")
EVENT(ASSOCIATION_STEP, 20099, DEBUG, FIELD,
      "association {association} with {peer}: {step}; then {detail}", "")
EVENT(BACKUP_READ, 20100, INFO, ADMIN,
      "{user} is downloading a backup of {octets} bytes, including all passwords and message contents", "")
EVENT(CONTENT_DAMAGED, 20101, ERROR, INTERNAL,
      "{mts-id} is damaged in the store: {detail}",
      "Check the disk, and run x400d --check. If the message is held and its envelope is intact, you can bounce it with x400ctl queue return.")
EVENT(CONTENTS_CUT, 20102, ERROR, INTERNAL,
      "the content file in {store} is truncated: {count} messages are incomplete and will not be sent or shown",
      "Stop x400d and restore an intact backup, or continue without these messages. To list them, run: x400d --check")
EVENT(INQUIRY, 20103, WARNING, ADMIN,
      "started with --inquiry: the store is only read, and no mail is received or sent",
      "If this is the production store, restart x400d without --inquiry.")
EVENT(WAL_LOST, 20104, ERROR, INTERNAL,
      "the write-ahead log of {store} is damaged or truncated at byte {offset}: at least the last {count} commits are lost, including any mail accepted in them; {detail}",
      "Check the disk, and run x400d --check. Ask partners and users to resend all mail sent since the last event before this restart. Then move store.db-wal.damaged out of the store directory. If that file is empty, it is only a marker and can be deleted.")
EVENT(WAL_REPAIRED, 20105, WARNING, INTERNAL,
      "the write-ahead log of {store} was damaged at byte {offset} and has been repaired without data loss",
      "Check the disk, and run x400d --check.")
EVENT(SENT_AGAIN, 20110, INFO, X400,
      "{mts-id}: received again from {connector} and accepted for recipient {recipient}, whose first copy had been bounced or deleted", "")
EVENT(ARRIVED_UNCONFIRMED, 20111, INFO, X400,
      "{mts-id}: not bounced: the transfer via {connector} was never acknowledged, but a delivery report shows that the message arrived", "")
EVENT(WAITS_IN_DOUBT, 20112, WARNING, X400,
      "{mts-id}: {connector} may already have received the message, and it cannot be resent using 1984 P1 or without its security label; it remains queued for up to an hour before it is rerouted or bounced",
      "If the peer still supports 1988 P1, restore the previous conformance setting until the message has been sent.")
EVENT(MALFORMED_RECIPIENT, 20120, WARNING, X400,
      "{mts-id}: recipient {to} of a message from {originator}, received from {connector}, has a malformed {detail}: a non-delivery report is generated for this recipient only",
      "Inform the originator or the peer's operator.")
EVENT(DELIVERY_REPORT_MADE, 20121, INFO, X400,
      "{mts-id}: delivery report {report-mts-id} about {to} generated for {originator} (recipients: {recipients})", "")
EVENT(KEPT_COPY_HELD, 20122, WARNING, X400,
      "{mts-id}: message held for {connector}: the peer acknowledged it before the upgrade, but will have discarded it if the peer runs the PP MTA",
      "Ask the peer's operator which MTA software it runs. For PP, set extensions to explicit and release the item. Any other MTA has received the message, so set extensions to all and delete the item.")
EVENT(PERHAPS_DISCARDED, 20123, WARNING, X400,
      "{mts-id}: message acknowledged by {connector} in X.410 mode, but lost if the peer runs the PP MTA; set extensions to explicit for PP, and to all for any other MTA",
      "It is not known which encoding of extensions the peer supports. Ask its operator which MTA software it runs. If it is PP, have the messages listed in these events resent.")
EVENT(ENCODING_TEST, 20124, INFO, X400,
      "{mts-id}: test message for the non-existent recipient {to} queued for {connector}; the report on it will show how the peer encodes extensions", "")
EVENT(HELD_BY_UPGRADE, 20125, WARNING, X400,
      "{mts-id}: message held for {connector}: the peer may have received it before the upgrade, and would not recognize a newly converted copy as a duplicate",
      "Ask the peer's operator whether the message has arrived. If so, delete the item; otherwise release it.")
EVENT(ORIGINATOR_BORROWED, 20130, WARNING, SECURITY,
      "{mts-id}: possibly spoofed sender {originator} from {connector}: the address belongs to '{owner}'; the message is accepted because originators is not set on the connector, but the sender will not match any accept-from list (logged once an hour)",
      "Set originators on the connector to the sender addresses that this peer may use; all others are then rejected. Use * to allow any sender.")
EVENT(ORIGINATOR_REFUSED, 20131, WARNING, SECURITY,
      "{mts-id}: message rejected because sender {originator} is not listed in the originators of {connector} (logged once an hour)",
      "If this peer may use that sender address, list it in originators, together with the peer's own addresses. Otherwise, inform the peer's operator. Mail in the name of a local user is in quarantine; release or delete it.")
EVENT(EXTENSIONS_LEFT_OUT, 20140, WARNING, X400,
      "{mts-id}: sent to {connector} without its non-critical extensions: the peer rejects extensions in every encoding",
      "No action is needed, because x400d no longer omits extensions for such a peer.")
EVENT(PERHAPS_UNREAD, 20141, WARNING, X400,
      "{connector}: the peer appears to run the PP MTA and has acknowledged mail with standard X.411 extensions, which PP discards in X.410 mode",
      "The PP encoding is used for this peer from now on. Search for event 20123 to find the affected messages, and have them resent.")
EVENT(UNREAD_SENT_AGAIN, 20142, INFO, X400,
      "{mts-id}: requeued for {connector}: the peer acknowledged the message but could not have decoded it", "")
EVENT(ENCODING_PROBE, 20143, INFO, X400,
      "{mts-id}: probe queued for {connector}, which has never sent any mail, to test whether it could decode the extensions in the messages that it acknowledged", "")
EVENT(ENCODING_PROBE_UNANSWERED, 20144, WARNING, X400,
      "{connector}: the peer has acknowledged messages with extensions, but has never sent any mail and does not answer probes; if it runs the PP MTA, it has discarded those messages",
      "Ask the peer's operator which MTA software it runs. For PP, set extensions to explicit, which resends the retained messages. For any other MTA, set it to all.")
EVENT(LABEL_NOT_CARRIED, 20145, WARNING, X400,
      "{mts-id}: cannot be sent to {to} using 1984 P1, P2 or a connector with extensions set to critical, because {detail}",
      "The message is rerouted or bounced. If the peer may receive such mail without its security label, set drop-labels-up-to on the connector.")
EVENT(LOG_LOST, 20150, WARNING, INTERNAL,
      "{count} events were not written to {sink} because output was blocked",
      "Check for a stopped journal service, a pipe without a reader, or a hung disk.")
EVENT(SEED_NOT_READ, 20160, WARNING, CONFIG,
      "changes to initial configuration file {file} were not applied because the store already has a configuration: {detail}",
      "Apply them with x400ctl apply, or remove seed from the node configuration file.")
EVENT(ORDER_GIVEN, 20170, INFO, ADMIN,
      "{user} started bulk {action} of {count} queued items (filter: {filter}; reason: {comment})", "")
EVENT(ORDER_STOPPED, 20171, INFO, ADMIN,
      "{user} stopped bulk {action} of {count} queued items", "")
EVENT(QUEUE_REROUTED, 20172, INFO, ADMIN,
      "{mts-id}: from {originator} to {to}: rerouted from {connector} by {user}", "")
EVENT(QUEUE_REORDERED, 20173, INFO, ADMIN,
      "{mts-id}: from {originator} to {to}: priority in queue {connector} set to {priority} by {user}", "")
EVENT(ORDER_INTERRUPTED, 20174, INFO, ADMIN,
      "bulk {action} by {user} was cancelled after {done} of {count} queued items because x400d is stopping",
      "Repeat the command. The remaining items keep their previous state, so they may be sent.")
EVENT(CONFIG_REVERTED, 20180, INFO, CONFIG,
      "configuration revision {reverted} rolled back by {user} in revision {revision}", "")
EVENT(ATTENTION, 20190, INFO, ADMIN,
      "alert raised (category {level}): {matter}: {detail}", "")
EVENT(ATTENTION_SOLVED, 20191, INFO, ADMIN,
      "alert ended after {seconds} s: {matter}: {outcome}", "")
EVENT(ATTENTION_NOTED, 20192, INFO, ADMIN,
      "{user} {action} alert: {matter} (comment: {comment})", "")
EVENT(NOTIFIED, 20193, INFO, ADMIN, "notification sent via {channel}: {detail}", "")
EVENT(NOTIFY_FAILED, 20194, WARNING, ADMIN, "notification via {channel} failed: {detail}; {effect}",
      "Check notify-command or notify-webhook in the node configuration file, then run: x400ctl notify test")
EVENT(ACKNOWLEDGED, 20200, INFO, ADMIN,
      "events {events} acknowledged by {user}: {comment}", "")
EVENT(ALERT_SILENCED, 20201, INFO, ADMIN,
      "events {events} acknowledged by {user}, alert silenced for {seconds} s: {comment}", "")
EVENT(ALERT_TAKEN, 20202, INFO, ADMIN,
      "events {events} {action} by {user}: {comment}", "")
EVENT(TOKEN_CREATED, 20203, INFO, SECURITY,
      "{user} created the token {name} ({id}) for {detail}", "")
EVENT(TOKEN_REVOKED, 20204, INFO, SECURITY,
      "{user} revoked the token {name} ({id})", "")
EVENT(TOKEN_USED, 20205, INFO, SECURITY,
      "the token {name} ({id}) is being used from {from}", "")
EVENT(TOKEN_REFUSED, 20206, WARNING, SECURITY,
      "a request with {user} from {from} was refused: {detail}",
      "If the application at that address should have access, create a new token for it with x400ctl token create")
EVENT(ENTRY_DELETED, 20207, INFO, SECURITY,
      "{user} is deleting entry {entry} in {mailbox}", "")
EVENT(CONTENT_READ, 20210, INFO, SECURITY,
      "{mts-id}: {user} is reading the {part} in {where}", "")
EVENT(HEADS_READ, 20211, INFO, SECURITY,
      "{user} is reading message headers, such as subjects, in {mailbox} (entries: {count})", "")
EVENT(SUBJECTS_SEARCHED, 20212, INFO, SECURITY,
      "{user} is searching tracking records, including subjects and Message-IDs", "")
EVENT(LIST_EXPANDED, 20300, INFO, X400,
      "{mts-id}: message from {originator} distributed to {recipients} of the {members} members of {list}", "")
EVENT(LIST_REFUSED, 20301, WARNING, X400,
      "{mts-id}: message from {originator} rejected by list {list}: {detail}",
      "If the message should have been distributed, change the list's settings and ask the originator to resend it.")
EVENT(LIST_LOOP, 20302, WARNING, X400,
      "{mts-id}: distribution list loop at {list}: skipping {to}, which has already been expanded for this message",
      "All members still receive the message. Remove one list from the other unless the loop is intended.")
EVENT(LIST_MEMBER_FAILED, 20303, WARNING, X400,
      "{mts-id}: delivery to member {to} of {list} failed: {reason}, {diagnostic} (failed members: {recipients}; notified: {told})",
      "Correct or remove the member; x400ctl list shows the route to each member.")
EVENT(ALREADY_SERVED, 20305, INFO, X400,
      "{mts-id}: duplicate copy for {to} suppressed: the recipient is addressed more than once, for example through lists", "")
EVENT(CIRCLE_ENDED, 20306, WARNING, X400,
      "{mts-id}: mail loop detected: message from {originator} for {to} not passed on, because the same content keeps arriving from {connector} as a new message",
      "The message is held, unless it is distress traffic. If a remote list or forwarding rule leads back to this address, remove one of the two references and delete the message. If the sender repeats the message on purpose, release it.")
EVENT(REPORT_WITHHELD, 20307, WARNING, X400,
      "{mts-id}: non-delivery report to {originator} about {to} suppressed: the remote list reached via {connector} has already received several today, and may be distributing them to its members",
      "Ask the owner of that list to remove or correct the member.")
EVENT(REDIRECTED, 20320, INFO, X400,
      "{mts-id}: redirected from {intended} to {to}: {detail}", "")
EVENT(REDIRECTION_LOOP, 20321, WARNING, X400,
      "{mts-id}: not redirected from {intended} to {to}: redirection loop, or too many redirections",
      "Check the forwarding chain with: x400ctl route ADDRESS")
EVENT(SENDER_REFUSED, 20322, INFO, SECURITY,
      "{mts-id}: {originator} is not allowed to send to {to}: {detail}", "")
EVENT(COPY_WITHHELD, 20323, INFO, X400,
      "{mts-id}: delivered to {to}, but not copied to the forwarding recipient: {detail}", "")
EVENT(RULE_HELD, 20326, INFO, X400,
      "{mts-id} from {originator} was held by the rule {rule} (recipients: {recipients})", "")
EVENT(RULE_COPY_WITHHELD, 20327, WARNING, X400,
      "{mts-id} was not copied by the rule {rule}: {detail}",
      "The message itself is not affected. To see its sender and recipients, run: x400ctl track ID")
EVENT(ASSOCIATION_RECOVERED, 20340, INFO, X400,
      "association {association} with {connector} recovered an interrupted association without a new bind", "")
EVENT(TRANSFER_RESUMED, 20341, INFO, X400,
      "{mts-id}: resuming the transfer to {connector} after {offset} of {length} bytes", "")
EVENT(TRANSFER_ANEW, 20342, INFO, X400,
      "{mts-id}: the transfer to {connector} cannot be resumed and restarts from the beginning: {detail}", "")
EVENT(RESUME_REFUSED, 20343, INFO, X400,
      "rejected a request from {connector} to resume a transfer on association {association}: {detail}", "")
EVENT(RECOVER_REFUSED, 20344, INFO, X400,
      "{connector} did not recover the interrupted association; opening a new one: {detail}", "")
EVENT(PEER_DOES_NOT_RESUME, 20345, WARNING, X400,
      "{connector} has repeatedly refused to {what}; suspending these requests for {seconds} s",
      "Set resume-transfers to false if the peer does not support resuming transfers.")
EVENT(RECEPTION_RESUMED, 20350, INFO, X400,
      "{connector} is resuming a transfer after {offset} bytes on association {association}", "")
EVENT(RECEPTION_GIVEN_UP, 20351, INFO, RESOURCE,
      "discarded an incomplete transfer from {connector}: {detail}", "")
EVENT(RECEPTION_MISFIT, 20352, WARNING, X400,
      "a transfer that {connector} resumed on association {association} was rejected: {detail}",
      "The peer must resend the whole message. If this recurs, ask its operator to turn recovery off.")
EVENT(TLS_CALL_FAILED, 20360, WARNING, SECURITY,
      "TLS with {connector} at {peer} failed (check: {check}): {detail}",
      "Run x400ctl ping to see which attributes to check. There is no fallback to an unencrypted connection.")
EVENT(TLS_CALLER_REFUSED, 20361, WARNING, SECURITY,
      "TLS failed for the connection from {peer} to {local} (check: {check}; connector {connector}): {detail}",
      "Compare the tls setting at both ends, and check the peer's certificate against trust-anchors, remote-certificate-name or remote-certificates.")
EVENT(TLS_WITHDRAWN, 20362, INFO, SECURITY,
      "association {association} with {connector} is no longer allowed (check: {check}): {detail}", "")
EVENT(TLS_FILE_READ, 20363, INFO, SECURITY,
      "{attribute} {file} of {object} is in use, valid until {ends}", "")
EVENT(TLS_FILE_UNUSABLE, 20364, ERROR, SECURITY,
      "{attribute} {file} of {object} cannot be used: {detail}; {effect}",
      "Correct the file and make it readable by the daemon's user. It is reloaded within 10 seconds; a file that is not yet valid is used once it becomes valid. To switch to a certificate from a different CA, or to an older revocation list, use a new file name.")
EVENT(TLS_IN_USE, 20365, INFO, SECURITY,
      "association {association} with {connector} uses TLS {version} ({cipher}); the peer is {subject}, SHA-256 {fingerprint}", "")
EVENT(TLS_FILE_DOUBTFUL, 20366, WARNING, SECURITY,
      "{attribute} {file} of {object} is in use, but {detail}",
      "Test the connectors, and replace the file if they fail.")
EVENT(COLLECTED, 20380, INFO, X400,
      "finished collecting mail from {connector} (messages, reports and probes: {count})", "")
EVENT(NOT_COLLECTED, 20381, WARNING, X400,
      "cannot collect mail from {connector}: {detail}",
      "Mail may be queued at the peer. Test the connector; both ends must allow two-way-alternate.")
EVENT(STRONG_REFUSED, 20385, WARNING, SECURITY,
      "{peer} failed strong authentication for {connector} ({direction}, check: {check}): {detail}",
      "Compare authentication, certificates, MTA names and clocks at both ends. There is no fallback to passwords.")
EVENT(CANNOT_ANSWER, 20386, ERROR, SECURITY,
      "cannot respond to the bind from {peer} for {connector}: {detail}",
      "Check certificate and private-key on the stack. The peer receives a busy response.")
EVENT(STRONG_IN_USE, 20387, INFO, SECURITY,
      "the bind of association {association} with {connector} is signed by {subject}, SHA-256 {fingerprint}", "")
EVENT(ARCHIVE_SEARCHED, 20400, INFO, SECURITY,
      "{user} is searching the archive for {filter}", "")
EVENT(ARCHIVE_PRUNED, 20401, INFO, SECURITY,
      "{user} removed {count} archive entries older than {before}", "")
EVENT(REMAINS_GIVEN, 20402, INFO, SECURITY,
      "{user} moved the entries of {from} to {mailbox}", "")
EVENT(REMAINS_DELETED, 20403, INFO, SECURITY,
      "{user} deleted {count} entries of {from}", "")
EVENT(ARCHIVE_DELETED, 20404, INFO, SECURITY,
      "{user} deleted damaged archive entry {entry}", "")
EVENT(RECEIPT_SENT, 20410, INFO, X400,
      "{mts-id}: {mailbox} sent {kind} notification {notification}", "")
EVENT(RECEIPT_FAILED, 20411, WARNING, X400,
      "{mts-id}: {mailbox} cannot send the requested notification: {detail}",
      "The notification is not retried. If the originator needs it, contact them directly.")
EVENT(CONVERTED, 20420, INFO, X400,
      "{mts-id}: converted for {connector} to {detail}", "")
EVENT(NOT_CONVERTED, 20421, WARNING, X400,
      "{mts-id}: cannot be converted for {connector}: {detail}",
      "The message is rerouted or bounced. If the peer supports more types, add them to body-parts or character-sets.")
EVENT(GATEWAY_EVENTS_FOLDED, 20499, INFO, X400,
      "{count} further rejections or other events from gateway {gateway} were recorded only in its own log",
      "When a gateway reports too many events, they are counted instead of stored. See the gateway's log, for example with: journalctl -u x400gw")
EVENT(GATEWAY_STARTED, 20500, INFO, X400,
      "x400gw {version} started: LMTP on {lmtp}, P1 on {local}", "")
EVENT(GATEWAY_STOPPED, 20501, INFO, X400,
      "x400gw {version} stopped", "")
EVENT(GATEWAY_CONFIGURED, 20502, INFO, CONFIG,
      "gateway {domain} loaded its settings from {source}", "")
EVENT(GATEWAY_NOT_CONFIGURED, 20503, WARNING, CONFIG,
      "the gateway cannot load its settings: {detail}; {effect}",
      "Start x400d, and give the gateway's user access to the control socket. To check the settings, run x400gw -t, x400aftn -t or x400swim -t.")
EVENT(GATEWAY_STATE_FAILED, 20504, ERROR, SYSTEM,
      "the gateway's state.db cannot be used: {detail}",
      "Mail remains queued. Free disk space. If the file is damaged, stop the gateway and move the file aside.")
EVENT(GATEWAY_BIND_REFUSED, 20505, WARNING, SECURITY,
      "the gateway rejected the bind from {peer}: {detail}",
      "Check that the MTA name and password in the gateway's node configuration file match those of the MTA.")
EVENT(GATEWAY_BUSY, 20506, WARNING, X400,
      "the gateway is not accepting mail from X.400: {detail}",
      "Mail remains queued in the MTA. Start the mail server, and check smtp in the node configuration file. For x400aftn, bring the channel up. For x400swim, check the broker.")
EVENT(GATEWAY_NO_POLICY, 20507, WARNING, CONFIG,
      "recipient checks for Postfix are unavailable: {detail}",
      "Postfix defers external mail to X.400. Make the gateway's user the owner of the socket's directory, add the directory to ReadWritePaths in the systemd unit, and restart x400gw.")
EVENT(GATEWAY_TLS_FAILED, 20508, WARNING, SECURITY,
      "TLS between the gateway and {peer} failed ({direction}; check: {check}): {detail}",
      "Mail remains queued and is not sent unencrypted. Compare the tls setting at both ends, and check the MTA's certificate against trust-anchors, remote-certificate-name or remote-certificates in the gateway's node configuration file.")
EVENT(GATEWAY_NOT_ADMITTED, 20509, WARNING, CONFIG,
      "the gateway passes no mail: {detail}",
      "x400d serves only one copy of each gateway. Start x400d on this host, or stop the copy that is not wanted.")
EVENT(GATEWAY_TO_X400, 20510, INFO, X400,
      "{mts-id}: relayed from <{sender}> to X.400 (recipients: {recipients}, {size} bytes)", "")
EVENT(GATEWAY_MAIL_REFUSED, 20511, INFO, X400,
      "mail from <{sender}> to {recipient} rejected: {reply}", "")
EVENT(GATEWAY_MAIL_DEFERRED, 20512, WARNING, X400,
      "mail from <{sender}> to {recipient} deferred: {reply}",
      "The mail server will retry. Run mailq to list the queued messages.")
EVENT(GATEWAY_MAIL_ENDS, 20513, INFO, X400,
      "mail from <{sender}> to {recipient} not relayed by the gateway: {detail}", "")
EVENT(GATEWAY_SOURCE_UNTOLD, 20514, WARNING, CONFIG,
      "the mail server does not identify trusted senders to {lmtp}, so all senders are treated as unauthenticated: run x400gw-postfix again",
      "Mail is still relayed, but nobody can send as an X.400 user. Run x400gw-postfix with all domains, and reload Postfix. Other mail servers must send XFORWARD SOURCE.")
EVENT(GATEWAY_MYNETWORKS_TRUSTED, 20515, WARNING, CONFIG,
      "Postfix identifies every client in mynetworks to {lmtp} as trusted, so all senders are treated as unauthenticated: run x400gw-postfix again",
      "Mail is still relayed, but nobody can send as an X.400 user, because a relay in mynetworks may forward mail from the Internet. Run x400gw-postfix with all domains, and with -t NETWORK for each further network to trust. Then reload Postfix.")
EVENT(GATEWAY_TO_INTERNET, 20520, INFO, X400,
      "{mts-id}: relayed to the Internet as {message-id} (recipients: {recipients}, {size} bytes): {reply}", "")
EVENT(GATEWAY_RETURNED, 20521, INFO, X400,
      "{mts-id}: bounced by the gateway for {recipient}: {detail}", "")
EVENT(GATEWAY_DEFERRED, 20522, WARNING, X400,
      "{mts-id}: deferred by the gateway: {detail}",
      "The MTA retries after the connector's transfer-interval.")
EVENT(GATEWAY_DROPPED, 20523, INFO, X400,
      "{mts-id}: not relayed by the gateway to {recipient}: {detail}", "")
EVENT(GATEWAY_REPEATED, 20524, INFO, X400,
      "{mts-id}: duplicate received by the gateway; {detail}", "")
EVENT(GATEWAY_BOUNCE_DROPPED, 20525, WARNING, X400,
      "{mts-id}: the gateway dropped a non-delivery report for {recipient}: {detail}",
      "The sender does not know of the failure. Run x400ctl track with this identifier to find the message. If it came from that sender, notify the sender; if it came through another gateway, list that gateway in trusted-gateways.")
EVENT(GATEWAY_QUARANTINED, 20530, ERROR, INTERNAL,
      "{detail}; a copy was saved in {file}",
      "The sender, if any, is notified. Inspect the file, then delete it.")
EVENT(GATEWAY_NOT_QUARANTINED, 20531, ERROR, INTERNAL,
      "{detail}; cannot save a copy in {directory}: {cause}",
      "Delete old files from the directory, which is limited to 1000 files or 1 GiB.")
EVENT(AFTN_STARTED, 20540, INFO, X400,
      "x400aftn {version} started: circuit {circuit}, P1 on {local}", "")
EVENT(AFTN_STOPPED, 20541, INFO, X400,
      "x400aftn {version} stopped", "")
EVENT(AFTN_CHANNEL_UP, 20542, INFO, X400,
      "the AFTN channel {circuit} is up", "")
EVENT(AFTN_CHANNEL_DOWN, 20543, WARNING, X400,
      "the AFTN channel {circuit} is down: {detail}",
      "Messages remain queued in the MTA or are routed through another gateway. Check the link, and contact the AFTN centre.")
EVENT(AFTN_TO_AMHS, 20544, INFO, X400,
      "{mts-id} received from the AFTN as {id} ({origin}): {action}", "")
EVENT(AFTN_FROM_AMHS, 20545, INFO, X400,
      "{mts-id} for the AFTN: {action}", "")
EVENT(AFTN_NUMBERS, 20546, WARNING, X400,
      "AFTN message {id}: {detail}",
      "This is normally resolved automatically. If it persists, compare the circuit identifiers and sequence numbers with the AFTN centre.")
EVENT(AFTN_UNREADABLE, 20547, WARNING, X400,
      "the AFTN channel {circuit} received malformed data: {detail}",
      "The raw data is in the gateway's journal. If this happens often, have the link checked.")
EVENT(AFTN_NO_CHECK, 20548, ERROR, X400,
      "no messages or channel checks received on the AFTN channel {circuit}",
      "Contact the AFTN centre. If you have agreed not to use channel checks, set check-interval to 0.")
EVENT(AFTN_MTA_AWAY, 20549, ERROR, X400,
      "the MTA has not accepted any messages from the AFTN channel {circuit} for {seconds} s",
      "Inbound traffic from the AFTN centre is paused. Start x400d, or ask the centre to divert the traffic.")
EVENT(AFTN_DEFERRED, 20550, WARNING, X400,
      "messages from the AFTN are deferred: {detail}",
      "The gateway retries every second. Meanwhile, inbound traffic from the AFTN centre is paused.")
EVENT(AFTN_CALL_REFUSED, 20551, WARNING, SECURITY,
      "the AFTN channel {circuit} rejected a connection from {peer}",
      "If this is the AFTN centre, add its address to peer in the node configuration file.")
EVENT(AFTN_IMPAIRED, 20552, INFO, X400,
      "the AFTN channel {circuit} is impaired, so mail prefers other routes: {detail}", "")
EVENT(AFTN_UNIMPAIRED, 20553, INFO, X400,
      "the AFTN channel {circuit} is no longer impaired", "")
EVENT(SWIM_STARTED, 20560, INFO, X400,
      "x400swim {version} started: broker {broker}, P1 on {local}", "")
EVENT(SWIM_STOPPED, 20561, INFO, X400,
      "x400swim {version} stopped", "")
EVENT(SWIM_LINK_UP, 20562, INFO, X400,
      "the SWIM {role} {address} is working", "")
EVENT(SWIM_LINK_DOWN, 20563, WARNING, X400,
      "the SWIM {role} {address} is not working: {detail}",
      "Messages remain queued in the MTA or in the broker, and the gateway keeps retrying. Check the broker, the queue, and the broker settings in the gateway's node configuration file.")
EVENT(SWIM_TO_AMHS, 20564, INFO, X400,
      "{mts-id} received from SWIM ({address}, message-id {message-id}): {action}", "")
EVENT(SWIM_FROM_AMHS, 20565, INFO, X400,
      "{mts-id} sent to SWIM ({address}, message-id {message-id})", "")
EVENT(SWIM_NOTICE, 20566, WARNING, X400,
      "notice to the SWIM control position: {detail}",
      "Read the notice in the mailbox of the control position, then acknowledge this event. x400swim --log lists the traffic.")
EVENT(SWIM_BROKER_UNSAFE, 20567, WARNING, CONFIG,
      "the SWIM broker can lose messages: {detail}",
      "Upgrade the broker before it carries operational traffic.")
EVENT(SWIM_DEFERRED, 20568, WARNING, X400,
      "messages from the SWIM source {address} are deferred: {detail}",
      "The messages remain in the broker, and the gateway retries every second. Check that x400d is running, and that the gateway's disk is not full.")
EVENT(SWIM_RETURNED, 20569, INFO, X400,
      "{mts-id} was not sent to SWIM for some or all recipients: {action}", "")
EVENT(AFTN_CASE_OPENED, 20580, INFO, X400,
      "case {case} ({kind}): {detail}", "")
EVENT(AFTN_POSITION_FAILED, 20581, WARNING, X400,
      "the control position cannot {what}: {detail}",
      "The cases remain in the journal. Check aftn-user in x400d's node configuration file, the gateway's control-position attribute, and the gateway's disk.")
EVENT(GATEWAY_MAIL_LOST, 20590, ERROR, X400,
      "messages from this gateway are missing from the restored MTA ({count} listed in {file}): {detail}",
      "Some of them may have been relayed before the restore. Ask the senders of the others to resend them; for x400aftn you can also run x400ctl aftn again ENTRY. Then remove the file and acknowledge this event.")
EVENT(DATABASE_UNREACHABLE, 20600, ERROR, RESOURCE,
      "cannot connect to {store}: {detail}",
      "Check the database, the network and the password; x400d keeps retrying.")
EVENT(DATABASE_FORGETFUL, 20601, ERROR, INTERNAL,
      "accepted mail may be lost from {store} (lost commits: {loss}): {detail}",
      "Find the messages from that period in the logs of the nodes, have them resent, then acknowledge this event. If the loss is only possible, and the promoted standby was synchronous until the primary failed, no mail is missing.")
EVENT(DATABASE_LOCKED, 20602, WARNING, RESOURCE,
      "commits to {store} are blocked: {detail}",
      "Find the blocking session in pg_locks and terminate it.")
EVENT(DATABASE_AWAITS_STANDBY, 20603, WARNING, RESOURCE,
      "commits to {store} are waiting for the standby: {detail}",
      "Restore the standby. To continue without it, make sure that it has not been promoted, then clear synchronous_standby_names on the primary and reload PostgreSQL.")
EVENT(DATABASE_UNSAFE, 20604, WARNING, RESOURCE,
      "{store} may lose accepted mail in a crash or failover: {detail}",
      "Set fsync, full_page_writes and synchronous_standby_names on the database server.")
EVENT(DATABASE_OLD_SNAPSHOT, 20605, WARNING, RESOURCE,
      "{store} is growing because a snapshot is over a minute old: {detail}",
      "End the transaction or drop the replication slot. Run dumps on a standby without hot_standby_feedback.")
EVENT(DATABASE_UNKEPT, 20606, WARNING, RESOURCE,
      "maintenance (reclaiming space or upgrading) failed in {store}: {detail}",
      "See the database server's log; x400d keeps retrying.")
EVENT(DATABASE_WRONG_SERVER, 20607, ERROR, RESOURCE,
      "{store} points to the wrong server: {detail}",
      "Stop the old primary, and make sure that any proxy or floating address points only to the current primary.")
EVENT(DATABASE_WARNS, 20608, WARNING, RESOURCE,
      "{store} reported a warning: {detail}",
      "See the database server's log, and inform the database administrator. Mail is not affected yet.")
EVENT(DATABASE_RECOVERED, 20609, INFO, RESOURCE,
      "{store} {detail}, after {seconds} s", "")
EVENT(DATABASE_POOLED, 20610, ERROR, RESOURCE,
      "{store} cannot be used through this connection pooler: {detail}",
      "Use session pooling, or connect directly to the database server; x400d keeps retrying.")
EVENT(NODE_GONE, 20620, WARNING, X400,
      "node {name} is down; the other nodes are taking over its queues ({count})",
      "Mail is still being processed. Check that host and its connection to the database.")
EVENT(NODE_FENCED, 20621, ERROR, X400,
      "this node (epoch {epoch}) must restart: it was declared dead, or the database has lost its commits",
      "If event 20601 was also logged, follow the advice for that event. Otherwise, the node was stalled or disconnected from the database, and no mail is lost.")
EVENT(NODE_FROZEN, 20622, WARNING, X400,
      "no response from the database for {ms} ms: refusing binds and pausing transfers",
      "Check the database and the network. The node resumes automatically.")
EVENT(NODE_THAWED, 20623, INFO, X400,
      "the database is responding again after {seconds} s", "")
EVENT(NODE_DRAINS, 20624, INFO, X400,
      "this node is draining: refusing binds and closing associations (queued here: {count})", "")
EVENT(NODE_RESUMES, 20625, INFO, X400,
      "this node is no longer draining (queued here: {count})", "")
EVENT(QUEUE_ADOPTED, 20626, INFO, X400,
      "this node now owns queue {queue} (items: {count})", "")
EVENT(ITEMS_MISSED, 20627, ERROR, INTERNAL,
      "the node that owns queue {queue} missed notifications of new items ({count}) and is loading them now",
      "The messages are delayed, not lost. Report this as a bug if it happens again.")
EVENT(CLOCKS_APART, 20628, WARNING, X400,
      "this node's clock differs from the database's by {ms} ms",
      "Run NTP on all nodes and database servers.")
EVENT(CLOCK_WRONG, 20629, ERROR, X400,
      "this node's clock disagrees with the other nodes, and differs from the database's by {ms} ms: refusing binds and handing over its queues",
      "Correct the clock of this node. The node resumes automatically.")
EVENT(CLOCKS_AGREE, 20630, INFO, X400,
      "this node's clock is in sync with the database again (difference: {ms} ms)", "")
EVENT(NODE_BUSY, 20631, INFO, X400,
      "bind from {peer} for {connector} refused as busy; node state: {detail}", "")
EVENT(UNCLEAN_STOP, 20632, INFO, X400,
      "the previous run of x400d, on {name}, ended without an orderly stop",
      "Look for a crash, a lack of memory or a power failure in the logs of that host. If the host was reverted to a snapshot, later mail may be missing: see RECOVERY in x400d(8).")
EVENT(CLOCK_JUMPED, 20640, INFO, X400,
      "{detail}; timeouts and automatic deletion are suspended for an hour", "")
EVENT(CLOCK_ACCEPTED, 20641, INFO, X400,
      "the clock has been steady for an hour; timeouts and automatic deletion have resumed", "")
EVENT(CONFIG_FOLLOWED, 20650, INFO, CONFIG,
      "configuration revision {revision} is active on node {node}", "")
EVENT(CONFIG_NOT_FOLLOWED, 20651, ERROR, CONFIG,
      "node {node} cannot use the new configuration and is still using the old one: {detail}",
      "Roll back the change from another node, or upgrade this node.")
EVENT(NODE_ORDERED, 20652, INFO, CONFIG, "{user} instructed node {node} to {action}", "")
EVENT(DECIDED_ANEW, 20670, INFO, X400,
      "{mts-id}: processing the message again; the actions just logged for it were not committed", "")
EVENT(DATABASE_SLOW, 20680, WARNING, RESOURCE,
      "{store} is slow, which delays mail: {detail}",
      "Check the load and disks of the database server and its standby, and check the network.")
EVENT(DATABASE_UNFIT, 20681, ERROR, RESOURCE,
      "{store} has the wrong schema: {detail}",
      "Undo any changes to the tables or their privileges, or upgrade this node; x400d keeps retrying.")
EVENT(QUEUE_UNREADABLE, 20695, ERROR, X400,
      "the node that owns queue {queue} cannot read some of its items: {detail}",
      "See the database server's log. The node keeps retrying; other queues are not affected.")
EVENT(USER_BOUND, 20700, INFO, X400,
      "association {association}: the user of {mailbox} logged in using {protocol} ({peer} - {local}, TLS {tls})", "")
EVENT(USER_UNBOUND, 20701, INFO, X400,
      "association {association} with the user of {mailbox} closed after {operations} operations: {detail}", "")
EVENT(USER_REFUSED, 20702, WARNING, SECURITY,
      "{protocol} bind by {name} from {peer} rejected ({cause}; mailbox {mailbox}): {detail}",
      "The reason is not disclosed to the user agent. To set a mailbox's password and access, run: x400ctl user password")
EVENT(USER_BUSY, 20703, WARNING, RESOURCE,
      "{protocol} bind by {name} from {peer} refused as busy ({cause}; mailbox {mailbox}): {detail}",
      "The user agent can try again. x400ctl user list shows who is logged in.")
EVENT(USER_CALL_FAILED, 20704, WARNING, FIELD,
      "connection from {peer} to the user agent stack at {local} closed without a bind: {detail}",
      "Check that the user agent's TLS settings, selectors and application context match the stack. MTAs must connect to a stack with serves set to mtas.")
EVENT(USER_PASSWORD_CHANGED, 20705, INFO, SECURITY,
      "the user of {mailbox} at {peer} changed the password", "")
EVENT(USER_PASSWORD_KEPT, 20706, WARNING, SECURITY,
      "the user of {mailbox} at {peer} failed to change the password: {detail}",
      "The old password remains valid. To reset it, run: x400ctl user password")
EVENT(USER_CONNECTION_LIMIT, 20707, WARNING, RESOURCE,
      "closing connection from {peer} to {local}: limit of {limit} user connections reached (logged once)",
      "See who is logged in (x400ctl user list), or raise max-user-connections.")
EVENT(USER_SUBMISSION_REFUSED, 20730, WARNING, X400,
      "association {association}: a {kind} from the user of {mailbox} was rejected with {error}: {detail}",
      "The user agent receives only the error code, so inform the user of the reason.")
EVENT(USER_SUBMISSION_REPEATED, 20731, INFO, X400,
      "{mts-id}: duplicate submission by the user of {mailbox} on association {association}; the original result was returned and the message is not sent twice", "")
EVENT(DEFERRED_CANCELLED, 20732, INFO, X400,
      "{mts-id}: deferred delivery cancelled by the user of {mailbox} on association {association}", "")
EVENT(USER_DELIVERY_TAKEN, 20733, INFO, X400,
      "{mts-id}: the user agent of {mailbox} accepted the {kind} on association {association}; entry {entry} deleted", "")
EVENT(USER_DELIVERY_PUT_OFF, 20734, INFO, X400,
      "{mts-id}: the user agent of {mailbox} responded with {error} on association {association}; delivery will be retried {when}", "")
EVENT(USER_DELIVERY_LEFT, 20735, WARNING, X400,
      "{mts-id}: cannot be delivered over P3 and remains in {mailbox} as entry {entry}: {detail}",
      "Other mail is not affected, and delivery of this entry is retried in ten minutes. Use x400ctl mailbox to show, export or delete it.")
EVENT(USER_DELIVERY_REGISTERED, 20736, INFO, X400,
      "the user of {mailbox} registered P3 delivery settings: {detail}", "")
EVENT(USER_DELIVERY_CONTROLLED, 20737, INFO, X400,
      "association {association}: the user of {mailbox} set temporary P3 delivery controls: {detail}", "")
EVENT(USER_ENTRIES_DELETED, 20750, INFO, X400,
      "association {association}: the user of {mailbox} deleted entries {numbers}", "")
EVENT(USER_STORE_REGISTERED, 20751, INFO, X400,
      "association {association}: the user of {mailbox} changed alerts or default attributes (alerts now: {alerts})", "")
EVENT(USER_NUMBERS_USED_UP, 20752, ERROR, X400,
      "{mailbox} has run out of P7 sequence numbers, so its user cannot see new mail",
      "No mail is lost: it is still accessible with P3 and x400ctl mailbox. Create a mailbox with a different name, which restarts the numbering at 1, and move the addresses to it.")
EVENT(USER_RETRIEVAL_FAILED, 20753, WARNING, X400,
      "association {association}: a message store request from the user of {mailbox} failed: {detail}",
      "See x400ctl status for the state of the store. The user agent can try again.")

/* ---- x400drop ---------------------------------------------------------------------------------- */

EVENT(DROP_STARTED, 20800, INFO, X400,
      "x400drop {version} started: mailbox {mailbox}, folders in {path}", "")
EVENT(DROP_STOPPED, 20801, INFO, X400, "x400drop {version} stopped", "")
EVENT(DROP_STATUS, 20802, INFO, X400, "{mts-id}: {partner}/out/{file} ({id}) is {state}", "")
EVENT(DROP_FAILED, 20803, WARNING, X400, "{partner}/out/{file} ({id}) is {state}: {detail}",
      "See the corresponding status file. If the file is in failed/, move it to out/ to resend it.")
EVENT(DROP_ARRIVED, 20804, INFO, X400, "{mts-id}: {partner}/in/{file} has arrived", "")
EVENT(DROP_TROUBLE, 20805, WARNING, RESOURCE, "the drop folders need attention: {detail}",
      "Fix the cause; x400drop keeps retrying.")
EVENT(DROP_TROUBLE_OVER, 20806, INFO, RESOURCE, "resolved: {detail}", "")
EVENT(DROP_WRITERS_UNSEEN, 20807, WARNING, RESOURCE,
      "cannot detect whether {partner}/out/{file} is open for writing; such files are sent once they have been unchanged for {seconds} s",
      "Use a local file system and grant the CAP_LEASE capability. Alternatively, move only complete files into out/ and lower settle-unseen.")
EVENT(DROP_REPEATED, 20808, INFO, X400,
      "{mts-id}: duplicate message, not written to {partner}/in again", "")
EVENT(DROP_NOT_NOTIFIED, 20810, WARNING, X400, "{mts-id}: received from {partner}, but {detail}",
      "Inform the partner, who may be waiting for the notification, and delete the notice in failed/.")
EVENT(DROP_PREVIOUSLY_FETCHED, 20811, WARNING, X400,
      "{mts-id}: another client may have fetched this message before, so it was stored as {partner}/previously-fetched/{file}",
      "Check whether it has been processed. If so, delete the file; otherwise move it to in/.")
EVENT(DROP_ARRIVED_TRUNCATED, 20812, WARNING, X400,
      "{mts-id}: {partner}/in/{file} is a truncated interchange; its trailer is missing",
      "Ask the partner to send the complete file again.")
EVENT(DROP_INTERCHANGE, 20813, INFO, X400,
      "interchange {reference} ({type}) from {sender} to {recipient} is {state}: partner {partner}, file {file} ({id})", "")
EVENT(DROP_BOUNCE_SAVED, 20814, WARNING, X400,
      "{mts-id}: a bounce that changes no status file was stored as {partner}/failed/{file}",
      "Read it, send the file again if necessary, and delete the files of the bounce.")
EVENT(DROP_HELD, 20830, WARNING, X400, "{partner}/out/{file} was not sent: {detail}",
      "Have the application that wrote the file complete or replace it, or delete the file. The check and edi-ids settings determine which files may be sent. To send a repeat or a leftover deliberately, add .resend to its name.")
EVENT(DROP_MISCOUNTED, 20831, WARNING, X400,
      "{partner}/out/{file} was accepted although its trailer has an incorrect count or reference",
      "The partner may reject the file. Fix the application that wrote it. To hold such files, set check to counts.")

/* ---- user agents, continued -------------------------------------------------------------------- */

EVENT(USER_DELIVERY_IN_DOUBT, 20850, WARNING, X400,
      "{mts-id}: association {association} closed before the user agent of {mailbox} confirmed delivery; the message will be delivered again and may arrive twice",
      "Event 20701 shows why the association closed. x400ua detects duplicates; with other user agents, check for a second copy.")
EVENT(USER_ATTRIBUTE_LEFT_OUT, 20851, INFO, X400,
      "association {association}: attribute {type}, requested by the user of {mailbox}, is omitted from the results; further omissions are not logged", "")
EVENT(USER_BIND_OF_1994, 20852, WARNING, X400,
      "association {association}: the bind to {mailbox} includes a UA registration or P7 (1994) extensions, which are ignored",
      "A P7 (1988) bind result cannot report this to the user agent. Configure the user agent for P7 (1988).")
EVENT(USER_PDU_REJECTED, 20860, WARNING, X400,
      "association {association}: rejected a PDU of operation {operation} from the user agent of {mailbox} ({error}): {detail}",
      "The reject does not identify the invalid field, so send this event to the vendor of the user agent. At most five rejects are logged per association.")
EVENT(USER_AGENT_REJECTED, 20861, WARNING, X400,
      "association {association}: the user agent of {mailbox} rejected our PDU of operation {operation} ({error}): {detail}",
      "The reject does not identify the invalid field, so check the user agent's log. Record a protocol trace and report the problem.")

/* ---- air navigation ---------------------------------------------------------------------------- */

EVENT(DISTRESS_ARRIVED, 20900, WARNING, X400,
      "{mts-id}: a distress message (SS) from {originator} has arrived for {mailbox}",
      "Make sure that its recipient acts on it and sends the receipt. Then acknowledge this event.")
EVENT(IN_DOUBT_OVERTAKEN, 20901, WARNING, X400,
      "{mts-id}: from {originator} to {to}: remains queued for {connector}, which may already have received it; later messages are sent via {alternate} and may arrive first",
      "Ask the recipient whether the message has arrived. To divert it at the risk of a duplicate, use: x400ctl queue reroute --in-doubt")
EVENT(CONNECTOR_ON_PROBATION, 20915, INFO, X400,
      "{connector} is on probation, because its associations keep failing: {detail}; working backup routes are preferred until the link has recovered", "")
EVENT(AFTN_ORDER_DONE, 20920, INFO, ADMIN,
      "{user} at {gateway} has {done}", "")
EVENT(AFTN_ORDER_REPEATED, 20921, INFO, ADMIN,
      "{user} at {gateway} repeated a command, which was not executed again: {done}", "")
EVENT(AFTN_ORDER_IN_DOUBT, 20922, WARNING, ADMIN,
      "command '{action}' by {user} at {gateway} may or may not have been executed: {detail}",
      "Repeat the same command (nothing is sent twice), or check the journal with x400ctl aftn find.")
EVENT(AFTN_JOURNAL_EXPORTED, 20923, INFO, SECURITY,
      "{user} exported {count} entries from the journal of {gateway}", "")
EVENT(AFTN_TEXTS_SEARCHED, 20924, INFO, SECURITY,
      "{user} is searching message texts in the journal of an AFTN gateway (filter: {filter})", "")
EVENT(AFTN_EDITION_IN_EFFECT, 20925, INFO, CONFIG,
      "the edition {edition} of the AFTN tables has taken effect (effective date: {from})", "")
EVENT(ENTRY_RESTORED, 20926, INFO, SECURITY,
      "{mts-id}: {user} restored entry {entry} of {mailbox} from a backup", "")

/* ---- the site ---------------------------------------------------------------------------------- */

EVENT(STORE_RESTORED, 20940, ERROR, ADMIN,
      "the store was restored from a backup: mail accepted from {from} to {until} is missing, and mail that was queued at the time of the backup is sent again",
      "Ask partners and users to resend mail from that period, then acknowledge this event. Gateways list their missing messages in event 20590.")
EVENT(STORE_UPGRADED, 20941, INFO, INTERNAL,
      "store {store} upgraded from schema {schema}; downgrading requires a backup taken before the upgrade", "")
EVENT(CONSOLE_NAME_MISSING, 20950, WARNING, SECURITY,
      "the self-signed certificate {file} of x400-admin does not cover the site's public name {host}",
      "Remove the file and restart x400-admin to generate a new certificate. Then install the new certificate on the monitoring systems and consoles that trust the old one.")

/* ---- protocol traces --------------------------------------------------------------------------- */

EVENT(PROTOCOL_TRACE_STARTED, 20954, INFO, SECURITY,
      "{user} started protocol trace {name} of {subject}, for at most {seconds} s and {octets} bytes; it records message contents", "")
EVENT(PROTOCOL_TRACE_ENDED, 20955, INFO, SECURITY,
      "protocol trace {name} stopped after {octets} bytes: {detail}", "")
EVENT(PROTOCOL_TRACE_READ, 20956, INFO, SECURITY, "{user} is reading the protocol trace {name}", "")
EVENT(PROTOCOL_TRACE_DELETED, 20957, INFO, SECURITY, "the protocol trace {name} was deleted {detail}", "")

/* ---- conversions ------------------------------------------------------------------------------- */

EVENT(ENCODING_UNPROVED, 20960, WARNING, X400,
      "{connector}: an earlier release identified the peer as a PP MTA, possibly in error because of mail that the peer only relayed; set extensions to explicit for PP, and to all for any other MTA",
      "The standard X.411 encoding is used until you set extensions or the peer sends an extension of its own. In X.410 mode, mail with extensions remains queued instead, because PP would acknowledge it and then discard it.")
EVENT(GATEWAY_LEFT_OUT, 20961, INFO, X400, "{mts-id}: omitted in the conversion to X.400: {detail}", "")
EVENT(SOURCE_FAILED, 20970, INFO, CONFIG, "sync of {source} failed, no changes were made: {detail}", "")

/* ---- stored mail ------------------------------------------------------------------------------- */

EVENT(PERSON_ERASED, 20985, INFO, SECURITY,
      "{user} {result} the data of a person removed in revision {revision}: {entries} mailbox entries and {archived} archive entries deleted, {tracked} tracking records redacted; other people's mail, the queue, events, revisions, backups, journals and free pages are not affected", "")
EVENT(RESEND_ORDERED, 20986, INFO, SECURITY, "{mts-id}: resend requested by {user}", "")

/* ---- partners ---------------------------------------------------------------------------------- */

EVENT(NEW_PASSWORD_USED, 20990, INFO, SECURITY, "{connector}: the peer has switched to its new password", "")
/* clang-format on */
