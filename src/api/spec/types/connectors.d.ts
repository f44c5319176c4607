// SPDX-License-Identifier: Apache-2.0
// The types of the API for connectors, associations and their tests, and for the questions where
// mail to an address would go: routing, distribution lists and gateways. common.d.ts says how these
// files are used.
declare namespace Api {
  /** Why an association could not be opened. */
  interface OpenRefusal {
    /** names, TCP, TLS, transport, session, presentation, ACSE, RTSE, MTA, association or "this MTA". */
    layer: string;
    /** Who said no: this MTA, the peer, or neither. */
    side: 'here' | 'there' | 'network';
    /** For people: "PARIS refuses our name or password". */
    summary: string;
    /** For people: what to do. Present if our source address is the likely cause. */
    fix?: string;
    /** An outage or restart of the partner would explain it, so its alert has a grace period. */
    transient?: boolean;
    /** Attributes of our connector to check, the likeliest first. */
    fields: string[];
    /** The attributes of the peer that those in fields must agree with, if the peer is an x400d. */
    'peer-fields': string[];
    /** The value that was expected, beside the one that came in got. It is never a password. */
    expected?: string;
    got?: string;
    /** The reason in the words of that layer. */
    text: string;
  }

  interface Pause {
    'since-ms': Instant;
    /** Only of a maintenance window, which raises no alarms. */
    'from-ms'?: Instant;
    /** Absent: until it is resumed. */
    'until-ms'?: Instant;
    /** Urgent messages, reports and probes are still sent. */
    'urgent-passes': boolean;
    user: string;
  }

  /** Calls that fetch the mail which waits at the peer, since the start of the MTA. */
  interface Collecting {
    'under-way': boolean;
    /** Absent: none is planned. */
    'next-ms'?: Instant;
    /** The last complete one, and how many messages, reports and probes it brought. */
    'last-ms'?: Instant;
    'last-count'?: Integer;
    /** Why the last one failed. */
    failure?: string;
    'failing-since-ms'?: Instant;
  }

  /** What is known of the peer. It applies where the connector's attributes say `auto`. */
  interface Learned {
    domain: 'unknown' | 'own' | 'other';
    /** Which extensions of the envelope the peer can read. */
    extensions: 'unknown' | 'all' | 'explicit' | 'critical';
    /** Always false, except from a node of release 0.3, which alone uses the next three too. */
    guessed: boolean;
    /** When the guess ends, and extensions are offered as at first. */
    'tried-again-ms'?: Instant;
    /** Objects whose non-critical extensions were left out, since the start of the MTA. */
    'sent-without-extensions': Integer;
    'last-without-extensions-ms'?: Instant;
  }

  type ConnectorState =
    'connected' | 'idle' | 'opening' | 'retrying' | 'scheduled' | 'paused' | 'disabled';

  /** How good or bad something is; off: it rests because somebody wants that. */
  type Tone = 'ok' | 'idle' | 'busy' | 'warn' | 'bad' | 'off';

  interface Connector {
    connector: Dn;
    name: string;
    state: ConnectorState;
    /** How it is doing, for people: in a word such as "stopped", and in a sentence. */
    condition: { tone: Tone; word: string; text: string };
    /** With a shared store: the node that sends its mail; null: none does. */
    home?: string | null;
    schedule: string;
    enabled: boolean;
    conformance: string;
    'remote-mta-name': string;
    associations: Integer;
    queued: Integer;
    'queued-octets': Integer;
    ready: Integer;
    held: Integer;
    /** Absent while nothing is queued. */
    priorities?: ByPriority;
    /** 0: nothing is queued. */
    'oldest-ms': Instant;
    /** 0: not known. */
    'next-open-ms': Instant;
    'open-attempts': Integer;
    'last-error': string;
    /** Why the last attempt to open an association failed, if none has succeeded since. */
    failure?: OpenRefusal;
    'failing-since-ms'?: Instant;
    pause?: Pause;
    /** A maintenance window that has not begun. */
    'planned-pause'?: Pause;
    collecting?: Collecting;
    learned?: Learned;
    /** We have fallen back to monologue. Without retry-ms, the next association proposes two-way alternate again. */
    'two-way-refused'?: { 'since-ms': Instant; 'retry-ms'?: Instant };
    /** The gateway that it leads to. */
    gateway?: Dn;
    /** The summary of that gateway, while it is stopped or blocked. */
    'gateway-trouble'?: string;
    /** Its calls and transfers, in each direction. */
    flows?: { in: Flow; out: Flow };
    /** The worst of what needs attention at it, as in Attention. */
    attention?: { level: AttentionLevel; summary: string };
    /** These count from the start of the MTA. */
    sent: Integer;
    received: Integer;
    refused: Integer;
  }

