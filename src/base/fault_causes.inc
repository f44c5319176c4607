/* SPDX-License-Identifier: Apache-2.0 */
/* The causes of the faults of companion services. A row has the name of the enumerator, followed by
 * the members of struct fault_kind (service_fault.h). Released names must not change. */
#define SHOW_LOG "journalctl -n 20 -u "

CAUSE(OTHER, "other", EFFECT_STOPS_MAIL, "cannot pass mail", "See its log for details", SHOW_LOG)
CAUSE(NOT_RUNNING, "not-running", EFFECT_NOT_RUNNING, "is not running", "Start it",
      "systemctl start ")

/* ---- gateways -------------------------------------------------------------------------------- */

/* ---- x400drop -------------------------------------------------------------------------------- */

#undef SHOW_LOG
