// SPDX-License-Identifier: Apache-2.0
// The types of the API for what needs an operator. common.d.ts says how these files are used.
declare namespace Api {
  /** Alert categories, most serious first. A resolved alert remains in the list for one minute. */
  type AttentionLevel = 'stopped' | 'late' | 'refused' | 'look' | 'soon' | 'solved';

  /** critical: act now. warning: act today. notice: does not affect the health status. */
  type AlertSeverity = 'critical' | 'warning' | 'notice';

  /** A suggested action for an alert. */
  interface Offer {
    action:
      | 'test'
      | 'open'
      | 'edit'
      | 'add-host'
      | 'queue'
      | 'reroute'
      | 'release'
      | 'enable'
      | 'resume'
      | 'events'
      | 'track'
      | 'acknowledge'
      | 'dismiss'
      | 'mailbox'
      | 'gateway'
      | 'aftn-channel'
      | 'aftn-cases'
      | 'cluster'
      | 'certificates'
      | 'command';
    /**
     * The action's argument: a filter, attribute name, host, file, event sequence number, case or
     * shell command.
     */
    with?: string;
  }

  interface Attention {
    /** An identifier that does not change while the alert is active. */
    id: string;
    rule: string;
    level: AttentionLevel;
    /** Absent if the alert is resolved. */
    severity?: AlertSeverity;
    /**
     * The ID of the parent alert, if this alert is a symptom of it or groups its events. Alerts
     * without this field are root causes.
     */
    'part-of'?: string;
    direction?: 'in' | 'out';
    /** `fixed` means that the cause has been corrected, but the partner has not retried yet. */
    state?: 'retrying' | 'never-connected' | 'fixed' | 'planned';
    /** When the grace period of a notice ends. It escalates earlier if mail becomes late. */
    'escalates-ms'?: Instant;
    /**
     * How the alert is cleared: when the condition ends, after a later success, or by
     * acknowledgement.
     */
    clears?: 'condition' | 'success' | 'acknowledgement';
    /** The affected connector, stack, mailbox or server. */
    object?: Dn;
    /** A short phrase that can be displayed as the status of the MTA. */
    headline: string;
    text: string;
    /** A self-contained one-line summary, without DNs. */
    summary?: string;
    'since-ms': Instant;
    'solved-ms'?: Instant;
    /** Why the alert has ended without a recovery. A renamed object counts as deleted. */
    closed?: 'dismissed' | 'disabled' | 'deleted';
    /** The number of affected items or events. */
    count: Integer;
    /** True if the web console may sound an alarm until the alert is assigned to someone. */
    alarm: boolean;
    /** Urgent mail is affected. */
    urgent?: boolean;
    /**
     * Suggested actions. add-host comes first only if the remote MTA's name and password were
     * correct.
     */
    offers: Offer[];
    /** Present if the alert is about unacknowledged events. */
    event?: {
      number: Integer;
      severity: Severity;
      /**
       * Other event groups caused by the same incident, each identified by the sequence number of
       * its last event.
       */
      related?: Integer[];
    };
    owner?: string;
    comment?: string;
  }

  interface Routes {
    'GET /v1/attention': { answer: Attention[] };
    /* `acknowledge` also acknowledges the alert's events. It closes an alert that clears by
     * acknowledgement, and assigns any other alert to the requesting user. `take` only sets or
     * removes the owner. `dismiss` applies to alerts that list it in `offers`. */
    'POST /v1/attention': {
      body: {
        id: string;
        acknowledge?: boolean;
        take?: boolean;
        dismiss?: boolean;
        comment?: string;
      };
      answer: { id: string; owner?: string; comment?: string };
    };
  }
}
