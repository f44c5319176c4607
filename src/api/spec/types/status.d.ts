// SPDX-License-Identifier: Apache-2.0
// The types of the API for the MTA as a whole: its status, and the nodes of a cluster.
// common.d.ts says how these files are used.
declare namespace Api {
  interface Problem {
    kind: 'store' | 'listener' | 'node' | 'content' | 'database' | 'path';
    /** The path of the store, the DN of a stack, or the name of this node. */
    object: string;
    /** Distinguishes independent faults of one object, such as the addresses of a stack. */
    part?: string;
    text: string;
  }

  /** The items queued for a connector, excluding held items. Reports and probes count as urgent. */
  interface PriorityCount {
    count: Integer;
    /** The number of items older than the late-urgent, late-normal or late-non-urgent threshold. */
    late: Integer;
    'oldest-ms'?: Instant;
  }

  interface ByPriority {
    urgent: PriorityCount;
    normal: PriorityCount;
    'non-urgent': PriorityCount;
  }

  /** Mail accepted between these times was lost in a restore (RFC 3339, UTC, whole seconds). */
  interface LostSpan {
    from: string;
    until: string;
  }

  /** The latest restore of the store, or loss of commits, even if it has been acknowledged. */
  interface LastLoss {
    /** When the restored or promoted store came into use, rounded down to whole seconds. */
    'until-ms': Instant;
    /** False if x400d merely cannot rule out the loss. */
    certain: boolean;
  }

  /** The latest report that x400d has recorded from the drop folders of a mailbox. */
  interface LastDropReport {
    folders: string;
    'heard-ms': Instant;
    /** True if x400drop sent the report as it stopped. */
    stopped: boolean;
    /** True if commits were waiting for a synchronous standby at that time. */
    synchronous: boolean;
  }

  interface BackupState {
    /** False for a PostgreSQL store, which is backed up with the PostgreSQL tools. */
    possible: boolean;
    /** The last completed backup. It contains the store as of time-ms. */
    last?: { 'time-ms': Instant; user: string; octets: Integer };
    /** The most recent backup attempt since x400d started. */
    attempt?: {
      'time-ms': Instant;
      state: 'running' | 'whole' | 'broken';
      /**
       * A description of structural damage in the store. If present, the backup is not counted as
       * successful.
       */
      damage?: string;
      /** Why the backup could not be compacted, and so may contain deleted mail. */
      'not-compacted'?: string;
    };
  }

  interface Counts {
    associations: Integer;
    /** The number of bound user agents. */
    users?: Integer;
    queued: Integer;
    held: Integer;
    deferred: Integer;
    /** The number of items currently in quarantine. */
    quarantine: Integer;
    priorities: ByPriority;
    /** Items in the last tenth of their lifetime. */
    expiring: Integer;
    /** This counter and those that follow are reset to 0 when the MTA starts. */
    received: Integer;
    submitted: Integer;
    sent: Integer;
    delivered: Integer;
    'non-delivered': Integer;
    reports: Integer;
    duplicates: Integer;
    quarantined: Integer;
  }

  /**
   * The state of a node. starting, silent, gone, stopped and unknown describe a node as seen by
   * another node.
   */
  type NodeState =
    | 'ready'
    | 'draining'
    | 'drained'
    | 'broken'
    | 'wrong-clock'
    | 'frozen'
    | 'fenced'
    | 'starting'
    | 'silent'
    | 'gone'
    | 'stopped'
    | 'unknown';

  interface ClusterNode {
    node: string;
    state: NodeState;
    /** The reason that the node reports for not being ready. */
    why?: string;
    /** True for the node that handled this request. */
    self: boolean;
    /* The queues that the node serves: connectors, "(deferred)", "(quarantine)", and "(upkeep)" for
     * cluster-wide maintenance. */
    queues: string[];
    version?: string;
    'started-ms'?: Instant;
    /** The configuration revision that the node is using. */
    revision?: Integer;
    problems?: Problem[];
    counts?: Counts;
  }

