/* SPDX-License-Identifier: Apache-2.0 */
/* The causes of the faults of companion services. A row has the name of the enumerator, followed by
 * the members of struct fault_kind (service_fault.h). Released names must not change. */
#define SHOW_LOG "journalctl -n 20 -u "

CAUSE(OTHER, "other", EFFECT_STOPS_MAIL, "cannot pass mail", "See its log for details", SHOW_LOG,
      "gateway", FAULT_UNDIRECTED)
CAUSE(NOT_RUNNING, "not-running", EFFECT_NOT_RUNNING, "is not running", "Start it",
      "systemctl start ", FAULT_OF_PROCESS, FAULT_UNDIRECTED)

/* ---- gateways -------------------------------------------------------------------------------- */

#define AWAIT_MAIL "The next successful delivery resolves this alert, or you can dismiss it"
#define RESTORE_CONTROL                                                                            \
    "Start x400d on the gateway's host, or correct the control setting in the gateway's node "     \
    "configuration file"

CAUSE(NO_CONNECTOR, "no-connector", EFFECT_NOT_RUNNING, "is not running",
      "Set the gateway's connector attribute, then start the gateway", "systemctl start ",
      FAULT_OF_PROCESS, FAULT_UNDIRECTED)
CAUSE(OTHER_ANSWERS, "other-answers", EFFECT_NOT_RUNNING, "is not responding",
      "Assign the gateway a dedicated port, using p1-listen in its node configuration file and "
      "remote-port on its connector. If it already has one, see its log for why it rejects the "
      "connection", SHOW_LOG, FAULT_OF_PROCESS, FAULT_UNDIRECTED)
CAUSE(SILENT, "silent", EFFECT_NEEDS_REVIEW, "is not reporting to x400d", RESTORE_CONTROL, NULL,
      "control", FAULT_INBOUND, FAULT_IS_SILENCE)
CAUSE(CONTROL_LOST, "control-lost", EFFECT_MAY_CLEAR, "is not reporting to x400d", RESTORE_CONTROL,
      NULL, "control", FAULT_INBOUND, FAULT_IS_SILENCE)
CAUSE(NO_SETTINGS, "no-settings", EFFECT_STOPS_MAIL, "has no settings",
      "Correct the gateway's configuration object", SHOW_LOG, "control", FAULT_UNDIRECTED)
CAUSE(STORAGE, "storage", EFFECT_STOPS_MAIL, "cannot write its state",
      "Check the free space and the permissions of its state directory", SHOW_LOG, "state",
      FAULT_UNDIRECTED)
CAUSE(TLS_MISMATCH, "tls-mismatch", EFFECT_STOPS_MAIL, "cannot be reached by x400d",
      "Use the same TLS setting at both ends", NULL, "outbound P1", FAULT_UNDIRECTED)
CAUSE(LOOPBACK, "loopback", EFFECT_STOPS_MAIL, "cannot be reached by x400d",
      "Use the address of the gateway's host for p1-listen in its node configuration file and for "
      "remote-hosts on its connector, then restart the gateway", NULL, "outbound P1", FAULT_OUTBOUND)
CAUSE(UNREACHED, "unreached", EFFECT_STOPS_MAIL, "cannot be reached by x400d",
      "Check that p1-listen in the gateway's node configuration file matches remote-hosts and "
      "remote-port on its connector, and that the MTA names and passwords match", NULL,
      "outbound P1", FAULT_UNDIRECTED)
CAUSE(MTA_UNAVAILABLE, "mta-unavailable", EFFECT_MAY_CLEAR, "cannot pass mail to x400d",
      "The gateway keeps retrying. Check mta in its node configuration file", SHOW_LOG,
      "inbound P1", FAULT_INBOUND)
CAUSE(MTA_CREDENTIALS, "mta-credentials", EFFECT_STOPS_MAIL, "cannot pass mail to x400d",
      "Check that the MTA names, passwords and certificates in the gateway's node configuration "
      "file match its connector", SHOW_LOG, "inbound P1", FAULT_INBOUND)
