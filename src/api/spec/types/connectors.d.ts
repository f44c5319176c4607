// SPDX-License-Identifier: Apache-2.0
// The types of the API for connectors, associations and connection tests.
// common.d.ts says how these files are used.
declare namespace Api {
  /** Why an association could not be opened. */
  interface OpenRefusal {
    /**
     * The layer that failed: names, TCP, TLS, transport, session, presentation, ACSE, RTSE, MTA,
     * association or "this MTA".
     */
    layer: string;
    /** Where the failure originated: this MTA (here), the remote MTA (there), or the network. */
    side: 'here' | 'there' | 'network';
    /** A human-readable summary of the failure. */
    summary: string;
    /** A suggested fix. Present if the local source address is the likely cause. */
    fix?: string;
    /**
     * True if an outage or restart of the remote MTA could explain the failure. The alert then has
     * a grace period.
     */
    transient?: boolean;
    /** The attributes of the local connector to check, most likely cause first. */
    fields: string[];
    /**
     * The attributes of the remote MTA that must match those in `fields`, if the remote MTA is an
     * x400d.
     */
    'peer-fields': string[];
    /** The expected value; `got` contains the received value. Passwords are never included. */
    expected?: string;
    got?: string;
    /** The reason as reported by the layer that failed. */
    text: string;
  }

  interface Pause {
    'since-ms': Instant;
    /**
     * The start of a maintenance window, during which no alerts are raised. Absent for other
     * pauses.
     */
    'from-ms'?: Instant;
    /** The end of the pause. If absent, the connector is paused until it is resumed. */
    'until-ms'?: Instant;
    /** Urgent messages, reports and probes are still sent. */
    'urgent-passes': boolean;
    user: string;
  }

  /**
   * The status of mail collection (connecting to fetch mail queued at the remote MTA) since this
   * MTA started.
   */
  interface Collecting {
    'under-way': boolean;
    /** The time of the next collection. Absent if none is scheduled. */
    'next-ms'?: Instant;
    /**
     * The time of the last completed collection. last-count is the number of messages, reports and
     * probes that it fetched.
     */
    'last-ms'?: Instant;
    'last-count'?: Integer;
    /** Why the last collection failed. */
    failure?: string;
    'failing-since-ms'?: Instant;
  }

  /**
   * The detected properties of the remote MTA. They apply to connector attributes that are set to
   * `auto`.
   */
  interface Learned {
    domain: 'unknown' | 'own' | 'other';
    /** The envelope extensions that the remote MTA can decode. */
    extensions: 'unknown' | 'all' | 'explicit';
  }

  type ConnectorState =
    'connected' | 'idle' | 'opening' | 'retrying' | 'scheduled' | 'paused' | 'disabled';

  /** A status category for display. `off` means intentionally inactive. */
  type Tone = 'ok' | 'idle' | 'busy' | 'warn' | 'bad' | 'off';

  /** The human-readable status, as a single word such as "stopped" and as a sentence. */
  interface Condition {
    tone: Tone;
    word: string;
    text: string;
  }

  interface Connector {
    connector: Dn;
    name: string;
    state: ConnectorState;
    /** The overall Condition. */
    condition: {
      tone: Tone;
      word: string;
      text: string;
      in?: Condition;
      out?: Condition;
      'passes-mail'?: boolean;
      /** No connection has ever succeeded. */
      untested?: boolean;
    };
    /** With a shared store: the node that sends this connector's mail, or null if there is none. */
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
    /** The timestamp of the oldest queued item, or 0 if the queue is empty. */
    'oldest-ms': Instant;
    /** The time of the next connection attempt, or 0 if unknown. */
    'next-open-ms': Instant;
    'open-attempts': Integer;
    'last-error': string;
    /** Why the last attempt to open an association failed, if none has succeeded since. */
    failure?: OpenRefusal;
    'failing-since-ms'?: Instant;
    pause?: Pause;
    /** A scheduled maintenance window that has not started yet. */
    'planned-pause'?: Pause;
    collecting?: Collecting;
    learned?: Learned;
    /**
     * Present if the connector has fallen back to monologue mode. If retry-ms is absent, the next
     * association proposes two-way alternate mode again.
     */
    'two-way-refused'?: { 'since-ms': Instant; 'retry-ms'?: Instant };
    /** The gateway that this connector sends to. */
    gateway?: Dn;
    /** The gateway's status summary. Present while the gateway is stopped or blocked. */
    'gateway-trouble'?: string;
    /** The health of inbound and outbound connections and transfers. */
    flows?: { in: Flow; out: Flow };
    /** The connector's most serious alert. See Attention. */
    attention?: { level: AttentionLevel; summary: string };
    /** sent, received and refused are totals since the MTA started. */
    sent: Integer;
    received: Integer;
    refused: Integer;
  }

