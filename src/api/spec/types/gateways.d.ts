// SPDX-License-Identifier: Apache-2.0
// The types of the API for the state of gateways, and for what they tell the MTA. common.d.ts says
// how these files are used.
declare namespace Api {
  /** Totals since the gateway started. */
  interface GatewayCounts {
    /** The number of messages and reports relayed to X.400. */
    'to-x400': Integer;
    'from-x400': Integer;
    /**
     * The number of recipients rejected in mail to X.400. `returned` counts the recipients bounced
     * in mail from X.400.
     */
    refused: Integer;
    returned: Integer;
    /** The number of attempts to relay a message from X.400 that were deferred. */
    deferred: Integer;
  }

  interface GatewayCertificate {
    file: string;
    /** The start of the validity period. */
    'begins-ms'?: Instant;
    'ends-ms': Instant;
    /** True if the gateway uses TLS only on its non-X.400 side. */
    'p1-unencrypted'?: boolean;
  }

  /** The health of mail flow through a companion service: to X.400 (in) and from X.400 (out). */
  interface ProgramFlows {
    in: Flow;
    out: Flow;
  }

  /** A fault of a companion service. The cause and the object identify it. */
  interface ServiceFault {
    /** One of the causes in docs/reference/attention.md. Later releases may add others. */
    cause: string;
    /** The affected mail: to X.400 (in) or from X.400 (out). Absent if it is both or neither. */
    direction?: 'in' | 'out';
    /** The affected part, such as a SWIM target. Absent if it is the whole service. */
    object?: string;
    /** An explanation for people. */
    text: string;
    'since-ms'?: Instant;
    /** When the fault last grew, as when another file failed. This ends an acknowledgement. */
    'newest-ms'?: Instant;
  }

  /** Each IP address that a service listens on, except loopback, and whether its host has it. */
  type ListenAddresses = Record<string, boolean>;

  /** The status that a gateway reports. */
  interface ObservedGateway {
    program: string;
    version: string;
    'mta-name': string;
    /**
     * The gateway's configuration object. object and connector are absent until the gateway has
     * loaded its settings.
     */
    object?: Dn;
    connector?: Dn;
    'started-ms': Instant;
    stopping: boolean;
    /** The port on which the gateway accepts connections from the MTA. */
    port?: Integer;
    /** The gateway's certificate that expires first. Absent if it has none. */
    certificate?: GatewayCertificate;
    'listen-addresses'?: ListenAddresses;
    /**
     * The status of the non-X.400 system, which is reachable unless `problem` is set. Absent before
     * the first connection attempt.
     */
    'other-side'?: {
      'since-ms': Instant;
      problem?: string;
      'link-fault'?: boolean;
      /** True if the link has failed repeatedly, and has not yet proved stable. */
      probation?: boolean;
      /** HOST:PORT of a standby broker, while a SWIM target or source is connected to it. */
      standby?: string;
    };
    counts: GatewayCounts;
    /** At most one for each object. */
    faults?: ServiceFault[];
    /** True until a restarted gateway has checked whether its previous faults still exist. */
    starting?: boolean;
    flows?: ProgramFlows;
  }

  /**
   * Identifies a copy of a gateway or of drop folders. x400d accepts the reports of only one copy,
   * and answers the others with the error `exists`.
   */
  interface ServiceInstance {
    /** Differs in each copy of the directory, but not on a cloned or replicated disk. */
    id: string;
    /** Differs after each start of the service. */
    run: string;
    host: string;
    /** The service's state directory or top folder. */
    directory: string;
    /** The file in that directory from which `id` is derived. */
    marker: string;
  }

  interface GatewayObservations {
    gateway: ObservedGateway;
    instance?: ServiceInstance;
    /**
     * A serial number that increases while the gateway is running. Retransmitted events and replies
     * keep their original number.
     */
    serial: Integer;
    /** Only event numbers 20500 to 20599 are allowed. */
    events: { number: Integer; 'time-ms': Instant; fields: Record<string, string | Integer> }[];
    /**
     * The results for messages from X.400. A result without `recipients` applies to all recipients.
     */
    replies: {
      'mts-id': string;
      'time-ms': Instant;
      result: 'passed' | 'deferred' | 'refused';
      reply: string;
      recipients?: string[];
    }[];
    /** The number of events and replies dropped because the gateway's buffer was full. */
    lost: Integer;
  }

  interface Gateway {
    gateway: Dn;
    name: string;
    domain?: string;
    /** Present instead of `domain` for an AFTN gateway. */
    'aftn-address'?: string;
    /** Present instead of `domain` for a SWIM gateway. */
    'default-originator'?: string;
    /** The connector to the gateway. Absent if none is configured. */
    connector?: Dn;
    /** The number of messages queued for the gateway. */
    queued: Integer;
    /**
     * `blocked` means that the gateway is running, but mail is failing in one or both directions.
     */
    state: 'running' | 'blocked' | 'stopped' | 'unknown';
    /** All faults. state, summary, why, advice and the flags below describe the first. */
    faults?: ServiceFault[];
    /** The state and its reason as a sentence. */
    summary: string;
    why?: string;
    /** In the stopped state: true if a different service responds at the connector's address. */
    'other-answers'?: boolean;
    'since-ms'?: Instant;
    /** A suggested fix. `command` contains the corresponding shell command. */
    advice?: string;
    command?: string;
    /** A condition that will eventually stop the gateway's mail, and how to fix it. */
    warning?: string;
    /**
     * How the state was determined: reported by the gateway (told), or by a connection test because
     * the gateway sends no status reports (tested).
     */
    source?: 'told' | 'tested';
    /** True if the gateway accepts connections, but its status reports are not arriving. */
    silent?: boolean;
    /** The awaits-mail value of the Flow that is blocked. */
    'awaits-mail'?: boolean;
    /** True if `why` describes a failing target or source of a SWIM gateway. */
    'link-fault'?: boolean;
    /** With a shared store: the node that provided this status. */
    node?: string;
    /** This field and those that follow are present only if the gateway has reported them. */
    program?: string;
    version?: string;
    'started-ms'?: Instant;
    certificate?: GatewayCertificate;
    'listen-addresses'?: ListenAddresses;
    'other-side'?: {
      'since-ms': Instant;
      problem?: string;
      'link-fault'?: boolean;
      /** True if the link has failed repeatedly, and has not yet proved stable. */
      probation?: boolean;
      /** HOST:PORT of a standby broker, while a SWIM target or source is connected to it. */
      standby?: string;
    };
    counts?: GatewayCounts;
    flows?: ProgramFlows;
    /** The AFTN channel status. Unless source is `told`, this is the last known status. */
    channel?: AftnChannel;
  }

  interface Routes {
    'GET /v1/gateways': { answer: Gateway[] };
  }
}