CAUSE(BUSY, "busy", EFFECT_MAY_CLEAR, "is blocked", "See its log for the cause", SHOW_LOG,
      FAULT_OF_OTHER_SIDE, FAULT_OUTBOUND)
CAUSE(INBOUND_FAILS, "inbound-fails", EFFECT_MAY_CLEAR, "cannot pass mail to X.400", AWAIT_MAIL,
      NULL, "inbound mail", FAULT_INBOUND, FAULT_AWAITS_MAIL)
CAUSE(OUTBOUND_FAILS, "outbound-fails", EFFECT_MAY_CLEAR, "cannot pass on mail from X.400",
      AWAIT_MAIL, NULL, "outbound mail", FAULT_OUTBOUND, FAULT_AWAITS_MAIL)

/* x400gw */
CAUSE(MAIL_SERVER_DOWN, "mail-server-down", EFFECT_MAY_CLEAR, "cannot reach the mail server",
      "Check smtp in the gateway's node configuration file, and start the mail server, such as "
      "Postfix", "systemctl start postfix", FAULT_OF_OTHER_SIDE, FAULT_OUTBOUND)
CAUSE(MAIL_SERVER_DENIED, "mail-server-denied", EFFECT_STOPS_MAIL, "cannot reach the mail server",
      "Add the gateway's user to the group that has access to the socket (with Postfix: usermod "
      "-aG postdrop x400gw), and restart the gateway", "systemctl restart ", FAULT_OF_OTHER_SIDE,
      FAULT_OUTBOUND)
CAUSE(TRANSFERS_BREAK, "transfers-break", EFFECT_MAY_CLEAR, "keeps losing its SMTP connections",
      AWAIT_MAIL, NULL, FAULT_OF_OTHER_SIDE, FAULT_OUTBOUND, FAULT_AWAITS_MAIL)
CAUSE(MAIL_DEFERRED, "mail-deferred", EFFECT_MAY_CLEAR, "cannot hand over its mail", AWAIT_MAIL,
      NULL, "outbound mail", FAULT_OUTBOUND, FAULT_AWAITS_MAIL)
CAUSE(MAIL_REJECTED, "mail-rejected", EFFECT_STOPS_MAIL, "cannot hand over its mail", AWAIT_MAIL,
      NULL, "outbound mail", FAULT_OUTBOUND, FAULT_AWAITS_MAIL)
CAUSE(SOCKETS, "sockets", EFFECT_STOPS_MAIL, "cannot be reached by the mail server",
      "Restart the gateway", "systemctl restart ", "sockets", FAULT_INBOUND)

/* x400aftn */
CAUSE(CIRCUIT, "circuit", EFFECT_MAY_CLEAR, "has a failing circuit",
      "Check the link, and contact the remote AFTN centre", NULL, FAULT_OF_OTHER_SIDE,
      FAULT_OUTBOUND)
CAUSE(CHANNEL_CLOSED, "channel-closed", EFFECT_STOPS_MAIL, "has a closed channel",
      "Reopen the channel when it is ready to carry traffic", NULL, FAULT_OF_OTHER_SIDE,
      FAULT_OUTBOUND)
CAUSE(OLD_MAIL, "old-mail", EFFECT_STOPS_MAIL, "holds uncollected mail",
      "Run x400ctl aftn status to identify the message. Ask the AFTN centre whether it is "
      "collecting its mail", NULL, FAULT_OF_OTHER_SIDE, FAULT_OUTBOUND)

/* x400swim, which names the target or source in the object */
CAUSE(BROKER, "broker", EFFECT_MAY_CLEAR, "has a failing connection to the broker",
      "The gateway keeps retrying. Check the broker, and the broker settings in the gateway's node "
      "configuration file", SHOW_LOG, FAULT_OF_OTHER_SIDE, FAULT_UNDIRECTED, FAULT_AT_BROKER)