  /** The overall health status. In a cluster, it covers all nodes. */
  interface Verdict {
    /** The highest severity of all alerts. Notices do not affect it. */
    level: 'ok' | 'warning' | 'critical';
    /** A one-sentence summary without a final full stop, such as "Mail to Oslo is stopped". */
    text: string;
    /** One or two sentences of detail, such as "40 messages queued, oldest 9 min." */
    detail: string;
    /**
     * The number of active root-cause alerts by severity.
     */
    alerts?: { critical: Integer; warning: Integer; notice: Integer };
    /** The number of active alerts by level. */
    matters: { stopped: Integer; late: Integer; refused: Integer; look: Integer; soon: Integer };
    /**
     * Connector counts. `passing` excludes connectors that are failing, disabled, paused or outside
     * their schedule.
     */
    connectors: { all: Integer; passing: Integer };
  }

  interface Status extends Counts {
    /**
     * The time of the last backup, or 0 if none is recorded. A backup taken on another node appears
     * within a minute.
     */
    'last-backup-ms'?: Instant;
    'lost-span'?: LostSpan;
    /** The health status. */
    verdict?: Verdict;
    'mta-name': string;
    /** The server object of this MTA. */
    server: Dn;
    version: string;
    node: string;
    store: string;
    'now-ms': Instant;
    /** The host's time zone, in which schedules are interpreted. */
    zone: { name: string; 'offset-s': Integer };
    'started-ms': Instant;
    'uptime-s': Integer;
    /** The current configuration revision. */
    revision?: Integer;
    unacknowledged?: {
      errors: Integer;
      warnings: Integer;
      /** The number of warnings that only report a rejected configuration change (event 20001). */
      'rejected-changes'?: Integer;
      /** The number of warnings about ordinary bounces, which need no acknowledgement. */
      bounces?: Integer;
    };
    problems: Problem[];
    /** Database problems that do not stop mail flow. */
    warnings?: Problem[];
    /** Absent if no stack or connector refers to a certificate file. */
    certificates?: CertificateFile[];
    /**
     * The listeners. `hosts` contains the stack's public names or addresses, and is empty if none
     * are configured.
     */
    listeners: { stack: Dn; local: string; serves?: 'users'; hosts?: string[] }[];
    /** The site's public hosts, as shown in the connection details for partners. */
    'public-hosts'?: string[];
    calls: {
      unbound: Integer;
      sources: Integer;
      'blocked-sources': Integer;
      'failed-binds': Integer;
      untold: Integer;
      refused: Record<string, Integer>;
    };
    /**
     * Disk space. New messages are rejected when free-mib is below limit-mib. For a database
     * without a limit, free-mib is 2^43 - 1.
     */
    disk: {
      'free-mib': Integer;
      'limit-mib': Integer;
      /* Store usage by category. A message is counted in every category that contains it. Absent
       * until usage has been calculated. */
      used?: {
        'queue-mib': Integer;
        'mailboxes-mib': Integer;
        'archive-mib': Integer;
        /** Tracking records, events, indexes and all other data. Not available for PostgreSQL. */
        'records-mib'?: Integer;
        'counted-ms': Instant;
      };
      /** Usage is being calculated in the background. Repeat the request later. */
      counting?: true;
    };
    /** The number of bytes waiting to be written to the store. */
    'store-pending': Integer;
    /** The number of entries in the dead-letter mailbox, capped at 100. */
    'dead-letters': Integer;
    /**
     * When `priorities` and `expiring` were last calculated. Long queues are counted in the
     * background.
     */
    'counted-ms'?: Instant;
    /**
     * The state of each node. Present only with a shared store, in which case the counts are totals
     * for all running nodes.
     */
    nodes?: Record<string, NodeState>;
  }

  /** The status of another MTA's or node's web console, as observed by x400-admin. */
  interface ObservedPeer {
    name: string;
    /** True if the peer is a standby node for this MTA. */
    standby: boolean;
    /** Why the peer is not responding. */
    missing?: string;
    /** How far the peer's clock is ahead of the local clock, in seconds. */
    'ahead-s'?: Integer;
  }

