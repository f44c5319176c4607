// SPDX-License-Identifier: Apache-2.0
// The types of the API for the state of gateways, and for what they tell the MTA. common.d.ts says
// how these files are used.
declare namespace Api {
  /** Since the start of the gateway. */
  interface GatewayCounts {
    /** Messages and reports that it has passed. */
    'to-x400': Integer;
    'from-x400': Integer;
    /** Recipients that it has refused on their way to X.400, and returned on their way from it. */
    refused: Integer;
    returned: Integer;
    /** Attempts to pass a message from X.400 after which it had to wait. */
    deferred: Integer;
  }

  interface GatewayCertificate {
    file: string;
    'ends-ms': Instant;
  }

  /** The ways through a side program: into X.400, and out of it. */
  interface ProgramFlows {
    in: Flow;
    out: Flow;
  }

  /** What a gateway says of itself. */
  interface ObservedGateway {
    program: string;
    version: string;
    'mta-name': string;
    /** Its own object, and the connector to it. Absent while it has no settings. */
    object?: Dn;
    connector?: Dn;
    'started-ms': Instant;
    stopping: boolean;
    /** On which it takes the MTA's calls. */
    port?: Integer;
    /** Absent: P1 is in the clear. */
    certificate?: GatewayCertificate;
    /** Absent: it has not been tried yet. Without a problem it can be reached. */
    'other-side'?: { 'since-ms': Instant; problem?: string };
    counts: GatewayCounts;
    flows?: ProgramFlows;
  }

  interface GatewayObservations {
    gateway: ObservedGateway;
    /** It grows while the gateway runs. Events and replies that are sent again keep theirs. */
    serial: Integer;
    /** Only the numbers 20500 to 20599. */
    events: { number: Integer; 'time-ms': Instant; fields: Record<string, string | Integer> }[];
    /** What has become of messages from X.400; without recipients, for all of them. */
    replies: {
      'mts-id': string;
      'time-ms': Instant;
      result: 'passed' | 'deferred' | 'refused';
      reply: string;
      recipients?: string[];
    }[];
    /** Events and replies for which the gateway had no room. */
    lost: Integer;
  }

  interface Gateway {
    gateway: Dn;
    name: string;
    domain?: string;
    /** Instead of the domain, if it is a gateway to the AFTN. */
    'aftn-address'?: string;
    /** Absent: no connector leads to it. */
    connector?: Dn;
    /** Messages that wait for it. */
    queued: Integer;
    /** blocked: it runs, but mail does not pass it in one direction or both. */
    state: 'running' | 'blocked' | 'stopped' | 'unknown';
    /** The state and its reason as a sentence. */
    summary: string;
    why?: string;
    /** With stopped: something answers at the connector's address, but not as this gateway. */
    'other-answers'?: boolean;
    'since-ms'?: Instant;
    /** What to do about it: in words, and as a command for a shell. */
    advice?: string;
    command?: string;
    /** What will stop its mail sooner or later, and what to do about that. */
    warning?: string;
    /** told: by the gateway. tested: it says nothing, so the MTA has called it. */
    source?: 'told' | 'tested';
    /** It answers calls, but its observations are missed. */
    silent?: boolean;
    /** As in the Flow for which it is blocked. */
    'awaits-mail'?: boolean;
    /** With a shared store: the node that knows this. */
    node?: string;
    /** These are absent unless the gateway has told them. */
    program?: string;
    version?: string;
    'started-ms'?: Instant;
    certificate?: GatewayCertificate;
    'other-side'?: { 'since-ms': Instant; problem?: string };
    counts?: GatewayCounts;
    flows?: ProgramFlows;
    /** Unless source is told, this is what it reported last. */
    channel?: AftnChannel;
  }

  interface Routes {
    'GET /v1/gateways': { answer: Gateway[] };
  }
}