CAUSE(TARGET, "target", EFFECT_MAY_CLEAR, "has a failing target",
      "The gateway keeps retrying. Check the broker's queue, and the gateway's targets", SHOW_LOG,
      "other targets", FAULT_OUTBOUND, FAULT_AT_BROKER)
CAUSE(SOURCE, "source", EFFECT_MAY_CLEAR, "has a failing source",
      "The gateway keeps retrying. Check the broker's queue, and the gateway's sources", SHOW_LOG,
      "other sources", FAULT_INBOUND, FAULT_AT_BROKER)

/* ---- x400drop -------------------------------------------------------------------------------- */

/* The most important is first, and warnings are last. Only x400drop's log has file names. */
CAUSE(NO_MAILBOX, "mailbox-inaccessible", EFFECT_STOPS_MAIL, "cannot access the mailbox", NULL,
      SHOW_LOG, NULL, FAULT_UNDIRECTED)
CAUSE(DISPLACED, "folders-replaced", EFFECT_STOPS_MAIL, "have been replaced or removed", NULL,
      SHOW_LOG, NULL, FAULT_UNDIRECTED)
CAUSE(FOLDERS_FULL, "folders-full", EFFECT_STOPS_MAIL, "are stopped by a full or read-only disk",
      "Check the file system and its quotas", SHOW_LOG, NULL, FAULT_UNDIRECTED)
CAUSE(MAILBOX_STORE, "mailbox-store-full", EFFECT_STOPS_MAIL, "are stopped by the store of x400d",
      NULL, "x400ctl status", NULL, FAULT_UNDIRECTED)
CAUSE(LONG_BACKUP, "backup-unfinished", EFFECT_STOPS_MAIL, "are stopped by a backup",
      "Check whether it is hung", "systemctl status x400-backup", NULL, FAULT_UNDIRECTED)
CAUSE(DISTRESS_FILE, "distress-failed", EFFECT_STOPS_MAIL, "have an undelivered distress message",
      "Pass it on by other means, then delete the files", SHOW_LOG, NULL, FAULT_INBOUND,
      FAULT_OF_FOLDER)
CAUSE(DISTRESS_CUT, "distress-truncated", EFFECT_STOPS_MAIL, "have a truncated distress message",
      "Complete the file", SHOW_LOG, NULL, FAULT_INBOUND)
CAUSE(UNANSWERED, "submissions-unanswered", EFFECT_STOPS_MAIL, "have paused sending", NULL,
      SHOW_LOG, NULL, FAULT_INBOUND)
CAUSE(SENDING, "sending-fails", EFFECT_STOPS_MAIL, "cannot send files", NULL, SHOW_LOG, NULL,
      FAULT_INBOUND)
CAUSE(LARGE_FETCH, "large-fetch-fails", EFFECT_STOPS_MAIL, "cannot receive a large message", NULL,
      SHOW_LOG, NULL, FAULT_OUTBOUND)
CAUSE(FETCHING, "fetch-fails", EFFECT_STOPS_MAIL, "cannot receive mail", NULL, SHOW_LOG, NULL,
      FAULT_OUTBOUND)
CAUSE(READING, "reading-fails", EFFECT_STOPS_MAIL, "cannot read the mailbox", NULL, SHOW_LOG, NULL,
      FAULT_OUTBOUND)
CAUSE(MAILBOX_BUSY, "mailbox-unavailable", EFFECT_MAY_CLEAR, "are waiting for the mailbox", NULL,
      SHOW_LOG, NULL, FAULT_UNDIRECTED)
CAUSE(RECORDS_LOST, "records-lost", EFFECT_NEEDS_REVIEW, "have lost their records", NULL, SHOW_LOG,
      NULL, FAULT_UNDIRECTED)