  interface Cluster {
    /** The node that handled this request. If the store is not shared, this node holds its lock. */
    node: string;
    'mta-name': string;
    version: string;
    store: { path: string; owner: string; 'since-ms': Instant };
    /** True if the store is a database that all nodes use concurrently. */
    shared: boolean;
    nodes: ClusterNode[];
    addresses: {
      stack: Dn;
      /** The address, including the port. */
      address: string;
      listening: boolean;
      /**
       * True if the address is assigned to this host. With freebind, a stack can listen on an
       * unassigned address.
       */
      here: boolean;
      why?: string;
    }[];
  }

  /** The status that x400drop reports. */
  interface DropObservations {
    /** The name or DN of the x400drop mailbox. */
    'drop-mailbox': string;
    /**
     * A unique identifier for the set of folders. If absent, the request only checks the mailbox.
     */
    folders?: string;
    instance?: ServiceInstance;
    /** The device number of the file system that holds the folders, or 0 if it is not known. */
    device?: Integer;
    /** The maximum number of seconds until the next status report, or 0 if x400drop is stopping. */
    'valid-s'?: Integer;
    /** The current faults. */
    faults?: ServiceFault[];
    /**
     * True if x400drop has not tried all operations yet. Its previous faults still apply.
     */
    starting?: boolean;
    flows?: ProgramFlows;
  }

  interface Routes {
    'GET /v1/status': { answer: Status };
    'GET /v1/backup/state': { answer: BackupState };
    'POST /v1/backup/complete': { answer: { 'time-ms': Instant; user: string; octets: Integer } };
    'POST /v1/backup/copy': {
      answer: { 'reported-ms': Instant; 'due-ms'?: Instant; failure?: string };
    };
    'POST /v1/backup/failed': {
      answer: { reason: string; 'store-only': boolean; damage?: string };
    };
    'POST /v1/backup/prepare': { answer: { 'time-ms': Instant } };
    'GET /v1/cluster': { answer: Cluster };
    'GET /v1/nodes': { answer: ClusterNode[] };
    'GET /v1/node': { answer: ClusterNode };
    'POST /v1/node/drain': { answer: ClusterNode };
    'POST /v1/node/resume': { answer: ClusterNode };
    'POST /v1/node/claim': { answer: { node: string; claims: boolean; why: string } };
    'POST /v1/node/missing': {
      body: { hosts: string[]; planned?: string[] };
      answer: { hosts: string[]; planned?: string[] };
    };
    'DELETE /v1/node': { answer: { node: string; state: 'forgotten' } };
    /**
     * The first form of the body requires the console role. Each web console is identified by its
     * certificate file.
     */
    'POST /v1/observations': {
      body:
        | {
            /**
             * The certificate file. If the web console does not use TLS, this is empty and ends-ms
             * is absent.
             */
            certificate: string;
            'ends-ms'?: Instant;
            peers: ObservedPeer[];
            files?: DescribedFile[];
            'listen-addresses'?: ListenAddresses;
          }
        | GatewayObservations
        | DropObservations;
      /**
       * The response to x400drop includes the name and primary address of its mailbox. The response
       * to a gateway includes its flows.
       */
      answer: {
        'valid-s': Integer;
        mailbox?: Dn;
        address?: string;
        /** The days that count towards the mailbox's alarms. Absent if every day counts. */
        'working-days'?: string;
        flows?: ProgramFlows;
        /** The gateway's faults, including those from before its restart. */
        faults?: ServiceFault[];
        /** When an operator last dismissed the alert about these flows. */
        'dismissed-ms'?: Instant;
        /** The object of the dismissed fault. */
        dismissed?: string;
        /** True if routing prefers other connectors while a gateway reports `probation`. */
        'heeds-probation'?: boolean;
        'lost-span'?: LostSpan;
        'last-loss'?: LastLoss;
        /** A request without `folders` is not recorded, and so gets the previous report. */
        'last-report'?: LastDropReport;
      };
    };
    /** One result for each notification channel, in order of completion. */
    'POST /v1/notifications/test': { answer: { channel: 'command' | 'webhook'; error?: string }[] };
  }
}