  interface Tls {
    version: '1.2' | '1.3';
    cipher: string;
    /** This and the following are of the peer's certificate. */
    subject: string;
    issuer: string;
    /** SHA-256. */
    fingerprint: string;
    'ends-ms': Instant;
  }

  interface Association {
    association: Integer;
    /** With a shared store: at which node. */
    node?: string;
    /** Empty until the caller is known. */
    connector: Dn;
    direction: 'outgoing' | 'incoming';
    peer: string;
    local: string;
    mode: string;
    dialogue: 'two-way-alternate' | 'monologue';
    state: 'connecting' | 'opening' | 'open' | 'closing';
    /** This MTA has the turn, which is the right to send. */
    turn: boolean;
    checkpoint: Integer;
    window: Integer;
    /** 0: not open yet. */
    'opened-ms': Instant;
    /** A duration, unlike other members that end in -ms; idle-s is the same in seconds. */
    'idle-ms': Integer;
    'idle-s': Integer;
    sent: Integer;
    received: Integer;
    /** What is being sent. */
    transfer?: { 'mts-id': string; octets: Integer; of: Integer; 'elapsed-s': number };
    receiving: boolean;
    /** Absent: it is in the clear, or the handshake is under way. */
    tls?: Tls;
  }

  /** A host or a draft decides where the passwords go, so both need the right to configure. */
  interface PingRequest {
    connector?: Dn;
    /** Changes that are not saved, as for PATCH; all attributes if the connector is new. */
    draft?: Record<string, unknown>;
    host?: string;
    port?: Integer;
    /** Up to 64 octets, by which to find this test among those under way. */
    tag?: string;
  }

  interface PingStep {
    layer: string;
    result: string;
    /** Since the test began. */
    'after-s': number;
    detail?: Record<string, string | Integer>;
  }

  interface Ping {
    ok: boolean;
    /** The result in a sentence. */
    summary?: string;
    peer: string;
    local: string;
    steps: PingStep[];
    refused?: OpenRefusal;
    /** So many items had waited for the next try, and go now that the connector has passed. */
    sending?: Integer;
    /** The test has passed, but a setting should be checked before mail is sent. */
    warning?: string;
  }

  interface PingProgress {
    /** With a shared store: at which node. */
    node?: string;
    connector: Dn;
    tag?: string;
    /** bind stands for all layers from session to MTA, because they answer together. */
    'waits-for': 'names' | 'TCP' | 'TLS' | 'transport' | 'bind' | 'release';
    /** The name that is being looked up, or the address that is being called. */
    peer: string;
    steps: PingStep[];
    refused?: OpenRefusal;
  }

  interface HostName {
    name: string;
    /** Empty without an error: the first lookup is under way. */
    addresses: string[];
    /** Why the last lookup failed. A connector goes on with the addresses that it had. */
    error?: string;
  }

  interface RouteCandidate {
    connector: Dn;
    space: string;
    cost: Integer;
    /** The address lies in the space. */
    matched: boolean;
    /** The address lies in the space, and the connector could take the message. */
    usable: boolean;
    /** The first attribute that does not match; if all do, the last one that the space names. */
    attribute?: string;
    why: string;
    /** Why a usable one is not chosen. */
    'passed-over'?: string;
    /** If `space` is the first letters of an AFTN address: the connector or edition with that route. */
    'routed-by'?: Dn;
  }

