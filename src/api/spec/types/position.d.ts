// SPDX-License-Identifier: Apache-2.0
// The types of the API for the control position of an AFTN gateway. Whatever has come from the line
// is in printable ASCII here. common.d.ts says how these files are used.
declare namespace Api {
  /**
   * One direction of a channel. Transmission identifications are absent if the channel does not use
   * sequence numbers.
   */
  interface AftnCircuit {
    last?: string;
    next?: string;
    /** The time of the last channel check. */
    'check-ms'?: Instant;
  }

  interface AftnChannel {
    /** `closed` means that an operator has closed the channel. */
    state: 'up' | 'down' | 'closed';
    problem?: string;
    /** The gateway's AFTN address. `centre` is the service address of the remote end. */
    address: string;
    centre: string;
    in: AftnCircuit;
    out: AftnCircuit;
    /** The oldest journal entry that the destination network has not accepted yet. */
    'oldest-open'?: { entry: Id; 'time-ms': Instant };
    /**
     * The number of replies, repetitions and operator messages queued in the gateway for
     * transmission.
     */
    'own-waiting'?: Integer;
    /** The name of the address table edition in use. */
    tables?: string;
    /** The number of cases that still hold a distress message after their alarm was confirmed. */
    'held-distress'?: Integer;
    /**
     * True if all open alarms were caused by a circuit failure. only-circuit-cases is the
     * equivalent for open cases that are not alarms.
     */
    'only-circuit-alarms'?: boolean;
    'only-circuit-cases'?: boolean;
    /**
     * The number of open cases. `alarms` counts the cases that are alarms, and `alarm` describes
     * the first alarm.
     */
    cases: Integer;
    alarms: Integer;
    alarm?: {
      case: Id;
      title: string;
      origin?: string;
      'time-ms': Instant;
      /** For a distress alarm only: the newest open distress cases, by MTS identifier. */
      distress?: Record<string, Id>;
      /**
       * True if every open alarm has already raised the alert `distress` with an alarm notice,
       * because x400d was down on the gateway's host.
       */
      announced?: boolean;
    };
  }

  /** A journal entry, with its AFTN and AMHS identifiers. */
  interface AftnEntry {
    entry: Id;
    'time-ms': Instant;
    direction: 'from-aftn' | 'to-aftn';
    /** True if the destination network has not accepted the message yet. */
    open: boolean;
    /** The transmission identification. */
    number?: string;
    priority?: string;
    /** Filing time and originator. */
    origin?: string;
    /** The addressees, separated by spaces. */
    addressees?: string;
    'mts-id'?: string;
    /** The filing time and originator of the message that this message replies to. */
    'subject-origin'?: string;
    'subject-mts-id'?: string;
    /** The action that the gateway took. */
    action?: string;
    /** Only in search results: why the entry is skipped when many messages are resent. */
    'bulk-skip'?: string;
    /** Only in search results: the first entry that this entry repeats to the same addressees. */
    'copy-of'?: Id;
    /** Only in search results: the first entry that this entry repeats, to any addressees. */
    original?: Id;
    /**
     * ipm-id and octets are returned only for a single entry or case, and require permission to
     * read message contents.
     */
    'ipm-id'?: string;
    /**
     * The raw message. CR LF is shown as a line feed, and other control characters in the form
     * <SOH> or <1B>.
     */
    octets?: string;
  }

  /** A message that an operator writes or corrects. */
  interface AftnDraft {
    /** The destination network. Defaults to aftn. */
    into?: 'aftn' | 'amhs';
    /**
     * Defaults to GG. By default, the message is sent from the gateway to the centre, with the
     * current filing time.
     */
    priority?: string;
    addressees?: string;
    originator?: string;
    'filing-time'?: string;
    'optional-data'?: string;
    text?: string;
  }

  interface AftnAction {
    action: string;
    label: string;
    /** The message that the action sends, unless the command overrides it. */
    draft?: AftnDraft;
  }

  /** An action that applies, but cannot work at present. */
  interface AftnUnavailable {
    action: string;
    label: string;
    reason: string;
  }

  /** The messages that a failing circuit may have lost. */
  interface AftnListed {
    /** The text of the case without the list. */
    cause: string;
    total: Integer;
    /** How many of the messages have the priority SS. */
    distress: Integer;
    /** The first 100 messages: distress first, and otherwise in the order of sending. */
    messages: AftnEntry[];
  }

  interface AftnCase {
    case: Id;
    'time-ms': Instant;
    /** See docs/reference/control-position.md. */
    kind: string;
    title: string;
    text: string;
    /** The AFTN address that the case refers to. */
    address?: string;
    alarm: boolean;
    /**
     * True if the case concerns a distress message and is not merely informational. These alarms
     * are listed first.
     */
    distress: boolean;
    message?: AftnEntry;
    /** Only in the list of cases: the actions that may be applied to many cases at once. */
    'bulk-actions'?: AftnAction[];
    unavailable?: AftnUnavailable[];
    /** Only for an open case that lists messages in doubt. */
    listed?: AftnListed;
    closed?: { 'time-ms': Instant; by: string; how: string };
  }