CAUSE(NEEDS_RESTART, "restart-needed", EFFECT_NEEDS_REVIEW, "use outdated settings", NULL,
      "systemctl restart ", NULL, FAULT_UNDIRECTED)
CAUSE(CLOCK_JUMP, "clock-jump", EFFECT_NEEDS_REVIEW, "may have the wrong time", NULL, "timedatectl",
      NULL, FAULT_UNDIRECTED)
CAUSE(IN_DOUBT, "submission-in-doubt", EFFECT_NEEDS_REVIEW, "have a submission in doubt", NULL,
      SHOW_LOG, NULL, FAULT_INBOUND)
CAUSE(HELD_FILE, "file-held", EFFECT_NEEDS_REVIEW, "have a file that cannot be sent",
      "Correct or remove the file", SHOW_LOG, NULL, FAULT_INBOUND)
CAUSE(FAILED_FILES, "files-failed", EFFECT_NEEDS_REVIEW, "have failed files",
      "List them with x400drop find --state failed. Make sure that the partner lacks a file, then "
      "resend it with x400drop resend, or delete it", SHOW_LOG, NULL, FAULT_INBOUND,
      FAULT_OF_FOLDER)
/* This occurs only in the stored reports and health files of release 0.8. */
CAUSE(BOUNCES_SAVED, "bounces-saved", EFFECT_NEEDS_REVIEW, "have bounces that need a review",
      "Read them, send the files again if necessary, then delete the bounces", SHOW_LOG, NULL,
      FAULT_INBOUND, FAULT_OF_FOLDER)
CAUSE(UNKNOWN_SENDER, "unknown-sender", EFFECT_NEEDS_REVIEW, "have mail from an unknown sender",
      "Move the files to a partner's 'in' folder, or delete them", SHOW_LOG, NULL, FAULT_OUTBOUND)
CAUSE(REVIEW_FILES, "files-to-review", EFFECT_NEEDS_REVIEW, "have files to review", NULL, SHOW_LOG,
      NULL, FAULT_UNDIRECTED, FAULT_OF_FOLDER)
CAUSE(UNCOLLECTED, "files-uncollected", EFFECT_NEEDS_REVIEW, "have uncollected files",
      "Check the application that collects them", SHOW_LOG, NULL, FAULT_OUTBOUND, FAULT_OF_FOLDER)
CAUSE(NO_PARTNER, "former-partner", EFFECT_NEEDS_REVIEW, "have files without a partner",
      "Move the files to a partner's folder, or delete them", SHOW_LOG, NULL, FAULT_UNDIRECTED,
      FAULT_OF_FOLDER)
CAUSE(MISPLACED, "file-misplaced", EFFECT_NEEDS_REVIEW, "have a misplaced file",
      "Move it, or add it to the 'ignore' setting", SHOW_LOG, NULL, FAULT_INBOUND)
CAUSE(NO_REPORT, "report-overdue", EFFECT_NEEDS_REVIEW, "are missing delivery reports", NULL,
      SHOW_LOG, NULL, FAULT_INBOUND)
CAUSE(NO_NOTIFICATION, "notification-overdue", EFFECT_NEEDS_REVIEW, "are missing EDI notifications",
      NULL, SHOW_LOG, NULL, FAULT_INBOUND)
CAUSE(DISK_LOW, "disk-low", EFFECT_NEEDS_REVIEW, "are running out of disk space",
      "Enlarge the file system, or lower the 'keep-sent' setting", SHOW_LOG, NULL, FAULT_UNDIRECTED)
CAUSE(CLEANUP, "cleanup-fails", EFFECT_NEEDS_REVIEW, "cannot keep or remove records", NULL,
      SHOW_LOG, NULL, FAULT_UNDIRECTED)
CAUSE(SKIPPED_FILE, "file-skipped", EFFECT_NEEDS_REVIEW, "skip a file because of its name",
      "Rename it, or add it to the 'ignore' setting", SHOW_LOG, NULL, FAULT_INBOUND)

#undef SHOW_LOG