  interface Tls {
    version: '1.2' | '1.3';
    cipher: string;
    /**
     * The subject of the peer's certificate. issuer, fingerprint and ends-ms describe the same
     * certificate.
     */
    subject: string;
    issuer: string;
    /** SHA-256. */
    fingerprint: string;
    'ends-ms': Instant;
  }

  interface Association {
    association: Integer;
    /** With a shared store: the node that handles the association. */
    node?: string;
    /** Empty until the remote MTA has been identified. */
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
    /** When the association was opened, or 0 if it is not open yet. */
    'opened-ms': Instant;
    /**
     * The idle time in milliseconds (a duration, not a timestamp). idle-s is the same value in
     * seconds.
     */
    'idle-ms': Integer;
    'idle-s': Integer;
    sent: Integer;
    received: Integer;
    /** The outbound transfer in progress. */
    transfer?: { 'mts-id': string; octets: Integer; of: Integer; 'elapsed-s': number };
    receiving: boolean;
    /** Absent if the connection is unencrypted or the TLS handshake is still in progress. */
    tls?: Tls;
  }

  /**
   * A connection test. `host` and `draft` require the configure permission, because they determine
   * where passwords are sent. Without `connector`, a host that has no connector gets no password.
   */
  interface PingRequest {
    connector?: Dn;
    /** Unsaved changes in the format used by PATCH. For a new connector, specify all attributes. */
    draft?: Record<string, unknown>;
    host?: string;
    port?: Integer;
    /** A label of up to 64 bytes that identifies this test in the list of running tests. */
    tag?: string;
  }

  interface PingStep {
    layer: string;
    result: string;
    /** Present if the step failed; `result` is then the reason. */
    failed?: true;
    /** Seconds since the test started. */
    'after-s': number;
    detail?: Record<string, string | Integer>;
  }

  interface Ping {
    ok: boolean;
    /** A one-sentence summary of the result. */
    summary?: string;
    peer: string;
    local: string;
    steps: PingStep[];
    refused?: OpenRefusal;
    /**
     * The number of items that were waiting for a retry and are now being sent because the test
     * passed.
     */
    sending?: Integer;
    /** The test has passed, but a setting should be checked before mail is sent. */
    warning?: string;
  }

  interface PingProgress {
    /** With a shared store: the node that is running the test. */
    node?: string;
    connector: Dn;
    tag?: string;
    /**
     * The step in progress. `bind` covers all layers from session to MTA, because they respond
     * together.
     */
    'waits-for': 'names' | 'TCP' | 'TLS' | 'transport' | 'bind' | 'release';
    /** The host name being resolved, or the address being connected to. */
    peer: string;
    steps: PingStep[];
    refused?: OpenRefusal;
  }

  interface HostName {
    name: string;
    /**
     * The resolved addresses. If this is empty and there is no error, the first lookup is still in
     * progress.
     */
    addresses: string[];
    /**
     * Why the last lookup failed. The connector continues to use the previously resolved addresses.
     */
    error?: string;
  }

  interface ConnectorAction {
    connector: Dn;
    action: string;
    pause?: Pause;
    warnings?: string[];
  }

  interface Routes {
    'GET /v1/connectors': { answer: Connector[] };
    'GET /v1/connectors{dn}': { answer: Connector };
    'POST /v1/connectors{dn}/open': { answer: ConnectorAction };
    'POST /v1/connectors{dn}/close': { answer: ConnectorAction };
    'POST /v1/connectors{dn}/enable': { headers: Preconditions; answer: ChangeResult };
    'POST /v1/connectors{dn}/disable': { headers: Preconditions; answer: ChangeResult };
    /**
     * from-ms schedules a maintenance window. urgent-passes defaults to false for a maintenance
     * window, and to true otherwise.
     */
    'POST /v1/connectors{dn}/pause': {
      body: { 'from-ms'?: Instant; 'until-ms'?: Instant; 'urgent-passes'?: boolean };
      answer: ConnectorAction;
    };
    'POST /v1/connectors{dn}/resume': { answer: ConnectorAction };
    'POST /v1/connectors{dn}/collect': { answer: ConnectorAction };
    'GET /v1/associations': { answer: Association[] };
    'POST /v1/ping': { body: PingRequest; answer: Ping };
    'GET /v1/pings': { answer: PingProgress[] };
    'GET /v1/connectors{dn}/names': { answer: HostName[] };
    'POST /v1/resolve': { answer: HostName };
  }
}