  interface AftnWholeCase extends AftnCase {
    /** The message that this case's message replies to, if it passed through this gateway. */
    subject?: AftnEntry;
    /**
     * The aftn-user object that the client must create with PUT before it runs the add-user action.
     */
    'user-row'?: Dn;
    /**
     * The number of similar open cases that a bulk action would apply to, including this case. It is
     * 0 for a distress message.
     */
    alike: Integer;
    /** Only for a distress message: the number of alarms that confirm-alike would confirm. */
    'alike-alarms'?: Integer;
    actions: AftnAction[];
  }

  interface AftnWholeEntry extends AftnEntry {
    /**
     * The message's parts, repetitions and replies, and the message that it replies to, oldest
     * first.
     */
    related: AftnEntry[];
    cases: AftnCase[];
    actions: AftnAction[];
    unavailable?: AftnUnavailable[];
  }

  interface AftnOrder {
    /**
     * An action offered by the case or entry, or one of: write, numbers, open-channel,
     * close-channel.
     */
    action: string;
    case?: Id;
    entry?: Id;
    draft?: AftnDraft;
    /**
     * For the numbers action: the next sequence number to expect. next-out is the next number to
     * send.
     */
    'next-in'?: Integer;
    'next-out'?: Integer;
    comment?: string;
    /* An idempotency key. A command that sends a message is treated as a duplicate if the same user
     * issued it within the last hour, or within the last day if it has a key. Commands with
     * different keys are never duplicates. */
    key?: string;
  }

  interface AftnDone {
    /** A description of the result, such as "sent GG 181030 IUTAYFYG to BAAAYFYX". */
    done: string;
    /**
     * For a duplicate command: the time at which it was first executed. It was not executed again.
     */
    'already-ms'?: Instant;
    /** The MTS identifier of the distress message whose alarm this command cleared. */
    confirmed?: string;
    /** The same for each message of the action confirm-alike. */
    'confirmed-alike'?: string[];
    /** The MTS identifiers of the alarm notices whose alerts this command cleared. */
    'confirmed-notices'?: string[];
  }

  /** A draft message from a mailbox. */
  interface AftnMail {
    /** `from` and `to` are O/R addresses. */
    from: string;
    to: string[];
    priority: string;
    text: string;
    'filing-time'?: string;
    'optional-data'?: string;
    subject?: string;
    extended?: boolean;
    'has-files'?: boolean;
  }

  interface AftnPreview {
    /**
     * The first 20 resulting AFTN messages, without headings and signals. Empty if the message
     * would be rejected.
     */
    messages: string[];
    /**
     * Descriptions of anything that would be lost or rejected. `notes` describes changes that
     * affect only the format.
     */
    problems: string[];
    notes: string[];
  }

  /** A control position request, as forwarded to the gateway. */
  interface AftnRequest {
    serial: Id;
    what: 'cases' | 'case' | 'journal' | 'entry' | 'export' | 'order' | 'recall' | 'preview';
    id: Integer;
    params: Record<string, unknown>;
    body?: AftnOrder;
    /** The message to preview. */
    draft?: AftnOrder | AftnMail;
    user: string;
    contents: boolean;
  }

  interface AftnAnswer {
    serial: Id;
    body?: Record<string, unknown>;
    /** The error code, if there is no body. */
    refusal?: 'invalid' | 'not-found' | 'state' | 'denied' | 'busy' | 'in-doubt';
    message?: string;
  }

  interface Routes {
    'GET /v1/aftn/channels': { answer: Gateway[] };
    /** `filtered` confirms that the gateway has applied the filter. */
    'GET /v1/aftn/cases': {
      answer: { items: AftnCase[]; hints?: Hints; next: Id | null; filtered?: boolean };
    };
    'GET /v1/aftn/cases/fields': { answer: FilterField[] };
    'GET /v1/aftn/cases/{id}': { answer: AftnWholeCase };
    /**
     * `tracking` is the equivalent message tracking filter, if there is one. reached-ms indicates
     * how far back the journal has been searched.
     */
    'GET /v1/aftn/journal': {
      answer: {
        items: AftnEntry[];
        next: Id | null;
        tracking?: string;
        'reached-ms'?: Instant;
        hints?: Hints;
      };
    };
    'GET /v1/aftn/journal/fields': { answer: FilterField[] };
    'GET /v1/aftn/journal/{id}': { answer: AftnWholeEntry };
    /** One item for each journal entry, with its date in UTC. */
    'GET /v1/aftn/export': { answer: { items: { day: string; text: string }[]; next: Id | null } };
    'POST /v1/aftn/orders': { body: AftnOrder; answer: AftnDone };
    'POST /v1/aftn/preview': { body: AftnOrder | AftnMail; answer: AftnPreview };
    /** Correlation records in base64. Their format is private to x400aftn. */
    'POST /v1/aftn/recall': { answer: { memos: string[] } };
    /** Both members are absent if tracking has no such message. */
    'GET /v1/aftn/last-relayed': { answer: { number?: Integer; 'time-ms'?: Instant } };
    'POST /v1/aftn/poll': {
      body: { channel: AftnChannel; answer?: AftnAnswer };
      answer: { request?: AftnRequest };
    };
  }
}