  interface RouteAnswer {
    address: string;
    'normal-form': string;
    /** Those that match, best first, then the nearest others; 64 at most. */
    candidates: RouteCandidate[];
    /** A connector, mailbox or list. */
    chosen: Dn | null;
    list?: Dn;
    mailbox?: Dn;
    /** Why nothing is chosen. */
    'no-route'?: string;
    /** The reason is the address, not the sender, the size or the state of a mailbox. */
    unknown?: boolean;
    /** Any other reason. It is `restricted` if the sender or the size is refused. */
    obstacle?: 'restricted' | 'disabled' | 'full' | 'circle' | 'empty-list';
    /**
     * The redirections to deputies, in their order. The other members then describe the last
     * address.
     */
    redirections?: { mailbox: Dn; why: string; to: string }[];
    /** The deputy who gets a copy, because the mailbox has deliver-to-both. */
    'copy-to'?: string;
    /**
     * Who gets the message instead of its being returned, if the originator allows an alternate
     * recipient.
     */
    'default-recipient'?: string;
  }

  interface DistributionList {
    list: Dn;
    /** The first of its addresses. */
    address: string;
    owner?: string;
    /** The number of members, not counting the members of nested lists. */
    members: Integer;
  }

  interface Reached {
    address: string;
    /** The list of which it is a member; absent for the address that was asked for. */
    list?: Dn;
    /** Those that are repeated or in a loop get no further copy. */
    outcome: 'mailbox' | 'connector' | 'list' | 'repeated' | 'loop' | 'fails';
    /** The mailbox, connector or list. */
    to?: Dn;
    why?: string;
  }

  interface Expansion {
    items: Reached[];
    /** The number of addresses with each outcome, including those that items leaves out. */
    totals: {
      mailbox: Integer;
      connector: Integer;
      list: Integer;
      repeated: Integer;
      loop: Integer;
      fails: Integer;
    };
  }

  interface ConnectorAction {
    connector: Dn;
    action: string;
    pause?: Pause;
    warnings?: string[];
  }

  /** What an address becomes when it crosses a gateway in one direction. */
  interface MappedAddress {
    /** Absent if it is refused, or a short address that only the gateway can read. */
    address?: string;
    /** The status of RFC 3463: "5.7.1". */
    refused?: string;
    rule:
      | 'none'
      | 'alias'
      | 'short-address'
      | 'imcea'
      | 'local-part'
      | 'mapping'
      | 'preferred-gateway'
      | 'dda'
      | 'postmaster'
      | 'null-sender';
    why: string;
    /** Name of the alias or mapping. */
    object?: string;
  }

  interface MappedRole {
    role: 'recipient' | 'originator' | 'heading';
    there: MappedAddress;
    /** What becomes of the result on the way back. */
    back?: MappedAddress;
  }

  interface GatewayMap {
    gateway: Dn;
    direction: 'to-x400' | 'to-internet';
    roles: MappedRole[];
  }

  interface MeantAddress {
    address: string;
    /** Whose name the text is. */
    recipient?: Dn;
    /** Whose address here the text is, if it is no name. */
    holder?: Dn;
    /** That has mapped an Internet address. */
    gateway?: Dn;
  }

  interface Routes {
    'GET /v1/address': { answer: MeantAddress };
    'GET /v1/gateway/map': { answer: GatewayMap };
    'GET /v1/connectors': { answer: Connector[] };
    'GET /v1/connectors{dn}': { answer: Connector };
    'POST /v1/connectors{dn}/open': { answer: ConnectorAction };
    'POST /v1/connectors{dn}/close': { answer: ConnectorAction };
    'POST /v1/connectors{dn}/enable': { answer: ChangeResult };
    'POST /v1/connectors{dn}/disable': { answer: ChangeResult };
    /** from-ms plans a maintenance window. Unless given, urgent-passes is false for that, and else true. */
    'POST /v1/connectors{dn}/pause': {
      body: { 'from-ms'?: Instant; 'until-ms'?: Instant; 'urgent-passes'?: boolean };
      answer: ConnectorAction;
    };
    'POST /v1/connectors{dn}/resume': { answer: ConnectorAction };
    'POST /v1/connectors{dn}/collect': { answer: ConnectorAction };
    'GET /v1/associations': { answer: Association[] };
    'GET /v1/lists': { answer: DistributionList[] };
    'GET /v1/expansion': { answer: Expansion };
    'GET /v1/route': { answer: RouteAnswer };
    'POST /v1/ping': { body: PingRequest; answer: Ping };
    'GET /v1/pings': { answer: PingProgress[] };
    'GET /v1/connectors{dn}/names': { answer: HostName[] };
    'POST /v1/resolve': { answer: HostName };
  }
}
