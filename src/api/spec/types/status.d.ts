// SPDX-License-Identifier: Apache-2.0
// The types of the API for the MTA as a whole: its status, and the nodes of a cluster.
// common.d.ts says how these files are used.
declare namespace Api {
  interface Problem {
    kind: 'store' | 'listener' | 'node' | 'content' | 'database' | 'path';
    /** The path of the store, the DN of a stack, or the name of this node. */
    object: string;
    text: string;
  }

  /** Items that wait for a connector, without the held ones. Reports and probes count as urgent. */
  interface PriorityCount {
    count: Integer;
    /** Older than late-urgent, late-normal or late-non-urgent. */
    late: Integer;
    'oldest-ms'?: Instant;
  }

  interface ByPriority {
    urgent: PriorityCount;
    normal: PriorityCount;
    'non-urgent': PriorityCount;
  }

  interface CertificateFile {
    /** The first stack or connector that names it. */
    object: Dn;
    attribute:
      | 'certificate'
      | 'client-certificate'
      | 'trust-anchors'
      | 'remote-certificates'
      | 'revocation-lists';
    file: string;
    /** If the file has a problem: whether what was read from it earlier is still in use. */
    'in-use': boolean;
    /** When the contents that are in use expire. */
    'ends-ms'?: Instant;
    problem?: string;
    /**
     * The connectors with TLS that have no usable certificate, because this one is not in use or
     * has expired.
     */
    connectors?: Dn[];
  }

  /** A certificate; or a revocation list, which has no subject. Names are written as in RFC 2253. */
  interface CertificateContent {
    subject?: string;
    issuer: string;
    /** Those that count when it is checked, separated by commas. */
    names?: string;
    'begins-ms'?: Instant;
    'ends-ms'?: Instant;
    /** SHA-256 */
    fingerprint?: string;
    /** The number of certificates that a list revokes. */
    revoked?: Integer;
  }

  /** A file of certificates or revocation lists, of x400d, a console or a gateway. */
  interface DescribedFile {
    /** Of a stack or connector; of a console, a key of x400-admin.conf(5). */
    attribute: string;
    file: string;
    /** The file of the private key, if that is another. */
    key?: string;
    /** The stacks, connectors or gateway that name it; none, if it is a console's. */
    'used-by': Dn[];
    /** The first of these. */
    object?: Dn;
    'in-use': boolean;
    /** When it has to be renewed. */
    'ends-ms'?: Instant;
    /** Why what is in the file now is not in use. */
    problem?: string;
    /** What is wrong with what is in use. */
    remark?: string;
    /** The connectors that are without a usable certificate because of it. */
    connectors?: Dn[];
    /** What is in use; of a long file only the beginning, and of a gateway nothing. */
    contents: CertificateContent[];
    'more-contents'?: Integer;
  }

  interface Certificate extends DescribedFile {
    /** held-back: the file cannot be used, and what was read before stays in use. */
    state: 'unusable' | 'ended' | 'held-back' | 'ends-soon' | 'doubtful' | 'ok';
    /** What is wrong, as a sentence without its subject; absent if the state is ok. */
    text?: string;
    /** With a shared store each node lists its own files. */
    node?: string;
  }

  /** A restore has lost what was accepted between these times (RFC 3339, UTC, whole seconds). */
  interface LostSpan {
    from: string;
    until: string;
  }

  interface BackupState {
    /** False if the store is a database, which is saved with the tools of PostgreSQL. */
    possible: boolean;
    /** The last one that was sent to its end. It has the store as it was at this time. */
    last?: { 'time-ms': Instant; user: string; octets: Integer };
    /** The latest since x400d has started. */
    attempt?: {
      'time-ms': Instant;
      state: 'running' | 'whole' | 'broken';
      /** The store's structure is damaged in this way, so the backup does not count. */
      damage?: string;
      /** Why the backup could not be compacted, and so may contain deleted mail. */
      'not-compacted'?: string;
    };
  }

