// SPDX-License-Identifier: Apache-2.0
// The types of the API for what needs an operator. common.d.ts says how these files are used.
declare namespace Api {
  /** Worst first. What is solved stays in the list for a minute. */
  type AttentionLevel = 'stopped' | 'late' | 'refused' | 'look' | 'soon' | 'solved';

  /** critical: act now. warning: act today. A notice leaves the health status ok. */
  type AlertSeverity = 'critical' | 'warning' | 'notice';

  /** Something that an operator can do about it. */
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
    /** A filter, an attribute of the object, a host, a file, the seq of an event, a case, or a shell command. */
    with?: string;
  }

  interface Attention {
    /** The same as long as the problem lasts. */
    id: string;
    rule: string;
    level: AttentionLevel;
    /** Absent if it is resolved, or if a node of release 0.4.0 or older reports it. */
    severity?: AlertSeverity;
    /** The id of the entry whose symptom or events this is. Entries without it are the faults. */
    'part-of'?: string;
    direction?: 'in' | 'out';
    /** fixed: the cause is gone, but the partner has not retried yet. */
    state?: 'retrying' | 'never-connected' | 'fixed' | 'planned';
    /** When the grace period of a notice ends. It escalates earlier if mail becomes late. */
    'escalates-ms'?: Instant;
    /** What ends it: a change of the current state, a later success, or acknowledging it. */
    clears?: 'condition' | 'success' | 'acknowledgement';
    /** The connector, stack, mailbox or server concerned. */
    object?: Dn;
    /** A few words that can stand for the state of the MTA. */
    headline: string;
    text: string;
    /** One line that can stand alone, without DNs. Absent if a node of release 0.2.0 reports it. */
    summary?: string;
    'since-ms': Instant;
    'solved-ms'?: Instant;
    /** The number of items or events that are concerned. */
    count: Integer;
    /** The console may sound an alarm until somebody takes the problem. */
    alarm: boolean;
    /** Urgent mail is affected. */
    urgent?: boolean;
    /** add-host is the first only if the caller's name and password were right. */
    offers: Offer[];
    /** If it is about events that nobody has acknowledged. */
    event?: {
      number: Integer;
      severity: Severity;
      /** Further groups of events that the incident has caused, each by the seq of its last. */
      related?: Integer[];
    };
    owner?: string;
    comment?: string;
  }

  interface Routes {
    'GET /v1/attention': { answer: Attention[] };
    /**
     * acknowledge covers the alert's events too. It closes an alert that clears by acknowledgement, and
     * makes the caller the owner of any other. take only sets or removes the owner. dismiss: see the offers.
     */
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
