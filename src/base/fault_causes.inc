/* SPDX-License-Identifier: Apache-2.0 */
/* The causes of the faults of companion services. A row has the name of the enumerator, followed by
 * the members of struct fault_kind (service_fault.h). Released names must not change. */
#define SHOW_LOG "journalctl -n 20 -u "

CAUSE(OTHER, "other", EFFECT_STOPS_MAIL, "cannot pass mail", "See its log for details", SHOW_LOG)
CAUSE(NOT_RUNNING, "not-running", EFFECT_NOT_RUNNING, "is not running", "Start it",
      "systemctl start ")

/* ---- gateways -------------------------------------------------------------------------------- */

/* ---- x400drop -------------------------------------------------------------------------------- */

/* The most important is first, and warnings are last. Only x400drop's log has file names. */
CAUSE(NO_MAILBOX, "mailbox-inaccessible", EFFECT_STOPS_MAIL, "cannot access the mailbox", NULL,
      SHOW_LOG)
CAUSE(DISPLACED, "folders-replaced", EFFECT_STOPS_MAIL, "have been replaced", NULL, SHOW_LOG)
CAUSE(FOLDERS_FULL, "folders-full", EFFECT_STOPS_MAIL, "are stopped by a full or read-only disk",
      "Check the file system and its quotas", SHOW_LOG)
CAUSE(MAILBOX_STORE, "mailbox-store-full", EFFECT_STOPS_MAIL, "are stopped by the store of x400d",
      NULL, "x400ctl status")
CAUSE(LONG_BACKUP, "backup-unfinished", EFFECT_STOPS_MAIL, "are stopped by a backup",
      "Check whether it is hung", "systemctl status x400-backup")
CAUSE(DISTRESS_FILE, "distress-failed", EFFECT_STOPS_MAIL, "have an undelivered distress message",
      "Pass it on by other means, then delete the files", SHOW_LOG)
CAUSE(DISTRESS_CUT, "distress-truncated", EFFECT_STOPS_MAIL, "have a truncated distress message",
      "Complete the file", SHOW_LOG)
CAUSE(UNANSWERED, "submissions-unanswered", EFFECT_STOPS_MAIL, "have paused sending", NULL, SHOW_LOG)
CAUSE(SENDING, "sending-fails", EFFECT_STOPS_MAIL, "cannot send files", NULL, SHOW_LOG)
CAUSE(LARGE_FETCH, "large-fetch-fails", EFFECT_STOPS_MAIL, "cannot receive a large message", NULL,
      SHOW_LOG)
CAUSE(FETCHING, "fetch-fails", EFFECT_STOPS_MAIL, "cannot receive mail", NULL, SHOW_LOG)
CAUSE(READING, "reading-fails", EFFECT_STOPS_MAIL, "cannot read the mailbox", NULL, SHOW_LOG)
CAUSE(MAILBOX_BUSY, "mailbox-unavailable", EFFECT_MAY_CLEAR, "are waiting for the mailbox", NULL,
      SHOW_LOG)
CAUSE(NEEDS_RESTART, "restart-needed", EFFECT_NEEDS_REVIEW, "use outdated settings", NULL,
      "systemctl restart ")
CAUSE(CLOCK_JUMP, "clock-jump", EFFECT_NEEDS_REVIEW, "may have the wrong time", NULL, "timedatectl")
CAUSE(IN_DOUBT, "submission-in-doubt", EFFECT_NEEDS_REVIEW, "have a submission in doubt", NULL,
      SHOW_LOG)
CAUSE(HELD_FILE, "file-held", EFFECT_NEEDS_REVIEW, "have a file that cannot be sent",
      "Correct or remove the file", SHOW_LOG)
CAUSE(FAILED_FILES, "files-failed", EFFECT_NEEDS_REVIEW, "have failed files",
      "Read their status files, then move them to the 'out' folder or delete them", SHOW_LOG)
CAUSE(UNKNOWN_SENDER, "unknown-sender", EFFECT_NEEDS_REVIEW, "have mail from an unknown sender",
      "Move the files to a partner's 'in' folder, or delete them", SHOW_LOG)
CAUSE(REVIEW_FILES, "files-to-review", EFFECT_NEEDS_REVIEW, "have files to review", NULL, SHOW_LOG)
CAUSE(UNCOLLECTED, "files-uncollected", EFFECT_NEEDS_REVIEW, "have uncollected files",
      "Check the application that collects them", SHOW_LOG)
CAUSE(NO_PARTNER, "former-partner", EFFECT_NEEDS_REVIEW, "have files without a partner",
      "Move the files to a partner's folder, or delete them", SHOW_LOG)
CAUSE(MISPLACED, "file-misplaced", EFFECT_NEEDS_REVIEW, "have a misplaced file",
      "Move it, or add it to the 'ignore' setting", SHOW_LOG)
CAUSE(NO_REPORT, "report-overdue", EFFECT_NEEDS_REVIEW, "are missing delivery reports", NULL,
      SHOW_LOG)
CAUSE(NO_NOTIFICATION, "notification-overdue", EFFECT_NEEDS_REVIEW, "are missing EDI notifications",
      NULL, SHOW_LOG)
CAUSE(CLEANUP, "cleanup-fails", EFFECT_NEEDS_REVIEW, "cannot remove old records", NULL, SHOW_LOG)
CAUSE(SKIPPED_FILE, "file-skipped", EFFECT_NEEDS_REVIEW, "skip a file because of its name",
      "Rename it, or add it to the 'ignore' setting", SHOW_LOG)
/* Up to release 0.5, x400drop reports only one text for each of these. */
CAUSE(STUCK, "stuck", EFFECT_STOPS_MAIL, "are stopped", NULL, "systemctl status ")
CAUSE(LOOK, "look", EFFECT_NEEDS_REVIEW, "need attention", NULL, "systemctl status ")

#undef SHOW_LOG