  interface Counts {
    associations: Integer;
    /** The user agents that are bound. A node of release 0.2.0 does not have it. */
    users?: Integer;
    queued: Integer;
    held: Integer;
    deferred: Integer;
    /** Items in quarantine now. */
    quarantine: Integer;
    priorities: ByPriority;
    /** Items in the last tenth of their lifetime. */
    expiring: Integer;
    /** This counter and those after it begin at 0 with each start. */
    received: Integer;
    submitted: Integer;
    sent: Integer;
    delivered: Integer;
    'non-delivered': Integer;
    reports: Integer;
    duplicates: Integer;
    quarantined: Integer;
  }

  /** The states from starting on are those in which a node is seen by another node. */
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
    /** Why it is not ready, in its own words. */
    why?: string;
    /** It is the one that answers. */
    self: boolean;
    /**
     * The queues that it serves: connectors, "(deferred)", "(quarantine)", and "(upkeep)" for the
     * work that only one node does.
     */
    queues: string[];
    version?: string;
    'started-ms'?: Instant;
    /** The revision of the configuration that is in force there. */
    revision?: Integer;
    problems?: Problem[];
    counts?: Counts;
  }

  /** Does mail flow, and is an operator needed? In a cluster it is about all nodes. */
  interface Verdict {
    /** The highest severity of all alerts. Notices leave it ok. */
    level: 'ok' | 'warning' | 'critical';
    /** One sentence without its full stop, such as "Mail to Oslo is stopped". */
    text: string;
    /** One or two more, such as "40 messages queued, oldest 9 min." */
    detail: string;
    /** The open faults by severity, except those at nodes of release 0.4.0 or older. */
    alerts?: { critical: Integer; warning: Integer; notice: Integer };
    /** The open problems by level. */
    matters: { stopped: Integer; late: Integer; refused: Integer; look: Integer; soon: Integer };
    /** A connector passes mail unless it fails, or is disabled, paused or out of schedule. */
    connectors: { all: Integer; passing: Integer };
  }

  interface Status extends Counts {
    /** 0: none is on record. One that another node has made shows within a minute. */
    'last-backup-ms'?: Instant;
    'lost-span'?: LostSpan;
    /** Absent in the answers of release 0.2.0. */
    verdict?: Verdict;
    'mta-name': string;
    /** The server object of this MTA. */
    server: Dn;
    version: string;
    node: string;
    store: string;
    'now-ms': Instant;
    /** The machine's time zone, in which schedules are meant. */
    zone: { name: string; 'offset-s': Integer };
    'started-ms': Instant;
    'uptime-s': Integer;
    /** The revision of the configuration that is in force. */
    revision?: Integer;
    unacknowledged?: {
      errors: Integer;
      warnings: Integer;
      /** Those of the warnings that only say that a change was refused (20001). */
      'rejected-changes'?: Integer;
    };
    problems: Problem[];
    /** Faults of the database that do not stop the mail. */
    warnings?: Problem[];
    /** Absent: stacks and connectors name no such file. */
    certificates?: CertificateFile[];
    /** hosts: by which others reach the stack; empty if the configuration does not say. */
    listeners: { stack: Dn; local: string; serves?: 'users'; hosts?: string[] }[];
    /** The public name of the site: the hosts of the sheet for partners. */
    'public-hosts'?: string[];
    calls: {
      unbound: Integer;
      sources: Integer;
      'blocked-sources': Integer;
      'failed-binds': Integer;
      untold: Integer;
      refused: Record<string, Integer>;
    };
    /** Below the limit, new messages are refused. A database without a limit has 2^43 - 1 free. */
    disk: {
      'free-mib': Integer;
      'limit-mib': Integer;
      /**
       * What fills the store. A message counts for each of queue, mailboxes and archive that keeps
       * it. Absent until it is counted.
       */
      used?: {
        'queue-mib': Integer;
        'mailboxes-mib': Integer;
        'archive-mib': Integer;
        /** Tracking, events, indexes and all else; not known of a database. */
        'records-mib'?: Integer;
        'counted-ms': Instant;
      };
      /** The store is being counted in the background: ask again. */
      counting?: true;
    };
    /** Octets that wait to be written. */
    'store-pending': Integer;
    /** Entries of the dead-letter mailbox, counted up to 100. */
    'dead-letters': Integer;
    /** When priorities and expiring were counted: a long queue is counted in the background. */
    'counted-ms'?: Instant;
    /** Only with a shared store. Then the counts are those of all nodes that run. */
    nodes?: Record<string, NodeState>;
  }

  /** The console of another MTA or node, as x400-admin sees it. */
  interface ObservedPeer {
    name: string;
    /** It is a node that can take this MTA over. */
    standby: boolean;
    /** Why it does not answer. */
    missing?: string;
    /** The seconds by which its clock is ahead of ours. */
    'ahead-s'?: Integer;
  }

  interface Cluster {
    /** The node that answers. It has the lock of a store that is not shared. */
    node: string;
    'mta-name': string;
    version: string;
    store: { path: string; owner: string; 'since-ms': Instant };
    /** The store is a database, in which all nodes work at once. */
    shared: boolean;
    nodes: ClusterNode[];
    addresses: {
      stack: Dn;
      /** With its port. */
      address: string;
      listening: boolean;
      /** This machine has the address. With freebind a stack listens even if it has not. */
      here: boolean;
      why?: string;
    }[];
  }

  /** What x400drop says of itself. */
  interface DropObservations {
    /** The name or DN of its mailbox. */
    'drop-mailbox': string;
    /** Tells one set of folders from another. Without it, the mailbox is only checked. */
    folders?: string;
    /** For how long x400drop may be silent now; 0 when it stops. */
    'valid-s'?: Integer;
    /** Why files or mail cannot move. */
    stuck?: string;
    /** What else needs a person. */
    look?: string;
    /** It has not tried everything yet, so its last stuck and look still hold. */
    starting?: boolean;
    flows?: ProgramFlows;
  }

  interface Routes {
    'GET /v1/status': { answer: Status };
    'GET /v1/certificates': { answer: Certificate[] };
    'POST /v1/certificates/reload': { answer: Certificate[] };
    'GET /v1/backup/state': { answer: BackupState };
    'POST /v1/backup/complete': { answer: { 'time-ms': Instant; user: string; octets: Integer } };
    'POST /v1/backup/failed': {
      answer: { reason: string; 'store-only': boolean; damage?: string };
    };
    'POST /v1/backup/prepare': { answer: { 'time-ms': Instant } };
    'GET /v1/cluster': { answer: Cluster };
    'GET /v1/nodes': { answer: ClusterNode[] };
    'GET /v1/node': { answer: ClusterNode };
    'POST /v1/node/drain': { answer: ClusterNode };
    'POST /v1/node/resume': { answer: ClusterNode };
    'DELETE /v1/node': { answer: { node: string; state: 'forgotten' } };
    /** The first form takes the role console. Its certificate, a file, tells consoles apart. */
    'POST /v1/observations': {
      body:
        | {
            /** Empty, and without an end, if the console has no TLS. */
            certificate: string;
            'ends-ms'?: Instant;
            peers: ObservedPeer[];
            files?: DescribedFile[];
          }
        | GatewayObservations
        | DropObservations;
      /** x400drop also gets the name and the main address of its mailbox, and a gateway its flows. */
      answer: {
        'valid-s': Integer;
        mailbox?: Dn;
        address?: string;
        flows?: ProgramFlows;
        /** When a person has last ended the alarm about them. */
        'dismissed-ms'?: Instant;
        'lost-span'?: LostSpan;
      };
    };
    /** For each channel, in the order in which they have answered. */
    'POST /v1/notifications/test': { answer: { channel: 'command' | 'webhook'; error?: string }[] };
  }
}
